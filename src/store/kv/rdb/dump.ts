/**
 * DUMP: writes a value in the format of Redis 7.0, which this and all later versions of Redis and their tools can read.
 *
 * ```
 * u8 kind, value, u16 version of the format, CRC-64 of everything before
 * ```
 *
 * @module
 */

import { shrinkable } from '../../thresholds.ts';
import { EMPTY_LISTPACK_BYTES, elementBytes, littleEndian, writeListpack } from '../bytes/listpack.ts';
import { formatScore } from '../numbers/double.ts';
import { type Pausing, STEP_ELEMENTS } from '../pausing.ts';
import { ExpiringHash } from '../values/expiring-hash.ts';
import type { HashValue } from '../values/hash-value.ts';
import type { ListValue } from '../values/list-value.ts';
import type { SetValue } from '../values/set-value.ts';
import type { SortedSetValue } from '../values/sorted-set-value.ts';
import type { Value } from '../values/value-types.ts';
import { Crc64 } from './crc64.ts';
import { rdbExpiringFields } from './field-deadlines.ts';
import { writeIntset } from './old-forms.ts';
import { rdbLength, rdbLongText, rdbText } from './rdb-text.ts';
import { rdbStream } from './stream-dump.ts';
import { EXPIRING_RDB_VERSION, KIND, NODE, RDB_VERSION } from './value-kinds.ts';

/** Maximum size of a list node: Redis's setting `list-max-listpack-size` −2. Redis adds `ITEM_OVERHEAD` bytes for each item. */
const LIST_NODE_BYTES = 8192;
const ITEM_OVERHEAD = 8;
/** Number of bytes that one step writes or adds to the checksum. */
let STEP_BYTES = 256 * 1024;

shrinkable(size => {
  STEP_BYTES = size(STEP_BYTES, 16);
});

/** @param aheadMs log time minus Unix time; the dump contains Unix times as deadlines of hash fields */
export function dump(value: Value, aheadMs = 0): string {
  const steps = dumpInSteps(value, aheadMs);
  for (;;) {
    const { done, value: text } = steps.next();
    if (done === true) return text;
  }
}

/** `value` must not change before the last step. */
export function* dumpInSteps(value: Value, aheadMs = 0): Pausing<string> {
  const crc = new Crc64();
  const done: string[] = [];
  let parts: string[] = [];
  let bytes = 0;
  function* add(text: string): Pausing<void> {
    for (let at = 0; at < text.length; at += STEP_BYTES) {
      if (at > 0) yield;
      crc.add(Buffer.from(text.slice(at, at + STEP_BYTES), 'latin1'));
    }
    done.push(text);
  }
  function* close(): Pausing<void> {
    yield* add(parts.join(''));
    parts = [];
    bytes = 0;
  }
  for (const part of partsOf(value, aheadMs)) {
    if (part === undefined) {
      yield;
      continue;
    }
    // Joining a long part with others would copy it once more.
    const isLong = part.length >= STEP_BYTES;
    if (!isLong) {
      bytes += part.length;
      if (parts.push(part) < STEP_ELEMENTS && bytes < STEP_BYTES) continue;
    }
    yield* close();
    if (isLong) yield* add(part);
    yield;
  }
  parts.push(littleEndian(isExpiring(value) ? EXPIRING_RDB_VERSION : RDB_VERSION, 2));
  yield* close();
  done.push(crc.sum().toString('latin1'));
  yield;
  return done.join('');
}

/** Yields the encoded value, a long one element by element. `undefined` is a pause without output. */
function* partsOf(value: Value, aheadMs: number): Generator<string | undefined, void> {
  if (typeof value === 'string') {
    yield kind(KIND.string);
    if (value.length < STEP_BYTES) yield rdbText(value);
    else yield* rdbLongText(value);
  } else if (value.type === 'list') yield* rdbList(value);
  else if (value.type === 'set') yield* rdbSet(value);
  else if (isExpiring(value)) {
    yield kind(KIND.hashExpiring);
    yield* rdbExpiringFields(value, aheadMs);
  } else if (value.type === 'hash') yield* rdbHash(value);
  else if (value.type === 'zset') yield* rdbSortedSet(value);
  else {
    yield kind(KIND.stream7);
    yield* rdbStream(value);
  }
}

const isExpiring = (value: Value): value is ExpiringHash => value instanceof ExpiringHash && value.isExpiring;

const kind = (number: number): string => String.fromCharCode(number);

function* rdbList(list: ListValue): Generator<string, void> {
  const nodes: string[][] = [];
  let node: string[] = [];
  let bytes = EMPTY_LISTPACK_BYTES;
  for (const item of list.texts()) {
    if (node.length > 0 && bytes + item.length + ITEM_OVERHEAD > LIST_NODE_BYTES) {
      nodes.push(node);
      node = [];
      bytes = EMPTY_LISTPACK_BYTES;
    }
    node.push(item);
    bytes += elementBytes(item);
    yield '';
  }
  nodes.push(node);
  yield kind(KIND.listListpacks) + rdbLength(nodes.length);
  for (const items of nodes) {
    yield rdbLength(NODE.listpack) + rdbText(writeListpack(items));
    for (let item = 1; item < items.length; item++) yield '';
  }
}

function* rdbSet(set: SetValue): Generator<string, void> {
  if (set.encoding === 'intset') {
    yield kind(KIND.setIntset) + rdbText(writeIntset(set.members()));
    return;
  }
  yield kind(KIND.set) + rdbLength(set.size);
  for (const member of set.values()) yield rdbText(member);
}

/** Writes a large set from its end, so that the reader inserts each member before all others. */
function* rdbSortedSet(set: SortedSetValue): Generator<string, void> {
  if (set.encoding === 'listpack') {
    const texts: string[] = [];
    set.visit(0, set.size, (member, score) => texts.push(member, formatScore(score)));
    yield kind(KIND.zsetListpack) + rdbText(writeListpack(texts));
    return;
  }
  yield kind(KIND.zset) + rdbLength(set.size);
  for (let end = set.size; end > 0; end -= STEP_ELEMENTS) {
    const parts: string[] = [];
    set.visit(
      end - STEP_ELEMENTS,
      end,
      (member, score) => parts.push(rdbText(member) + rdbDouble(score)),
      true,
    );
    yield* parts;
  }
}

function rdbDouble(value: number): string {
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleLE(value);
  return bytes.toString('latin1');
}

function* rdbHash(hash: HashValue): Generator<string, void> {
  if (hash.encoding === 'listpack') {
    yield kind(KIND.hashListpack) + rdbText(writeListpack([...hash.texts()]));
    return;
  }
  yield kind(KIND.hash) + rdbLength(hash.size);
  for (const text of hash.texts()) yield rdbText(text);
}
