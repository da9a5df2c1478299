/**
 * Plans the faults at the end of a TTL. They do not wait for it, so its length does not matter.
 *
 * @module
 */
import { isEval } from '../../../src/store/kv/command-facts.ts';
import type { ProgramCall } from './calls.ts';
import { isDelete, tokenCheckBefore } from './lock-releases.ts';
import { cause, planStrike, type SeenRun, spread, strike } from './plan-faults.ts';
import { holdsWantedLock } from './plan-takeovers.ts';
import { type PlannedFault, RANK } from './planned-fault.ts';
import type { Site } from './sites.ts';

/** @param own the calls of the site at which a key has a TTL */
export function planExpiries(site: Site, own: readonly ProgramCall[], run: SeenRun): readonly PlannedFault[] {
  const [first] = own;
  if (first === undefined) return [];
  if (isDelete(first)) {
    // The key ends anyway, so only the release of a lock matters. If another client wants that lock, `planTakeover` shows more.
    const isChecked = tokenCheckBefore(first, run.calls) !== undefined && !holdsWantedLock(first, run.calls);
    const release = isChecked ? first : undefined;
    return planStrike('expire', site, strike('release', RANK.promising, cause('expire'), release), run);
  }
  const script = own.find(({ main, transaction }) => transaction === null && isEval(main.name));
  return [
    strike('first', RANK.usual, cause('last-moment'), script),
    ...spread(first.isWrite ? own : [first], cause('expire'), first.isWrite ? RANK.usual : RANK.further),
  ].flatMap(each => planStrike('expire', site, each, run));
}
