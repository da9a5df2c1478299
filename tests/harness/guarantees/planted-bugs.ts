/** One or more bugs for each guarantee, as a proxy can plant them. */
import type { GuaranteeName } from '../../../src/harness/guarantees/guarantees.ts';
import type { Tamper, Words } from './breaking-proxy.ts';

interface PlantedBug {
  readonly name: string;
  readonly breaks: GuaranteeName;
  /** Called once for each run. */
  readonly plant: () => Tamper;
}

export type Plant = PlantedBug['plant'];

/** Changes the commands whose text matches. */
export const rewriting =
  (pattern: RegExp, change: (words: Words) => Words): Plant =>
  () =>
  ({ toStore }) => ({
    request: words => toStore(pattern.test(words.join(' ')) ? change(words) : words),
  });

/** Replaces every `nth` frame that matches. */
export const replacing =
  (pattern: RegExp, nth: number, change: (frame: string) => string): Plant =>
  () => {
    let count = 0;
    return ({ toClient }) => ({
      reply: frame => toClient(pattern.test(frame) && ++count % nth === 0 ? change(frame) : frame),
    });
  };

/** Holds a matching frame back for a moment, and lets the next one pass it. */
const swapping =
  (pattern: RegExp): Plant =>
  () =>
  ({ toClient }) => {
    const held: string[] = [];
    const flush = (): void => toClient(held.splice(0).reverse().join(''));
    return {
      reply: frame => {
        if (!pattern.test(frame)) flush();
        held.push(frame);
        if (held.length === 1 && pattern.test(frame)) setTimeout(flush, 2);
        else flush();
      },
    };
  };

const script =
  (text: string) =>
  ([, ...rest]: Words): Words => ['EVAL', text, '1', ...rest];

const scalingTtls = (factor: number): Plant =>
  rewriting(/^(SET .* [EP]X|P?EXPIRE \S+) \d+$/, words =>
    words.with(-1, String(Math.ceil(Number(words.at(-1)) * factor))),
  );

const MESSAGE = /\np?message\r\n\$\d+\r\n\{/;

/** Confirms at once, and subscribes later. */
const subscribingLate: Plant =
  () =>
  ({ toStore, toClient }) => {
    let isConfirmed = false;
    return {
      request: words => {
        if (words[0] !== 'SUBSCRIBE' || words[1]?.endsWith(':result') !== true) return toStore(words);
        isConfirmed = true;
        toClient('*1\r\n$9\r\nsubscribe\r\n');
        setTimeout(() => toStore(words), 50);
      },
      reply: frame => toClient(isConfirmed && frame.includes('\nsubscribe') ? '' : frame),
    };
  };

/** Each blocked client of a key gets the element of the one before it. */
const repeatingPops: Plant = () => {
  const lastReplies = new Map<string, string>();
  return ({ toClient }) => ({
    reply: frame => {
      const [, key] = /^\*2\r\n\$\d+\r\n(\S+:conversation:\S+)\r\n\$/.exec(frame) ?? [];
      toClient(lastReplies.get(key ?? '') ?? frame);
      if (key !== undefined) lastReplies.set(key, frame);
    },
  });
};

/** The second read that finds nothing gets the old value. */
const REVIVE = "return redis.call('get', KEYS[1]) or (redis.call('incr', KEYS[1] .. 'x') == 2 and '1')";

export const PLANTED_BUGS: readonly PlantedBug[] = [
  {
    name: 'INCRBY adds one more',
    breaks: 'linearizability',
    plant: rewriting(/^INCRBY .*counter/, words => words.with(2, String(Number(words[2]) + 1))),
  },
  { name: 'SADD stores nothing', breaks: 'durability', plant: rewriting(/^SADD/, script('return 1')) },
  {
    name: 'LRANGE misses the newest element',
    breaks: 'no-stale-reads',
    plant: rewriting(/^LRANGE/, words => words.with(3, '-2')),
  },
  {
    name: 'APPEND runs twice',
    breaks: 'at-most-once',
    plant: rewriting(/^APPEND/, words => words.with(2, `${words[2]}${words[2]}`)),
  },
  {
    name: 'an executed write is called refused',
    breaks: 'refusals',
    plant: replacing(/^:\d\d/, 10, () => '-CLUSTERDOWN not executed\r\n'),
  },
  { name: 'EXEC ignores WATCH', breaks: 'isolation', plant: rewriting(/^WATCH/, () => ['UNWATCH']) },
  {
    name: 'a read sees half a transaction',
    breaks: 'isolation',
    plant: rewriting(/^MGET .*:pair:/, words => words.with(2, 'nothing')),
  },
  {
    name: 'a limit is an ordinary error',
    breaks: 'atomicity',
    plant: rewriting(/ 536870911/, words => words.map(word => (word === '536870911' ? '-1' : word))),
  },
  { name: 'two replies change places', breaks: 'connection-order', plant: swapping(/^\$\d+\r\n[ev]\d\d,/) },
  {
    name: 'RAFT.ONCE runs every retry',
    breaks: 'exactly-once',
    plant: rewriting(/^RAFT.ONCE /, words => words.slice(3)),
  },
  {
    name: 'SET ignores its TTL',
    breaks: 'expiry',
    plant: rewriting(/^SET .* [EP]X \d+$/, words => words.slice(0, -2)),
  },
  { name: 'TTLs are twice as long', breaks: 'expiry', plant: scalingTtls(2) },
  { name: 'TTLs are half as long', breaks: 'expiry', plant: scalingTtls(0.5) },
  { name: 'an expired key returns', breaks: 'expiry', plant: rewriting(/^GET .*:ttl:/, script(REVIVE)) },
  {
    name: 'SET NX always succeeds',
    breaks: 'locks',
    plant: rewriting(/^SET .* NX/, words => words.filter(word => word !== 'NX')),
  },
  {
    name: 'fencing tokens fall',
    breaks: 'locks',
    plant: rewriting(/^INCR .*:token$/, words => words.with(0, 'DECR')),
  },
  {
    name: 'BRPOP reverses its keys',
    breaks: 'blocked-order',
    plant: rewriting(/^BRPOP/, words => ['BRPOP', ...words.slice(1, -1).reverse(), ...words.slice(-1)]),
  },
  {
    name: 'the second waiter gets the first element',
    breaks: 'blocked-order',
    plant: rewriting(/^RPUSH \S+:conversation:\S+ 1\d\d 1\d\d$/, words => [
      ...words.slice(0, 2),
      ...words.slice(2).reverse(),
    ]),
  },
  {
    name: 'two waiters get one element',
    breaks: 'blocked-delivery',
    plant: repeatingPops,
  },
  {
    name: 'a client that has left takes an element',
    breaks: 'blocked-return',
    plant: rewriting(/^RPUSH .*:leaver:/, script('return 1')),
  },
  { name: 'half of all messages vanish', breaks: 'no-message-gap', plant: replacing(MESSAGE, 2, () => '') },
  { name: 'all messages vanish', breaks: 'no-message-gap', plant: replacing(MESSAGE, 1, () => '') },
  { name: 'two messages change places', breaks: 'message-order', plant: swapping(MESSAGE) },
  {
    name: 'one message in fifty comes twice',
    breaks: 'no-message-twice',
    plant: replacing(MESSAGE, 50, frame => frame + frame),
  },
  {
    name: 'a subscription begins after its confirmation',
    breaks: 'subscribe-then-read',
    plant: subscribingLate,
  },
  {
    name: 'one invalidation in three vanishes',
    breaks: 'invalidation',
    plant: replacing(/invalidate\r\n\*/, 3, () => ''),
  },
];
