/**
 * Finds the places at which a second request can do harm: a request reads a key, and then replaces, removes or adds to it, without WATCH or a lock.
 *
 * @module
 */

import { actorOf } from '../../../src/contract/calls/recorded-call.ts';
import { isEmptyReply } from '../../../src/contract/calls/recorded-reply.ts';
import { isCommandWith } from '../../../src/store/kv/command-facts.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { isWatch, type ProgramCall } from './calls.ts';
import { isFreedByToken } from './lock-releases.ts';
import { isOneOperation } from './own-calls.ts';
import { storesIfMissing, takesLock } from './plan-extra-orders.ts';
import type { SeenRun } from './plan-faults.ts';
import { clientAddress } from './plan-orders.ts';
import { faultLine, type PlannedFault, RANK } from './planned-fault.ts';
import { replacedTexts } from './probed-texts.ts';
import type { Site } from './sites.ts';

/** A read and a write that form a race. */
interface Race {
  readonly isRead: (call: ProgramCall) => boolean;
  readonly isWrite: (call: ProgramCall) => boolean;
}

const readsValue = ({ main }: ProgramCall): boolean =>
  isCommandWith(main.name, 'reads-string', 'reads-values');

/** Whether the call stores a value or a member, whatever was there before. */
function replaces({ main, event }: ProgramCall): boolean {
  const stores =
    commandNamed(main.name)?.stores !== undefined || isCommandWith(main.name, 'replaces-element');
  return (stores || replacedTexts(main.words).length > 0) && !storesIfMissing(event.args);
}

/** The write is based on a value that was read. */
const UPDATE: Race = {
  isRead: call => readsValue(call) && !isEmptyReply(call.event.reply),
  isWrite: replaces,
};

/** The read may also have found nothing. A count or a claim begins like that, but so does each entry of a cache. */
const UPDATE_OR_CLAIM: Race = {
  isRead: call =>
    readsValue(call) || (isCommandWith(call.main.name, 'looks-up') && isEmptyReply(call.event.reply)),
  isWrite: replaces,
};

/** A job or a token is taken in two steps. */
const TAKE: Race = {
  isRead: call =>
    (readsValue(call) || (!call.isWrite && isCommandWith(call.main.name, 'returns-elements'))) &&
    !isEmptyReply(call.event.reply),
  isWrite: ({ main }) => commandNamed(main.name)?.keyFlags?.endsWith('delete') === true,
};

/** A limit is checked before an element is added. */
const LIMIT: Race = {
  isRead: ({ main }) => isCommandWith(main.name, 'counts-elements'),
  isWrite: call => isCommandWith(call.main.name, 'adds-elements') || replaces(call),
};

/** A test with random keys, or one that resets its data, may keep its copy from racing. So this many tests get a second request. */
const TESTS = 3;
/** Number of writes that are examined for a release. */
const MAX_LOOKS = 50;

function writesOf(race: Race, calls: readonly ProgramCall[]): readonly ProgramCall[] {
  const reads = new Map<string, ProgramCall>();
  /** The key that guards each request. */
  const guards = new Map<string, string | undefined>();
  return calls.filter(call => {
    const { main, event, keys } = call;
    const actor = actorOf(event);
    const places = main.keys.map(key => `${actor} ${event.database} ${key}`);
    const [earlier, isGuarded] = [places.flatMap(place => reads.get(place) ?? []), guards.has(actor)];
    if (isWatch(call) || takesLock(call)) guards.set(actor, keys[0]);
    else if (call.isWrite && keys.includes(guards.get(actor) ?? '')) guards.delete(actor);
    // A read such as GETEX is a write too.
    if (race.isRead(call) && (!call.isWrite || call.transaction === null))
      for (const place of places) reads.set(place, call);
    else if (call.isWrite) for (const place of places) reads.delete(place);
    return !isGuarded && earlier.some(read => isOneOperation(read, call)) && race.isWrite(call);
  });
}

/** Returns the writes that follow an unguarded read of their key. */
export const rewritesIn = (calls: readonly ProgramCall[]): readonly ProgramCall[] => [
  ...writesOf(UPDATE_OR_CLAIM, calls),
  ...writesOf(TAKE, calls),
  ...writesOf(LIMIT, calls),
];

/** Returns those of them that replace a value. If such a race does harm, the record shows a lost update. */
export const updatesIn = (calls: readonly ProgramCall[]): readonly ProgramCall[] => writesOf(UPDATE, calls);

/** Lets a second copy of the test come between the read and the write. */
export function planSecondRequests(
  run: SeenRun,
  sites: ReadonlyMap<ProgramCall, Site>,
): readonly PlannedFault[] {
  const calls = [...sites.keys()];
  const hits = writesOf(UPDATE, calls);
  const all = writesOf(UPDATE_OR_CLAIM, calls);
  // Only these removals show in the record whether two requests have taken the same element.
  const takes = writesOf(TAKE, calls).filter(({ main }) =>
    isCommandWith(main.name, 'removes-named-elements'),
  );
  // Only its release shows that a key is a lock, and the cheapest test may take a lock and never free it.
  const locks = all
    .slice(0, MAX_LOOKS)
    .filter(call => !hits.includes(call) && isFreedByToken(call, run.calls));
  const lasts = new Map([...all, ...locks, ...hits, ...takes].map(call => [sites.get(call), call]));
  return [...lasts].flatMap(([site, call]): readonly PlannedFault[] => {
    const address = clientAddress(call, run);
    if (site === undefined || address === null) return [];
    const line = faultLine({ kind: 'cause', event: 'second-request' }, address);
    const aim = JSON.stringify([site.id, 'second request', hits.includes(call), locks.includes(call)]);
    return [
      {
        aim,
        tests: hits.includes(call) ? TESTS : 1,
        kind: 'order',
        site,
        rank: RANK.promising,
        isDecisive: true,
        line,
        isAlone: true,
      },
    ];
  });
}
