/**
 * Common shapes of data, for the comparison of memory with Redis.
 *
 * @module
 */

type Words = readonly (string | number)[];

export interface Shape {
  readonly name: string;
  /** Number of keys or elements. */
  readonly count: number;
  /** Returns the commands for one of them. */
  readonly add: (at: number) => readonly Words[];
  /** Bounds of the memory as a multiple of that of Redis. */
  readonly bounds?: { readonly floor: number; readonly goal: number };
}

const NOW_MS = 1_800_000_000_000;
const DAY_S = 86_400;
const KEYS = 100_000;
const ELEMENTS = 200_000;
const SMALL = { floor: 2, goal: 1 } as const;

const keyOf = (at: number): string => `key:${String(at).padStart(9, '0')}`;
/** Returns a text of ten bytes. */
const textOf = (at: number): string =>
  `t-${(Math.imul(at + 1, 0x9e3779b1) >>> 0).toString(16).padStart(8, '0')}`;
const times = (count: number, make: (at: number) => Words): Words =>
  Array.from({ length: count }, (_, at) => make(at)).flat();

const session = (at: number): Words => ['user', 100_000 + at, 'role', 'member', 'seen', NOW_MS + at];
const hashOf = (at: number, fields: number): Words => [
  ...['HSET', keyOf(at), ...session(at)],
  ...times(fields - 3, field => [`field${field}`, textOf(at + field)]),
];

/** The fields that BullMQ 6.9 leaves in a completed job. */
const job = (at: number): Words =>
  Object.entries({
    name: 'email',
    data: `{"to":"user${at}@example.com","template":"welcome"}`,
    opts: '{"attempts":0}',
    timestamp: NOW_MS + at,
    delay: 0,
    priority: 0,
    processedOn: NOW_MS + at + 5,
    ats: 1,
    atm: 1,
    returnvalue: '{"ok":true}',
    finishedOn: NOW_MS + at + 9,
  }).flat();

export const SHAPES: readonly Shape[] = [
  { name: 'string', count: ELEMENTS, add: at => [['SET', keyOf(at), textOf(at)]] },
  { name: 'string with a TTL', count: ELEMENTS, add: at => [['SET', keyOf(at), textOf(at), 'EX', DAY_S]] },
  { name: 'hash of 3 fields', count: KEYS, bounds: SMALL, add: at => [hashOf(at, 3)] },
  { name: 'hash of 10 fields', count: KEYS, bounds: SMALL, add: at => [hashOf(at, 10)] },
  { name: 'hash of 100 fields', count: KEYS / 10, bounds: SMALL, add: at => [hashOf(at, 100)] },
  {
    name: 'hash of 3 fields, one with a TTL',
    count: KEYS / 5,
    add: at => [hashOf(at, 3), ['HEXPIRE', keyOf(at), DAY_S, 'FIELDS', 1, 'seen']],
  },
  {
    name: 'set of 5 strings',
    count: KEYS,
    bounds: SMALL,
    add: at => [['SADD', keyOf(at), ...times(5, more => [textOf(at + more)])]],
  },
  {
    name: 'set of 10 integers',
    count: KEYS,
    bounds: { floor: 2.5, goal: 1 },
    add: at => [['SADD', keyOf(at), ...times(10, more => [100_000 + at + more])]],
  },
  {
    name: 'sorted set of 10',
    count: KEYS,
    bounds: SMALL,
    add: at => [['ZADD', keyOf(at), ...times(10, more => [NOW_MS + at + more, textOf(at + more)])]],
  },
  {
    name: 'list of 5',
    count: KEYS,
    bounds: SMALL,
    add: at => [['RPUSH', keyOf(at), ...times(5, more => [textOf(at + more)])]],
  },
  {
    name: 'completed BullMQ job',
    count: KEYS,
    bounds: SMALL,
    add: at => [
      ['HSET', `bull:mail:${at}`, ...job(at)],
      ['ZADD', 'bull:mail:completed', NOW_MS + at, at],
    ],
  },
  { name: 'large hash, per field', count: ELEMENTS, add: at => [['HSET', 'large', textOf(at), textOf(-at)]] },
  { name: 'large set, per member', count: ELEMENTS, add: at => [['SADD', 'large', textOf(at)]] },
  {
    name: 'large sorted set, per member',
    count: ELEMENTS,
    add: at => [['ZADD', 'large', NOW_MS + at, textOf(at)]],
  },
  { name: 'large list, per item', count: ELEMENTS, add: at => [['RPUSH', 'large', textOf(at)]] },
  {
    name: 'long stream, per entry of 3 fields',
    count: ELEMENTS,
    bounds: { floor: 4, goal: 1.5 },
    add: at => [['XADD', 'large', `${NOW_MS + at}-0`, ...session(at)]],
  },
];
