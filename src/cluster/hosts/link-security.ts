/**
 * Protection of the links between hosts: a shared secret, TLS certificates, or both. Links between loopback addresses
 * may be unprotected.
 *
 * @module
 */

import { createHmac, timingSafeEqual } from 'node:crypto';
import { connect, isIP, type LookupFunction, type Socket } from 'node:net';
import { checkServerIdentity, TLSSocket, connect as tlsConnect } from 'node:tls';
import { isLoopback, listenHost } from '../../base/addresses/listen-addresses.ts';
import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import { messageOf } from '../../base/text/errors.ts';
import { readMutualTls } from '../common/certificates/certificate-files.ts';
import type { LinkTlsFiles } from '../runtime/hosts-spec.ts';
import type { Addresses } from './address-book.ts';
import { LinkError } from './link-error.ts';

export interface LinkTls {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

export interface LinkSecurity {
  /** Empty: no secret is required. */
  readonly secret: Buffer;
  /** Other secrets that a dialer may prove. The listener then proves the same one, which the dialer certainly knows. */
  readonly acceptedSecrets?: readonly Buffer[];
  /**
   * Both sides must show a certificate that names their host and comes from the given authority. Null: links are not
   * encrypted.
   */
  readonly tls: LinkTls | null;
}

const MIN_SECRET_BYTES = 16;

/** Thrown if the security settings do not allow the host to start its links. */
class LinkSecurityError extends Error {
  override readonly name = 'LinkSecurityError';
  readonly code: 'unprotected' | 'weak-secret' | 'bad-certificate';
  constructor(code: LinkSecurityError['code'], message: string) {
    super(message);
    this.code = code;
  }
}

/** Returns the addresses that decide whether the links of `self` need protection: the hosts that it dials, and where it listens. */
export const linkEnds = (config: ClusterConfig, self: string, hosts: readonly string[]): readonly string[] =>
  [...hosts, self].map(host => (host === self ? listenHost(config, self) : host));

/** @throws LinkSecurityError */
export function linkSecurity(
  secret: string | null,
  files: LinkTlsFiles | null,
  servers: readonly string[],
  accepted: readonly string[] = [],
): LinkSecurity {
  const secrets = secret === null ? accepted : [secret, ...accepted];
  if (secrets.some(each => Buffer.byteLength(each) < MIN_SECRET_BYTES)) {
    const text = `the secret of the host links is too short: at least ${MIN_SECRET_BYTES} bytes are required`;
    throw new LinkSecurityError('weak-secret', text);
  }
  const outside = servers.find(server => !isLoopback(server));
  if (secret === null && files === null && outside !== undefined) {
    throw new LinkSecurityError(
      'unprotected',
      `refusing to link hosts outside loopback (${outside}) without a secret or certificates: ` +
        'set RAFTKV_LINK_SECRET, link_secret_file, or link_tls_cert, link_tls_key and link_tls_ca',
    );
  }
  return {
    secret: Buffer.from(secret ?? ''),
    acceptedSecrets: accepted.map(each => Buffer.from(each)),
    tls: files === null ? null : readTls(files),
  };
}

function readTls(files: LinkTlsFiles): LinkTls {
  try {
    return readMutualTls(files);
  } catch (error) {
    throw new LinkSecurityError('bad-certificate', `certificates of the host links: ${messageOf(error)}`);
  }
}

/**
 * Opens a socket to the host. With TLS, it only counts as connected after the host's certificate has been checked.
 * @param addresses those of the host, if `host` is a name
 */
export function dial(tls: LinkTls | null, host: string, port: number, addresses: Addresses = []): Socket {
  const [first] = addresses;
  const lookup: LookupFunction = (_name, { all }, done) =>
    process.nextTick(() =>
      all ? done(null, [...addresses]) : done(null, first?.address ?? '', first?.family),
    );
  const target = first === undefined ? { host, port } : { host, port, lookup };
  if (tls === null) return connect(target);
  const name = isIP(host) === 0 ? { servername: host } : {};
  // The default of `rejectUnauthorized` depends on the variable NODE_TLS_REJECT_UNAUTHORIZED.
  return tlsConnect({ ...target, ...name, ...tls, minVersion: 'TLSv1.2', rejectUnauthorized: true });
}

/**
 * Checks whether the certificate of a peer names the host that the peer claims to be. Returns null if the name matches
 * or the link is not encrypted.
 */
export function certificateRefusal(socket: Socket, host: string): LinkError | null {
  if (!(socket instanceof TLSSocket)) return null;
  const error = checkServerIdentity(host, socket.getPeerCertificate());
  if (error === undefined) return null;
  return new LinkError(
    'wrong-certificate',
    `it says that it is ${host}; its certificate does not name that host`,
  );
}

/** Converts the error of a failed connection attempt. */
export function dialError(error: NodeJS.ErrnoException): LinkError {
  // A name with several addresses fails with one error for each.
  const isNetwork =
    error.name === 'AggregateError' ||
    error.syscall !== undefined ||
    error.code === 'ECONNRESET' ||
    error.code === 'EPIPE';
  if (isNetwork) return new LinkError('unreachable', `not reached: ${error.code ?? error.message}`);
  return new LinkError('wrong-certificate', `its certificate is refused: ${error.message}`);
}

export const PROOF_BYTES = 32;

export type LinkRole = 'dialer' | 'listener';

export interface ProofContext {
  readonly secret: Buffer;
  /** Role of the side that creates the proof. */
  readonly role: LinkRole;
  /** Prefaces of both sides. The proof therefore also covers versions, lane and nonces. */
  readonly dialerPreface: Buffer;
  readonly listenerPreface: Buffer;
}

/**
 * Proves that a host knows the secret without sending it. The proof is an HMAC over the nonces of both sides and the
 * identity of the host. An attacker can neither replay a proof nor send it back to its sender.
 */
export const proofOf = (context: ProofContext, identity: Buffer): Buffer =>
  createHmac('sha256', context.secret)
    .update(`raftkv host link, ${context.role}\n`)
    .update(context.dialerPreface)
    .update(context.listenerPreface)
    .update(identity)
    .digest();

/** Compares in constant time, so that the duration reveals nothing about the expected proof. */
export function isProof(context: ProofContext, identity: Buffer, proof: Buffer): boolean {
  const expected = proofOf(context, identity);
  return proof.length === expected.length && timingSafeEqual(expected, proof);
}
