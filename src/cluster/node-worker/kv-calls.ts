/**
 * Runs single commands for the operator: the library, `CHAOS`, and the probes of `expect`. No client fault, redirection or lease applies.
 *
 * @module
 */

import { recordedReply, wholeReply } from '../../contract/calls/recorded-reply.ts';
import type { BatchId, Engine, Outcome } from '../../store/engine/engine.ts';
import { withNamedLimit } from '../../store/engine/named-limit.ts';
import { appendCommand, checkCommand } from '../../store/kv/admission.ts';
import { BatchBuilder } from '../../store/kv/batch/batch-builder.ts';
import { commandNamed } from '../../store/kv/commands/all-commands.ts';
import type { Command } from '../../store/kv/execution/command.ts';
import { mayGrow } from '../../store/kv/growth.ts';
import { levelRefusal } from '../../store/kv/level.ts';
import { type Limits, NO_STORE_LIMIT, type StoreLimit } from '../../store/kv/limits.ts';
import { unknownCommand } from '../../store/kv/replies/error-replies.ts';
import { type ErrorReply, isErrorReply, type Reply } from '../../store/kv/replies/reply.ts';
import type { KvResult } from '../common/actions/action.ts';
import { replyText } from './reply-text.ts';

type Settle = (outcome: Outcome) => void;

export class KvCalls {
  readonly #engine: Engine;
  readonly #limits: Limits;
  readonly #dataLimit: StoreLimit;
  readonly #waiting = new Map<BatchId, Settle>();
  #lastId = 0;

  constructor(engine: Engine, limits: Limits, dataLimit = NO_STORE_LIMIT) {
    this.#engine = engine;
    this.#limits = limits;
    this.#dataLimit = dataLimit;
    engine.onOutcome(outcome => {
      this.#waiting.get(outcome.id)?.(withNamedLimit(outcome, dataLimit));
      this.#waiting.delete(outcome.id);
    });
  }

  /** Always resolves, because the node reports an outcome for every batch before its timeout. */
  async run(words: readonly string[], isWhole = false, isStale = false): Promise<KvResult> {
    const startedAtMs = performance.now();
    const [name = '', ...args] = words;
    const command = commandNamed(name);
    const refusal =
      command === undefined
        ? unknownCommand(name, args)
        : (levelRefusal(command, this.#engine) ??
          checkCommand(command, args, this.#limits) ??
          this.#sizeRefusal(command, args));
    if (command === undefined || refusal !== null) return certain(refusal, startedAtMs);
    this.#lastId++;
    const id = this.#lastId;
    const outcome = await new Promise<Outcome>(settle => {
      this.#waiting.set(id, settle);
      if (command.access === 'read') {
        this.#engine.read(id, [words], isStale ? 'stale' : 'linearizable');
        return;
      }
      const batch = new BatchBuilder(this.#limits);
      batch.dataLimit = this.#dataLimit.forBatch();
      appendCommand(batch, command, args);
      this.#engine.submit(id, batch);
    });
    const result = describeOutcome(outcome, startedAtMs);
    return isWhole && outcome.kind === 'done'
      ? { ...result, reply: wholeReply(outcome.replies[0] ?? null) }
      : result;
  }

  #sizeRefusal(command: Command, args: readonly string[]): ErrorReply | null {
    return mayGrow(command, args, this.#engine.level()) ? this.#dataLimit.refusal() : null;
  }
}

function describeOutcome(outcome: Outcome, startedAtMs: number): KvResult {
  const elapsedMs = performance.now() - startedAtMs;
  if (outcome.kind === 'done') {
    const { index, term } = outcome;
    return { ...certain(outcome.replies[0] ?? null, startedAtMs), index, term };
  }
  const unknown = outcome.kind === 'unknown';
  return { ok: false, unknown, text: outcome.message, value: null, index: null, term: null, elapsedMs };
}

const certain = (reply: Reply, startedAtMs: number): KvResult => ({
  ok: !isErrorReply(reply),
  unknown: false,
  text: replyText(reply),
  reply: recordedReply(reply),
  value: typeof reply === 'string' ? reply : null,
  index: null,
  term: null,
  elapsedMs: performance.now() - startedAtMs,
});
