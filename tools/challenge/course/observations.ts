/**
 * Puts into words what `go/0watch` has observed in a Raft: busy loops, waits under a lock, and locks that are never released.
 *
 * @module
 */
import { type GoSources, ownPlaceIn, ownPlacesIn } from '../program/go-trace.ts';

/** Places are texts such as `course/raft/raft.go:7`, innermost first. */
type Places = readonly string[];

/** A habit that slows the Raft down. It is no failure by itself. */
export type Stall =
  | { readonly kind: 'busy-loop'; readonly at: Places }
  | { readonly kind: 'short-sleep'; readonly at: Places; readonly nanoseconds: number }
  | { readonly kind: 'sleep-under-lock'; readonly at: Places; readonly lockedAt: Places; readonly ms: number }
  | { readonly kind: 'call-under-lock'; readonly at: Places; readonly lockedAt: Places };

/** A `Save` without a snapshot, while the persister had one. It is no failure by itself, because the next `Save` may store the snapshot again. */
export interface Erasure {
  readonly kind: 'erased-snapshot';
  readonly at: Places;
}

/** Returns null if the call lies outside the student's files. */
export function erasureText({ at }: Erasure, sources: GoSources): string | null {
  const place = placeText(at, sources);
  return place === null ? null : `the Save at ${place} had erased the stored snapshot`;
}

export interface StuckLock {
  readonly goroutine: number;
  readonly lockedAt: Places;
  /** The holder's stack as Go prints it. Empty if that goroutine has ended. */
  readonly stack: string;
}

/** Returns the student's innermost line and its caller. The innermost line is often in a helper. */
function placeText(places: Places, sources: GoSources): string | null {
  const [inner, caller] = ownPlacesIn(places, sources);
  if (inner === undefined) return null;
  return caller === undefined || caller === inner ? inner : `${inner}, called at ${caller}`;
}

const lockPlace = (lockedAt: Places, sources: GoSources): string =>
  ownPlaceIn(lockedAt, sources) ?? 'an unknown line';

/** Returns null if the stall lies outside the student's files. */
export function warningOf(stall: Stall, sources: GoSources): string | null {
  const [place] = ownPlacesIn(stall.at, sources);
  if (place === undefined) return null;
  switch (stall.kind) {
    case 'busy-loop':
      return `Busy loop: the loop at ${place} repeats without waiting. Virtual time slows it down, but on a real machine it takes a whole processor and can make tests fail. Add a time.Sleep, or wait on a sync.Cond or a channel.`;
    case 'short-sleep':
      return `Short sleep: ${place} sleeps for only ${stall.nanoseconds} nanoseconds. Multiply the number by time.Millisecond.`;
    case 'sleep-under-lock':
      return `Sleep under the lock: ${place} sleeps while its goroutine holds the lock that it took at ${lockPlace(stall.lockedAt, sources)}. The node answers no RPC meanwhile. Unlock before the sleep.`;
    case 'call-under-lock':
      return `RPC under the lock: ${placeText(stall.at, sources)} waits for a reply while its goroutine holds the lock that it took at ${lockPlace(stall.lockedAt, sources)}. A lost request blocks the node for up to 7 s. Unlock before the call.`;
  }
}

type Activity = 'loop' | 'rpc' | 'sleep' | 'send' | 'lock' | 'wait' | 'run';

const ACTIVITY_TEXTS: Readonly<Record<Activity, string>> = {
  loop: 'loops without end',
  rpc: 'waits for the reply to an RPC',
  sleep: 'sleeps',
  send: 'waits to send',
  lock: 'waits for a lock',
  wait: 'waits for another goroutine',
  run: 'runs',
};

/** A goroutine in one of these activities may still go on by itself. */
const CAN_END: readonly Activity[] = ['rpc', 'sleep', 'wait', 'run'];

const framesOf = (stack: string): Places => (stack.split('\ncreated by ')[0] ?? '').split('\n');

/** Only the frames that the student's innermost line has called count. An outer frame may be the RPC that the goroutine handles. */
function activityOf(stack: string, sources: GoSources): Activity {
  const frames = framesOf(stack);
  const ownAt = frames.findIndex(frame => ownPlaceIn([frame], sources) !== null);
  const inner = frames.slice(0, ownAt).join('\n');
  const state = /^goroutine \d+[^[]*\[([^\],]+)/m.exec(inner)?.[1] ?? '';
  if (inner.includes('/0watch/loops.go')) return 'loop';
  if (inner.includes('(*ClientEnd).Call(')) return 'rpc';
  if (state === 'sleep') return 'sleep';
  if (state.startsWith('chan send')) return 'send';
  if (/Mutex\)\.R?Lock\(/.test(inner)) return 'lock';
  return state.startsWith('runn') ? 'run' : 'wait';
}

export interface Blockage {
  readonly text: string;
  /** Whether no timing can end it. */
  readonly isPermanent: boolean;
}

function blockageOf({ lockedAt, stack }: StuckLock, sources: GoSources): Blockage {
  const locked = lockPlace(lockedAt, sources);
  const place = placeText(framesOf(stack), sources);
  if (place === null)
    return { text: `a goroutine took the lock at ${locked} and returned without Unlock`, isPermanent: true };
  const activity = activityOf(stack, sources);
  return {
    text: `a goroutine ${ACTIVITY_TEXTS[activity]} at ${place}, and still holds the lock that it took at ${locked}`,
    isPermanent: !CAN_END.includes(activity),
  };
}

const SHOWN_LOCKS = 2;

/** Describes what the holders of stuck locks do. Returns null if there are none. */
export function stuckLocksOf(locks: readonly StuckLock[], sources: GoSources): Blockage | null {
  if (locks.length === 0) return null;
  const blockages = locks.map(lock => blockageOf(lock, sources));
  const texts = new Set(blockages.map(({ text }) => text));
  return {
    text: [...texts].slice(0, SHOWN_LOCKS).join('; '),
    isPermanent: blockages.every(({ isPermanent }) => isPermanent),
  };
}

/** Since 2026, a goroutine of the stand-in for the node's process makes the test's calls. */
const OF_TEST = /_test\.go:|\(\*DaemonClnt\)\.Call/;

/**
 * Finds a call of the test, such as `Start`, that does not return.
 *
 * @param dump the stacks of goroutines at the end of a test that hangs
 */
export function hangingCallIn(dump: string, sources: GoSources): string | null {
  for (const stack of dump.split('\n\n').filter(one => OF_TEST.test(one))) {
    const place = placeText(framesOf(stack), sources);
    if (place !== null)
      return `a call of the test does not return: it ${ACTIVITY_TEXTS[activityOf(stack, sources)]} at ${place}`;
  }
  return null;
}
