/**
 * The budget of round trips and messages for each kind of call. Raft needs one round trip at the leader, and two at a follower.
 * `PRINT_BUDGET=1` prints the measured values.
 *
 * @module
 */
import '../helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClientConnection } from '../../src/base/client/connection.ts';
import { casesOf, inLongForm } from '../helpers/long-form.ts';
import { atRate, type LongLinks, timeOf, withLongLinks } from './long-links.ts';

const CALLS = 200;

const LOADS = {
  writes: () => ['SET', 'key', 'value'],
  reads: () => ['GET', 'key'],
  mixed: () => (Math.random() < 0.5 ? ['GET', 'key'] : ['SET', 'key', 'value']),
};

function atMost(what: string, value: number, budget: number): void {
  const text = `${what}: ${value.toFixed(2)}, with a budget of ${budget.toFixed(2)}`;
  if (process.env.PRINT_BUDGET === '1') process.stdout.write(`${text}\n`);
  assert.ok(value <= budget, text);
}

async function messagesSoFar({ cluster }: LongLinks): Promise<number> {
  // The nodes report their counters at intervals.
  await sleep(500);
  return (await cluster.status()).links.reduce((sum, link) => sum + link.counters.sent, 0);
}

/** Sends a load through `clients` connections, after a warm-up in which the nodes measure their links. */
async function run(links: LongLinks, node: number, clients: number, gapMs: number, words: () => string[]) {
  const connections = await Promise.all(Array.from({ length: clients }, () => links.connectTo(node)));
  const call = async (number: number) => connections[number % clients]?.command(words());
  await atRate(20, 100, call);
  const before = await messagesSoFar(links);
  const times = await atRate(CALLS, gapMs, call);
  return { ...times, messages: ((await messagesSoFar(links)) - before) / CALLS };
}

const placesOf = ({ leader, followers }: LongLinks) =>
  [
    ['the leader', leader, 1],
    ['a follower', followers.at(-1) ?? 0, 2],
  ] as const;

const LAYOUTS = [
  { nodes: 3, delayMs: 80, clients: 64, gapMs: 16 },
  { nodes: 3, delayMs: 80, clients: 1, gapMs: 1 },
  { nodes: 3, delayMs: 20, clients: 8, gapMs: 2 },
  { nodes: 5, delayMs: 20, clients: 1, gapMs: 8 },
  { nodes: 5, delayMs: 80, clients: 64, gapMs: 4 },
];

for (const { nodes, delayMs, clients, gapMs } of casesOf(LAYOUTS, 1)) {
  test(`${nodes} nodes ${delayMs} ms apart, ${clients} connections: no call waits for another's round trip`, () =>
    withLongLinks({ nodes, delayMs }, async links => {
      for (const [place, node, trips] of placesOf(links)) {
        for (const [kind, words] of Object.entries(LOADS)) {
          const { medianMs, p99Ms, messages } = await run(links, node, clients, gapMs, words);
          const what = `${kind} at ${place}`;
          atMost(`${what}, median`, medianMs / (2 * delayMs), trips + 0.05);
          atMost(`${what}, 99th percentile`, p99Ms / (2 * delayMs), 1.25 * trips);
          // Each follower gets a message and answers it. A follower's call adds the request, the commit notice and its reply.
          const needed = 2 * (nodes - 1) + 3 * (trips - 1);
          atMost(`${what}, messages`, messages, 1.25 * needed);
        }
      }
    }));
}

inLongForm(test)(
  'five regions: with every leader, a write takes the way to the leader and the round trip of its quorum',
  () =>
    withLongLinks({ nodes: 5, delayMs: 1 }, async links => {
      const delaysMs = [
        [0, 16, 61, 71, 72],
        [16, 0, 47, 84, 59],
        [61, 47, 0, 132, 98],
        [71, 84, 132, 0, 143],
        [72, 59, 98, 143, 0],
      ];
      for (const [from, row] of delaysMs.entries())
        for (const [to, ms] of row.entries()) if (ms > 0) await links.chaos(`delay ${from} ${to} ${ms}ms`);
      for (const [leader, row] of delaysMs.entries()) {
        if ((await links.cluster.waitForLeader()) !== leader) await links.chaos(`transfer ${leader}`);
        const quorumMs = row.toSorted((one, other) => one - other)[2] ?? 0;
        const measure = async (ms: number, node: number) => {
          const connection = await links.connectTo(node);
          const { medianMs } = await atRate(40, 100, () => connection.command(LOADS.writes()));
          atMost(`leader ${leader}, client at ${node}`, medianMs / (2 * (ms + quorumMs)), 1.05);
        };
        await Promise.all(row.map(measure));
      }
    }),
);

inLongForm(test)('values of 300 KB and small writes share a connection without further round trips', () =>
  withLongLinks({ delayMs: 80 }, async links => {
    const large = 'x'.repeat(300_000);
    await sleep(5000);
    for (const [place, node, trips] of placesOf(links)) {
      const connection = await links.connectTo(node);
      const write = (number: number) =>
        connection.command(['SET', 'key', number % 4 === 0 ? large : 'small']);
      // The window of the gateway opens first.
      await atRate(60, 5, write);
      const { medianMs, p99Ms } = await atRate(100, 5, write);
      atMost(`median at ${place}`, medianMs / 160, trips + 0.1);
      atMost(`99th percentile at ${place}`, p99Ms / 160, 1.25 * trips);
    }
  }),
);

function pipeline(connection: ClientConnection, commands: readonly string[][]) {
  connection.cork();
  return Promise.all(commands.map(words => connection.command(words)));
}

const TRANSACTION = [['MULTI'], ['INCR', 'n'], ['EXEC']];

/** Each step waits for the replies to the step before it. `calls` is the budget, in the round trips of single calls. */
for (const { name, steps, calls } of [
  {
    name: 'a pipeline of 100 commands',
    steps: [Array.from({ length: 100 }, (_, n) => (n % 2 ? LOADS.reads : LOADS.writes)())],
    calls: 1.05,
  },
  { name: 'a pipeline of 10,000 writes', steps: [Array.from({ length: 10_000 }, LOADS.writes)], calls: 1.2 },
  { name: 'a transaction', steps: [TRANSACTION], calls: 1.05 },
  { name: 'a script', steps: [[['EVAL', "return redis.call('incr', 'n')", '0']]], calls: 1.05 },
  { name: 'WATCH, then a transaction', steps: [[['WATCH', 'n']], TRANSACTION], calls: 2.05 },
  {
    name: 'WATCH and GET, then a transaction',
    steps: [
      [
        ['WATCH', 'n'],
        ['GET', 'n'],
      ],
      TRANSACTION,
    ],
    calls: 3.05,
  },
]) {
  test(`${name} takes as long as ${calls} calls at most`, () =>
    withLongLinks({ delayMs: 80 }, async links => {
      for (const [place, node, trips] of placesOf(links)) {
        const connection = await links.connectTo(node);
        const ms = await timeOf(async () => {
          for (const commands of steps) await pipeline(connection, commands);
        });
        atMost(`${name} at ${place}`, ms / 160, calls * trips);
      }
    }));
}

test.run();
