/**
 * Converts a stream to the texts of a record, and these texts to commands.
 *
 * ```
 * small stream   its dump
 * large stream   dump of its groups, last id, entries added, highest deleted id, then for each entry: id, number of texts, texts
 * ```
 *
 * A stream whose dump would crash some versions of Redis counts as large.
 *
 * @module
 */
import { dump } from '../../store/kv/rdb/dump.ts';
import { portableStream } from '../../store/kv/rdb/portable.ts';
import { isDump, isRefused, RELEASED_ENTRIES, restore } from '../../store/kv/rdb/restore.ts';
import { FIRST_ID, formatId, type StreamId } from '../../store/kv/values/stream/stream-id.ts';
import { StreamValue } from '../../store/kv/values/stream/stream-value.ts';
import { MigrationStopped } from './migration-stopped.ts';
import { shown } from './moving-key.ts';
import type { CommandWords } from './store-end.ts';

/** A stream up to this size is written with one `RESTORE`. */
const WHOLE_BYTES_MAX = 1024 * 1024;
const HEAD_TEXTS = 4;

/** @param text reply to `DUMP` @throws OperationFailed */
function streamIn(key: string, text: string): StreamValue {
  const value = isDump(text) ? restore(text, null) : null;
  if (value !== null && !isRefused(value) && value instanceof StreamValue) return value;
  if (value === RELEASED_ENTRIES)
    throw new MigrationStopped(
      `stream ${shown(key)}: ${RELEASED_ENTRIES.text}. Then run the same command again`,
    );
  throw new MigrationStopped(
    `DUMP returned the stream ${shown(key)} in an unknown format: a newer version of raftkv may know it. Or delete the key in the source, and run the same command again`,
  );
}

/** Returns equal texts for equal streams, although versions of Redis serialise them differently. @throws OperationFailed */
export function streamTexts(key: string, dumped: string): readonly string[] {
  const stream = streamIn(key, dumped);
  const { lastId, entriesAdded, maxDeletedId } = stream;
  const texts = ['', formatId(lastId), String(entriesAdded), formatId(maxDeletedId)];
  for (const [id, fields] of entriesOf(stream)) {
    texts.push(formatId(id), String(fields.length));
    for (const field of fields) texts.push(field);
  }
  const isSmall = texts.reduce((bytes, { length }) => bytes + length, 0) <= WHOLE_BYTES_MAX;
  const whole = isSmall ? portableStream(stream) : null;
  if (whole !== null) return [dump(whole)];
  texts[0] = dump(withOnlyGroups(stream));
  return texts;
}

/** For a large stream, restores the groups with their pending entries first, then adds the entries, and then sets the counters. */
export function streamCommands(key: string, texts: readonly string[]): CommandWords[] {
  const [dumped = '', lastId, added = '', deletedId = ''] = texts;
  const commands: CommandWords[] = [['RESTORE', key, '0', dumped, 'REPLACE']];
  if (lastId === undefined) return commands;
  for (let at = HEAD_TEXTS; at < texts.length;) {
    const end = at + 2 + Number(texts[at + 1]);
    commands.push(['XADD', key, texts[at] ?? '', ...texts.slice(at + 2, end)]);
    at = end;
  }
  commands.push(['XSETID', key, lastId, 'ENTRIESADDED', added, 'MAXDELETEDID', deletedId]);
  return commands;
}

/** Returns what the commands for a large stream write one after the other: the dump of its groups, and each entry with its id. */
export function streamPieces(key: string, texts: readonly string[]): (readonly string[])[] {
  const [dumped = ''] = texts;
  if (texts.length > 1) {
    const entries = streamCommands(key, texts).filter(([name]) => name === 'XADD');
    return [[dumped], ...entries.map(words => words.slice(2))];
  }
  // Split a small stream in the same way. An interrupted copy of a large stream may have left only a small one, whose parts must match.
  const stream = streamIn(key, dumped);
  return [
    [dump(withOnlyGroups(stream))],
    ...Array.from(entriesOf(stream), ([id, fields]) => [formatId(id), ...fields]),
  ];
}

function withOnlyGroups(stream: StreamValue): StreamValue {
  const empty = new StreamValue();
  for (const [name, group] of stream.groups()) empty.setGroup(name, group);
  return empty;
}

function* entriesOf(stream: StreamValue): Generator<readonly [StreamId, string[]]> {
  for (const [, node] of stream.nodes.from(FIRST_ID)) {
    for (const { id, names, values, isDeleted } of node.entries) {
      if (!isDeleted) yield [id, names.flatMap((name, at) => [name, values[at] ?? ''])];
    }
  }
}
