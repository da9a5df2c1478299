/**
 * Finds the places at which a second request can do harm: a request reads a key, and then replaces, removes or adds to it, without WATCH or a lock.
 *
 * @module
 */
import { actorOf } from '../../../src/contract/calls/recorded-call.ts';
import { isEmptyReply } from '../../../src/contract/calls/recorded-reply.ts';
import { isWatch, type ProgramCall } from './calls.ts';
import { isFreedByToken } from './lock-releases.ts';
import { isOneOperation } from './own-calls.ts';
import { storesIfMissing, takesLock } from './plan-extra-orders.ts';
import type { SeenRun } from './plan-faults.ts';
import { clientAddress } from './plan-orders.ts';
import { faultLine, type PlannedFault, RANK } from './planned-fault.ts';
import type { Site } from './sites.ts';

const READS = /^(get|getex|mget|hget|hmget|hgetall|zscore|lindex|exists|hexists|sismember)$/;
const LOOK_UPS = /^(h?exists|sismember)$/;
const REPLACES = /^(set|setex|psetex|mset|hset|hmset|zadd|lset|sadd)$/;
const READS_ELEMENTS = /^(get|hget|hgetall|hkeys|lindex|lrange|smembers|srandmember|z(rev)?range(by\w+)?)$/;
export const REMOVES_NAMED_ELEMENT = /^(hdel|[lsz]rem)$/i;
const REMOVES_ELEMENTS = /^(del|unlink|hdel|[lsz]rem|[lr]pop|ltrim|zremrangeby\w+)$/;

/** A read and a write that form a race. */
interface Race {
  readonly isRead: (call: ProgramCall) => boolean;
  readonly isWrite: (call: ProgramCall) => boolean;
}

const replaces = ({ main, event }: ProgramCall): boolean =>
  REPLACES.test(main.name) && !storesIfMissing(event.args);

/** The write is based on a value that was read. */
const UPDATE: Race = {
  isRead: ({ main, event }) =>
    READS.test(main.name) && !LOOK_UPS.test(main.name) && !isEmptyReply(event.reply),
  isWrite: replaces,
};

/** The read may also have found nothing. A count or a claim begins like that, but so does each entry of a cache. */
const UPDATE_OR_CLAIM: Race = {
  isRead: call => UPDATE.isRead(call) || (READS.test(call.main.name) && isEmptyReply(call.event.reply)),
  isWrite: replaces,
};

/** A job or a token is taken in two steps. */
const TAKE: Race = {
  isRead: ({ main, event }) => READS_ELEMENTS.test(main.name) && !isEmptyReply(event.reply),
  isWrite: ({ main }) => REMOVES_ELEMENTS.test(main.name),
};

/** A limit is checked before an element is added. */
const LIMIT: Race = {
  isRead: ({ main }) => /^([hlx]len|[sz]card|zcount)$/.test(main.name),
  isWrite: ({ main }) => /^([sxz]add|[lr]push|hset)$/.test(main.name),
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
    const place = `${actor} ${event.database} ${main.keys[0]}`;
    const [read, isGuarded] = [reads.get(place), guards.has(actor)];
    if (isWatch(call) || takesLock(call)) guards.set(actor, keys[0]);
    else if (call.isWrite && keys.includes(guards.get(actor) ?? '')) guards.delete(actor);
    if (!call.isWrite && race.isRead(call)) reads.set(place, call);
    else if (call.isWrite) reads.delete(place);
    return race.isWrite(call) && !isGuarded && read !== undefined && isOneOperation(read, call);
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
  const takes = writesOf(TAKE, calls).filter(({ main }) => REMOVES_NAMED_ELEMENT.test(main.name));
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
