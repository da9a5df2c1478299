/**
 * Creates certificates with a certificate authority of the test, using `openssl`.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HANG_MS } from '../hang-limit.ts';

export interface Certificate {
  readonly certFile: string;
  readonly keyFile: string;
}

/** Later versions of OpenSSL reject an end date before the start date, but accept both dates as arguments. */
const EXPIRED = ['-not_before', '20200101000000Z', '-not_after', '20200102000000Z'];
const hasBothEnds = (): boolean =>
  spawnSync('openssl', ['x509', '-help'], { encoding: 'utf8' }).stderr.includes('-not_before');

/** @throws Error with the output of openssl */
function openssl(...args: readonly string[]): void {
  const { status, stderr } = spawnSync('openssl', args, { encoding: 'utf8', timeout: HANG_MS });
  if (status !== 0) throw new Error(`openssl ${args.join(' ')}: ${stderr}`);
}

const KEY = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes'];

export class Authority {
  readonly folder = mkdtempSync(join(tmpdir(), 'raftkv-certificates-'));
  readonly caFile = this.#file('ca.pem');
  readonly #keyFile = this.#file('ca.key');

  /** @param parent makes this authority an intermediate one */
  constructor(name = 'authority', parent?: Authority) {
    const signer = parent === undefined ? [] : ['-CA', parent.caFile, '-CAkey', parent.#keyFile];
    openssl(
      'req',
      '-x509',
      ...KEY,
      ...signer,
      '-keyout',
      this.#keyFile,
      '-out',
      this.caFile,
      '-subj',
      `/CN=${name}`,
    );
  }

  get ca(): string {
    return readFileSync(this.caFile, 'utf8');
  }

  /** @param days validity; a negative number creates an expired certificate */
  issue(
    name: string,
    hosts: readonly string[],
    days = 2,
    purpose?: 'serverAuth' | 'clientAuth',
  ): Certificate {
    const certFile = this.#file(`${name}.pem`);
    const keyFile = this.#file(`${name}.key`);
    const request = this.#file(`${name}.csr`);
    const extensions = this.#file(`${name}.ext`);
    const usage = purpose === undefined ? '' : `extendedKeyUsage=${purpose}\n`;
    writeFileSync(extensions, `subjectAltName=${hosts.join(',')}\n${usage}`);
    openssl('req', ...KEY, '-keyout', keyFile, '-out', request, '-subj', `/CN=${name}`);
    const signer = ['-CA', this.caFile, '-CAkey', this.#keyFile, '-CAcreateserial'];
    const validity = days < 0 && hasBothEnds() ? EXPIRED : ['-days', String(days)];
    openssl('x509', '-req', '-in', request, '-out', certFile, ...signer, ...validity, '-extfile', extensions);
    return { certFile, keyFile };
  }

  /** Creates a self-signed certificate. */
  selfSigned(name: string, hosts: readonly string[]): Certificate {
    const certFile = this.#file(`${name}.pem`);
    const keyFile = this.#file(`${name}.key`);
    const subject = ['-subj', `/CN=${name}`, '-addext', `subjectAltName=${hosts.join(',')}`];
    openssl('req', '-x509', ...KEY, '-keyout', keyFile, '-out', certFile, ...subject);
    return { certFile, keyFile };
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }

  [Symbol.dispose](): void {
    this.remove();
  }

  #file(name: string): string {
    return join(this.folder, name);
  }
}

/** Returns the certificate and the key in the form that clients use. */
export const pemOf = ({ certFile, keyFile }: Certificate) => ({
  cert: readFileSync(certFile, 'utf8'),
  key: readFileSync(keyFile, 'utf8'),
});
