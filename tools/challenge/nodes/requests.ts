/**
 * Requests of clients that wait for a reply, and requests that already have one. A second reply is reported as an error.
 *
 * @module
 */
import type { Answer } from '../protocol/client-port.ts';
import { isDefinite, type Json, type RpcBody } from '../protocol/message.ts';

interface Waiting {
  readonly settle: (answer: Answer) => void;
  readonly timer: NodeJS.Timeout;
}

/** `late`: the client's timeout had expired. `again`: the request already had a reply. `unasked`: there was no such request. */
export type Received = 'taken' | 'late' | 'again' | 'unasked';

interface Client {
  lastId: number;
  readonly waiting: Map<number, Waiting>;
  /** Ids of the newest requests that have a reply. */
  readonly answered: Set<number>;
}

const REMEMBERED_ANSWERS = 1_000;

export class Requests {
  readonly #idsBefore: number;
  readonly #clients = new Map<string, Client>();

  /** @param idsBefore last request id that may have been used in earlier runs with the same files */
  constructor(idsBefore: number) {
    this.#idsBefore = idsBefore;
  }

  /** @param send sends the request with the given `msg_id` */
  ask(clientId: string, timeoutMs: number, send: (id: number) => void): Promise<Answer> {
    const client = this.#client(clientId);
    client.lastId++;
    const id = client.lastId;
    return new Promise(resolve => {
      const settle = (answer: Answer): void => {
        clearTimeout(timer);
        client.waiting.delete(id);
        resolve(answer);
      };
      const timer = setTimeout(() => settle({ kind: 'nothing' }), timeoutMs);
      client.waiting.set(id, { settle, timer });
      send(id);
    });
  }

  receive(clientId: string, body: RpcBody): Received {
    const client = this.#clients.get(clientId);
    const id = body.in_reply_to;
    // Tested programs may send any value here.
    if (client === undefined || typeof id !== 'number' || !(id > this.#idsBefore && id <= client.lastId))
      return 'unasked';
    if (client.answered.has(id)) return 'again';
    client.answered.add(id);
    if (client.answered.size > REMEMBERED_ANSWERS) {
      for (const oldest of client.answered) {
        client.answered.delete(oldest);
        break;
      }
    }
    const waiting = client.waiting.get(id);
    if (waiting === undefined) return 'late';
    waiting.settle(answerOf(body));
    return 'taken';
  }

  /** Ends all waiting requests without a reply. */
  close(): void {
    for (const { waiting } of this.#clients.values()) {
      for (const { settle } of [...waiting.values()]) settle({ kind: 'nothing' });
    }
  }

  #client(clientId: string): Client {
    const known = this.#clients.get(clientId);
    if (known !== undefined) return known;
    const client: Client = { lastId: this.#idsBefore, waiting: new Map(), answered: new Set() };
    this.#clients.set(clientId, client);
    return client;
  }
}

function answerOf(body: RpcBody): Answer {
  if (body.type !== 'error') return { kind: 'reply', body };
  const text = textOf(body.text);
  if (typeof body.code === 'number')
    return { kind: 'error', code: body.code, text, isDefinite: isDefinite(body.code) };
  const problem = `${text} (expected the code to be a number, found ${JSON.stringify(body.code) ?? 'nothing'})`;
  return { kind: 'error', code: UNKNOWN_ERROR, text: problem.trim(), isDefinite: isDefinite(UNKNOWN_ERROR) };
}

/** `crash`: used if a program reports an error without a valid code. */
const UNKNOWN_ERROR = 13;

const textOf = (text: Json | undefined): string =>
  typeof text === 'string' ? text : text === undefined ? '' : JSON.stringify(text);
