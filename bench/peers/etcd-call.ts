/**
 * Unary gRPC calls over one HTTP/2 connection.
 *
 * @module
 */
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';
import { frame, unframe } from './etcd-protocol.ts';

const CALL_TIMEOUT_MS = 10_000;

/** Sends one call over a new connection. */
export async function callEtcd(port: number, path: string, message: Uint8Array): Promise<Buffer> {
  const session = connect(`http://127.0.0.1:${port}`);
  try {
    return await new Promise<Buffer>((resolve, reject) => {
      session.on('error', reject);
      unaryCall(session, path, message, (error, reply) => (error === null ? resolve(reply) : reject(error)));
    });
  } finally {
    session.close();
  }
}

/** @param done called once with the message of the reply */
export function unaryCall(
  session: ClientHttp2Session,
  path: string,
  message: Uint8Array,
  done: (error: Error | null, reply: Buffer) => void,
): void {
  const stream = session.request({
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
    te: 'trailers',
  });
  const chunks: Buffer[] = [];
  let status = '';
  stream.setTimeout(CALL_TIMEOUT_MS, () => stream.destroy(new Error(`${path} timed out`)));
  const readStatus = (headers: IncomingHttpHeaders): void => {
    status = String(headers['grpc-status'] ?? '');
  };
  // An error without a message has its status in the first headers.
  stream.on('response', readStatus).on('trailers', readStatus);
  stream.on('data', (chunk: Buffer) => chunks.push(chunk));
  stream.on('error', error => done(error, Buffer.alloc(0)));
  stream.on('end', () => {
    if (status === '0' || status === '') done(null, unframe(Buffer.concat(chunks)));
    else done(new Error(`${path} answered gRPC status ${status}`), Buffer.alloc(0));
  });
  stream.end(frame(message));
}
