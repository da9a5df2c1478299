/**
 * The one list of the harmless differences between the replies of this store and those of Redis 7.0 and 8.8. Where the two versions differ
 * from each other, this store can follow only one. `comparable` also ignores the order of sets and maps, and the idle times of streams.
 *
 * @module
 */
import { isDeepStrictEqual } from 'node:util';
import type { DecodedReply } from '../../../../src/base/client/decode-reply.ts';
import { CALL_SCRIPT } from '../../../../src/harness/conversations/conversation.ts';
import { type Command, isSubscription, type Turn } from '../../../../src/harness/conversations/turns.ts';
import { RdbReader } from '../../../../src/store/kv/rdb/rdb-reader.ts';
import { isDump } from '../../../../src/store/kv/rdb/restore.ts';
import { comparable } from '../../../store/kv/comparable.ts';
import { SCRIPTS, shaOf } from './other-commands.ts';
import { DUMP, type RedisVersion } from './table-data.ts';

export interface Situation {
  readonly version: RedisVersion;
  /** Age of the conversation. */
  readonly elapsedMs: number;
  readonly hasSubscriberLeft: boolean;
  /** The commands of the conversation so far, as `lineOf` gives them. It has no queued commands, and `WATCH_COMMANDS` only of this client. */
  readonly earlier: readonly string[];
}

interface Difference {
  readonly whyHarmless: string;
  /** Matches `lineOf` the command. */
  readonly commands: RegExp;
  /** Set if the difference exists only inside a script. */
  readonly inScript?: true;
  /** Default: both versions. */
  readonly version?: RedisVersion;
  /** Returns whether two unequal replies, or two parts of replies, differ only in this way. */
  readonly explains?: (redis: DecodedReply, here: DecodedReply, situation: Situation) => boolean;
  /** Removes what may differ from a reply, or from a part of it. */
  readonly strip?: (items: readonly DecodedReply[]) => readonly DecodedReply[];
  /** Returns whether the whole replies differ in this way. The stores then have different data, so the conversation ends. */
  readonly diverges?: (
    redis: DecodedReply,
    here: DecodedReply,
    situation: Situation,
    command: Command,
  ) => boolean;
}

function itemsOf(reply: DecodedReply): readonly DecodedReply[] | null {
  if (Array.isArray(reply)) return reply;
  return typeof reply === 'object' && reply !== null && 'items' in reply ? reply.items : null;
}

const kindOf = (reply: DecodedReply): string =>
  typeof reply === 'object' && reply !== null && 'kind' in reply ? reply.kind : typeof reply;

function textOf(reply: DecodedReply): string {
  if (typeof reply === 'string') return reply;
  return typeof reply === 'object' && reply !== null && 'text' in reply ? reply.text : '';
}

export const isError = (reply: DecodedReply): boolean => kindOf(reply) === 'error';
export const isQueued = (reply: DecodedReply): boolean => textOf(reply) === 'QUEUED';
/** In contrast, an EXEC that replies `EXECABORT` has ended its transaction. */
export const isRejected = (reply: DecodedReply): boolean => isError(reply) && textOf(reply).startsWith('ERR');
const isNil = (reply: DecodedReply): boolean => reply === null || kindOf(reply) === 'null-array';
const hasRun = ({ earlier }: Situation, lines: RegExp): boolean => earlier.some(line => lines.test(line));

/** Returns the command in lower case, with a space after each word. */
export const lineOf = (command: Command): string => `${command.join(' ').toLowerCase()} `;

/** Redis caches the result of PFCOUNT in the bytes of the string. That write also aborts transactions and invalidates the key. */
export const hasCachedCount = (situation: Situation): boolean => hasRun(situation, /^pfcount /);

/** The commands that begin or end the watches of a client. */
export const WATCH_COMMANDS = /^(watch|unwatch|exec|discard|reset) /;

/** Whether one of these commands has named a key while the client watched it. The last earlier command is the client's EXEC. */
function hasRunOnWatchedKey({ earlier }: Situation, lines: RegExp): boolean {
  const before = earlier.slice(0, -1);
  const lastEnd = before.findLastIndex(line => WATCH_COMMANDS.test(line) && !line.startsWith('watch '));
  const watched: string[] = [];
  for (const line of before.slice(lastEnd + 1)) {
    const args = line.trimEnd().split(' ').slice(1);
    if (line.startsWith('watch ')) watched.push(...args);
    else if (lines.test(line) && args.some(word => watched.includes(word))) return true;
  }
  return false;
}

