/**
 * Makes single calls at chosen nodes, at the moments that a shape of faults has prepared. The clients of the load may all wait elsewhere then.
 * The calls enter the history, and count in no figure.
 *
 * @module
 */
import { pause } from '../pause.ts';
import { RegisterWorkload } from '../workloads/register.ts';
import { ask, type WorkloadCall } from '../workloads/workload.ts';
import type { PerformedOperation } from './load-client.ts';

interface Manner {
  /** The timeout, as a multiple of that of the load's calls. */
  readonly patience: number;
  readonly isRecorded: boolean;
}

/** A shape is wasted if a slow machine makes its write time out. Its read is meant to wait in vain, so a long timeout would only cost time. */
const WRITE: Manner = { patience: 5, isRecorded: true };
const READ: Manner = { patience: 2, isRecorded: true };

/** Makes one call on a new connection. Null: the node has accepted no connection. */
export type CallAt = (node: number, call: WorkloadCall, manner: Manner) => Promise<PerformedOperation | null>;

const FILLER_BYTES = 200 * 1024;
/** A file of a log in memory takes 4 MiB, and a message 1 MiB by default. */
const LOG_FILLERS = 22;
const LOG_WRITERS = 4;
const BACKLOG_FILLERS = 8;
const BACKLOG_GAP_MS = 20;

export class Witness {
  readonly #prefix: string;
  readonly #callAt: CallAt;
  readonly #onWrongReply: (text: string) => void;
  readonly #workload = new RegisterWorkload();
  #keys = 0;

  /** @param onWrongReply receives a reply that no correct store gives */
  constructor(prefix: string, callAt: CallAt, onWrongReply: (text: string) => void) {
    this.#prefix = prefix;
    this.#callAt = callAt;
    this.#onWrongReply = onWrongReply;
  }

  /** Writes a new key. Returns the key if the write was acknowledged. */
  async write(node: number): Promise<string | null> {
    const key = this.#newKey();
    const write = this.#workload.write(key, { token: 'written', valueBytes: 0 });
    return (await this.#callAt(node, write, WRITE))?.ok === true ? key : null;
  }

  /** Reads a key that `write` has returned. */
  async read(key: string | null, node: number): Promise<void> {
    const read = key === null ? null : await this.#callAt(node, this.#workload.read(key), READ);
    if (read?.ok === true && read.output === null)
      this.#onWrongReply(`node ${node} answered a read without the acknowledged write of ${key}`);
  }

  /** Increments a new key once, and reads it. */
  async count(node: number): Promise<void> {
    const key = this.#newKey();
    const incr: WorkloadCall = {
      op: 'incr',
      key,
      value: 1,
      perform: connection => ask(connection, ['INCR', key], Number),
    };
    if ((await this.#callAt(node, incr, WRITE))?.ok !== true) return;
    const read = await this.#callAt(node, this.#workload.read(key), READ);
    if (read?.ok === true && read.output !== '1')
      this.#onWrongReply(`node ${node} answered ${read.output} for ${key}, after a single INCR`);
  }

  /** Makes the log grow into a new file. Ends at the first write that fails. */
  async fillLog(node: number): Promise<void> {
    let left = LOG_FILLERS;
    const write = async (): Promise<void> => {
      while (left-- > 0) if (!(await this.#fill(node, WRITE.patience))) left = 0;
    };
    await Promise.all(Array.from({ length: LOG_WRITERS }, write));
  }

  /** Gives a leader that cannot commit more entries than one message takes. */
  async fillBacklog(node: number): Promise<void> {
    // Writes that arrive together would form one large batch, which enters the log in turns.
    const writes = Array.from({ length: BACKLOG_FILLERS }, (_, at) =>
      pause(at * BACKLOG_GAP_MS).then(() => this.#fill(node, 1)),
    );
    await Promise.all(writes);
  }

  /** Adds a large entry to the log. The key does not exist, so XX stores nothing, and the history needs no record. */
  async #fill(node: number, patience: number): Promise<boolean> {
    const key = `${this.#prefix}filler`;
    const words = ['SET', key, 'x'.repeat(FILLER_BYTES), 'XX'];
    const call: WorkloadCall = { op: 'put', key, perform: connection => ask(connection, words, () => 'OK') };
    return (await this.#callAt(node, call, { patience, isRecorded: false }))?.ok === true;
  }

  #newKey(): string {
    return `${this.#prefix}${this.#keys++}`;
  }
}
