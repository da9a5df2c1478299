/**
 * The parsers of this project, each with valid samples and the conditions that must hold for any input.
 *
 * @module
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import * as assert from 'uvu/assert';
import { ClientError } from '../../src/base/client/client-error.ts';
import { ReplyParser } from '../../src/base/client/reply-parser.ts';
import { ConfigError } from '../../src/base/config/config-error.ts';
import { parseMatrix } from '../../src/base/config/matrix-file.ts';
import { parseConfig } from '../../src/base/config/parse-config.ts';
import { decodeText } from '../../src/base/text/decode-text.ts';
import { printableLine } from '../../src/base/text/printable.ts';
import { TextError } from '../../src/base/text/text-error.ts';
import { parse } from '../../src/cluster/chaos/language/parse.ts';
import { print } from '../../src/cluster/chaos/language/print.ts';
import { CommandSyntaxError } from '../../src/cluster/chaos/language/syntax-error.ts';
import { parseScript, ScriptError } from '../../src/cluster/chaos/script/script.ts';
import { RequestParser } from '../../src/cluster/gateway/resp/parser.ts';
import { ProtocolError } from '../../src/cluster/gateway/resp/protocol-error.ts';
import { FrameReader } from '../../src/cluster/hosts/frame-reader.ts';
import { LinkError } from '../../src/cluster/hosts/link-error.ts';
import { decodePreface, encodeHeader, encodePreface, NONCE_BYTES } from '../../src/cluster/hosts/wire.ts';
import { checkLinearizable, HistoryError, ModelError } from '../../src/harness/check.ts';
import { foreignFormOf } from '../../src/harness/history/foreign/foreign-history.ts';
import { formatOperation, parseHistory } from '../../src/harness/history/history.ts';
import { Crc64 } from '../../src/store/kv/rdb/crc64.ts';
import { RDB_VERSION } from '../../src/store/kv/rdb/value-kinds.ts';
import { OK } from '../../src/store/kv/replies/reply.ts';
import { parse as parseLua } from '../../src/store/lua/parser.ts';
import { LuaError } from '../../src/store/lua/value.ts';
import { NodeError } from '../../src/store/node/node-error.ts';
import { decodeMessage } from '../../src/store/node/wire/codec.ts';
import { MESSAGE_KINDS } from '../../src/store/node/wire/frame.ts';
import { readForeignHistory } from '../harness/history/read-foreign.ts';
import { FAMILY_NAMES, randomCommands } from '../store/kv/random/random-commands.ts';
import { Replica, type Words } from '../store/kv/replica.ts';
import { chunksOf, type Random } from './mutate.ts';

export interface Target {
  readonly samples: readonly Buffer[];
  /** The errors that the parser may throw. Any other error is a bug. */
  readonly refusals: readonly (abstract new (
    ...args: never[]
  ) => unknown)[];
  /** @throws one of the `refusals`, or an assertion error */
  readonly take: (bytes: Buffer, random: Random) => void;
}

const ROOT = resolve(import.meta.dirname, '../..');
const texts = (...lines: readonly string[]): readonly Buffer[] => lines.map(line => Buffer.from(line));
const fileAt = (...path: readonly string[]): Buffer => readFileSync(join(ROOT, ...path));
const examples = readdirSync(join(ROOT, 'examples'))
  .filter(name => name.endsWith('.chaos'))
  .map(name => fileAt('examples', name));
const exampleLines = examples.flatMap(file => texts(...file.toString().split('\n').filter(Boolean)));

/** Returns the items that a stream yields and how it ends, as one text. */
function streamed(
  chunks: readonly Buffer[],
  take: (chunk: Buffer, yielded: (item: unknown) => void) => void,
): string {
  const items: unknown[] = [];
  try {
    for (const chunk of chunks) take(chunk, item => items.push(item));
  } catch (error) {
    if (!(error instanceof ProtocolError || error instanceof ClientError || error instanceof LinkError))
      throw error;
    items.push(error.message);
  }
  return JSON.stringify(items, (_key, part: unknown) => (typeof part === 'bigint' ? `${part}n` : part));
}

/** Checks that the result does not depend on how the network divides the stream. */
const sameInChunks = (read: (chunks: readonly Buffer[]) => string, bytes: Buffer, random: Random): void =>
  assert.is(read(chunksOf(bytes, random)), read([bytes]));

const LIMITS = { bulkBytes: 2_048, frameBytes: 8_192, arguments: 40, inlineBytes: 512 };

