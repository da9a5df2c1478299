/**
 * Executes long reads in steps. Each turn of the node runs a few steps, and the reads take turns.
 *
 * @module
 */

import type { PausingReply } from '../../kv/execution/command.ts';
import { isSteps } from '../../kv/execution/steps.ts';
import type { Reply } from '../../kv/replies/reply.ts';
import type { BatchId, Outcome } from '../requests/outcome.ts';

/** Number of steps per turn, which take some milliseconds. Then the node handles its messages. */
const STEPS_A_TURN = 2;

export interface LongRead {
  readonly id: BatchId;
  /** Replies. An incomplete reply is represented by the steps that are left. */
  readonly replies: (Reply | PausingReply)[];
  /** Log index of the state that the read uses. */
  readonly index: number;
  readonly term: number;
}

export class LongReads {
  #reads: LongRead[] = [];

  get count(): number {
    return this.#reads.length;
  }

  add(read: LongRead): void {
    this.#reads.push(read);
  }

  /** Runs the next steps. @returns the outcomes of the reads that are now complete */
  work(): readonly Outcome[] {
    const done: Outcome[] = [];
    for (let left = STEPS_A_TURN; left > 0; left--) {
      const read = this.#reads.shift();
      if (read === undefined) break;
      if (step(read)) this.#reads.push(read);
      else {
        const { id, index, term } = read;
        done.push({ kind: 'done', id, replies: read.replies as readonly Reply[], index, term });
      }
    }
    return done;
  }

  /** Removes and returns all reads without finishing them. */
  takeAll(): readonly LongRead[] {
    const taken = this.#reads.splice(0);
    for (const { replies } of taken) for (const steps of replies.filter(isSteps)) steps.return(null);
    return taken;
  }
}

/** Runs one step of a read. Returns false if all its replies are complete. */
function step({ replies }: LongRead): boolean {
  const at = replies.findIndex(isSteps);
  const steps = replies[at];
  if (steps === undefined || !isSteps(steps)) return false;
  const { done, value } = steps.next();
  if (done === true) replies[at] = value;
  return true;
}
