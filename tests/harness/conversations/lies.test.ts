/** The generator and the model know none of these bugs. Each stands for a kind that Redis or a store like it has had. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Tracking } from '../../../src/cluster/gateway/tracking/tracking.ts';
import type { GuaranteeName } from '../../../src/harness/guarantees/guarantees.ts';
import { judgeHistory } from '../../../src/harness/judge.ts';
import type { AnyWorkloadName } from '../../../src/harness/workloads/workload-names.ts';
import { type Mutant, withMutant } from '../../../src/sim/mutants/mutant.ts';
import { WatchVersions } from '../../../src/store/kv/store/watch-versions.ts';
import { isLong } from '../../helpers/long-form.ts';
import type { Tamper, Words } from '../guarantees/breaking-proxy.ts';
import { type Plant, replacing, rewriting } from '../guarantees/planted-bugs.ts';
import { virtualHistory } from '../guarantees/virtual-run.ts';

/** A search ends at the first seed that shows the bug, so no test depends on one seed. */
const MAX_SEEDS = 60;

async function assertCaught(
  breaks: GuaranteeName,
  workloads: readonly AnyWorkloadName[],
  plant?: Plant,
): Promise<void> {
  for (let seed = 1; seed <= MAX_SEEDS; seed++) {
    const history = await virtualHistory({
      seed,
      load: { workloads, clients: 0 },
      ...(plant && { tamper: plant() }),
    });
    const verdict = judgeHistory(history.filter(({ op }) => op.includes('conversation'))).guarantees.find(
      ({ guarantee }) => guarantee === breaks,
    );
    if (verdict?.status !== 'broken') continue;
    const proof = verdict.proofs[0]?.explanation ?? '';
    assert.match(proof, /\n {2}expected: .+\n {2}actual: .+$/);
    return;
  }
  assert.unreachable(`no run has broken ${breaks}`);
}

/** Runs Lua around a command, which is `call()` there. */
const scripted =
  (lua: string) =>
  (words: Words): Words => [
    'EVAL',
    `local function call() return redis.call(unpack(ARGV)) end ${lua}`,
    '1',
    words[1] ?? '',
    ...words,
  ];

const losingFirstMessage: Tamper = ({ toClient }) => {
  let isNew = false;
  return {
    reply: frame => {
      const isMessage = /\np?message\r/.test(frame);
      if (!(isMessage && isNew)) toClient(frame);
      isNew = /\np?subscribe\r/.test(frame) || (isNew && !isMessage);
    },
  };
};

const endingChannelForAll: Plant = () => {
  const ended = new Set<string>();
  return ({ toStore, toClient }) => ({
    request: words => {
      if (words[0] === 'UNSUBSCRIBE') for (const channel of words.slice(1)) ended.add(channel);
      toStore(words);
    },
    reply: frame => toClient(ended.has(/\nmessage\r\n.*\r\n(.*)\r/.exec(frame)?.[1] ?? '') ? '' : frame),
  });
};

/** Ends the transaction at a malformed command, so that the later commands run. The client still sees a queue and its abort. */
const runningAfterError: Tamper = ({ toStore, toClient }) => {
  const replies: (string | null)[] = [];
  let isSpoilt = false;
  return {
    request: words => {
      const [name = ''] = words;
      const isMalformed = words.length === 1 && /^(GET|SET|DEL)/.test(name);
      const pretended = { EXEC: '-EXECABORT\r\n', DISCARD: '+OK\r\n' }[name];
      if (isMalformed) replies.push('-ERR malformed\r\n');
      else replies.push(isSpoilt ? (pretended ?? '+QUEUED\r\n') : null);
      isSpoilt = isMalformed || (isSpoilt && pretended === undefined);
      toStore(isMalformed ? ['DISCARD'] : words);
    },
    reply: frame => toClient(replies.shift() ?? frame),
  };
};

/** Sends a further command before one that the store must reject, and hides its reply. */
const withSideEffect =
  (effectOf: (words: Words, isInTransaction: boolean) => Words | null): Plant =>
  () =>
  ({ toStore, toClient }) => {
    let isInTransaction = false;
    let hidden = 0;
    return {
      request: words => {
        const effect = effectOf(words, isInTransaction);
        if (/^(MULTI|EXEC|DISCARD|RESET)$/.test(words[0] ?? '')) isInTransaction = words[0] === 'MULTI';
        if (effect !== null) {
          hidden++;
          toStore(effect);
        }
        toStore(words);
      },
      reply: frame => {
        if (hidden > 0 && frame === '+OK\r\n') hidden--;
        else toClient(frame);
      },
    };
  };

