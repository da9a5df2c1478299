/**
 * Reads certificates and keys from PEM files, and checks them. The check is necessary because OpenSSL accepts a file without a certificate as an
 * empty list, and then no client can connect.
 *
 * @module
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readText } from '../text/read-text.ts';
import { ConfigError } from './config-error.ts';

const CERTIFICATE = /-----BEGIN (?:X509 |TRUSTED )?CERTIFICATE-----/;
const KEY = /-----BEGIN [A-Z ]*PRIVATE KEY-----/;
const CERTIFICATES = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;

const contentOf = (text: string): string => {
  if (CERTIFICATE.test(text)) return 'a certificate';
  if (KEY.test(text)) return 'a private key';
  return text.trim() === '' ? 'nothing' : 'another text';
};

function readPem(file: string, form: RegExp, expected: string): string {
  const text = readText(file);
  if (form.test(text)) return text;
  throw new ConfigError('bad-config', file, 0, `expected ${expected} as PEM text, found ${contentOf(text)}`);
}

/** Reads one or more certificates. @throws TextError, ConfigError */
export const readCertificates = (file: string): string => readPem(file, CERTIFICATE, 'a certificate');

/** Reads a private key, which must match the first of the `certificates`. @throws TextError, ConfigError */
export function readPrivateKey(file: string, certificates: string): string {
  const text = readPem(file, KEY, 'a private key');
  if (/ENCRYPTED/.test(text)) {
    const problem = 'the key has a passphrase: store it without one (openssl pkey -in … -out …)';
    throw new ConfigError('bad-config', file, 0, problem);
  }
  const [own] = certificates.match(CERTIFICATES) ?? [];
  if (own !== undefined && !fits(own, text)) {
    throw new ConfigError('bad-config', file, 0, 'the key does not belong to the certificate');
  }
  return text;
}

/** If the key or certificate cannot be parsed, OpenSSL reports the reason later. */
function fits(certificate: string, key: string): boolean {
  try {
    return new X509Certificate(certificate).checkPrivateKey(createPrivateKey(key));
  } catch {
    return true;
  }
}
