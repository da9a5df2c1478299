/**
 * Reads the keys that a session has written, and turns their values into the last lines of its script.
 *
 * @module
 */
import { hideSecrets } from '../../../base/text/secrets.ts';
import { isWholeReply, itemsOf, type RecordedReply } from '../../../contract/calls/recorded-reply.ts';
import { formatNumber } from '../../../store/kv/numbers/double.ts';
import { SIZE_COMMANDS } from '../../../store/node/status/key-content.ts';
import { printCondition } from '../language/conditions/condition-table.ts';
import { printItems } from '../language/conditions/reply-syntax.ts';
import { keyList, quoteBytes, words } from '../language/quote.ts';
import type { DraftLine, WrittenKey } from '../language/session-recording.ts';
import { valueTest } from './recorded-replies.ts';

export interface FinalReader {
  /** The node whose own copy is read, because no majority answers. Null: the reads are linearizable. */
  readonly copyAt: number | null;
  /** Returns null if the read has failed. */
  readonly read: (words: readonly string[]) => Promise<RecordedReply | null>;
}

/** Of more keys, the script has the newest half of this number, and as many older ones. */
const MAX_KEYS = 50;
/** A larger collection is checked by its size and by this many elements at each end, or by those of its last write. */
const MAX_ELEMENTS = 100;
const SAMPLE_ELEMENTS = 10;
/** A longer string is checked by its length and by a tenth of this number at each end. */
const MAX_BYTES = 2_000;
/** A key with less time left could expire before the end of a slower run. */
const MIN_TTL_MS = 10_000;
/** A run of the script may be slower or faster than the session, so the bounds of a TTL leave this room. */
const TTL_ROOM = { share: 0.1, ms: 5_000 };
const READER = 'as final';

type Read = readonly [name: string, ...rest: string[]];

const ends = (name: string, count: number): readonly Read[] => [
  [name, '0', String(count - 1)],
  [name, String(-count), '-1'],
];

/** Returns the reads of a value, each without its key. */
function readsOf(type: string, size: number, { args, isDrawn }: WrittenKey): readonly Read[] {
  const isWhole = size <= MAX_ELEMENTS;
  const members = args.slice(2).slice(-2 * SAMPLE_ELEMENTS);
  const sized: Read = [SIZE_COMMANDS[type]?.toLowerCase() ?? 'type'];
  const sample = (name: string): readonly Read[] =>
    members.length === 0 ? [sized] : [sized, [name, ...members]];
  switch (type) {
    case 'string':
      return [sized, ...ends('getrange', MAX_BYTES / 10)];
    case 'list':
      return isWhole ? [['lrange', '0', '-1']] : [sized, ...ends('lrange', SAMPLE_ELEMENTS)];
    case 'zset':
      return isWhole ? [['zrange', '0', '-1', 'withscores']] : sample('zmscore');
    case 'hash':
      return isWhole ? [['hgetall']] : sample('hmget');
    case 'set':
      if (isDrawn) return [sized];
      return isWhole ? [['smembers']] : sample('smismember');
    default:
      return type === 'stream' ? [sized, ['xrevrange', '+', '-', 'count', String(SAMPLE_ELEMENTS)]] : [sized];
  }
}

/** Returns the tests of `TTL`. A script may omit the pauses of its session, so the upper bound is near the TTL as it was set. */
function ttlTests(leftMs: number, { hadTtl, timedForMs }: WrittenKey): readonly string[] {
  if (leftMs === -1) return hadTtl ? ['is -1'] : [];
  if (leftMs < MIN_TTL_MS) return [];
  if (timedForMs === null) return ['> 0'];
  const lowMs = (1 - TTL_ROOM.share) * leftMs - TTL_ROOM.ms;
  const highMs = (1 + TTL_ROOM.share) * (leftMs + timedForMs) + TTL_ROOM.ms;
  return [`>= ${Math.floor(lowMs / 1_000)}`, `<= ${Math.ceil(highMs / 1_000)}`];
}

/** Returns a reply as the client of a script gets it: a score is `inf` there, not `Infinity`. */
function asSent(reply: RecordedReply): RecordedReply {
  if (reply.type === 'array') return { ...reply, items: reply.items.map(asSent) };
  return reply.type === 'double' ? { ...reply, value: formatNumber(Number(reply.value)) } : reply;
}