const LIES: readonly (readonly [string, GuaranteeName, AnyWorkloadName, Plant])[] = [
  [
    'a push wakes no blocked client',
    'blocked-delivery',
    'blocked-clients',
    rewriting(/^B[LR]POP .* 4$/, words => words.with(1, 'nothing').toSpliced(2, words.length - 3)),
  ],
  [
    'a write clears the TTL',
    'expiry',
    'expiry',
    rewriting(
      /^(INCR|APPEND|HSET|[LR]PUSH|SADD) /,
      scripted("local r = call() redis.call('persist', KEYS[1]) return r"),
    ),
  ],
  ['SET keeps the TTL', 'expiry', 'expiry', rewriting(/^SET \S+ \S+$/, words => [...words, 'KEEPTTL'])],
  [
    'EXPIRE revives a key',
    'expiry',
    'expiry',
    rewriting(/^EXPIRE /, scripted("redis.call('set', KEYS[1], 'old', 'nx') return call()")),
  ],
  [
    'the confirmation of SUBSCRIBE lacks its count',
    'subscribe-then-read',
    'messages',
    replacing(/\np?subscribe\r/, 1, frame => frame.replace(/:\d+\r\n$/, '')),
  ],
  ['the commands behind a rejected one run', 'linearizability', 'transactions', () => runningAfterError],
  [
    'a script reads another key',
    'linearizability',
    'transactions',
    rewriting(/^EVAL\S* .* (GET|LLEN|HGETALL|SMEMBERS) \S+$/, words => words.with(-1, 'nothing')),
  ],
  [
    'DISCARD without MULTI ends the watches',
    'isolation',
    'transactions',
    withSideEffect(([name], isInTransaction) =>
      name === 'DISCARD' && !isInTransaction ? ['UNWATCH'] : null,
    ),
  ],
  [
    'a second MULTI begins a new transaction',
    'isolation',
    'transactions',
    withSideEffect(([name], isInTransaction) => (name === 'MULTI' && isInTransaction ? ['DISCARD'] : null)),
  ],
  ['the first message is lost', 'no-message-gap', 'messages', () => losingFirstMessage],
  ['one unsubscriber ends the channel for all', 'no-message-gap', 'messages', endingChannelForAll],
  ['an invalidation is lost', 'invalidation', 'client-cache', replacing(/\ninvalidate\r/, 1, () => '')],
  [
    'a write goes to the wrong database',
    'linearizability',
    'transactions',
    rewriting(/^SELECT/, () => ['SELECT', '0']),
  ],
  [
    'DISCARD executes',
    'linearizability',
    'transactions',
    () =>
      ({ toStore, toClient }) => {
        const sent: string[] = [];
        return {
          request: words => {
            sent.push(words[0] ?? '');
            toStore(words[0] === 'DISCARD' ? ['EXEC'] : words);
          },
          reply: frame => toClient(sent.shift() === 'DISCARD' ? '+OK\r\n' : frame),
        };
      },
  ],
];

/** The short form tries the first lie against each guarantee. */
const TRIED = LIES.filter(lie => isLong || lie === LIES.find(([, breaks]) => breaks === lie[1]));

for (const [name, breaks, workload, plant] of TRIED)
  test(`${breaks} is broken if ${name}`, () => assertCaught(breaks, [workload], plant));

const SILENT_EXPIRY: Mutant = {
  name: 'silent-expiry',
  breaks: 'An expiry sends no invalidation.',
  source: 'the documentation of CLIENT TRACKING',
  install: patches =>
    patches.method(
      Tracking,
      'keyChanged',
      original =>
        function (key, event) {
          if (event !== 'expired') original.call(this, key, event);
        },
    ),
};

test('invalidation is broken if an expiry sends none', () =>
  withMutant(SILENT_EXPIRY, () => assertCaught('invalidation', ['expiry', 'client-cache'])));

const FORGETFUL_WATCH: Mutant = {
  name: 'forgetful-watch',
  breaks: 'WATCH misses a key that is created and deleted again.',
  source: 'version 0.8.0',
  install: patches => {
    for (const method of ['created', 'verify'] as const)
      patches.method(WatchVersions, method, () => () => {});
  },
};

test('isolation is broken if WATCH misses a key that came and went', () =>
  withMutant(FORGETFUL_WATCH, () => assertCaught('isolation', ['transactions'])));

test.run();
