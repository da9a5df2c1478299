/**
 * Holds the certificates of a host's client ports, or of its links. The holder tries each renewal, keeps the last good files, and warns before
 * an expiry. It outlives the nodes, so a restarted node reads no file.
 *
 * @module
 */
import { readFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '../../../base/text/errors.ts';
import { type Expiry, expiryOf } from './certificate-files.ts';
import { type CertificateUse, certificateProblem, trustingItself } from './certificate-uses.ts';
import { SharedCertificates, type TlsMaterial } from './shared-certificates.ts';

const DAY_MS = 86_400_000;
const WARNING_DAYS = 30;
const CHECK_INTERVAL_MS = 5_000;

export class CertificateHolder<Material extends TlsMaterial = TlsMaterial> {
  readonly shared: SharedCertificates<Material>;
  readonly #use: CertificateUse<Material>;
  #say: (text: string) => void = () => {};
  #timer: NodeJS.Timeout | undefined;
  #expiry: Expiry;
  /** The days that were left at the last warning. Null: these certificates have had no warning. */
  #warnedDays: number | null = null;
  #problem: string | null = null;
  #reported: string | null = null;
  /** The contents of the files when they last equalled the certificates in use. */
  #contentsInUse: readonly (Buffer | null)[] | null = null;
  #isClosed = false;

  /** @throws CertificateError */
  constructor(use: CertificateUse<Material>, material = use.read()) {
    this.#use = use;
    this.#expiry = expiryOf(use.files, material);
    this.shared = new SharedCertificates({
      material,
      expiresAtMs: this.#expiry.atMs,
      reloads: 0,
      reloadFailures: 0,
    });
  }

  /**
   * Tries the first files, and then compares the contents of the files at an interval. That works however they are mounted or replaced.
   * First files that fail only get a warning, because the host's nodes can still vote, and a renewal repairs the host.
   *
   * @param say receives the problems that the operator should fix
   */
  async watch(say: (text: string) => void, intervalMs = CHECK_INTERVAL_MS): Promise<void> {
    this.#say = text => {
      if (!this.#isClosed) say(`certificates of the ${this.#use.kind}: ${text}`);
    };
    const { material } = this.shared.state;
    const tried = this.#use.kind === 'host links' ? trustingItself(material) : material;
    const problem = await certificateProblem(this.#use, tried);
    if (problem === null) await this.#warnOfDoubt(null);
    else this.#say(`${problem}: ${this.#peers} will refuse it`);
    this.#checkLater(intervalMs);
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  get #peers(): string {
    return this.#use.kind === 'host links' ? 'hosts' : 'clients';
  }

  #checkLater(intervalMs: number): void {
    if (this.#isClosed) return;
    this.#warnOfExpiry();
    this.#timer = setTimeout(
      () => void this.#check().then(() => this.#checkLater(intervalMs)),
      intervalMs,
    ).unref();
  }

  async #check(): Promise<void> {
    const problem = await this.#reload().catch(messageOf);
    const { state } = this.shared;
    if (problem !== null) this.shared.set({ ...state, reloadFailures: state.reloadFailures + 1 });
    // A problem must last until the next check, because an operator replaces several files one after the other.
    if (problem === this.#problem && problem !== this.#reported) {
      this.#reported = problem;
      if (problem !== null) this.#say(`the certificate before stays in use: ${problem}`);
    }
    this.#problem = problem;
  }

  /** Resolves with the reason why changed files cannot serve, or with null. @throws CertificateError */
  async #reload(): Promise<string | null> {
    // This thread must not wait for a disk that hangs, so it reads only changed files itself. That read reports any error.
    const { certFile, keyFile, caFile } = this.#use.files;
    const contents = await Promise.all(
      [certFile, keyFile, caFile].map(file => readFile(file).catch(() => null)),
    );
    if (isDeepStrictEqual(contents, this.#contentsInUse)) return null;
    this.#contentsInUse = null;
    const { state } = this.shared;
    const material = this.#use.read();
    if (isDeepStrictEqual(material, state.material)) {
      this.#contentsInUse = contents;
      return null;
    }
    const problem = await certificateProblem(this.#use, material, state.material);
    if (problem !== null || this.#isClosed) return problem;
    this.#expiry = expiryOf(this.#use.files, material);
    this.#warnedDays = null;
    this.#reported = null;
    this.shared.set({ ...state, material, expiresAtMs: this.#expiry.atMs, reloads: state.reloads + 1 });
    await this.#warnOfDoubt(state.material);
    return null;
  }

  async #warnOfDoubt(former: Material | null): Promise<void> {
    const doubt = await this.#use.doubt?.(this.shared.state.material, former);
    if (doubt) this.#say(doubt);
  }

  /** Warns once a day, and at the expiry. Open connections survive the expiry, so it would otherwise show only at the next reconnection. */
  #warnOfExpiry(): void {
    const { file, atMs } = this.#expiry;
    const days = Math.floor((atMs - Date.now()) / DAY_MS);
    if (days >= WARNING_DAYS || days === this.#warnedDays) return;
    this.#warnedDays = days;
    const date = new Date(atMs).toISOString();
    const fact =
      days < 0
        ? `expired on ${date}, so ${this.#peers} cannot reconnect`
        : `expires on ${date}, and ${this.#peers} then cannot reconnect`;
    this.#say(`${file} ${fact}. Replace the file: the host reloads it without a restart`);
  }
}
