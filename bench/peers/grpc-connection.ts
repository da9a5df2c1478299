/**
 * The least of HTTP/2 that sends unary gRPC calls to one method. A call costs the client about as much as a Redis command does.
 * With `node:http2`, the client would limit the throughput.
 *
 * @module
 */
import type { Socket } from 'node:net';
import { leanSocket } from '../loads/lean-socket.ts';
import { frame as grpcFrame } from './etcd-protocol.ts';

const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
const HEAD_BYTES = 9;
const TYPE = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goAway: 7, windowUpdate: 8 } as const;
const FLAG = { endStream: 1, acknowledges: 1, endHeaders: 4 } as const;
/** The server may send 1.9 GB, which no measurement reaches. The small calls in flight always fit the server's own window. */
const WINDOW = Buffer.from([0x70, 0, 0, 0]);
const NOTHING = Buffer.alloc(0);

/** HPACK: `:method: POST` and `:scheme: http` from the static table. */
const POST_HTTP = [0x83, 0x86];
/** HPACK: the four headers that the first call has added to the dynamic table, the oldest first. */
const LATER_HEADERS = Buffer.from([...POST_HTTP, 0xc1, 0xc0, 0xbf, 0xbe]);

function firstHeaders(path: string): Buffer {
  const text = (value: string): number[] => [value.length, ...Buffer.from(value)];
  const header = (nameIndex: number, ...texts: string[]): number[] => [
    0x40 | nameIndex,
    ...texts.flatMap(text),
  ];
  const names = { literal: 0, authority: 1, path: 4, contentType: 31 };
  return Buffer.from([
    ...POST_HTTP,
    ...header(names.path, path),
    ...header(names.authority, 'localhost'),
    ...header(names.contentType, 'application/grpc'),
    ...header(names.literal, 'te', 'trailers'),
  ]);
}

interface GrpcEvents {
  readonly onReply: (elapsedMs: number) => void;
  readonly onError: (message: string) => void;
}

export class GrpcConnection {
  readonly #socket: Socket;
  readonly #path: string;
  readonly #events: GrpcEvents;
  /** By stream. A call that ends without a message has failed. */
  readonly #calls = new Map<number, { readonly sentAtMs: number; hasMessage: boolean }>();
  #nextStream = 1;
  #leaving: Buffer[] = [PREFACE];
  #rest = NOTHING;

  constructor(host: string, port: number, path: string, events: GrpcEvents) {
    this.#path = path;
    this.#events = events;
    this.#socket = leanSocket(host, port, chunk => this.#receive(chunk));
    this.#socket.on('error', error => events.onError(error.message));
    this.#queue(TYPE.settings, 0, 0, NOTHING);
    this.#queue(TYPE.windowUpdate, 0, 0, WINDOW);
  }

  /** Queues a call. A call from within `onReply` needs no `flush`. */
  call(message: Buffer): void {
    const stream = this.#nextStream;
    this.#nextStream += 2;
    this.#queue(
      TYPE.headers,
      FLAG.endHeaders,
      stream,
      stream === 1 ? firstHeaders(this.#path) : LATER_HEADERS,
    );
    this.#queue(TYPE.data, FLAG.endStream, stream, grpcFrame(message));
    this.#calls.set(stream, { sentAtMs: performance.now(), hasMessage: false });
  }

  flush(): void {
    if (this.#leaving.length > 0) this.#socket.write(Buffer.concat(this.#leaving));
    this.#leaving = [];
  }

  close(): void {
    this.#socket.destroy();
  }

  #queue(type: number, flags: number, stream: number, payload: Buffer): void {
    const head = Buffer.allocUnsafe(HEAD_BYTES);
    head.writeUIntBE(payload.length, 0, 3);
    head[3] = type;
    head[4] = flags;
    head.writeUInt32BE(stream, 5);
    this.#leaving.push(head, payload);
  }

  #receive(chunk: Buffer): void {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    let at = 0;
    while (at + HEAD_BYTES <= bytes.length) {
      const end = at + HEAD_BYTES + bytes.readUIntBE(at, 3);
      if (end > bytes.length) break;
      this.#take(
        bytes[at + 3] ?? 0,
        bytes[at + 4] ?? 0,
        bytes.readUInt32BE(at + 5),
        bytes.subarray(at + HEAD_BYTES, end),
      );
      at = end;
    }
    this.#rest = at === bytes.length ? NOTHING : Buffer.from(bytes.subarray(at));
    this.flush();
  }

  #take(type: number, flags: number, stream: number, payload: Buffer): void {
    const call = this.#calls.get(stream);
    if (type === TYPE.settings || type === TYPE.ping) {
      if ((flags & FLAG.acknowledges) === 0)
        this.#queue(type, FLAG.acknowledges, 0, type === TYPE.ping ? payload : NOTHING);
    } else if (type === TYPE.goAway) this.#events.onError('the server ends the connection');
    else if (call === undefined) return;
    else if (type === TYPE.data) call.hasMessage ||= payload.length > 0;
    else if (type === TYPE.reset || (type === TYPE.headers && (flags & FLAG.endStream) !== 0)) {
      this.#calls.delete(stream);
      if (call.hasMessage && type !== TYPE.reset) this.#events.onReply(performance.now() - call.sentAtMs);
      else this.#events.onError('a call has ended without a result');
    }
  }
}
