/**
 * The fates of the typed writes. Each fate is a part of its write's line in the events, so that all views show the same one.
 *
 * @module
 */
import { isDeepStrictEqual } from 'node:util';
import {
  isFinal,
  type ListedFate,
  TYPED_LINE_LENGTH,
  type WriteFate,
} from '../../src/cluster/common/actions/write-fate.ts';
import type { EntryPosition } from '../../src/store/raft/types/decision.ts';
import { addFateLine, type EventLine, type EventLines, shownLine } from './event-lines.ts';
import { inCommandLanguage } from './prompt/redis-lines.ts';

/** The reply of the cluster to one request for the fates. */
export interface PolledFates {
  readonly listed: readonly ListedFate[];
  /** The ids that the screen knew before the request, and that no host tracks any more. */
  readonly missing: readonly string[];
}

const RECENT_MS = 120_000;

const isTracked = ({ outcome }: WriteFate): boolean =>
  outcome.kind !== 'unknown' || outcome.doubt !== 'untracked';

/** Returns the ids of the fates that may still change. */
export const openFateIds = ({ lines }: EventLines): readonly string[] =>
  lines.flatMap(({ fate }) => (fate !== undefined && !isFinal(fate) && isTracked(fate) ? [fate.id] : []));

/** Returns the entries that hold a typed write or have held it, newest write first. */
export const ownEntries = ({ lines }: EventLines): readonly EntryPosition[] =>
  lines.toReversed().flatMap(({ kind, fate }) => {
    if (kind !== 'you' || fate === undefined) return [];
    const held = fate.copies.filter(({ storedBy }) => storedBy.length > 0).map(({ entry }) => entry);
    return fate.outcome.kind === 'committed' ? [fate.outcome.entry, ...held] : held;
  });

/** Whether the newest typed write has ended without success, and is recent or still undecided. */
export function hasTroubledWrite({ lines }: EventLines, nowMs: number): boolean {
  const line = lines.findLast(({ isWrite }) => isWrite);
  if (line?.outcome !== 'unknown' && line?.outcome !== 'failed') return false;
  return nowMs - line.atMs < RECENT_MS || line.fate?.outcome.kind === 'unknown';
}

/** Nobody reports the logs of a write that is not tracked, so the screen names no holders any more. */
const untracked = (fate: WriteFate): WriteFate => ({
  ...fate,
  outcome: fate.outcome.kind === 'unknown' ? { kind: 'unknown', doubt: 'untracked' } : fate.outcome,
  copies: fate.copies.map(({ entry }) => ({ entry, storedBy: [] })),
  silent: [],
});

/**
 * Finds the fate of a line that still waits for its reply. Only the reply carries the id of the fate, so until then the line takes the
 * first waiting write with the same text.
 */
function waitingFateOf(line: EventLine, unclaimed: ListedFate[]): WriteFate | undefined {
  if (line.kind !== 'you' || line.outcome !== null) return undefined;
  const sent = inCommandLanguage(line.text);
  const at = unclaimed.findIndex(({ waitingLine }) => {
    const text = shownLine(waitingLine ?? '');
    return waitingLine?.length === TYPED_LINE_LENGTH ? sent.startsWith(text) : sent === text;
  });
  return at < 0 ? undefined : unclaimed.splice(at, 1)[0]?.fate;
}

/** Updates the lines of the writes. A write without a reply also gets a new line when its fate is decided. */
export function withFates(events: EventLines, { listed, missing }: PolledFates, atMs: number): EventLines {
  const byId = new Map(listed.map(({ fate }) => [fate.id, fate]));
  const claimed = new Set(events.lines.map(({ fate }) => fate?.id));
  const unclaimed = listed.filter(({ fate, waitingLine }) => waitingLine !== null && !claimed.has(fate.id));
  const newestOf = (line: EventLine): WriteFate | undefined => {
    const { fate } = line;
    if (fate === undefined) return waitingFateOf(line, unclaimed);
    // Keep a final fate. The write's reply may have overtaken an earlier request for the fates, whose answer is then outdated.
    if (isFinal(fate)) return fate;
    return missing.includes(fate.id) ? untracked(fate) : byId.get(fate.id);
  };
  const decided = new Map<string, EventLine>();
  const lines = events.lines.map(line => {
    const fate = newestOf(line);
    if (fate === undefined || isDeepStrictEqual(fate, line.fate)) return line;
    const updated = { ...line, fate };
    const isNews = line.outcome === 'unknown' && fate.outcome.kind !== line.fate?.outcome.kind;
    if (isNews && !decided.has(fate.id)) decided.set(fate.id, updated);
    return updated;
  });
  if (lines.every((line, at) => line === events.lines[at])) return events;
  return [...decided.values()].reduce<EventLines>((all, line) => addFateLine(all, line, atMs), {
    ...events,
    lines,
  });
}
