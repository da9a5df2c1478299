/**
 * Sends calls to the members of an etcd cluster. Each connection belongs to one member.
 *
 * The automatic retries of the etcd library are off. They would send a transaction again without knowing whether the first attempt was
 * executed. This client sends a call to the next member only if the call changes nothing, or cannot change anything twice.
 *
 * @module
 */

import { isIP } from 'node:net';
import { checkServerIdentity, type PeerCertificate, rootCertificates } from 'node:tls';
import { Etcd3, type IOptions } from 'etcd3';
import { isLoopback } from '../../../base/addresses/listen-addresses.ts';
import { EtcdFailure, failureOf } from './etcd-failure.ts';
import { logIn } from './login.ts';
import type { EtcdOptions, EtcdTls } from './options.ts';

/** Replaces an IP address in the TLS handshake. RFC 6066 allows only host names there, and Node rejects an address since version 25 (DEP0123). */
const SERVER_NAME = 'etcd';

/** Private parts of grpc-js credentials over TLS. */
interface SecureCredentials {
  verifyOptions: { checkServerIdentity?: (host: string, certificate: PeerCertificate) => Error | undefined };
}

interface Insides {
  readonly pool: { readonly hosts: readonly { readonly channelCredentials: SecureCredentials }[] };
}

/** @param endpoint `HOST:PORT` */
const hostOf = (endpoint: string): string => endpoint.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');

/**
 * Checks the certificate of a member for its IP address, although the TLS handshake names `SERVER_NAME`. Neither etcd3 1.1.2 nor
 * @grpc/grpc-js 1.14 has a setting for this.
 */
function checkCertificateFor(address: string, etcd: Etcd3): void {
  for (const { channelCredentials } of (etcd as unknown as Insides).pool.hosts) {
    channelCredentials.verifyOptions = {
      checkServerIdentity: (_, certificate) => checkServerIdentity(address, certificate),
    };
  }
}

/** Time by which the call must be answered. */
export interface CallLimit {
  readonly deadline: Date;
}

export type EtcdCall<T> = (etcd: Etcd3, limit: CallLimit) => Promise<T>;

/** Timeout of one member, after which the next member is tried. */
const ATTEMPT_MS = 1_500;
/** Number of retries with a new token. Users may be changed again while a token is fetched. */
const TOKEN_TRIES = 2;
/** Time after which a replaced client is closed. No call takes longer. */
const RETIRE_MS = 60_000;
/** Pause between two rounds over all members. */
const PAUSE_MS = 50;
/** No limit on replies, because a large value must fit into them. The caller limits the amount that it requests. */
const UNLIMITED = -1;
const CHANNEL = {
  'grpc.max_receive_message_length': UNLIMITED,
  'grpc.max_send_message_length': UNLIMITED,
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 1_000,
  'grpc.keepalive_time_ms': 10_000,
  'grpc.keepalive_timeout_ms': 3_000,
};

type Policy = NonNullable<NonNullable<IOptions['faultHandling']>['global']>;

const listen = () => ({ dispose: () => undefined });
/** Policy that executes a call once and returns its result without a retry. */
const ONCE = {
  execute: async <T>(work: (context: { signal: AbortSignal }) => PromiseLike<T> | T): Promise<T> =>
    work({ signal: new AbortController().signal }),
  onSuccess: listen,
  onFailure: listen,
};

export class EtcdClient {
  readonly #options: EtcdOptions;
  readonly #members: Etcd3[];
  #current = 0;
  #closed = false;

  constructor(options: EtcdOptions) {
    this.#options = options;
    this.#members = options.endpoints.map(endpoint => openMember(endpoint, options));
  }

  get members(): readonly Etcd3[] {
    return this.#members;
  }

