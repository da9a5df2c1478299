/**
 * Runs a test in the simulator's virtual time, with its network in memory. The time jumps to the next timer whenever all code waits.
 *
 * A test file must import this module first, because the cluster keeps the timers that it finds when it is loaded.
 *
 * @module
 */
import { MessagePort } from 'node:worker_threads';
import { VirtualTime } from '../../../src/sim/machine/virtual-time.ts';

export const DEFAULT_SEED = 7;
/** A test that needs more virtual time waits for something that never happens. */
export const LIMIT_MS = 30 * 60_000;
/** All code waits if nothing was scheduled in this many rounds of the event loop. A message between two ports needs one round. */
const QUIET_ROUNDS = 2;

/** Makes a function call its replacement while it has one, also for code that has kept the function itself. */
function followReplacement(owner: object, name: string): void {
  // A replacement may pass the call back.
  let isInside = false;
  const apply = (real: () => unknown, _self: unknown, args: unknown[]): unknown => {
    if (isInside) return Reflect.apply(real, owner, args);
    isInside = true;
    try {
      return Reflect.apply(Reflect.get(owner, name), owner, args);
    } finally {
      isInside = false;
    }
  };
  Reflect.set(owner, name, new Proxy(Reflect.get(owner, name), { apply }));
}

for (const name of ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'])
  followReplacement(globalThis, name);
followReplacement(performance, 'now');
followReplacement(Date, 'now');

/** Counts the work that runs in a later round of the event loop, without a timer. */
let scheduled = 0;
const setUncountedImmediate = setImmediate;
const nextRound = (): Promise<void> => new Promise(resolve => setUncountedImmediate(resolve));
const countCalls = {
  apply(target: (...args: never[]) => unknown, self: unknown, args: unknown[]): unknown {
    scheduled++;
    return Reflect.apply(target, self, args);
  },
};
globalThis.setImmediate = new Proxy<typeof setImmediate>(setImmediate, countCalls);
MessagePort.prototype.postMessage = new Proxy<MessagePort['postMessage']>(
  MessagePort.prototype.postMessage,
  countCalls,
);

async function untilAllCodeWaits(): Promise<void> {
  let quietRounds = 0;
  while (quietRounds < QUIET_ROUNDS) {
    const before = scheduled;
    await nextRound();
    quietRounds = scheduled === before ? quietRounds + 1 : 0;
  }
}

/** The event loop stays real, because the library talks to its runtime through message ports. */
export const timeOfTest = (seed = DEFAULT_SEED): VirtualTime =>
  new VirtualTime(seed, untilAllCodeWaits, [
    [globalThis, { setImmediate }],
    [process, { nextTick: process.nextTick }],
  ]);

/** Runs `work` in a new virtual time, until it has finished. None of its timers fires afterwards. */
export function inVirtualTime<Result>(work: (time: VirtualTime) => Promise<Result>): Promise<Result> {
  const time = timeOfTest();
  return time.within(() => time.finish(work(time), LIMIT_MS));
}
