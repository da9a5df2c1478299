/**
 * Limits the time and the memory of reads that a node executes together. The node holds all their replies until the last read ends.
 *
 * @module
 */
import { isArrayReply, type Reply, replyOverhead, replySize } from '../replies/reply.js';
import type { Command, Context, Steps } from './command.js';
import { REPLIES_TOO_LARGE, RESULT_TOO_LARGE } from './entry-budget.js';
import { StepMeter } from './step-meter.js';
import { isSteps } from './steps.js';
import { timeRefusal } from './time-budget.js';

/** Memory of an element of a reply. Its text is shared with the data, unless it is short. */
const ELEMENT_BYTES = 16;

export class ReadPipeline {
  readonly #meter: StepMeter;
  #heldBytes = 0;

  /** @param scriptSteps limit of one script */
  constructor(scriptSteps: number) {
    this.#meter = new StepMeter(scriptSteps);
  }

  begin(context: Context, command: Command, args: readonly string[]): Reply | Steps {
    if (this.#heldBytes > 0 && this.#heldBytes > context.maxResultBytes) return REPLIES_TOO_LARGE;
    context.readMeter = this.#meter;
    const begun = timeRefusal(context, command, args) ?? (command.begin ?? command.execute)(context, args);
    if (typeof begun !== 'object') return begun;
    const { maxResultBytes } = context;
    if (!isSteps(begun)) return this.#checked(begun, maxResultBytes);
    const steps = this.#later(begun, maxResultBytes);
    steps.next();
    return steps;
  }

  /** The first `next` only enters the `try`, so that `return` reaches the steps of the command. */
  *#later(steps: Steps, maxBytes: number): Steps {
    try {
      yield;
      return this.#heldBytes > maxBytes ? REPLIES_TOO_LARGE : this.#checked(yield* steps, maxBytes);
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
