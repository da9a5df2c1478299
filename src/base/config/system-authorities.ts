/**
 * Finds the certificate authorities that this machine trusts. Node.js uses its own list by default, which lacks the authorities that an administrator
 * has added to the system.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { getCACertificates, rootCertificates } from 'node:tls';

/** Locations of the system's certificates: Debian and Alpine, Red Hat, SUSE, BSD and macOS. */
const BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

let known: string | null = null;

/** Returns PEM texts, including the authorities of Node.js. `SSL_CERT_FILE` and `NODE_EXTRA_CA_CERTS` can name more, as for other programs. */
export function systemAuthorities(environment: NodeJS.ProcessEnv = process.env): string {
  known ??= [
    ...rootCertificates,
    ...getCACertificates('system'),
    BUNDLES.map(readIfThere).find(text => text !== '') ?? '',
  ].join('\n');
  const added = [environment.SSL_CERT_FILE, environment.NODE_EXTRA_CA_CERTS].map(file =>
    readIfThere(file ?? ''),
  );
  return [known, ...added].join('\n');
}

function readIfThere(file: string): string {
  try {
    return file === '' ? '' : readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
