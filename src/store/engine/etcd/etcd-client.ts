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
import { isDeepStrictEqual } from 'node:util';
import { Etcd3, type IOptions } from 'etcd3';
import { isLoopback } from '../../../base/addresses/listen-addresses.ts';
import { messageOf } from '../../../base/text/errors.ts';
import { EtcdFailure, failureOf } from './etcd-failure.ts';
import { logIn } from './login.ts';
import type { EtcdCredentials, EtcdOptions, EtcdTls } from './options.ts';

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

type WatchStream = Awaited<ReturnType<Etcd3['watchClient']['watch']>>;

export type EtcdCall<T> = (etcd: Etcd3, limit: CallLimit) => Promise<T>;

interface Attempts<T> {
  /** Whether a member may get the call again while its first attempt runs. */
  readonly mayAskAgain?: boolean;
  /** Receives each reply after the first. */
  readonly discard?: (reply: T) => void;
}

/** Time without a reply after which the next member is asked too. */
const HEDGE_MS = 1_500;
/** Interval at which the files of the credentials are read. */
const REREAD_MS = 4_000;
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
  /** The credentials with which each member was opened. */
  readonly #credentials: EtcdCredentials[];
  #isAdmitted: readonly boolean[];
  #current = 0;
  #closed = false;
  #rereadTimer: NodeJS.Timeout | undefined;
  #isProblemReported = false;

  constructor(options: EtcdOptions) {
    this.#options = options;
    this.#members = options.endpoints.map(endpoint => openMember(endpoint, options));
    this.#credentials = options.endpoints.map(() => options);
    this.#isAdmitted = options.endpoints.map(() => true);
    const { reread } = options;
    if (reread !== undefined)
      this.#rereadTimer = setTimeout(() => void this.#reread(reread), REREAD_MS).unref();
  }

  get members(): readonly Etcd3[] {
    return this.#members;
  }

  /** Says for each member whether it may get calls. `atMember` reaches the others too. */
  admit(isAdmitted: readonly boolean[]): void {
    this.#isAdmitted = isAdmitted;
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#rereadTimer);
    for (const member of this.#members) member.close();
  }

  /**
   * Sends a small write that may be executed more than once. A slow member may be asked again, because an election drops proposals.
   *
   * @param untilMs deadline on the clock of `performance.now()`
   * @throws EtcdFailure; `unknown` if no member replied in time
   */
  repeatably<T>(untilMs: number, call: EtcdCall<T>): Promise<T> {
    return this.#firstReply(untilMs, call, { mayAskAgain: true });
  }

  /** As `repeatably`, but a slow member is not asked again, because its reply may just be large. */
  read<T>(untilMs: number, call: EtcdCall<T>): Promise<T> {
    return this.#firstReply(untilMs, call, {});
  }

  /** Opens a stream for watches. Returns null if no member does so in time. */
  watch(untilMs: number): Promise<{ readonly stream: WatchStream; readonly member: number } | null> {
    return this.#firstReply(
      untilMs,
      async etcd => ({ member: this.#members.indexOf(etcd), stream: await etcd.watchClient.watch() }),
      { discard: ({ stream }) => stream.on('error', () => {}).cancel() },
    ).catch(() => null);
  }

  /** Asks the next member whenever one fails or is slow. A slow attempt runs on. */
  #firstReply<T>(
    untilMs: number,
    call: EtcdCall<T>,
    { mayAskAgain = false, discard }: Attempts<T>,
  ): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    /** The members of the running attempts. */
    const asked: number[] = [];
    let failures = 0;
    let isSettled = false;
    let timer: NodeJS.Timeout | undefined;
    const settle = (): void => {
      isSettled = true;
      clearTimeout(timer);
    };
    const askNextIn = (ms: number): void => {
      clearTimeout(timer);
      timer = setTimeout(askNext, ms);
    };
    const onReply = (index: number, reply: T): void => {
      if (isSettled) discard?.(reply);
      else if (asked.length > 1) this.#current = index;
      settle();
      resolve(reply);
    };
    const onError = (index: number, error: unknown): void => {
      asked.splice(asked.indexOf(index), 1);
      if (isSettled) return;
      const failure = failureOf(error);
      const isFinal = failure.code === 'refused' || failure.code === 'lease-gone' || this.#closed;
      const isLate = performance.now() + PAUSE_MS >= untilMs;
      if (isFinal || (isLate && asked.length === 0)) {
        settle();
        reject(failure);
      } else if (!isLate) askNextIn(++failures % this.#members.length === 0 ? PAUSE_MS : 0);
    };
    const askNext = (): void => {
      const index = this.#choose(asked);
      if (index === undefined && asked.length > 0 && !mayAskAgain) return;
      const chosen = index ?? this.#choose() ?? this.#current;
      asked.push(chosen);
      if (performance.now() + HEDGE_MS < untilMs) askNextIn(HEDGE_MS);
      this.#call(chosen, untilMs, call).then(
        reply => onReply(chosen, reply),
        (error: unknown) => onError(chosen, error),
      );
    };
    askNext();
    return promise;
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
        return await this.#call(this.#choose() ?? this.#current, untilMs, call);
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

  /** Returns the current member, or the next one that may get a call. */
  #choose(asked: readonly number[] = []): number | undefined {
    return this.#members
      .map((_, step) => (this.#current + step) % this.#members.length)
      .find(index => this.#isAdmitted[index] === true && !asked.includes(index));
  }

  /** If the member does not reply, the next call starts with another member. */
  async #call<T>(index: number, untilMs: number, call: EtcdCall<T>): Promise<T> {
    if (this.#isAdmitted[index] !== true)
      throw new EtcdFailure('never-sent', 'no endpoint belongs to the etcd cluster of this gateway');
    try {
      return await this.atMember(index, untilMs, call);
    } catch (error) {
      const { code } = failureOf(error);
      const isNoHelp = code === 'never-sent' || code === 'elsewhere' || code === 'unknown';
      if (isNoHelp && this.#choose() === index) this.#current = (index + 1) % this.members.length;
      throw error;
    }
  }

  /** Replaces a client whose token is outdated with a new client, which will request a token. Running calls of the old client may finish. */
  #renew(index: number, old: Etcd3): void {
    const endpoint = this.#options.endpoints[index];
    if (this.#members[index] !== old || endpoint === undefined || this.#closed) return;
    this.#replace(index, openMember(endpoint, { ...this.#options, ...this.#credentials[index] }));
  }

  #replace(index: number, member: Etcd3): void {
    const old = this.#members[index];
    this.#members[index] = member;
    setTimeout(() => old?.close(), RETIRE_MS).unref();
  }

  /** Files may be half written, or newer than what etcd accepts. So a member keeps its old credentials until the new ones have worked. */
  async #reread(reread: () => EtcdCredentials): Promise<void> {
    const attempts = this.#options.endpoints.map(async (endpoint, index) =>
      this.#tryCredentials(endpoint, index, reread()),
    );
    const problems = (await Promise.allSettled(attempts)).flatMap(result =>
      result.status === 'rejected' ? [messageOf(result.reason)] : [],
    );
    if (this.#closed) return;
    const [problem] = problems;
    if (problem === undefined) this.#isProblemReported = false;
    else if (!this.#isProblemReported) {
      this.#isProblemReported = true;
      this.#options.report?.(
        `the gateway keeps its old credentials for etcd, and retries the new files: ${problem}`,
      );
    }
    this.#rereadTimer?.refresh();
  }

  async #tryCredentials(endpoint: string, index: number, credentials: EtcdCredentials): Promise<void> {
    const used = this.#credentials[index];
    if (used?.password === credentials.password && isDeepStrictEqual(used?.tls, credentials.tls)) return;
    const member = openMember(endpoint, { ...this.#options, ...credentials });
    const failure = await member.maintenance
      .status(limitOf(performance.now() + REREAD_MS))
      .then(() => null, failureOf);
    // Some versions of etcd show their status only to root.
    const hasWorked = failure === null || failure.message.includes('permission denied');
    if (!hasWorked || this.#closed) {
      member.close();
      throw new Error(`${endpoint}: ${failure?.message}`);
    }
    this.#credentials[index] = credentials;
    this.#replace(index, member);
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
    logIn(member, { name: username, password: password ?? '' }, () => limitOf(performance.now() + HEDGE_MS));
  return member;
}

function credentialsOf({ ca, cert, key }: EtcdTls): NonNullable<IOptions['credentials']> {
  return {
    rootCertificate: Buffer.from(ca ?? rootCertificates.join('\n')),
    ...(cert === undefined ? {} : { certChain: Buffer.from(cert) }),
    ...(key === undefined ? {} : { privateKey: Buffer.from(key) }),
  };
}
