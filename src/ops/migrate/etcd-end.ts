/**
 * A store in an etcd cluster, accessed without a gateway.
 *
 * @module
 */

import { OperationFailed } from '../../base/console/cli-error.ts';
import type { BatchId, Engine, Outcome } from '../../store/engine/engine.ts';
import { MAX_DEADLINE_MS } from '../../store/engine/etcd/deadline-lease.ts';
import { EtcdEngine } from '../../store/engine/etcd/etcd-engine.ts';
import { EtcdFailure } from '../../store/engine/etcd/etcd-failure.ts';
import type { EtcdOptions } from '../../store/engine/etcd/options.ts';
import { failureReply } from '../../store/engine/outcome-replies.ts';
import { appendCommand } from '../../store/kv/admission.ts';
import { BatchBuilder } from '../../store/kv/batch/batch-builder.ts';
import { commandNamed } from '../../store/kv/commands/all-commands.ts';
import { plainReply } from './plain-reply.ts';
import type { CommandWords, PlainReply, StoreEnd } from './store-end.ts';

const WAIT_MS = 10_000;
/** Timeout of one transaction. A page of a migration is far larger than the request of a client, and nobody waits for its reply. */
const TRANSACTION_TIMEOUT_MS = 30_000;
/** Number of batches that are written in parallel, because etcd is limited by latency. */
const PARALLEL_BATCHES = 4;

/** @throws OperationFailed if no member with a leader replies */
export async function openEtcd(name: string, options: EtcdOptions): Promise<StoreEnd> {
  // Reading the source must not change it, whatever the clock of this machine says.
  const engine = new EtcdEngine({ timeoutMs: TRANSACTION_TIMEOUT_MS, ...options, removesExpired: false });
  try {
    await engine.start();
    await engine.untilLed(WAIT_MS);
    return new EtcdEnd(name, engine);
  } catch (error) {
    engine.close();
    if (!(error instanceof EtcdFailure)) throw error;
    throw new OperationFailed(`${error.message}\n${connectionAdvice(options, error.message)}`);
  }
}

/** A client cannot tell a wrong address from a wrong choice about TLS, so the advice names both. */
function connectionAdvice({ tls }: EtcdOptions, failure: string): string {
  if (tls === undefined) return 'Check that etcd runs at this address. If etcd uses TLS, add --etcd-tls';
  if (/self.signed|unable to (?:verify|get)/.test(failure))
    return 'Name the authority that has signed the certificate of etcd with --etcd-ca FILE';
  return 'Check that etcd runs at this address and uses TLS. If etcd requires a client certificate, add --etcd-cert and --etcd-key';
}

class EtcdEnd implements StoreEnd {
  readonly name: string;
  readonly hasFieldDeadlines = true;
  readonly lastDeadlineMs = MAX_DEADLINE_MS;
  readonly wholeKeyLimit = '1.5 MiB, or the --max-request-bytes of etcd if that is lower';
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
    return replies.map(reply => plainReply(this.name, reply));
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
