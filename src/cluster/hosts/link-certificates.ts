/**
 * Reloads the certificates of the links between hosts, and warns before they expire. Open links survive the expiry, so without a warning it
 * would show only at the next reconnection.
 *
 * @module
 */
import { CertificateWatch, certificatesIn } from '../gateway/config/tls.js';
import { handshakeProblem } from '../gateway/config/trial-handshake.js';
import type { LinkTlsFiles } from '../runtime/hosts-spec.js';
import type { LinkTls } from './link-security.js';

const DAY_MS = 86_400_000;
const WARNING_DAYS = 30;
const LOOK_MS = 5_000;

interface Events {
  readonly onChange: (tls: LinkTls) => void;
  readonly say: (text: string) => void;
}

interface Expiry {
  readonly file: string;
  readonly atMs: number;
}

export class LinkCertificates {
  readonly #watch: CertificateWatch;
  readonly #timer: NodeJS.Timeout;
  readonly #say: Events['say'];
  #expiry: Expiry;
  /** The days that were left at the last warning. Null: these certificates have had no warning. */
  #warnedDays: number | null = null;

  /** @param host name under which the other hosts know this one */
  constructor(
    host: string,
    files: LinkTlsFiles,
    first: LinkTls,
    { onChange, say }: Events,
    lookMs = LOOK_MS,
  ) {
    this.#say = text => say(`certificates of the host links: ${text}`);
    this.#expiry = expiryOf(files, first);
    const { certFile, keyFile, caFile } = files;
    this.#watch = new CertificateWatch(
      { certFile, keyFile, clientCaFile: caFile, reloadIntervalMs: lookMs },
      first,
      {
        // A host both dials and accepts links.
        tryOut: tls => handshakeProblem({ ...tls, requestCert: true }, { ...tls, host }),
        onChange: ({ cert, key, ca }) => {
          const tls = { cert: String(cert), key: String(key), ca: String(ca) };
          this.#expiry = expiryOf(files, tls);
          this.#warnedDays = null;
          onChange(tls);
          this.#say(`reloaded, and valid until ${new Date(this.#expiry.atMs).toISOString()}`);
        },
        onFailure: () => {},
        report: this.#say,
      },
    );
    this.#timer = setInterval(() => this.#warnIfDue(), lookMs).unref();
    this.#warnIfDue();
  }

  /** Time from which other hosts refuse the certificate in use, in milliseconds since the epoch. */
  get expiresAtMs(): number {
    return this.#expiry.atMs;
  }

  close(): void {
    this.#watch.close();
    clearInterval(this.#timer);
  }

  /** Warns once a day, and at the expiry. */
  #warnIfDue(): void {
    const { file, atMs } = this.#expiry;
    const days = Math.floor((atMs - Date.now()) / DAY_MS);
    if (days >= WARNING_DAYS || days === this.#warnedDays) return;
    this.#warnedDays = days;
    const date = new Date(atMs).toISOString();
    const fact =
      days < 0
        ? `expired on ${date}, so hosts cannot reconnect`
        : `expires on ${date}, and hosts then cannot reconnect`;
    this.#say(`${file} ${fact}. Replace the file: the host reloads it without a restart`);
  }
}

/** Every certificate of the host's chain must be valid, and one authority that has signed the chain. */
function expiryOf({ certFile, caFile }: LinkTlsFiles, { cert, ca }: LinkTls): Expiry {
  const endOf = ({ validTo }: { readonly validTo: string }): number => Date.parse(validTo);
  const chain = certificatesIn(cert);
  const signers = certificatesIn(ca).filter(authority => chain.some(one => one.verify(authority.publicKey)));
  const ownMs = Math.min(...chain.map(endOf));
  const signerMs = signers.length === 0 ? ownMs : Math.max(...signers.map(endOf));
  return signerMs < ownMs ? { file: caFile, atMs: signerMs } : { file: certFile, atMs: ownMs };
}