const requests = (chunks: readonly Buffer[]): string => {
  const parser = new RequestParser(LIMITS);
  return streamed(chunks, (chunk, yielded) => {
    parser.feed(chunk);
    for (let next = parser.next(); next !== null; next = parser.next()) yielded(next);
    assert.ok(parser.heldBytes < 40_000, `${parser.heldBytes} bytes are held`);
  });
};

const replies = (chunks: readonly Buffer[]): string => {
  const parser = new ReplyParser('latin1');
  return streamed(chunks, (chunk, yielded) => parser.read(chunk, yielded));
};

const frames = (chunks: readonly Buffer[]): string => {
  const items: string[] = [];
  const reader = new FrameReader(4_096, ({ type, flags, payload }) =>
    items.push(`${type} ${flags} ${payload.toString('latin1')}`),
  );
  return items.join() + streamed(chunks, chunk => reader.push(chunk)) + items.join();
};

const frame = (payload: string): Buffer =>
  Buffer.concat([encodeHeader('notice', payload.length), Buffer.from(payload)]);

/** Checks that a message is one line that does not affect a terminal. */
const saysIt = (message: string): void => assert.is(message, printableLine(message));

const operation = { client: 1, key: 'k', ok: true, callNs: 1, returnNs: 5 } as const;
const JEPSEN =
  '{:type :invoke, :f :write, :value 3, :process 0, :time 10, :index 0}\n{:type :ok, :f :write, :value 3, :process 0, :time 20, :index 1}\n';

function judge(bytes: Buffer): void {
  const text = decodeText(bytes, 'history');
  const form = foreignFormOf(text.slice(0, 1_000));
  const history = form === null ? parseHistory(text) : readForeignHistory(text, form);
  checkLinearizable(history, { maxSteps: 20_000, maxMemo: 20_000, explain: false });
}

/** Size of the format version and the checksum. */
const DUMP_FOOT_BYTES = 10;
const replica = new Replica();
const dumpOf = (...words: Words): Buffer => {
  replica.run('flushall');
  replica.run(...words);
  const key = words[1] ?? '';
  return Buffer.from(String(replica.run('dump', key)), 'latin1').subarray(0, -DUMP_FOOT_BYTES);
};
const withFoot = (body: Buffer): string => {
  const checked = Buffer.concat([body, Buffer.from([RDB_VERSION, 0])]);
  const crc = new Crc64();
  crc.add(checked);
  return Buffer.concat([checked, crc.sum()]).toString('latin1');
};
const ANY_READ: readonly Words[] = [
  ['lrange', 'k', '0', '-1'],
  ['smembers', 'k'],
  ['hgetall', 'k'],
  ['zrange', 'k', '0', '-1', 'withscores'],
  ['xinfo', 'stream', 'k', 'full'],
];

/** Every client with write access can send any dump, and every node applies it. The restored value must behave like any other value. */
function restoreDump(body: Buffer): void {
  if (replica.run('restore', 'k', '0', withFoot(body), 'replace') !== OK) return;
  for (const words of ANY_READ) replica.read(...words);
  const again = String(replica.run('dump', 'k'));
  assert.is(replica.run('restore', 'again', '0', again, 'replace'), OK);
  assert.is(replica.run('dump', 'again'), again);
  replica.run('flushall');
}

const ODD_ARGUMENTS =
  '0 -1 1 2147483647 -2147483648 4294967296 9223372036854775807 -9223372036854775808 1e308 -inf nan * $ (1 [a 100000000 \xff'.split(
    ' ',
  );

/** Every node applies each admitted command, and repeats that at each start. No command from a client may crash a node. */
function applyOdd(_bytes: Buffer, random: Random): void {
  const store = new Replica();
  const family = FAMILY_NAMES[random(FAMILY_NAMES.length)] ?? 'strings';
  for (const words of randomCommands(random(2 ** 31), 10, [family])) {
    store.run(...words);
    const odd = [...words];
    odd[1 + random(odd.length)] = ODD_ARGUMENTS[random(ODD_ARGUMENTS.length)] ?? '';
    store.run(...Array.from(odd, word => word ?? ''));
  }
}

