/**
 * A connection to one node. Commands are pipelined, and replies arrive in order. Each command has an outcome, which is either certain or marked as
 * unknown.
 *
 * @module
 */
import { createConnection, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { asClientError, ClientError } from './client-error.ts';
import type { TextEncoding } from './decode-reply.ts';
import { receiveFrom } from './receive-from.ts';
import type { ClientReply } from './reply.ts';
import { ReplyParser } from './reply-parser.ts';
import { type ClientArgument, encodeRequest } from './request.ts';

export interface NodeAddress {
  readonly host: string;
  readonly port: number;
}

export interface ConnectOptions extends NodeAddress {
  /** Timeout for connecting, and for each command. */
  readonly timeoutMs: number;
  /** Encoding of text arguments and bulk replies; default `utf8`. */
  readonly encoding?: TextEncoding;
  /** Asks for RESP3, and adds `typed` to each reply. RESP2 cannot tell a double from a string. */
  readonly keepsTypes?: boolean;
  readonly password?: string;
  readonly username?: string;
  /** Number of the database; default 0. */
  readonly database?: number;
  /** Set to encrypt the connection. The fields are PEM texts. Without `ca`, the client trusts the certificate authorities of the system. */
  readonly tls?: ClientTls;
  /** Closes the connection when aborted, even while it is being opened. */
  readonly signal?: AbortSignal;
}

export interface ClientTls {
  readonly ca?: string;
  /** Certificate and key of this client, for servers that require a client certificate. */
  readonly cert?: string;
  readonly key?: string;
}

/** Outcome of a command. `failed`: the command certainly had no effect. `unknown`: the command may have had an effect. */
export type CommandOutcome =
  | { readonly kind: 'ok'; readonly reply: ClientReply }
  | { readonly kind: 'failed'; readonly error: ClientError }
  | { readonly kind: 'unknown'; readonly error: ClientError };

interface PendingCommand {
  readonly settle: (result: ClientReply | ClientError) => void;
  readonly deadlineMs: number;
}

export class ClientConnection {
  readonly #socket: Socket;
  readonly #parser: ReplyParser;
  readonly #encoding: TextEncoding;
  readonly #timeoutMs: number;
  #pending: PendingCommand[] = [];
  #timer: NodeJS.Timeout | null = null;
  #closed = false;
  #onMessage: ((message: ClientReply) => void) | null = null;
  #onBytes: ((chunk: Buffer | null) => void) | null = null;

  /** Do not call directly. Use `connect`. */
  constructor(socket: Socket, timeoutMs: number, encoding: TextEncoding, keepsTypes = false) {
    this.#socket = socket;
    this.#timeoutMs = timeoutMs;
    this.#encoding = encoding;
    this.#parser = new ReplyParser(encoding, keepsTypes);
    receiveFrom(socket, (bytes, isShared) => {
      // Both receivers keep the beginning of an unfinished reply.
      const chunk = isShared ? Buffer.from(bytes) : bytes;
      if (this.#onBytes === null) this.#receive(chunk);
      else this.#onBytes(chunk);
    });
    socket.on('error', error => this.#closeBecause(error.message));
    socket.on('close', () => this.#closeBecause('the connection was closed'));
  }

  get closed(): boolean {
    return this.#closed;
  }

  /** Sends a command without waiting for earlier replies. Always resolves, even if the command fails. */
  execute(args: readonly ClientArgument[]): Promise<CommandOutcome> {
    return new Promise(resolve => {
      this.#send(args, result => resolve(outcomeOf(result)));
    });
  }

  /** Like `execute`, but `settle` runs before the connection reads the next reply or message. */
  submit(args: readonly ClientArgument[], settle: (outcome: CommandOutcome) => void): void {
    this.#send(args, result => settle(outcomeOf(result)));
  }

  /** Passes on messages and invalidations. Subscribe to one channel with each command, whose reply is then the confirmation. */
  listen(onMessage: (message: ClientReply) => void): void {
    this.#onMessage = onMessage;
  }

  /**
   * Leaves the protocol to the caller. `receive` gets all further bytes, and null when the connection closes.
   *
   * @returns the function that sends bytes
   */
  divert(receive: (chunk: Buffer | null) => void): (bytes: Buffer) => void {
    this.#onBytes = receive;
    return bytes => void this.#socket.write(bytes);
  }

  /** Sends the commands of the present tick with one system call. */
  cork(): void {
    if (this.#socket.writableCorked > 0) return;
    this.#socket.cork();
    process.nextTick(() => this.#socket.uncork());
  }

  /** Sends a command and resolves with its reply. @throws ClientError also for an error reply */
  command(args: readonly ClientArgument[]): Promise<ClientReply> {
    return new Promise((resolve, reject) => {
      this.#send(args, result => {
        const outcome = outcomeOf(result);
        if (outcome.kind === 'ok') resolve(outcome.reply);
        else reject(outcome.error);
      });
    });
  }

  /** Closes the connection. Commands without a reply have an unknown outcome. */
  close(): void {
    this.#closeBecause('the connection was closed by the client');
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #send(args: readonly ClientArgument[], settle: PendingCommand['settle']): void {
    if (this.#closed) {
      settle(new ClientError('not-connected', 'the connection is closed'));
      return;
    }
    let request: Buffer;
    try {
      request = encodeRequest(args, this.#encoding);
    } catch (error) {
      settle(asClientError(error, 'bad-argument'));
      return;
    }
    this.#pending.push({ settle, deadlineMs: performance.now() + this.#timeoutMs });
    this.#socket.write(request);
    this.#timer ??= setTimeout(() => this.#expire(), this.#timeoutMs);
  }

  #receive(chunk: Buffer): void {
    try {
      this.#parser.read(chunk, (reply, isPush) => {
        if (this.#onMessage !== null && isMessage(reply, isPush)) {
          this.#onMessage(reply);
          return;
        }
        const command = isPush && this.#onMessage === null ? undefined : this.#pending.shift();
        if (command === undefined) throw new ClientError('protocol', 'a reply nobody waits for');
        command.settle(reply);
      });
    } catch (error) {
      this.#fail(asClientError(error, 'protocol'));
    }
  }

  /** Replies arrive in order, so the oldest command is always the first to time out. */
  #expire(): void {
    this.#timer = null;
    const oldest = this.#pending[0];
    if (oldest === undefined) return;
    const leftMs = oldest.deadlineMs - performance.now();
    if (leftMs > 0) this.#timer = setTimeout(() => this.#expire(), leftMs);
    else this.#fail(new ClientError('timeout', `no reply within ${this.#timeoutMs} ms`));
  }

  /** An error captures a stack trace, which an idle connection does not need. */
  #closeBecause(why: string): void {
    if (this.#pending.length === 0) this.#destroy();
    else this.#fail(new ClientError('closed', why));
  }

  #destroy(): void {
    const wasOpen = !this.#closed;
    this.#closed = true;
    if (wasOpen) this.#onBytes?.(null);
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    this.#socket.destroy();
  }

  #fail(error: ClientError): void {
    this.#destroy();
    const pending = this.#pending;
    this.#pending = [];
    for (const command of pending) command.settle(error);
  }
}

