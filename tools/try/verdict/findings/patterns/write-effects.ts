/**
 * Describes a write by its effects on the data, and lists the effects that need a second write to be complete.
 *
 * @module
 */
import { isCommandWith } from '../../../../../src/store/kv/command-facts.ts';
import { hasTrait } from '../../../../../src/store/kv/execution/usage.ts';
import { type KeyChange, membersChangedBy, nameOf, typeOf, valuesChangedBy } from '../change.ts';
import { isDeletion, isOverwrite, type ProgramOperation } from '../operation.ts';
import { effectsOf, MAX_WRITES } from '../operation-effects.ts';
import { keyFormOf } from '../text-form.ts';

/** The keys, elements or amounts that a write has changed, by the kind of change. */
export interface WriteEffects {
  /** Keys that got a value without a TTL, and keys that got a TTL. */
  readonly lasts: readonly string[];
  readonly expires: readonly string[];
  /** Elements of lists, sets and sorted sets. */
  readonly adds: readonly string[];
  readonly removes: readonly string[];
  /** Fields of hashes. */
  readonly sets: readonly string[];
  readonly clears: readonly string[];
  /** Fields of hashes that may be entries of an index. */
  readonly setsEntry: readonly string[];
  readonly clearsEntry: readonly string[];
  /** Keys, and the ids in them. */
  readonly creates: readonly string[];
  readonly deletes: readonly string[];
  /** An element or the value of a field, together with the id in its key. `…Back` is the same pair in the other direction. */
  readonly links: readonly string[];
  readonly linksBack: readonly string[];
  readonly unlinks: readonly string[];
  readonly unlinksBack: readonly string[];
  /** Amounts by which a number has changed. */
  readonly raises: readonly string[];
  readonly lowers: readonly string[];
}

type Effect = keyof WriteEffects;

/** Two effects that belong together if one operation has both on the same key, element or amount. */
export interface Pairing {
  readonly kind: 'ttl' | 'move' | 'transfer' | 'index';
  readonly first: Effect;
  readonly second: Effect;
  /** The effects after which the first one needs no second: they take it back, or put its element into another key. */
  readonly undos: readonly Effect[];
  /** What the first effect alone means for its key, element or amount. */
  readonly harm: string;
}

const pairing =
  (kind: Pairing['kind']) =>
  (first: Effect, second: Effect, undo: Effect, harm: string): Pairing => ({
    kind,
    first,
    second,
    undos: [undo],
    harm,
  });

const move = (first: Effect, second: Effect): Pairing => ({
  kind: 'move',
  first,
  second,
  undos: ['adds', 'sets'],
  harm: 'is in neither key',
});
const transfer = pairing('transfer');
const index = pairing('index');

/** A record is a key or a field, and its index is a collection or a hash. */
const RECORDS_AND_INDEXES = [
  ['creates', 'deletes', 'adds', 'removes'],
  ['sets', 'clears', 'adds', 'removes'],
  ['creates', 'deletes', 'setsEntry', 'clearsEntry'],
] as const;

export const PAIRINGS: readonly Pairing[] = [
  pairing('ttl')('lasts', 'expires', 'expires', 'never expires'),
  move('removes', 'adds'),
  move('removes', 'sets'),
  move('clears', 'adds'),
  move('clears', 'sets'),
  transfer('lowers', 'raises', 'raises', 'was taken and never added'),
  transfer('raises', 'lowers', 'lowers', 'was added and never taken'),
  ...RECORDS_AND_INDEXES.flatMap(([makes, ends, lists, unlists]) => [
    index(makes, lists, ends, 'exists, but its index lacks it'),
    index(lists, makes, unlists, 'is in the index, but has no record'),
    index(ends, unlists, makes, 'is still in the index, but has no record'),
    index(unlists, ends, lists, 'still exists, but its index lacks it'),
  ]),
  index('links', 'linksBack', 'unlinks', 'is stored in only one direction'),
  index('unlinks', 'unlinksBack', 'links', 'is removed in only one direction'),
];

