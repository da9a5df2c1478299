/**
 * Runs calls with a stack on the heap, so that their depth needs no JavaScript stack. Coroutines run this way, and so does any deep recursion.
 *
 * @module
 */
import type { Machine } from './machine.ts';
import { type Callee, listOf, NOTHING, type Result, type Running, type Value } from './value.ts';

export class CallStack {
  readonly #machine: Machine;
  readonly #open: Callee[];

  constructor(machine: Machine, running: Running) {
    this.#machine = machine;
    this.#open = [{ running, nativeBytes: 0, resumeSteps: 0 }];
  }

  /** Runs until the program yields, or until the first call returns. An error ends all calls. */
  next(args: readonly Value[]): IteratorResult<readonly Value[], Result> {
    const machine = this.#machine;
    const below = machine.nativeBytes;
    let values = args;
    for (let top = this.#open.at(-1); top !== undefined; top = this.#open.at(-1)) {
      machine.takeNative(top.nativeBytes);
      machine.chargeSteps(top.resumeSteps);
      const { done, value } = top.running.next(values);
      machine.nativeBytes = below;
      if (done === true) {
        this.#open.pop();
        values = value === undefined ? NOTHING : listOf(value);
      } else if ('running' in value) this.#open.push(value);
      else return { done: false, value };
    }
    return { done: true, value: values };
  }
}

export const CANNOT_YIELD = 'attempt to yield across metamethod/C-call boundary';

/** Runs a call that must not yield. */
export function runOnHeap(machine: Machine, running: Running): Result {
  const { done, value } = new CallStack(machine, running).next(NOTHING);
  if (done !== true) throw machine.error(CANNOT_YIELD);
  return value;
}