function isMessage(reply: ClientReply, isPush: boolean): boolean {
  const first = reply.kind === 'array' ? reply.items[0] : undefined;
  const name = first?.kind === 'bulk' ? first.text : '';
  return isPush ? !name.endsWith('subscribe') : /^[ps]?message$/.test(name);
}

function outcomeOf(result: ClientReply | ClientError): CommandOutcome {
  if (!(result instanceof ClientError)) {
    if (result.kind !== 'error') return { kind: 'ok', reply: result };
    return outcomeOf(new ClientError('reply', result.text));
  }
  return { kind: result.certain ? 'failed' : 'unknown', error: result };
}

/**
 * Connects to a node, authenticates if there is a password, and selects the database.
 *
 * @throws ClientError `refused`, `unreachable` or `untrusted` if nothing was sent, or `reply` if the password is wrong or the database does not exist
 */
export async function connect(options: ConnectOptions): Promise<ClientConnection> {
  const socket = await openSocket(options);
  const connection = new ClientConnection(
    socket,
    options.timeoutMs,
    options.encoding ?? 'utf8',
    options.keepsTypes,
  );
  try {
    await introduce(connection, options);
    return connection;
  } catch (error) {
    connection.close();
    throw neverSent(error, options);
  }
}

async function introduce(connection: ClientConnection, options: ConnectOptions): Promise<void> {
  const { username, password, tls, database = 0 } = options;
  if (password !== undefined) {
    // Credentials are UTF-8, whatever the encoding of the data is.
    const credentials = username === undefined ? [password] : [username, password];
    await connection.command(['AUTH', ...credentials.map(text => Buffer.from(text))]);
  } else if (tls !== undefined) {
    // With TLS 1.3, a server reports a rejected client certificate only after the handshake. PING reveals this.
    const answer = await connection.execute(['PING']);
    if (answer.kind === 'unknown') throw answer.error;
  }
  if (database !== 0) await connection.command(['SELECT', String(database)]);
  if (options.keepsTypes !== true) return;
  const hello = await connection.execute(['HELLO', '3']);
  // The next command reports a missing password, without advice about a HELLO that the user has not sent.
  if (hello.kind !== 'ok' && hello.error.replyCode !== 'NOAUTH') throw hello.error;
}