/** The ID of a stream's entry usually comes from the clock, so only its fields count. */
function testsOf(args: readonly string[], reply: RecordedReply): readonly ReturnType<typeof valueTest>[] {
  if (args[0] !== 'xrevrange' || !('items' in reply)) return [valueTest(args, reply)];
  return reply.items.map(entry => ({
    test: `contains ${printItems(itemsOf(entry).slice(1))}`,
    doubt: valueTest(args, entry).doubt,
  }));
}

/** Returns null if a read has failed. */
async function linesOf(written: WrittenKey, { copyAt, read }: FinalReader): Promise<DraftLine[] | null> {
  const { key } = written;
  const first = async (name: string) => itemsOf((await read([name, key])) ?? { type: 'nil' })[0] ?? null;
  const type = await first('type');
  if (type === null) return null;
  const size = type === 'none' ? 0 : Number(await first(SIZE_COMMANDS[type] ?? 'exists'));
  const leftMs = Number((await first('pttl')) ?? -1);
  const soon = leftMs >= 0 && leftMs < MIN_TTL_MS ? 'expires soon' : null;
  const expectation = (text: string, doubt = soon, part = 'value'): DraftLine => ({
    // The lines of the session have the same masks.
    text: hideSecrets(`expect ${text}`),
    role: 'reply',
    unseen: `the ${part} of ${quoteBytes(key)}`,
    ...(doubt !== null && { doubt }),
  });
  const call = (...args: readonly string[]): DraftLine => ({
    text: words(copyAt === null ? '' : READER, ...args.map(quoteBytes)),
    role: 'command',
    isFinalRead: true,
  });
  const ofTtl = ttlTests(leftMs, written).map(test => expectation(`reply ${test}`, null, 'TTL'));
  const ttl = ofTtl.length === 0 ? [] : [call('ttl', key), ...ofTtl];
  if (type === 'none' || (type === 'string' && size <= MAX_BYTES)) {
    const reply = await read(['get', key]);
    if (reply === null || !isWholeReply(reply)) return null;
    const at = copyAt === null ? {} : ({ at: { kind: 'node', node: copyAt } } as const);
    const value = itemsOf(reply)[0] ?? null;
    const condition = printCondition({ kind: 'value', key, ...at, value, negated: false });
    return [expectation(words(condition, copyAt === null ? '' : 'within 5s')), ...ttl];
  }
  const reads = readsOf(type, size, written);
  const isPartial = reads[0]?.[0] === SIZE_COMMANDS[type]?.toLowerCase();
  const remark = `Of ${quoteBytes(key)}, the script checks only the size${reads.length > 1 ? ' and a sample' : ''}.`;
  const lines: DraftLine[] = isPartial ? [{ text: remark, role: 'comment', isFinalRead: true }] : [];
  for (const [name, ...rest] of reads) {
    const asked = [name, key, ...rest];
    const reply = await read(asked);
    if (reply === null) return null;
    const tests = testsOf(asked, asSent(reply));
    lines.push(
      call(...asked),
      ...tests.map(({ test, doubt }) => expectation(`reply ${test}`, soon ?? doubt)),
    );
  }
  return [...lines, ...ttl];
}

function sampleOf(written: readonly WrittenKey[]): readonly WrittenKey[] {
  if (written.length <= MAX_KEYS) return written;
  const half = MAX_KEYS / 2;
  const older = Array.from({ length: half }, (_, at) => Math.floor((at * (written.length - half)) / half));
  return [...older.flatMap(at => written[at] ?? []), ...written.slice(-half)];
}

/** @param reader null if no node is up */
export async function finalValueLines(
  written: readonly WrittenKey[],
  reader: FinalReader | null,
): Promise<readonly DraftLine[]> {
  const sample = sampleOf(written);
  const found = await Promise.all(sample.map(async key => reader && linesOf(key, reader)));
  const unread = sample.flatMap(({ key }, at) => (found[at] === null ? key : []));
  const lines = found.flatMap(own => own ?? []);
  const comments = [
    ...(sample.length < written.length
      ? [`A sample of ${sample.length} of the ${written.length} written keys follows.`]
      : []),
    ...(unread.length > 0 ? [`No node could read these keys: ${keyList(unread)}`] : []),
  ];
  const connects = lines.some(({ text }) => text.startsWith(READER));
  return [
    ...comments.map(text => ({ text, role: 'comment' }) as const),
    ...(connects ? [{ text: `${READER} via ${reader?.copyAt} readonly`, role: 'command' } as const] : []),
    ...lines,
  ];
}
