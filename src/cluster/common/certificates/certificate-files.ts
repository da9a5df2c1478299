/**
 * Reads a certificate with its key and its authorities, and their dates.
 *
 * @module
 */
import { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { readCertificates, readPrivateKey } from '../../../base/config/pem-files.ts';
import { messageOf } from '../../../base/text/errors.ts';
import type { TlsMaterial } from './shared-certificates.ts';

export interface CertificateFiles {
  readonly certFile: string;
  readonly keyFile: string;
  /** Empty if there is none. */
  readonly caFile: string;
}

class CertificateError extends Error {
  override readonly name = 'CertificateError';
  readonly code = 'bad-certificate';
}

/** Reads the certificate and its key. @throws CertificateError if a file is missing, is invalid, or does not match the other */
export const readKeyPair = (files: CertificateFiles): TlsMaterial => readWith(files, {});

/** Also reads the authorities of the peers. @throws CertificateError */
export const readMutualTls = (files: CertificateFiles): Required<TlsMaterial> =>
  readWith(files, { ca: orRefuse(() => readCertificates(files.caFile)) });

function readWith<Trust extends { readonly ca?: string }>(
  { certFile, keyFile }: CertificateFiles,
  trust: Trust,
): TlsMaterial & Trust {
  const cert = orRefuse(() => readCertificates(certFile));
  const material = { cert, key: orRefuse(() => readPrivateKey(keyFile, cert)), ...trust };
  orRefuse(() => createSecureContext(material), `${certFile} and ${keyFile}: `);
  return material;
}

function orRefuse<Result>(read: () => Result, prefix = ''): Result {
  try {
    return read();
  } catch (error) {
    throw new CertificateError(prefix + messageOf(error));
  }
}

/** Returns the authorities, or an empty text. A server whose clients need no certificate may lack this file. */
export function authoritiesOf({ caFile }: CertificateFiles, { ca }: TlsMaterial): string {
  try {
    return ca ?? (caFile === '' ? '' : readCertificates(caFile));
  } catch {
    return '';
  }
}

const CERTIFICATE = /-----BEGIN ((?:X509 |TRUSTED )?CERTIFICATE)-----[^-]*-----END \1-----/g;

/** Skips damaged certificates. A trial handshake shows whether they are needed. */
export const certificatesIn = (pem: string): readonly X509Certificate[] =>
  [...pem.matchAll(CERTIFICATE)].flatMap(([text]) => {
    try {
      return [new X509Certificate(text)];
    } catch {
      return [];
    }
  });

/** Returns the reason if the dates of the certificate are invalid, or if the dates of all authorities of the peers are. */
export function datesProblem(
  { certFile, caFile }: CertificateFiles,
  { cert, ca = '' }: TlsMaterial,
): string | null {
  const [own = null] = datesProblems(cert);
  if (own !== null) return `${certFile} ${own}`;
  const authorities = datesProblems(ca);
  const [first = null] = authorities;
  return first !== null && !authorities.includes(null) ? `${caFile} ${first}` : null;
}

const datesProblems = (pem: string): readonly (string | null)[] =>
  certificatesIn(pem).map(({ validFrom, validTo }) => {
    if (Date.parse(validTo) < Date.now()) return `expired on ${validTo}`;
    return Date.parse(validFrom) > Date.now() ? `is not valid before ${validFrom}` : null;
  });

export interface Expiry {
  readonly file: string;
  readonly atMs: number;
}

/** Every certificate of the chain must be valid, and one authority: one that has signed the chain, or else one of the peers. */
export function expiryOf(files: CertificateFiles, material: TlsMaterial): Expiry {
  const endOf = ({ validTo }: X509Certificate): number => Date.parse(validTo);
  const chain = certificatesIn(material.cert);
  const signers = certificatesIn(authoritiesOf(files, material)).filter(authority =>
    chain.some(one => one.checkIssued(authority) && one.verify(authority.publicKey)),
  );
  const needed = signers.length > 0 ? signers : certificatesIn(material.ca ?? '');
  const ownMs = Math.min(...chain.map(endOf));
  const authorityMs = needed.length === 0 ? ownMs : Math.max(...needed.map(endOf));
  return authorityMs < ownMs
    ? { file: files.caFile, atMs: authorityMs }
    : { file: files.certFile, atMs: ownMs };
}
