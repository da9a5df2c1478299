/**
 * Judges logs of messages (kafka): each offset contains one message, and a client that polls a key misses none.
 *
 * The rules and their names are those of Jepsen's `tests/kafka.clj` (0.3), without its transactions.
 *
 * @module
 */
import type { Json } from '../protocol/message.ts';
import { brief, canonical, isOk, type NodeCall } from './call.ts';
import { faultOf, result, type WorkloadCheck } from './check-result.ts';
import { commitFaults } from './kafka-commits.ts';

interface Sent {
  readonly key: string;
  readonly message: string;
  readonly call: NodeCall;
}

/** Position of a message according to a poll or an acknowledgement. */
interface Place {
  readonly key: string;
  readonly offset: number;
  readonly message: string;
  readonly call: NodeCall;
}

type Pairs = readonly (readonly [number, Json])[];

const sentBy = (call: NodeCall): Sent => {
  const [key, message] = call.value as readonly [string, Json];
  return { key, message: canonical(message), call };
};

const polledBy = (call: NodeCall): readonly Place[] =>
  Object.entries(call.output as Readonly<Record<string, Pairs>>).flatMap(([key, pairs]) =>
    pairs.map(([offset, message]) => ({ key, offset, message: canonical(message), call })),
  );

const idOf = ({ key, message }: { readonly key: string; readonly message: string }): string =>
  `${key} ${message}`;

export function checkKafka(calls: readonly NodeCall[]): WorkloadCheck {
  const sends = calls.filter(({ f }) => f === 'send').map(sentBy);
  const polls = calls.filter(call => call.f === 'poll' && isOk(call));
  const polled = polls.flatMap(polledBy);
  const placed = sends
    .filter(({ call }) => isOk(call))
    .map(({ key, message, call }): Place => ({ key, message, call, offset: call.output as number }));
  const log = new Log([...placed, ...polled]);
  const byId = new Map(sends.map(sent => [idOf(sent), sent]));
  const seen = new Set(polled.map(idOf));
  const unseen = placed.filter(place => !seen.has(idOf(place)));
  const highest = highestOf(polled);
  const isBehind = ({ key, offset }: Place): boolean => offset <= (highest.get(key) ?? -1);
  const where = ({ key, offset, message }: Place): string =>
    `message ${message} at offset ${offset} of key ${key}`;
  const { skipped, backwards } = stepsOfClients(calls, log);
  return result(
    [
      faultOf('lost-write', unseen.filter(isBehind), place => ({
        text: `${where(place)} was acknowledged, but polls skipped it`,
        calls: [place.call],
      })),
      faultOf('inconsistent-offsets', log.conflicts, pair => ({
        text: `offset ${pair[0].offset} of key ${pair[0].key} holds ${pair[0].message} and ${pair[1].message}`,
        calls: pair.map(({ call }) => call),
      })),
      faultOf('duplicate', log.duplicates, pair => ({
        text: `${where(pair[0])} also appears at offset ${pair[1].offset}`,
        calls: pair.map(({ call }) => call),
      })),
      faultOf(
        'G1a',
        polled.filter(place => byId.get(idOf(place))?.call.outcome === 'failed'),
        place => ({ text: `${where(place)} was polled, although its send was refused`, calls: [place.call] }),
      ),
      faultOf(
        'invented',
        polled.filter(place => !byId.has(idOf(place))),
        place => ({ text: `${where(place)} was polled, although no client sent it`, calls: [place.call] }),
      ),
      faultOf('poll-skip', skipped, ([before, after]) => ({
        text: `a client went from offset ${before.offset} of key ${before.key} to ${after.offset} and skipped the messages in between`,
        calls: [before.call, after.call],
      })),
      faultOf('nonmonotonic', backwards, ([before, after]) => ({
        text: `offsets of key ${before.key} went from ${before.offset} to ${after.offset} for one client`,
        calls: [before.call, after.call],
      })),
      faultOf(
        'unseen',
        unseen.filter(place => !isBehind(place)),
        place => ({
          text: `${where(place)} was acknowledged, but no poll returned it, not even the final one`,
          calls: [place.call],
        }),
      ),
      ...commitFaults(calls, highestOf([...placed, ...polled])),
    ],
    [{ name: 'messages polled', value: seen.size, unit: `of ${brief(placed.length)}`, isCount: true }],
  );
}

function highestOf(polled: readonly Place[]): ReadonlyMap<string, number> {
  const highest = new Map<string, number>();
  for (const { key, offset } of polled) highest.set(key, Math.max(highest.get(key) ?? -1, offset));
  return highest;
}

type Pair = readonly [Place, Place];

/** Known messages of all keys. Offsets may have gaps, so positions are counted among the offsets that contain a message. */
class Log {
  readonly conflicts: Pair[] = [];
  readonly duplicates: Pair[] = [];
  readonly #index = new Map<string, ReadonlyMap<number, number>>();

  constructor(places: readonly Place[]) {
    const byOffset = new Map<string, Map<number, Place>>();
    const byMessage = new Map<string, Place>();
    for (const place of places) {
      const offsets = byOffset.getOrInsert(place.key, new Map());
      const there = offsets.get(place.offset);
      if (there === undefined) offsets.set(place.offset, place);
      else if (there.message !== place.message) this.conflicts.push([there, place]);
      const first = byMessage.get(idOf(place));
      if (first === undefined) byMessage.set(idOf(place), place);
      else if (first.offset !== place.offset) this.duplicates.push([first, place]);
    }
    for (const [key, offsets] of byOffset) {
      const sorted = [...offsets.keys()].sort((a, b) => a - b);
      this.#index.set(key, new Map(sorted.map((offset, index) => [offset, index])));
    }
  }

  /** Returns 1 if `after` is the next existing message. */
  distance(before: Place, after: Place): number {
    const index = this.#index.get(before.key);
    return (index?.get(after.offset) ?? 0) - (index?.get(before.offset) ?? 0);
  }
}

/**
 * Finds polls that skip messages or go backwards. Each poll of a client must continue where the previous one ended, until the client assigns
 * other keys. The offsets of its sends must increase.
 */
function stepsOfClients(
  calls: readonly NodeCall[],
  log: Log,
): { readonly skipped: readonly Pair[]; readonly backwards: readonly Pair[] } {
  const skipped: Pair[] = [];
  const backwards: Pair[] = [];
  const lastOf = new Map<string, Place>();
  const isAssigned = new Map<number, ReadonlySet<string>>();
  for (const call of [...calls].sort((a, b) => a.callNs - b.callNs)) {
    if (!isOk(call)) continue;
    if (call.f === 'assign') {
      // Keys that stay assigned continue at their position, except at the end, when everything is read again.
      const before = call.isFinal ? undefined : isAssigned.get(call.client);
      const keys = call.value as readonly string[];
      for (const key of keys.filter(name => before?.has(name) !== true)) {
        for (const f of ['poll', 'send']) lastOf.delete(`${f} ${call.client} ${key}`);
      }
      isAssigned.set(call.client, new Set(keys));
      continue;
    }
    const isPoll = call.f === 'poll';
    const places = isPoll ? polledBy(call) : [{ ...sentBy(call), offset: call.output as number }];
    for (const place of places) {
      const id = `${call.f} ${call.client} ${place.key}`;
      const before = lastOf.get(id);
      lastOf.set(id, place);
      if (before === undefined) continue;
      const distance = log.distance(before, place);
      if (distance < 1) backwards.push([before, place]);
      else if (isPoll && distance > 1) skipped.push([before, place]);
    }
  }
  return { skipped, backwards };
}