/** Returns the keys, elements or amounts whose first write needs no second one after a write with these effects. */
export const undoneBy = (effects: WriteEffects, { undos }: Pairing): readonly string[] =>
  undos.flatMap(undo => effects[undo]);

export interface WriteStep {
  readonly write: ProgramOperation;
  readonly effects: WriteEffects;
}

/** An index names a record by its key, or by a part of its key after the first. */
const idsOf = ({ key }: KeyChange): readonly string[] => [
  key,
  ...key
    .split(/[:/@{}]+/)
    .slice(1)
    .filter(Boolean),
];

/** A record writes its fields together, and one of them may be part of a key by chance. An index gets one field at a time, or ids. */
const entriesAmong = (fields: readonly string[]): readonly string[] =>
  fields.length === 1 ? fields : fields.filter(field => keyFormOf(field) !== field);

const isHash = ({ before, after }: KeyChange): boolean => [before, after].map(typeOf).includes('hash');

function linksIn(edits: readonly KeyChange[], side: 'came' | 'left'): readonly (readonly string[])[] {
  return edits.flatMap(change => {
    const [, ...ids] = idsOf(change);
    const parts = (isHash(change) ? valuesChangedBy : membersChangedBy)(change)[side];
    return parts.flatMap(part => ids.map(id => [id, part]));
  });
}

function effectsOfWrite(write: ProgramOperation, all: readonly KeyChange[]): WriteEffects {
  // RENAME completes its move by itself, also if the destination had the same elements.
  const changes = isCommandWith(write.call.args[0] ?? '', 'renames-key') ? [] : all;
  // A program that deletes a whole key does not take its elements.
  const edits = isDeletion(write) ? [] : changes;
  const members = edits.filter(change => !isHash(change)).map(membersChangedBy);
  const fields = edits.filter(isHash).map(membersChangedBy);
  const amounts = write.commands.flatMap(({ command, args }) => command.increment?.(args) ?? []);
  const lasting = changes.filter(({ after, expiresInMs }) => after !== null && expiresInMs === null);
  const linked = linksIn(edits, 'came');
  const unlinked = linksIn(edits, 'left');
  return {
    lasts: lasting.filter(({ before }) => before === null || isOverwrite(write)).map(nameOf),
    expires: write.commands.some(({ command }) => hasTrait(command, 'sets-expiry')) ? write.keys : [],
    adds: members.flatMap(({ came }) => came),
    removes: members.flatMap(({ left }) => left),
    sets: fields.flatMap(({ came }) => came),
    clears: fields.flatMap(({ left }) => left),
    setsEntry: fields.flatMap(({ came }) => entriesAmong(came)),
    clearsEntry: fields.flatMap(({ left }) => entriesAmong(left)),
    creates: lasting.filter(({ before }) => before === null).flatMap(idsOf),
    deletes: changes.filter(({ after }) => after === null).flatMap(idsOf),
    links: linked.map(pair => pair.join('-')),
    linksBack: linked.map(pair => pair.toReversed().join('-')),
    unlinks: unlinked.map(pair => pair.join('-')),
    unlinksBack: unlinked.map(pair => pair.toReversed().join('-')),
    raises: amounts.filter(amount => amount > 0).map(String),
    lowers: amounts.filter(amount => amount < 0).map(amount => String(-amount)),
  };
}

/** Returns the effects of the first `MAX_WRITES` of these writes. @param all the operations of their run */
export function stepsOf(
  all: readonly ProgramOperation[],
  writes: readonly ProgramOperation[],
): readonly WriteStep[] {
  const replayed = effectsOf(all, writes);
  return writes
    .slice(0, MAX_WRITES)
    .map(write => ({ write, effects: effectsOfWrite(write, replayed.get(write)?.changes ?? []) }));
}
