/**
 * A store in an etcd cluster, accessed without a gateway.
 *
 * @module
 */

import { OperationFailed } from '../../base/console/cli-error.js';
import type { BatchId, Engine, Outcome } from '../../store/engine/engine.js';
import { MAX_DEADLINE_MS } from '../../store/engine/etcd/deadline-lease.js';
import { EtcdEngine } from '../../store/engine/etcd/etcd-engine.js';
import { EtcdFailure } from '../../store/engine/etcd/etcd-failure.js';
import type { EtcdOptions } from '../../store/engine/etcd/options.js';
import { failureReply } from '../../store/engine/outcome-replies.js';
import { appendCommand } from '../../store/kv/admission.js';
import { BatchBuilder } from '../../store/kv/batch/batch-builder.js';
import { commandNamed } from '../../store/kv/commands/all-commands.js';
import { isArrayReply, pairsOf, type Reply } from '../../store/kv/replies/reply.js';
import type { CommandWords, PlainReply, StoreEnd } from './store-end.js';

const WAIT_MS = 10_000;
/** Number of batches that are written in parallel, because etcd is limited by latency. */
const PARALLEL_BATCHES = 4;

/** @throws OperationFailed if no member with a leader replies */
export async function openEtcd(name: string, options: EtcdOptions): Promise<StoreEnd> {
  // Reading the source must not change it, whatever the clock of this machine says.
  const engine = new EtcdEngine({ ...options, removesExpired: false });
  try {
    await engine.start();
    await engine.untilLed(WAIT_MS);
    return new EtcdEnd(name, engine);
  } catch (error) {
    engine.close();
    throw error instanceof EtcdFailure ? new OperationFailed(error.message) : error;
  }
}

class EtcdEnd implements StoreEnd {
  readonly name: string;
  readonly hasFieldDeadlines = true;
  readonly lastDeadlineMs = MAX_DEADLINE_MS;
  readonly wholeKeyLimit = '--max-request-bytes';
  readonly #engine: Engine & { close(): void };
  readonly #waiting = new Map<BatchId, (outcome: Outcome) => void>();
  #lastId = 0;

  constructor(name: string, engine: EtcdEngine) {
    this.name = name;
    this.#engine = engine;
    engine.onOutcome(outcome => {
      this.#waiting.get(outcome.id)?.(outcome);
      this.#waiting.delete(outcome.id);
    });
  }

  async read(commands: readonly CommandWords[]): Promise<readonly PlainReply[]> {
    return this.#replies(id => this.#engine.read(id, commands, 'linearizable'));
  }

  async write(commands: readonly CommandWords[]): Promise<void> {
    await Promise.all(partsOf(commands).map(part => this.#writePart(part)));
  }

  close(): void {
    this.#engine.close();
  }

  async #writePart(commands: readonly CommandWords[]): Promise<void> {
    const batch = new BatchBuilder();
    for (const [name = '', ...args] of commands) {
      const command = commandNamed(name);
      if (command === undefined) throw new TypeError(`${name} is no command`);
      appendCommand(batch, command, args);
    }
    await this.#replies(id => this.#engine.submit(id, batch));
  }

  async #replies(begin: (id: BatchId) => void): Promise<readonly PlainReply[]> {
    const id = ++this.#lastId;
    const outcome = await new Promise<Outcome>(resolve => {
      this.#waiting.set(id, resolve);
      begin(id);
    });
    const replies = outcome.kind === 'done' ? outcome.replies : [failureReply(outcome)];
    return replies.map(reply => this.#plain(reply));
  }

  /** @throws OperationFailed if the reply is an error */
  #plain(reply: Reply): PlainReply {
    if (reply === null || typeof reply !== 'object') return reply;
    if (isArrayReply(reply)) return reply.map(item => this.#plain(item));
    switch (reply.kind) {
      case 'map':
      case 'set':
      case 'pairs':
        return reply.items.map(item => this.#plain(item));
      case 'named':
        return pairsOf(reply.items).map(pair => this.#plain(pair));
      case 'error':
        throw new OperationFailed(`${this.name}: ${reply.text.replace(/^ERR /, '')}`);
      case 'simple':
      case 'verbatim':
      case 'decimal':
        return reply.text;
      case 'null-array':
        return null;
      case 'double':
      case 'boolean':
        return String(reply.value);
    }
  }
}

/** Divides commands into parts. Commands on the same key stay together and in order. */
function partsOf(commands: readonly CommandWords[]): CommandWords[][] {
  const max = Math.ceil(commands.length / PARALLEL_BATCHES);
  const parts: CommandWords[][] = [];
  let part: CommandWords[] = [];
  for (const words of commands) {
    if (part.length >= max && part.at(-1)?.[1] !== words[1]) {
      parts.push(part);
      part = [];
    }
    part.push(words);
  }
  if (part.length > 0) parts.push(part);
  return parts;
}