/** Whether a command before the present one has named this key and this TTL. */
const hasSetTtl = ({ earlier }: Situation, key: string, seconds: string): boolean =>
  earlier
    .slice(0, -1)
    .map(line => line.split(' '))
    .some(
      words =>
        words.includes(key.toLowerCase()) && (words.includes(seconds) || words.includes(`${seconds}000`)),
    );

const withoutCache = (reply: DecodedReply): string => textOf(reply).slice(0, 8) + textOf(reply).slice(16);

const hasRunReadOnly = (script: string, { earlier }: Situation): boolean =>
  earlier.some(line => line.startsWith(lineOf(['eval_ro', script])));

/** The first byte of a dump is its type. */
const isDumpOfSet = (reply: DecodedReply): boolean =>
  textOf(reply).startsWith('\x02') && isDump(textOf(reply));

function sortedMembersOf(dump: DecodedReply): string[] {
  const reader = new RdbReader(textOf(dump).slice(1));
  return Array.from({ length: reader.count() }, () => reader.text()).sort();
}

const NEWER_FIELD = /^(idmp-|[pi]ids-|nacked-count$|active-time$|inactive$)/;

const DIFFERENCES: readonly Difference[] = [
  {
    whyHarmless: 'The reply describes the server.',
    commands: /^hello /,
    strip: items => items.filter((_, at) => at % 2 === 0),
  },
  {
    whyHarmless: 'The two stores execute a command at different times.',
    commands: /^h?p?(ttl|expiretime) /,
    explains: (redis, here, { elapsedMs }) =>
      typeof redis === 'number' &&
      typeof here === 'number' &&
      Math.min(redis, here) > 0 &&
      Math.abs(redis - here) <= elapsedMs + 1_000,
  },
  {
    whyHarmless:
      'The same TTL gives a later deadline only if a millisecond has passed between the two commands.',
    commands: /^expire \S+ \d+ gt $/,
    diverges: (redis, here, situation, [, key = '', seconds = '']) =>
      typeof redis === 'number' && typeof here === 'number' && hasSetTtl(situation, key, seconds),
  },
  {
    whyHarmless: 'Each store counts a subscriber until it notices the closed connection.',
    commands: /^s?publish /,
    explains: (redis, here, { hasSubscriberLeft }) =>
      hasSubscriberLeft && typeof redis === 'number' && typeof here === 'number',
  },
  {
    whyHarmless: 'PFCOUNT writes no cache here, so a read-only script may call it.',
    commands: /^pfcount /,
    inScript: true,
    explains: redis => textOf(redis).includes('not allowed from read-only scripts'),
  },
  {
    whyHarmless: 'Redis ends the subscriptions of a client in an arbitrary order.',
    commands: /^[ps]?unsubscribe $/,
    strip: items =>
      items
        .flatMap(item => itemsOf(item) ?? [item])
        .map(part => JSON.stringify(part))
        .sort(),
  },
  {
    whyHarmless:
      'An aborted transaction is retried. Here, a change of a consumer group and a write that expires at once also count as changes.',
    commands: /^exec $/,
    diverges: (redis, here, situation) =>
      Array.isArray(redis) &&
      isNil(here) &&
      hasRunOnWatchedKey(
        situation,
        /^x(group|readgroup|ack|claim|autoclaim|setid|delex .* delref)| [ep]xat 1(000)? /,
      ),
  },
  {
    whyHarmless:
      'A BITFIELD whose writes all overflow can still extend the string. Only this store counts that as a change.',
    commands: /^exec $/,
    diverges: (redis, here, situation) =>
      Array.isArray(redis) && isNil(here) && hasRunOnWatchedKey(situation, /^bitfield .* overflow fail /),
  },
  {
    whyHarmless: 'Both stores reject a malformed write in a read-only script. Each names another reason.',
    commands: /^xgroup /,
    inScript: true,
    explains: (redis, here) =>
      /^ERR (Wrong number of args|Unknown Redis command)/.test(textOf(redis)) &&
      textOf(here).includes('not allowed from read-only scripts'),
  },
  {
    whyHarmless: 'Both stores reject a malformed command that no script may call. Each names another reason.',
    commands: /^(script|function) /,
    inScript: true,
    explains: (redis, here) =>
      /^ERR (Wrong number of args|Unknown Redis command)/.test(textOf(redis)) &&
      textOf(here).includes('not allowed from script'),
  },
  {
    whyHarmless:
      'Only a malformed command meets this. Redis rejects it while queueing, and this store in the reply of EXEC.',
    commands: /^(xgroup|xinfo|script|function|object) /,
    diverges: (redis, here) => isQueued(here) && /^ERR (wrong number|unknown subcommand)/.test(textOf(redis)),
  },
  {
    whyHarmless:
      'EVAL_RO runs on one node, so it loads no script. Redis may also forget a script, and a client then sends the text again.',
    commands: /^(script exists|evalsha|evalsha_ro) /,
    diverges: (_redis, here, situation, command) =>
      (isDeepStrictEqual(here, [0]) || textOf(here).startsWith('NOSCRIPT')) &&
      SCRIPTS.some(script => command.includes(shaOf(script)) && hasRunReadOnly(script, situation)),
  },
  {
    whyHarmless: 'Only the cache of PFCOUNT differs. The count is the same.',
    commands: /^(exec|digest|dump|lcs|substr|get\w+|bit\w+|setbit) /,
    diverges: (redis, here, situation) =>
      hasCachedCount(situation) && !isNil(here) && !isError(redis) && !isError(here),
  },
  {
    whyHarmless:
      'A HyperLogLog whose magic bytes were overwritten still has the cache of PFCOUNT in bytes 8 to 15.',
    commands: /^m?get /,
    explains: (redis, here, situation) =>
      hasCachedCount(situation) && textOf(redis).length > 16 && withoutCache(redis) === withoutCache(here),
  },
  {
    whyHarmless: 'Each version adds fields, which clients read by their names.',
    commands: /^xinfo /,
    strip: items =>
      items.filter((item, at) => !NEWER_FIELD.test(textOf(at % 2 === 0 ? item : (items[at - 1] ?? null)))),
  },
  {
    whyHarmless: 'Like Redis 8, this store knows the lag of a group in more cases.',
    commands: /^xinfo /,
    version: 7,
    explains: (redis, here) => redis === null && typeof here === 'number',
  },
  {
    whyHarmless: 'Like Redis 8, this store checks the arguments before it looks at the key.',
    commands: /^bit(count|pos) /,
    version: 7,
    explains: (_redis, here) => /^ERR (syntax error|value is not an integer)/.test(textOf(here)),
  },
  {
    whyHarmless: 'Like Redis 8, this store prints the fewest digits. They are the same number.',
    commands: /^(b?z|geo)/,
    version: 7,
    explains: (redis, here) =>
      kindOf(redis) === kindOf(here) &&
      /\d/.test(textOf(redis)) &&
      /\d/.test(textOf(here)) &&
      Math.abs(Number(textOf(redis)) - Number(textOf(here))) < 1e-16,
  },
  {
    whyHarmless: 'Like Redis 8, this store rejects an empty string as a weight.',
    commands: /^sort(_ro)? /,
    version: 7,
    diverges: (redis, here) => textOf(here).includes('converted into double') && !isError(redis),
  },
  {
    whyHarmless: 'Like Redis 8, this store creates a consumer also for a claim that gets no entry.',
    commands: /^(xinfo|xgroup createconsumer) /,
    version: 7,
    diverges: (_redis, _here, situation) => hasRun(situation, /^x(auto)?claim /),
  },
  {
    whyHarmless: 'Like Redis 8, this store keeps small lists and sets in a listpack.',
    commands: /^object encoding /,
    version: 7,
    explains: (_redis, here) => here === 'listpack',
  },
  {
    whyHarmless: 'Redis returns the keys in an arbitrary order.',
    commands: /^scan /,
    strip: items => (items.every(item => typeof item === 'string') ? items.toSorted() : items),
  },
  {
    whyHarmless: 'Redis dumps the members of a set in an arbitrary order.',
    commands: /^dump /,
    version: 7,
    explains: (redis, here) =>
      isDumpOfSet(redis) &&
      isDumpOfSet(here) &&
      isDeepStrictEqual(sortedMembersOf(redis), sortedMembersOf(here)),
  },
  {
    whyHarmless: 'This store writes the format of Redis 7.0, which Redis 8 restores.',
    commands: /^dump /,
    version: 8,
    explains: (redis, here) => typeof redis === 'string' && typeof here === 'string',
  },
  {
    whyHarmless: 'Like Redis 8, this store runs a blocking command in a script without blocking.',
    commands: /^(b[lr]pop|blmove|brpoplpush|bzpopm..|xread|xreadgroup) /,
    version: 7,
    diverges: redis => /not allowed.* from script/.test(textOf(redis)),
  },
];

