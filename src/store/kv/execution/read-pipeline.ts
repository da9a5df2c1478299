/**
 * Limits the time and the memory of reads that a node executes together. The node holds all their replies until the last read ends. When the
 * pipeline is full, further reads are `DEFERRED`, and the gateway sends them again. The first read always runs.
 *
 * @module
 */
import { isArrayReply, type Reply, replyOverhead, replySize } from '../replies/reply.ts';
import { chargeWork } from './charging.ts';
import type { Command, Context, PausingReply } from './command.ts';
import { DEFERRED, ENTRY_STEPS, RESULT_TOO_LARGE } from './entry-budget.ts';
import { isSteps } from './steps.ts';
import { WorkMeter } from './work-meter.ts';

/** Memory of an element of a reply. Its text is shared with the data, unless it is short. */
const ELEMENT_BYTES = 16;

export class ReadPipeline {
  readonly #meter = new WorkMeter();
  #heldBytes = 0;
  #count = 0;
  #isFull = false;

  begin(context: Context, command: Command, args: readonly string[]): Reply | PausingReply {
    this.#isFull ||=
      this.#meter.totalSteps >= ENTRY_STEPS ||
      (this.#heldBytes > 0 && this.#heldBytes > context.maxResultBytes);
    if (this.#isFull) return DEFERRED;
    const isFirst = this.#count++ === 0;
    context.readMeter = this.#meter;
    const begun = chargeWork(context, command, args) ?? (command.begin ?? command.execute)(context, args);
    if (typeof begun !== 'object') return begun;
    const { maxResultBytes } = context;
    if (!isSteps(begun)) return this.#checked(begun, maxResultBytes);
    const steps = this.#later(begun, maxResultBytes, isFirst);
    steps.next();
    return steps;
  }

  /** The first `next` only enters the `try`, so that `return` reaches the steps of the command. */
  *#later(steps: PausingReply, maxBytes: number, isFirst: boolean): PausingReply {
    try {
      yield;
      return !isFirst && this.#heldBytes > maxBytes ? DEFERRED : this.#checked(yield* steps, maxBytes);
    } finally {
      steps.return(null);
    }
  }

  #checked(reply: Reply, maxBytes: number): Reply {
    if (replySize(reply) > maxBytes) return RESULT_TOO_LARGE;
    this.#heldBytes += ELEMENT_BYTES * elementsOf(reply) + replyOverhead(reply);
    return reply;
  }
}

function elementsOf(reply: Reply): number {
  if (typeof reply !== 'object' || reply === null) return 0;
  const items = isArrayReply(reply) ? reply : 'items' in reply ? reply.items : [];
  let count = items.length;
  for (const item of items) count += elementsOf(item);
  return count;
}
