/**
 * The blocked clients of the model.
 *
 * @module
 */
import type { GuaranteeName } from '../../guarantees/guarantees.ts';
import { type Command, WAIT_SECONDS } from '../turns.ts';
import { BLOCKING_POPS } from './commands.ts';
import { changeKeys, databaseOf, keysIn, meetKey } from './keys.ts';
import { type Expected, isError, matches, type Reply, replyText, Unsure } from './replies.ts';
import { Contradiction, chooseFrom, countEvidence, type Step, type Waiter, type World } from './world.ts';

/** raftkv takes an element back from a client that has not claimed it for 2 s, and its time may shift by a second. */
const PROMPT_NS = 900e6;
/** raftkv passes over the clients of a node that has stalled for 2 s. */
const TRUSTED_NS = 1_500e6;
/** raftkv answers nil without a majority, but no earlier than a second after the timeout. */
const GRACE_NS = 700e6;
const WAIT_NS = WAIT_SECONDS * 1e9;

type Pop = Pick<Waiter, 'database' | 'command'>;

const sourcesOf = ({ command }: Pop): readonly string[] =>
  command[0] === 'BLMOVE' || command[0] === 'BRPOPLPUSH' ? command.slice(1, 2) : keysIn(command);

const filledSources = (world: World, pop: Pop): readonly string[] =>
  sourcesOf(pop).filter(key => {
    const entry = world.databases.get(pop.database)?.get(key);
    return entry !== undefined && entry.ttlMs !== 0;
  });

const isWaiting = ({ hasArrived, served }: Waiter): boolean => hasArrived && served === null;

/** Whether the client must get its reply without a further command. */
export const isDue = (world: World, waiter: Waiter): boolean =>
  !waiter.hasLeft && (waiter.served !== null || filledSources(world, waiter).length > 0);

function take(step: Step, { database, command }: Pop, key: string): Expected {
  const pop = BLOCKING_POPS.get(command[0] ?? '');
  if (pop === undefined) throw new Unsure();
  // A store may count the pop of a blocked client as a write of the client that has pushed.
  return changeKeys(step, database, keysIn(command), undefined, db => {
    db.find(key, pop.type);
    return pop.take(db, key, command.slice(1));
  });
}

function meetKeys(step: Step, { database, command }: Pop): void {
  for (const key of keysIn(command)) meetKey(step, database, key);
}

/** Runs a blocking command that does not wait. Returns null if all its keys are empty. */
export function popAtOnce(step: Step, pop: Pop): { readonly reply: Expected; readonly key: string } | null {
  meetKeys(step, pop);
  const [key, ...others] = new Set(filledSources(step.world, pop));
  if (key === undefined) return null;
  const reply = take(step, pop, key);
  if (others.length > 0 && !isError(reply)) countEvidence(step, 'blocked-order');
  return { reply, key };
}

function arrive(step: Step, waiter: Waiter): void {
  const { world } = step;
  waiter.hasArrived = true;
  world.waiters = [...world.waiters.filter(other => other !== waiter), waiter];
  const taken = popAtOnce(step, waiter);
  if (taken !== null) finish(step, waiter, taken.reply, taken.key);
  serveWaiters(step);
}

function finish(step: Step, waiter: Waiter, reply: Expected, key: string): void {
  // The store may give the element to a client that has left, and take it back later.
  if (waiter.hasLeft) throw new Unsure();
  waiter.served = { reply, key, sinceNs: step.callNs };
}

/** Lets any of the commands arrive that are on their way. @param certain one that has arrived for certain */
export function admitWaiters(step: Step, certain?: Waiter): void {
  for (;;) {
    const coming = step.world.waiters.filter(({ hasArrived }) => !hasArrived);
    const next = chooseFrom(step, certain?.hasArrived === false ? coming : [...coming, undefined]);
    if (next === undefined) return;
    arrive(step, next);
  }
}

/** Each filled key serves its oldest client. The order of the keys is open. */
export function serveWaiters(step: Step): void {
  const { world, rules } = step;
  for (;;) {
    const waiting = world.waiters.filter(isWaiting);
    for (const waiter of waiting) if (filledSources(world, waiter).length > 0) checkTypes(step, waiter);
    const lineAt = ({ database }: Waiter, key: string): readonly Waiter[] =>
      waiting.filter(other => other.database === database && sourcesOf(other).includes(key));
    const turns = waiting.flatMap(waiter =>
      filledSources(world, waiter).flatMap(key =>
        lineAt(waiter, key)[0] === waiter ? [{ waiter, key }] : [],
      ),
    );
    const turn = chooseFrom(step, turns);
    if (turn === undefined) return;
    const { waiter } = turn;
    const filled = new Set(filledSources(world, waiter));
    const [first = turn.key] = filled;
    // Redis 7.0 serves a client from the key that was filled first.
    const key = rules.isRaftkv || first === turn.key || !step.choose() ? first : turn.key;
    // raftkv delivers nothing from a later key while an element of an earlier key is on its way.
    const earlier = sourcesOf(waiter).slice(0, sourcesOf(waiter).indexOf(key));
    if (rules.isRaftkv && world.waiters.some(({ served }) => earlier.includes(served?.key ?? '')))
      throw new Unsure();
    if ((rules.isRaftkv && filled.size > 1) || lineAt(waiter, key).length > 1)
      countEvidence(step, 'blocked-order');
    finish(step, waiter, take(step, waiter, key), key);
  }
}