/** Converts errors during the setup to errors that are certain: no command of the user was sent yet. */
function neverSent(error: unknown, { host, port }: ConnectOptions): unknown {
  if (!(error instanceof ClientError) || error.certain) return error;
  const code = isCertificateTrouble(error.message) ? 'untrusted' : 'unreachable';
  return new ClientError(code, `cannot connect to ${host}:${port}: ${error.message}`, error);
}

const isCertificateTrouble = (text: string): boolean =>
  /certificate|self[- ]signed|altnames|unknown ca|\balert\b/i.test(text);

function createSocket({ host, port, tls }: ConnectOptions): Socket {
  if (tls === undefined) return createConnection({ host, port, noDelay: true });
  const name = isIP(host) === 0 ? { servername: host } : {};
  const socket = connectTls({ host, port, ...name, ...tls });
  socket.setNoDelay(true);
  return socket;
}

function openSocket(options: ConnectOptions): Promise<Socket> {
  const { host, port, timeoutMs, tls, signal } = options;
  return new Promise((resolve, reject) => {
    const socket = createSocket(options);
    const end = (): void => void socket.destroy(new Error('nobody waits for it any more'));
    signal?.addEventListener('abort', end);
    socket.once('close', () => signal?.removeEventListener('abort', end));
    const giveUp = (code: 'refused' | 'unreachable' | 'untrusted', why: string, cause = new Error(why)) => {
      clearTimeout(timer);
      socket.destroy();
      reject(new ClientError(code, `cannot connect to ${host}:${port}: ${why}`, cause));
    };
    const timer = setTimeout(() => giveUp('unreachable', `no answer within ${timeoutMs} ms`), timeoutMs);
    socket.once('error', (error: NodeJS.ErrnoException) => {
      const refused = error.code === 'ECONNREFUSED';
      const untrusted = tls !== undefined && isCertificateTrouble(`${error.code} ${error.message}`);
      const code = refused ? 'refused' : untrusted ? 'untrusted' : 'unreachable';
      giveUp(code, refused ? 'connection refused' : error.message, error);
    });
    socket.once(tls === undefined ? 'connect' : 'secureConnect', () => {
      clearTimeout(timer);
      socket.removeAllListeners('error');
      resolve(socket);
    });
  });
}

/** Error codes after which a retry at another node, or a later retry, may succeed. */
const PASSING_REFUSALS: ReadonlySet<string> = new Set([
  'MOVED',
  'CLUSTERDOWN',
  'READONLY',
  'LOADING',
  'TRYAGAIN',
  'OOM',
]);

/** Returns whether the command certainly had no effect and may succeed on a retry. A lost session cannot be restored, so its error does not count. */
export function passes(error: ClientError): boolean {
  if (error.code === 'bad-argument' || error.code === 'untrusted') return false;
  return error.replyCode === null || PASSING_REFUSALS.has(error.replyCode);
}

/** Returns whether another node may be able to reply. Each host has its own certificate. */
export const isNodesFault = ({ kind, error }: Exclude<CommandOutcome, { kind: 'ok' }>): boolean =>
  kind === 'unknown' || error.code === 'untrusted' || passes(error);
