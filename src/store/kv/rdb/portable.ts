/**
 * Converts between the two generations of listpacks (`listpack.ts`). Every replica of a format level must get the same result from RESTORE and
 * DUMP in the log, so the state machine knows only the form of Redis 7.0. The gateway converts before and after the log.
 *
 * @module
 */
import { hasTwoForms, inOldForm, LISTPACK_OF_TWO_FORMS_BYTES, readListpack } from '../bytes/listpack.ts';
import type { StreamEntry } from '../values/stream/packed-entries.ts';
import { FIRST_ID } from '../values/stream/stream-id.ts';
import { StreamNode } from '../values/stream/stream-node.ts';
import { StreamValue } from '../values/stream/stream-value.ts';
import { Crc64 } from './crc64.ts';
import { RdbReader } from './rdb-reader.ts';
import { rdbLength, rdbText } from './rdb-text.ts';
import { isDump, versionOf, withoutFoot } from './restore.ts';
import { KIND, NODE, RDB_VERSION } from './value-kinds.ts';

/** A listpack that is long enough for an element with two forms. It is stored from `start` to `end` of its dump. */
interface LongListpack {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** Returns a dump that RESTORE in the log can read. An invalid dump stays as it is, so that RESTORE names the error. */
export function dumpForLog(data: string, longestText: number): string {
  if (!(versionOf(data) > RDB_VERSION)) return data;
  return rewritten(data, longestText, ({ start, end, text }) => {
    const old = inOldForm(text);
    return old === text ? null : { start, end, text: rdbText(old) };
  });
}

/** Returns a dump of this store that both generations can read, if its value is a list. Such a long item is alone in its node. */
export function dumpForClient(data: string): string {
  if (data.charCodeAt(0) !== KIND.listListpacks) return data;
  return rewritten(data, undefined, ({ start, end, text }) => {
    const [item = ''] = readListpack(text) ?? [];
    return hasTwoForms(item) ? { start: start - 1, end, text: rdbLength(NODE.item) + rdbText(item) } : null;
  });
}

function rewritten(
  data: string,
  longestText: number | undefined,
  replace: (listpack: LongListpack) => LongListpack | null,
): string {
  const changes: LongListpack[] = [];
  try {
    for (const listpack of longListpacks(new RdbReader(withoutFoot(data), longestText))) {
      const change = replace(listpack);
      if (change !== null) changes.push(change);
    }
  } catch (error) {
    if (error instanceof RangeError) return data;
    throw error;
  }
  if (changes.length === 0 || !isDump(data)) return data;
  const parts = changes.map(({ start, text }, at) => data.slice(changes[at - 1]?.end ?? 0, start) + text);
  const body = parts.join('') + data.slice(changes.at(-1)?.end, -Crc64.BYTES);
  const crc = new Crc64();
  crc.add(Buffer.from(body, 'latin1'));
  return body + crc.sum().toString('latin1');
}

const STREAMS: readonly number[] = [KIND.stream5, KIND.stream7, KIND.stream72, KIND.stream86, KIND.stream88];
const ONE_LISTPACK: readonly number[] = [
  KIND.hashListpack,
  KIND.zsetListpack,
  KIND.setListpack,
  KIND.hashListpackExpiring,
];

/** @throws RangeError if the data is invalid */
function* longListpacks(reader: RdbReader): Generator<LongListpack> {
  const kind = reader.byte();
  const hasNodes = kind === KIND.listListpacks || STREAMS.includes(kind);
  if (!hasNodes && !ONE_LISTPACK.includes(kind)) return;
  if (kind === KIND.hashListpackExpiring) reader.int64();
  for (let left = hasNodes ? reader.count() : 1; left > 0; left--) {
    if (STREAMS.includes(kind)) reader.text();
    const isItem = kind === KIND.listListpacks && reader.length() === NODE.item;
    const start = reader.position;
    const text = reader.textFrom(isItem ? Number.POSITIVE_INFINITY : LISTPACK_OF_TWO_FORMS_BYTES);
    if (text !== null) yield { start, end: reader.position, text };
  }
}

const hasTextOfTwoForms = ({ names, values }: StreamEntry): boolean =>
  names.some(hasTwoForms) || values.some(hasTwoForms);

/**
 * Returns a stream with the same content whose dump both generations can read. Returns null if an entry has a text with two forms: a stream
 * has no encoding without listpacks.
 */
export function portableStream(stream: StreamValue): StreamValue | null {
  const nodes = Array.from(stream.nodes.from(FIRST_ID), ([, node]) => node);
  if (!nodes.some(isAffected)) return stream;
  const { lastId, maxDeletedId, entriesAdded } = stream;
  const portable = Object.assign(new StreamValue(), { lastId, maxDeletedId, entriesAdded });
  for (const [name, group] of stream.groups()) portable.setGroup(name, group);
  for (const node of nodes.map(portableNode)) {
    if (node === null) return null;
    if (node.entries.length > 0) portable.addNode(node);
  }
  return portable;
}

const isAffected = ({ names, entries }: StreamNode): boolean =>
  names.some(hasTwoForms) || entries.some(hasTextOfTwoForms);

/** Like `portableStream`, for one node. The result may have no entries, and must then be left out. */
export function portableNode(node: StreamNode): StreamNode | null {
  if (!isAffected(node)) return node;
  // A node keeps its deleted entries, so build the node again without them.
  const live = node.entries.filter(({ isDeleted }) => !isDeleted);
  if (live.some(hasTextOfTwoForms)) return null;
  const portable = new StreamNode(node.firstId, live[0]?.names ?? []);
  for (const { id, names, values } of live) portable.add(id, names, values);
  return portable;
}