/** The versions of Redis differ in what a key of another type does to a blocked client. */
function checkTypes(step: Step, waiter: Waiter): void {
  meetKeys(step, waiter);
  const { entries } = databaseOf(step.world, waiter.database);
  const type = BLOCKING_POPS.get(waiter.command[0] ?? '')?.type;
  if (keysIn(waiter.command).some(key => (entries.get(key)?.type ?? type) !== type)) throw new Unsure();
}

/**
 * Redis 7.0 to 8.8 and Valkey 9.1 wake a client only when they add its key (`dbAdd` in db.c). RENAME and COPY delete their target and add
 * it again, but ZUNIONSTORE overwrites it in place. Inside a transaction, `checkTypes` never sees the type that the key had before.
 *
 * @throws Unsure if the command is about to overwrite a key of another type for which a client waits
 */
export function checkOverwrite({ world, rules }: Step, database: string, [name, key = '']: Command): void {
  if (rules.isRaftkv || name !== 'ZUNIONSTORE') return;
  const type = world.databases.get(database)?.get(key)?.type ?? 'zset';
  const isAwaited = world.waiters.some(
    waiter => isWaiting(waiter) && waiter.database === database && sourcesOf(waiter).includes(key),
  );
  if (type !== 'zset' && isAwaited) throw new Unsure();
}

/** @throws Unsure if a wait may have ended by its timeout, or lost its element, before this `send` has returned */
export function checkPace(
  { world, rules, callNs }: Step,
  commands: readonly Command[],
  returnNs: number,
): void {
  const waiters = world.waiters.filter(({ hasLeft }) => !hasLeft);
  if (waiters.some(waiter => returnNs - waiter.callNs > WAIT_NS - 1e9)) throw new Unsure();
  if (!rules.isRaftkv) return;
  const hasPops = waiters.length > 0 || commands.some(([name = '']) => BLOCKING_POPS.has(name));
  if (hasPops && (returnNs - callNs > PROMPT_NS || !rules.trustsClocks)) throw new Unsure();
  if (waiters.some(waiter => returnNs - waiter.confirmedNs > TRUSTED_NS)) throw new Unsure();
}

/** Checks the reply to a `wait`. */
export function wake(step: Step, waiter: Waiter, actual: Reply): void {
  const { world, rules, callNs } = step;
  admitWaiters(step, waiter);
  const { served, command } = waiter;
  const waitedNs = callNs - waiter.callNs;
  const contradiction = (guarantee: GuaranteeName, rule: string): Contradiction => {
    const expected = served === null ? `nil after ${WAIT_SECONDS} s` : replyText(served.reply);
    return new Contradiction({
      guarantee,
      rule,
      expected,
      actual: replyText(actual),
    });
  };
  world.waiters = world.waiters.filter(other => other !== waiter);
  if (actual === null && served !== null) {
    const isExcused = rules.isRaftkv && waitedNs > WAIT_NS + GRACE_NS;
    if (waitedNs >= WAIT_NS / 2 && (!waiter.hasCaughtUp || isExcused)) throw new Unsure();
    throw contradiction(
      'blocked-delivery',
      'A blocked client got nil, although its key had an element long before the timeout.',
    );
  }
  if (actual === null) {
    if (waitedNs < WAIT_NS / 2)
      throw contradiction('blocked-delivery', 'A blocked client got nil long before its timeout.');
    return;
  }
  if (
    rules.isRaftkv &&
    callNs - (served?.sinceNs ?? waiter.confirmedNs) > (served === null ? TRUSTED_NS : PROMPT_NS)
  )
    throw new Unsure();
  if (!matches(served?.reply ?? null, actual, command[0])) {
    if (world.woken.some(other => replyText(other) === replyText(actual)))
      throw contradiction('blocked-delivery', 'Two blocked clients got the same element.');
    throw contradiction('blocked-order', 'A blocked client got an element that was not next for it.');
  }
  world.woken.push(actual);
  if (waiter.wasBlocked && !isError(actual)) countEvidence(step, 'blocked-delivery');
}

/** The client's node works, and yet the client has no reply. That counts only well before the timeout. */
export function noteCaughtUp({ world, callNs }: Step, waiter: Waiter): void {
  waiter.hasCaughtUp ||= isDue(world, waiter) && callNs - waiter.callNs < WAIT_NS;
}
