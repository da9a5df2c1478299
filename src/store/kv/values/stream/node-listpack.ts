/**
 * Converts a stream node to and from the listpack in which Redis stores it, byte for byte.
 *
 * ```
 * live entries, deleted entries, number of names, names…, 0
 * for each entry: flags, difference of its id (ms, sequence), [number of names,] [name,] value…, number of these elements
 * ```
 *
 * The format follows `t_stream.c` of Redis 7.0.
 *
 * @module
 */

import { readListpack, writeListpack } from '../../bytes/listpack.ts';
import { type Integer, parseInteger } from '../../numbers/integer.ts';
import type { StreamEntry } from './packed-entries.ts';
import { difference, msOf, type StreamId, sequenceOf, streamId, sumOf } from './stream-id.ts';
import { pieceCount, StreamNode } from './stream-node.ts';

const DELETED = 1;
const SAME_NAMES = 2;

export function nodeToListpack(node: StreamNode): string {
  const { names, firstId, entries } = node;
  const elements: (string | Integer)[] = [node.liveCount, node.deletedCount, names.length, ...names, 0];
  for (const entry of entries) writeEntry(elements, entry, names, firstId);
  return writeListpack(elements);
}

function writeEntry(
  elements: (string | Integer)[],
  { id, names, values, isDeleted }: StreamEntry,
  nodeNames: readonly string[],
  firstId: StreamId,
): void {
  const isSame = names === nodeNames;
  elements.push((isDeleted ? DELETED : 0) | (isSame ? SAME_NAMES : 0));
  elements.push(difference(msOf(id), msOf(firstId)), difference(sequenceOf(id), sequenceOf(firstId)));
  if (!isSame) elements.push(names.length);
  for (const [at, value] of values.entries()) {
    if (!isSame) elements.push(names[at] ?? '');
    elements.push(value);
  }
  elements.push(pieceCount(values.length, isSame));
}

/** Returns undefined if the listpack is not a stream node. */
export function nodeFromListpack(firstId: StreamId, listpack: string): StreamNode | undefined {
  const elements = readListpack(listpack);
  if (elements === undefined) return undefined;
  const reader = new Elements(elements);
  const live = reader.integer();
  const deleted = reader.integer();
  const names = reader.texts(reader.count());
  if (reader.integer() !== 0) return undefined;
  const node = new StreamNode(firstId, names);
  while (!reader.isAtEnd) {
    const start = reader.at;
    const flags = reader.count();
    const id = streamId(sumOf(msOf(firstId), reader.integer()), sumOf(sequenceOf(firstId), reader.integer()));
    const isSame = (flags & SAME_NAMES) !== 0;
    const count = isSame ? names.length : reader.count();
    const texts = reader.texts(isSame ? count : 2 * count);
    if (reader.isBroken || reader.at - start !== reader.count()) return undefined;
    const ownNames = isSame ? names : texts.filter((_, at) => at % 2 === 0);
    node.add(id, ownNames, isSame ? texts : texts.filter((_, at) => at % 2 === 1), (flags & DELETED) !== 0);
  }
  const isWhole = !reader.isBroken && node.liveCount === live && node.deletedCount === deleted;
  return isWhole && node.entries.length > 0 ? node : undefined;
}

/** Reads the elements of a listpack. A missing or invalid element sets `isBroken`, which the caller checks at the end. */
class Elements {
  isBroken = false;
  at = 0;
  readonly #elements: readonly string[];

  constructor(elements: readonly string[]) {
    this.#elements = elements;
  }

  get isAtEnd(): boolean {
    return this.isBroken || this.at === this.#elements.length;
  }

  integer(): Integer {
    const value = parseInteger(this.#elements[this.at++] ?? '');
    if (value === null) this.isBroken = true;
    return value ?? 0;
  }

  /** Reads the number of items that follow. */
  count(): number {
    const value = Number(this.integer());
    if (value >= 0 && value <= this.#elements.length) return value;
    this.isBroken = true;
    return 0;
  }

  texts(count: number): string[] {
    const texts = this.#elements.slice(this.at, this.at + count);
    if (texts.length < count) this.isBroken = true;
    this.at += count;
    return texts;
  }
}
