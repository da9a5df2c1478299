/** A proxy that breaks one promise of the store behind it. It works on real sockets, and on those in memory. */
import net from 'node:net';
import { plain } from '../../../src/base/client/reply.ts';
import { ReplyFrames } from '../../../src/base/client/reply-frames.ts';
import { ReplyParser } from '../../../src/base/client/reply-parser.ts';
import { encodeRequest } from '../../../src/base/client/request.ts';

export type Words = readonly string[];

export interface Wire {
  readonly toStore: (words: Words) => void;
  readonly toClient: (frame: string) => void;
  readonly hangUp: () => void;
}

/** Called for each connection. A missing handler passes everything on. */
export type Tamper = (wire: Wire) => {
  readonly request?: (words: Words) => void;
  readonly reply?: (frame: string) => void;
};

const HOST = '127.0.0.1';

function relay(client: net.Socket, port: number, tamper: Tamper): void {
  const store = net.connect({ host: HOST, port, noDelay: true });
  const wire: Wire = {
    toStore: words => void store.write(encodeRequest(words, 'utf8')),
    toClient: frame => void (frame !== '' && client.write(frame)),
    hangUp: () => void client.destroy(),
  };
  const { request = wire.toStore, reply = wire.toClient } = tamper(wire);
  const requests = new ReplyParser();
  const replies = new ReplyFrames();
  let frame = '';
  client.on('data', (chunk: Buffer) => requests.read(chunk, words => request(plain(words) as Words)));
  store.on('data', (chunk: Buffer) => {
    for (let start = 0; start < chunk.length;) {
      const end = replies.next(chunk, start);
      frame += chunk.toString('latin1', start, end < 0 ? chunk.length : end);
      if (end < 0) return;
      reply(frame);
      frame = '';
      start = end;
    }
  });
  for (const event of ['end', 'close', 'error']) {
    client.on(event, () => store.destroy());
    store.on(event, () => client.destroy());
  }
}

export async function openProxy(port: number, tamper: Tamper): Promise<{ port: number; close: () => void }> {
  const server = net.createServer({ noDelay: true }, client => relay(client, port, tamper));
  await new Promise<void>(resolve => server.listen({ host: HOST, port: 0 }, resolve));
  return { port: (server.address() as net.AddressInfo).port, close: () => void server.close(() => {}) };
}
