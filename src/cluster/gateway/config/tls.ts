/**
 * The TLS certificates of a gateway. The gateway reads the files again when they change, and so do the links between hosts.
 *
 * @module
 */

import { X509Certificate } from 'node:crypto';
import { checkServerIdentity, createSecureContext, type SecureContextOptions } from 'node:tls';
import type { ClusterConfig } from '../../../base/config/cluster-config.js';
import { readCertificates, readPrivateKey } from '../../../base/config/pem-files.js';
import { GatewayError } from '../gateway-error.js';
import { handshakeProblem } from './trial-handshake.js';

export interface TlsOptions {
  /** Paths of the certificate and its private key, both in PEM format. */
  readonly certFile: string;
  readonly keyFile: string;
  /** Certificates of the authorities that sign client certificates; null if clients need no certificate. */
  readonly clientCaFile: string | null;
  /** Interval at which the files are checked for changes. Default: 5000. */
  readonly reloadIntervalMs?: number;
}

/** Returns the TLS options of the gateways from a config, or null if their connections are not encrypted. */
export function tlsOptionsOf(config: TlsConfig): TlsOptions | null {
  const { tlsCertFile, tlsKeyFile, tlsCaFile, tlsClients } = config;
  if (tlsCertFile === '') return null;
  const clientCaFile = tlsClients === 'certified' ? tlsCaFile : null;
  return { certFile: tlsCertFile, keyFile: tlsKeyFile, clientCaFile };
}

type TlsConfig = Pick<ClusterConfig, 'tlsCertFile' | 'tlsKeyFile' | 'tlsCaFile' | 'tlsClients'>;

export type TlsMaterial = Required<Pick<SecureContextOptions, 'cert' | 'key'>> & SecureContextOptions;

const RELOAD_INTERVAL_MS = 5_000;

/** @throws GatewayError `bad-certificate` if a file is missing, is invalid, or does not match the other files */
export function readTlsMaterial(options: TlsOptions): TlsMaterial {
  const { certFile, keyFile, clientCaFile } = options;
  const material = readFiles(certFile, keyFile, clientCaFile);
  try {
    createSecureContext(material);
  } catch (error) {
    const why = error instanceof Error ? error.message : 'unusable';
    throw new GatewayError('bad-certificate', 0, `${certFile} and ${keyFile}: ${why}`);
  }
  return material;
}

function readFiles(certFile: string, keyFile: string, clientCaFile: string | null): TlsMaterial {
  try {
    const cert = readCertificates(certFile);
    const key = readPrivateKey(keyFile, cert);
    return { cert, key, ...(clientCaFile === null ? {} : { ca: readCertificates(clientCaFile) }) };
  } catch (error) {
    throw new GatewayError('bad-certificate', 0, error instanceof Error ? error.message : String(error));
  }
}

/**
 * Tries the new certificate of a gateway. The gateway knows neither the authorities of its clients, nor the names that they use. So the trial
 * trusts the certificate itself, and demands the name `host` only if the current certificate has it.
 */
export function gatewayHandshakeProblem(
  { cert, key }: TlsMaterial,
  current: TlsMaterial,
  host: string,
): Promise<string | null> {
  const isNamed =
    checkServerIdentity(host, new X509Certificate(String(current.cert)).toLegacyObject()) === undefined;
  return handshakeProblem(
    { cert, key },
    {
      ca: new X509Certificate(String(cert)).toString(),
      allowPartialTrustChain: true,
      checkServerIdentity: (_, peer) => (isNamed ? checkServerIdentity(host, peer) : undefined),
    },
  );
}

export interface CertificateEvents {
  /** Resolves with the reason why a handshake with the new files fails, or with null. */
  readonly tryOut: (material: TlsMaterial, current: TlsMaterial) => Promise<string | null>;
  /** Called with new certificates. They apply to new connections; open connections keep the old ones. */
  readonly onChange: (material: TlsMaterial) => void;
  /** Called when the current files cannot be used, perhaps only for a moment. The previous certificate stays in use. */
  readonly onFailure: () => void;
  /** Called once for each problem that an operator must fix. */
  readonly report: (text: string) => void;
}

/** Compares the contents of the files at an interval. This works however the files are mounted or replaced. */
export class CertificateWatch {
  readonly #timer: NodeJS.Timeout;
  readonly #options: TlsOptions;
  readonly #events: CertificateEvents;
  #current: TlsMaterial;
  #problem: string | null = null;
  #reported: string | null = null;
  #isLooking = false;
  #isClosed = false;

  constructor(options: TlsOptions, material: TlsMaterial, events: CertificateEvents) {
    this.#options = options;
    this.#events = events;
    this.#current = material;
    const problem = datesProblem(options, material);
    if (problem !== null) events.report(`${problem}: clients will refuse it`);
    this.#timer = setInterval(() => void this.#look(), options.reloadIntervalMs ?? RELOAD_INTERVAL_MS);
    this.#timer.unref();
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
  }

  async #look(): Promise<void> {
    if (this.#isLooking) return;
    this.#isLooking = true;
    try {
      const material = readTlsMaterial(this.#options);
      if (JSON.stringify(material) !== JSON.stringify(this.#current)) await this.#replace(material);
      this.#problem = null;
    } catch (error) {
      this.#events.onFailure();
      this.#sayIfItStays(error instanceof Error ? error.message : String(error));
    }
    this.#isLooking = false;
  }

  /** @throws GatewayError if the new files cannot be used */
  async #replace(material: TlsMaterial): Promise<void> {
    const problem = datesProblem(this.#options, material);
    // An expired authority of the clients must not keep the gateway from renewing its own certificate.
    if (problem !== null && datesProblem(this.#options, this.#current) === null)
      throw new GatewayError('bad-certificate', 0, problem);
    const refusal = await this.#events.tryOut(material, this.#current);
    if (this.#isClosed) return;
    if (refusal !== null)
      throw new GatewayError('bad-certificate', 0, `${this.#options.certFile} fails a handshake: ${refusal}`);
    this.#current = material;
    this.#reported = null;
    this.#events.onChange(material);
  }

  /** Reports a problem only if it is still there at the next check, because several files are replaced one after the other. */
  #sayIfItStays(problem: string): void {
    if (problem === this.#problem && problem !== this.#reported) {
      this.#reported = problem;
      this.#events.report(`the certificate before stays in use: ${problem}`);
    }
    this.#problem = problem;
  }
}

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;

/**
 * Returns the reason if the dates of the certificate are invalid, or if the dates of all client authorities are. Returns null if the dates
 * are valid.
 */
function datesProblem({ certFile, clientCaFile }: TlsOptions, { cert, ca }: TlsMaterial): string | null {
  const [own = null] = datesProblems(String(cert));
  if (own !== null) return `${certFile} ${own}`;
  const authorities = ca === undefined ? [] : datesProblems(String(ca));
  const [first = null] = authorities;
  return first !== null && !authorities.includes(null) ? `${clientCaFile} ${first}` : null;
}

export const certificatesIn = (pem: string): readonly X509Certificate[] =>
  [...pem.matchAll(CERTIFICATE)].map(([text]) => new X509Certificate(text));

/** The date problem of each certificate in the text; null if the dates are valid. */
const datesProblems = (pem: string): readonly (string | null)[] =>
  certificatesIn(pem).map(({ validFrom, validTo }) => {
    if (Date.parse(validTo) < Date.now()) return `expired on ${validTo}`;
    return Date.parse(validFrom) > Date.now() ? `is not valid before ${validFrom}` : null;
  });