export const TARGETS: Readonly<Record<string, Target>> = {
  requests: {
    samples: texts(
      '*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$5\r\nv\r\n\0v\r\n',
      '*1\r\n$4\r\nPING\r\n*2\r\n$3\r\nGET\r\n$0\r\n\r\n',
      'set "a b" \'c\' \\x00\r\nping\n',
    ),
    refusals: [],
    take: (bytes, random) => sameInChunks(requests, bytes, random),
  },
  replies: {
    samples: texts(
      '+OK\r\n:12\r\n$3\r\nabc\r\n*2\r\n$-1\r\n*-1\r\n-ERR no\r\n',
      '*2\r\n*1\r\n:-5\r\n$0\r\n\r\n',
    ),
    refusals: [],
    take: (bytes, random) => sameInChunks(replies, bytes, random),
  },
  commands: {
    samples: exampleLines,
    refusals: [CommandSyntaxError, TextError],
    take: bytes => {
      const action = parse(decodeText(bytes, 'line'));
      if (action !== null) assert.equal(parse(print(action)), action);
    },
  },
  scripts: {
    samples: examples,
    refusals: [ScriptError, TextError],
    take: bytes => void parseScript(decodeText(bytes, 'script')),
  },
  config: {
    samples: [
      fileAt('config.txt'),
      ...texts('servers: a, b\nport_start: 5001\nnum_of_nodes_in_each_aws: 3\ndata_limit_mb: auto\n'),
    ],
    refusals: [TextError],
    take: bytes => {
      try {
        parseConfig(decodeText(bytes, 'config.txt'));
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        saysIt(error.message);
      }
    },
  },
  matrix: {
    samples: [fileAt('matrix'), ...texts('0 1 0.5\n1 0 0\n0 0.25 0\n', '0, 1\n1, 0\n')],
    refusals: [TextError],
    take: bytes => {
      try {
        const rows = parseMatrix(decodeText(bytes, 'matrix'));
        assert.ok(rows.every(row => row.length === rows.length && row.every(drop => drop >= 0 && drop <= 1)));
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        saysIt(error.message);
      }
    },
  },
  'host-link': {
    samples: [
      frame('{"kind":"identity"}'),
      Buffer.concat([frame(''), frame('x'.repeat(300))]),
      encodePreface({ version: 2, oldest: 1, lane: 'log', nonce: Buffer.alloc(NONCE_BYTES, 7) }),
    ],
    refusals: [LinkError, NodeError],
    take: (bytes, random) => {
      sameInChunks(frames, bytes, random);
      if (random(2) === 0) decodeMessage(random(MESSAGE_KINDS.length + 1), bytes);
      else if (bytes.length >= 12 + NONCE_BYTES) decodePreface(bytes, { newest: 2, oldest: 1 });
    },
  },
  dumps: {
    samples: [
      dumpOf('set', 'k', 'x'.repeat(100)),
      dumpOf('rpush', 'k', 'a', '7', '-100', '3000', 'x'.repeat(70)),
      dumpOf('sadd', 'k', '1', '2', '70000'),
      dumpOf('hset', 'k', 'f', 'v', 'g', '12'),
      dumpOf('zadd', 'k', '1.5', 'a', '-inf', 'b'),
      dumpOf('xadd', 'k', '5-1', 'f', 'v', 'g', 'w'),
      // Dumps in the format of Redis 1 and 2: a list item by item, a zipmap, and a ziplist.
      ...[
        '01030161c005c1102701',
        '091a0203666f6f03006261720568656c6c6f0502776f726c642e2eff',
        '0c181800000012000000040000016103f20201620303322e35ff',
      ].map(hex => Buffer.from(hex, 'hex')),
    ],
    refusals: [],
    take: restoreDump,
  },
  store: { samples: texts(''), refusals: [], take: applyOdd },
  lua: {
    samples: texts(
      "local t = {1, 'a', [[b]], x = 2}\nfor i = 1, #t do if t[i] ~= nil then redis.call('SET', KEYS[1], i) end end return t",
      'local function f(...) local a, b = ... while a do a = not a and f(b) or nil end repeat b = -1 ^ 2 until b < 0 return a .. b end return f(1, 2)',
    ),
    refusals: [LuaError],
    take: bytes => void parseLua(bytes.toString('latin1'), 'user_script'),
  },
  histories: {
    samples: texts(
      [
        formatOperation({ ...operation, op: 'put', value: 'a' }),
        formatOperation({ ...operation, op: 'cas', value: ['a', 'b'], output: true }),
        formatOperation({ ...operation, op: 'lrange', output: ['a'] }),
        formatOperation({ ...operation, op: 'incr', output: 1, ok: 'unknown', returnNs: null }),
      ].join('\n'),
      JEPSEN,
      `[${JEPSEN}]`,
      '{"type":"invoke","f":"write","value":3,"process":0}\n{"type":"ok","f":"write","value":3,"process":0}\n',
      'INFO  jepsen.util - 0\t:invoke\t:write\t3\nINFO  jepsen.util - 0\t:ok\t:write\t3\n',
    ),
    refusals: [HistoryError, ModelError, TextError],
    take: judge,
  },
};
