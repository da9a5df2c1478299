/**
 * Opens the connection to the server for one client.
 *
 * @module
 */
import { connect, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { ConnectOptions } from '../../../src/base/client/connection.ts';
import type { CommandArguments } from '../../../src/store/engine/engine.ts';

/** Address of the server, and what the proxy tells the server about itself. */
export type TargetServer = Omit<ConnectOptions, 'timeoutMs' | 'encoding' | 'signal'>;

const READ_BYTES = 64 * 1024;
/**
 * Every connection without TLS reads into this memory, and passes on a copy of what arrived. Otherwise Node.js would allocate this many
 * bytes for each reply.
 */
const memory = Buffer.allocUnsafeSlow(READ_BYTES);

/** The socket may still be connecting. `receive` is called with all bytes that arrive. */
export function openServer({ host, port, tls }: TargetServer, receive: (bytes: Buffer) => void): Socket {
  if (tls === undefined) {
    const callback = (length: number): boolean => {
      receive(Buffer.from(memory.subarray(0, length)));
      return true;
    };
    return connect({ host, port, noDelay: true, onread: { buffer: memory, callback } });
  }
  const socket = connectTls({ host, port, ...(isIP(host) === 0 ? { servername: host } : {}), ...tls });
  socket.setNoDelay(true);
  socket.on('data', receive);
  return socket;
}

/** Commands that the proxy sends first on a connection. */
export function greetingOf(
  { username, password, database = 0 }: TargetServer,
  logsIn: boolean,
): readonly CommandArguments[] {
  const toBytes = (text: string): string => Buffer.from(text).toString('latin1');
  const login = [username, password].flatMap(word => (word === undefined ? [] : [toBytes(word)]));
  return [
    ...(password === undefined || !logsIn ? [] : [['AUTH', ...login]]),
    ...(database === 0 ? [] : [['SELECT', String(database)]]),
  ];
}
