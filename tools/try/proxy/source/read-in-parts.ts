/**
 * Reads one key with many small replies. DUMP answers with the whole value, which a full server must make room for by evicting other keys.
 *
 * @module
 */
import type { ServerSurvey } from '../../../../src/base/client/server-survey.ts';
import { listOf, type ServerData } from '../shared/server-data.ts';

type Commands = string[][];

interface Reading {
  readonly data: ServerData;
  readonly survey: ServerSurvey;
  readonly key: string;
  /** The size that a reply should have. */
  readonly stepBytes: number;
  /** Is called with the size of each reply. It throws to end the reading. */
  readonly onRead: (bytes: number) => void;
}

/** A reply has at most this many elements, however short the earlier ones were. */
const MAX_ELEMENTS = 500;
const BYTES_PER_ELEMENT = 16;
/** HPTTL sends the fields of a reply back. The server holds them in its query buffer and as arguments, which takes several times their size. */
const HASH_COPIES = 4;

const READERS: Readonly<Record<string, (reading: Reading) => Promise<Commands>>> = {
  string: readString,
  list: readList,
  set: reading => scan(reading, 'SSCAN', async members => [['SADD', reading.key, ...members]]),
  zset: reading =>
    scan(reading, 'ZSCAN', async pairs => [
      ['ZADD', reading.key, ...pairs.map((_, at) => pairs[at ^ 1] ?? '')],
    ]),
  hash: reading =>
    scan({ ...reading, stepBytes: reading.stepBytes / HASH_COPIES }, 'HSCAN', async pairs => [
      ['HSET', reading.key, ...pairs],
      ...(await fieldTtls(reading, pairs)),
    ]),
};

/** Streams and the types of modules have no command that returns all their state. */
export const hasParts = (type: string): boolean => Object.hasOwn(READERS, type);

/** Returns the commands that build the value; none if the key is gone. The database must be selected. @throws ControlError */
export async function readInParts(type: string, reading: Reading): Promise<Commands> {
  return (await READERS[type]?.(reading)) ?? [];
}

async function readString({ data, key, stepBytes, onRead }: Reading): Promise<Commands> {
  const commands: Commands = [];
  for (let at = 0; ; at += stepBytes) {
    const part = String(await data.call('GETRANGE', key, at, at + stepBytes - 1));
    onRead(part.length);
    if (part !== '' || (at === 0 && (await data.call('EXISTS', key)) === 1))
      commands.push(['APPEND', key, part]);
    if (part.length < stepBytes) return commands;
  }
}

async function readList(reading: Reading): Promise<Commands> {
  const { data, key } = reading;
  const commands: Commands = [];
  for (let at = 0, wanted = 1; ;) {
    const items = listOf(await data.call('LRANGE', key, at, at + wanted - 1)).map(String);
    if (items.length > 0) commands.push(['RPUSH', key, ...items]);
    const next = nextCount(reading, wanted, items);
    if (items.length < wanted) return commands;
    at += wanted;
    wanted = next;
  }
}

async function scan(
  reading: Reading,
  name: string,
  commandsOf: (words: readonly string[]) => Promise<Commands>,
): Promise<Commands> {
  const commands: Commands = [];
  let [cursor, wanted] = ['0', 1];
  do {
    const [next, found] = listOf(await reading.data.call(name, reading.key, cursor, 'COUNT', wanted));
    const words = listOf(found).map(String);
    if (words.length > 0) commands.push(...(await commandsOf(words)));
    [cursor, wanted] = [String(next), nextCount(reading, wanted, words)];
  } while (cursor !== '0');
  return commands;
}

/** Counts the reply, and returns how many elements of this size fit into the next one. */
function nextCount({ stepBytes, onRead }: Reading, wanted: number, words: readonly string[]): number {
  const bytes = words.reduce((sum, { length }) => sum + length + BYTES_PER_ELEMENT, 1);
  onRead(bytes);
  return Math.max(1, Math.min(2 * wanted, MAX_ELEMENTS, Math.floor((wanted * stepBytes) / bytes)));
}

/** Servers before Redis 7.4 reject HPTTL, and have no such fields. @throws Error if the user may not ask */
async function fieldTtls({ survey, key }: Reading, pairs: readonly string[]): Promise<Commands> {
  const fields = pairs.filter((_, at) => at % 2 === 0);
  const answer = await survey.ask('HPTTL', key, 'FIELDS', String(fields.length), ...fields);
  if (answer.kind === 'forbidden')
    throw new Error(`${answer.why}, so the TTLs of hash fields would be missing`);
  // A time of 0 deletes a field that has expired since HSCAN, for which HPTTL returns -2.
  return listOf(answer.kind === 'yes' ? answer.reply : null).flatMap((ms, at) =>
    Number(ms) === -1
      ? []
      : [['HPEXPIRE', key, String(Math.max(0, Number(ms))), 'FIELDS', '1', fields[at] ?? '']],
  );
}