/**
 * If several keys of a blocked client get elements at once, Redis 7.0 serves the key that was ready first. Like Redis 8, this store serves
 * the first key of the command. So a client that Redis 7.0 judges waits for one key.
 */
export const waitFor = (version: RedisVersion, command: Command): Command =>
  version === 7 && command.length === 4 ? command.toSpliced(2, 1) : command;

/**
 * A node that lags gives a new subscriber older messages, as the guarantees state. And like Redis, a node serves a blocked client until it
 * notices that the client has left. So the node catches up before a subscription, and after a client has left.
 */
export function needsCurrentNode(turn: Turn): boolean {
  return turn.kind === 'leave' || (turn.kind === 'send' && turn.commands.some(isSubscription));
}

/** Redis 8 fails a blocked client if another of its keys has got the wrong type meanwhile. Like Redis 7.0, this store serves the client. */
export const endsAtWake = (wait: Command, redis: DecodedReply, { version }: Situation): boolean =>
  version === 8 && wait.length === 4 && textOf(redis).startsWith('WRONGTYPE');

const STORES_LIST = /^sort .* store (\S+) /;
const STORES_SORTED_SET = /^(?:z\w+store|geosearchstore|georadius.* store(?:dist)?) (\S+) /;

/**
 * Redis wakes nobody if a command stores its result over a key of another type. This store serves the client. So the conversation ends if
 * Redis has stored elements for a client, and that client still waits there.
 */
