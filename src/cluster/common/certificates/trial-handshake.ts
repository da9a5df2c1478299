/**
 * Tries certificates in a TLS handshake in memory. OpenSSL then checks all that a real peer would: the chain, the purpose, the name and the key.
 *
 * @module
 */

import { Duplex } from 'node:stream';
import { type ConnectionOptions, connect, createServer, type TlsOptions } from 'node:tls';
import { messageOf } from '../../../base/text/errors.ts';

function socketPair(): readonly [Duplex, Duplex] {
  const endTo = (other: () => Duplex): Duplex =>
    new Duplex({
      read: () => {},
      write: (bytes, _encoding, done) =>
        void setImmediate(() => {
          other().push(bytes);
          done();
        }),
    });
  const pair: readonly [Duplex, Duplex] = [endTo(() => pair[1]), endTo(() => pair[0])];
  return pair;
}

/** Resolves with the reason why one side refuses the other, or with null. */
export async function handshakeProblem(
  server: TlsOptions,
  client: ConnectionOptions,
): Promise<string | null> {
  const [serverEnd, clientEnd] = socketPair();
  const accepted = new Promise<void>((resolve, reject) => {
    // With `rejectUnauthorized`, the server would not give its reason.
    createServer({ ...server, rejectUnauthorized: false }, socket => {
      socket.on('error', reject);
      if (socket.authorized || server.requestCert !== true) resolve();
      else reject(new Error(`as a client certificate: ${socket.authorizationError}`));
    })
      .on('tlsClientError', reject)
      .emit('connection', serverEnd);
  });
  const connected = new Promise<void>((resolve, reject) => {
    connect({ ...client, socket: clientEnd, rejectUnauthorized: true }, resolve).on('error', reject);
  });
  try {
    await Promise.all([accepted, connected]);
    return null;
  } catch (error) {
    return messageOf(error);
  } finally {
    serverEnd.destroy();
    clientEnd.destroy();
  }
}