  close(): void {
    this.#closed = true;
    for (const member of this.#members) member.close();
  }

  /**
   * Sends a call that may be executed more than once. Tries one member after the other until one replies.
   *
   * @param untilMs deadline on the clock of `performance.now()`
   * @throws EtcdFailure; `unknown` if no member replied in time
   */
  async repeatably<T>(untilMs: number, call: EtcdCall<T>): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#call(Math.min(untilMs, performance.now() + ATTEMPT_MS), call);
      } catch (error) {
        const failure = failureOf(error);
        const isFinal = failure.code === 'refused' || failure.code === 'lease-gone' || this.#closed;
        if (isFinal || performance.now() + PAUSE_MS >= untilMs) throw failure;
        if (attempt % this.members.length === 0) await new Promise(resolve => setTimeout(resolve, PAUSE_MS));
      }
    }
  }

  /**
   * Sends a call that must not be executed twice. Retries only if the call was certainly not executed.
   *
   * @param untilMs deadline on the clock of `performance.now()`
   * @throws EtcdFailure
   */
  async once<T>(untilMs: number, call: EtcdCall<T>): Promise<T> {
    for (let left = this.members.length + TOKEN_TRIES; ; left--) {
      try {
        return await this.#call(untilMs, call);
      } catch (error) {
        const failure = failureOf(error);
        if (!failure.isHarmless || left <= 1 || this.#closed || performance.now() >= untilMs) throw failure;
      }
    }
  }

  /**
   * Sends a call to one member, without a retry.
   *
   * @param untilMs deadline on the clock of `performance.now()`
   */
  async atMember<T>(index: number, untilMs: number, call: EtcdCall<T>): Promise<T> {
    const member = this.members[index];
    if (member === undefined || this.#closed)
      throw new EtcdFailure('never-sent', 'the engine is stopping', 'stopping');
    try {
      return await call(member, limitOf(untilMs));
    } catch (error) {
      if (failureOf(error).code === 'token-old') this.#renew(index, member);
      throw error;
    }
  }

  /** Sends a call to the current member. If that member does not reply, the next call starts with another member. */
  async #call<T>(untilMs: number, call: EtcdCall<T>): Promise<T> {
    const index = this.#current;
    try {
      return await this.atMember(index, untilMs, call);
    } catch (error) {
      const { code } = failureOf(error);
      const isNoHelp = code === 'never-sent' || code === 'elsewhere' || code === 'unknown';
      if (isNoHelp && this.#current === index) this.#current = (index + 1) % this.members.length;
      throw error;
    }
  }

  /** Replaces a client whose token is outdated with a new client, which will request a token. Running calls of the old client may finish. */
  #renew(index: number, old: Etcd3): void {
    const endpoint = this.#options.endpoints[index];
    if (this.#members[index] !== old || endpoint === undefined || this.#closed) return;
    this.#members[index] = openMember(endpoint, this.#options);
    setTimeout(() => old.close(), RETIRE_MS).unref();
  }
}

function limitOf(untilMs: number): CallLimit {
  return { deadline: new Date(Date.now() + Math.max(1, untilMs - performance.now())) };
}

function openMember(endpoint: string, { tls, username, password }: EtcdOptions): Etcd3 {
  const host = hostOf(endpoint);
  const hidesAddress = tls !== undefined && isIP(host) !== 0;
  const member = new Etcd3({
    hosts: [tls === undefined ? endpoint : `https://${endpoint}`],
    grpcOptions: {
      ...CHANNEL,
      // grpc-js uses a proxy even for this machine, unless no_proxy lists it. Other programs do not.
      ...(isLoopback(host) || host.startsWith('unix:') ? { 'grpc.enable_http_proxy': 0 } : {}),
      ...(hidesAddress ? { 'grpc.ssl_target_name_override': SERVER_NAME } : {}),
    },
    faultHandling: { host: () => ONCE as unknown as Policy, global: ONCE as unknown as Policy },
    ...(tls === undefined ? {} : { credentials: credentialsOf(tls) }),
  });
  if (hidesAddress) checkCertificateFor(host, member);
  if (username !== undefined)
    logIn(member, { name: username, password: password ?? '' }, () =>
      limitOf(performance.now() + ATTEMPT_MS),
    );
  return member;
}

function credentialsOf({ ca, cert, key }: EtcdTls): NonNullable<IOptions['credentials']> {
  return {
    rootCertificate: Buffer.from(ca ?? rootCertificates.join('\n')),
    ...(cert === undefined ? {} : { certChain: Buffer.from(cert) }),
    ...(key === undefined ? {} : { privateKey: Buffer.from(key) }),
  };
}