export function endsAtStore(wait: Command, command: Command, redis: DecodedReply): boolean {
  const stores = wait[0]?.startsWith('BZ') ? STORES_SORTED_SET : STORES_LIST;
  const target = stores.exec(lineOf(calledBy(command)))?.[1];
  return target !== undefined && wait.includes(target) && typeof redis === 'number' && redis > 0;
}

/** Returns the command that the generator's script calls. Any other command stands for itself. */
export const calledBy = (command: Command): Command =>
  command[1] === CALL_SCRIPT ? command.slice(3 + Number(command[2])) : command;

/** The script that dumps a key returns the name of its read, and the reply. */
function unwrapped(
  sent: Command,
  redis: DecodedReply,
  here: DecodedReply,
): [Command, DecodedReply, DecodedReply] {
  const [name, value = null] = itemsOf(redis) ?? [];
  const [nameHere, valueHere = null] = itemsOf(here) ?? [];
  const isWrapped = sent[1] === DUMP && typeof name === 'string' && name === nameHere;
  return isWrapped ? [[name], value, valueHere] : [calledBy(sent), redis, here];
}

function agree(
  known: readonly Difference[],
  redis: DecodedReply,
  here: DecodedReply,
  situation: Situation,
): boolean {
  if (isDeepStrictEqual(redis, here) || known.some(({ explains }) => explains?.(redis, here, situation)))
    return true;
  const [expected, actual] = [itemsOf(redis), itemsOf(here)];
  if (expected === null || actual === null || kindOf(redis) !== kindOf(here)) return false;
  return (
    expected.length === actual.length &&
    expected.every((item, at) => agree(known, item, actual[at] ?? null, situation))
  );
}

function stripped(known: readonly Difference[], reply: DecodedReply): DecodedReply {
  const items = itemsOf(reply);
  if (items === null) return reply;
  const kept = known
    .reduce((rest, { strip }) => strip?.(rest) ?? rest, items)
    .map(item => stripped(known, item));
  return Array.isArray(reply) ? kept : { kind: kindOf(reply) === 'set' ? 'set' : 'map', items: kept };
}

export function compareReplies(
  sent: Command,
  ofRedis: DecodedReply,
  ofHere: DecodedReply,
  situation: Situation,
): 'same' | 'diverged' | 'wrong' {
  if (isDeepStrictEqual(ofRedis, ofHere)) return 'same';
  const [command, ...replies] = unwrapped(sent, ofRedis, ofHere);
  const line = lineOf(command);
  const known = DIFFERENCES.filter(
    ({ commands, inScript, version = situation.version }) =>
      version === situation.version && (inScript !== true || command !== sent) && commands.test(line),
  );
  const [redis = null, here = null] = replies.map(reply => stripped(known, reply));
  if (agree(known, redis, here, situation)) return 'same';
  if (!isNil(redis) && isDeepStrictEqual(comparable(command, redis), comparable(command, here)))
    return 'same';
  return known.some(({ diverges }) => diverges?.(redis, here, situation, command)) ? 'diverged' : 'wrong';
}
