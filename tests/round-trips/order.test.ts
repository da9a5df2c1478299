/**
 * Tests that the commands of a shared connection take effect in order while many of them are in flight.
 *
 * @module
 */
import '../helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClientConnection, CommandOutcome } from '../../src/base/client/connection.ts';
import { plain } from '../../src/base/client/index.ts';
import { ENTRY_STEPS } from '../../src/store/kv/execution/entry-budget.ts';
import { atRate, type LongLinks, withLongLinks } from './long-links.ts';

const PUSH = "return redis.call('rpush', KEYS[1], ARGV[1])";
/** Takes the steps of a whole entry at once, so that the store defers the commands behind it. */
const FILL = `pcall(table.insert, string, -${4 * ENTRY_STEPS}, 1)`;
const SLOW_PUSH = `${FILL} ${PUSH}`;
const TIMERS = { heartbeatMs: 50, electionTimeoutMinMs: 400, electionTimeoutMaxMs: 800 };

type Push = (key: string, number: number) => string[];
const plainPush: Push = (key, number) => ['RPUSH', key, String(number)];

interface Call {
  readonly kind: 'push' | 'length' | 'echo';
  readonly outcome: CommandOutcome;
}

async function send(connection: ClientConnection, key: string, push: Push): Promise<Call[]> {
  const calls: Call[] = [];
  await atRate(400, 8, async number => {
    const draw = Math.random();
    const kind = draw < 0.5 ? 'push' : draw < 0.9 ? 'length' : 'echo';
    const words = { push: push(key, number), length: ['LLEN', key], echo: ['ECHO', String(number)] };
    calls[number] = { kind, outcome: await connection.execute(words[kind]) };
  });
  return calls;
}

/** A push with an unknown outcome may be anywhere in the list. Every other call must have its place. */
function check(calls: readonly Call[], list: readonly number[]): void {
  assert.is(new Set(list).size, list.length, 'no push ran twice');
  let length = 0;
  for (const [number, { kind, outcome }] of calls.entries()) {
    if (outcome.kind === 'failed') assert.not.ok(list.includes(number), `refused call ${number} ran`);
    if (outcome.kind !== 'ok') continue;
    const reply = Number(plain(outcome.reply));
    if (kind === 'echo') {
      assert.is(reply, number);
      continue;
    }
    if (kind === 'push') assert.is(list[reply - 1], number);
    assert.ok(reply >= length, `call ${number} missed an earlier one`);
    assert.ok(
      list.slice(0, reply).every(other => other <= number),
      `call ${number} saw a later one`,
    );
    length = reply;
  }
}

interface Trial {
  readonly name: string;
  /** Lines of the command language, 600 ms apart. */
  readonly faults: (links: LongLinks) => readonly string[];
  readonly push?: Push;
  readonly config?: Parameters<typeof withLongLinks>[0]['config'];
  /** Text of an error that must occur. Absent if no call may fail. */
  readonly error?: string;
}

const TRIALS: readonly Trial[] = [
  { name: 'packet loss', faults: () => ['edit * * 0.15'] },
  { name: 'reordered and duplicated messages', faults: () => ['delay * * 20ms 15ms', 'duplicate * * 0.3'] },
  { name: 'lease reads under loss', faults: () => ['edit * * 0.15'], config: { reads: 'lease' } },
  {
    name: 'changes of the leader',
    faults: ({ leader, followers }) => [
      `transfer ${followers[0]}`,
      `isolate ${followers[0]}`,
      'wait 600ms',
      'heal',
      `edit ${leader} * 0.1`,
    ],
  },
  {
    name: 'deferred commands',
    faults: () => [],
    push: (key, number) => ['EVAL', number % 90 === 7 ? SLOW_PUSH : PUSH, '1', key, String(number)],
  },
  {
    name: 'large values',
    faults: () => [],
    push: (key, number) => [
      'EVAL',
      PUSH,
      '1',
      key,
      String(number),
      number % 40 === 7 ? 'x'.repeat(300_000) : '',
    ],
  },
  {
    name: 'timeouts',
    faults: ({ leader }) => [`isolate ${leader}`, 'wait 300ms', 'heal'],
    config: { rpcTimeoutMs: 500 },
    error: 'TIMEOUT',
  },
  {
    name: 'a short cut, for which the leader keeps its log',
    faults: ({ leader, followers }) => [`edit ${leader} ${followers[0]} 1`, 'heal'],
    config: { snapshotEntries: 60 },
  },
  {
    name: 'a snapshot',
    faults: ({ leader, followers }) => [`edit ${leader} ${followers[0]} 1`, 'wait 900ms', 'heal'],
    config: { snapshotEntries: 60, rpcTimeoutMs: 5000 },
    error: 'a snapshot replaced',
  },
];

for (const { name, faults, push = plainPush, config, error } of TRIALS) {
  test(`shared connections keep their order through ${name}`, () =>
    withLongLinks({ delayMs: 20, config: { ...TIMERS, ...config } }, async links => {
      const nodes = [links.leader, links.followers[0] ?? 0].flatMap(node => [node, node]);
      const connections = await Promise.all(nodes.map(links.connectTo));
      const sending = Promise.all(connections.map((connection, at) => send(connection, `list${at}`, push)));
      for (const line of faults(links)) {
        await sleep(600);
        await links.chaos(line);
      }
      const histories = await sending;
      await links.chaos('heal');
      await sleep(2000);
      for (const [at, connection] of connections.entries()) {
        const list = plain(await connection.command(['LRANGE', `list${at}`, '0', '-1'])) as string[];
        assert.ok(list.length > 40, `only ${list.length} pushes ran`);
        check(histories[at] ?? [], list.map(Number));
      }
      const errors = histories
        .flat()
        .flatMap(({ outcome }) => (outcome.kind === 'ok' ? [] : [outcome.error.message]));
      assert.ok(
        error === undefined ? errors.length === 0 : errors.some(text => text.includes(error)),
        errors[0],
      );
    }));
}

/** Sends each group of commands 5 ms after the one before it, and returns all replies. */
async function staggered(connection: ClientConnection, groups: readonly string[][][]) {
  const replies = [];
  for (const group of groups) {
    connection.cork();
    for (const words of group) replies.push(connection.command(words).then(plain));
    await sleep(5);
  }
  return Promise.all(replies);
}

const GET = ['GET', 'n'];
const INCR = ['INCR', 'n'];

test('a write does not overtake reads that the store defers', () =>
  withLongLinks({ delayMs: 20 }, async ({ connectTo, leader }) => {
    const slowRead = ['EVAL_RO', `${FILL} return 0`, '0'];
    const groups = [[INCR], [slowRead, GET], [slowRead, ['PING'], GET], [INCR], [GET]];
    assert.equal(await staggered(await connectTo(leader), groups), [1, 0, '1', 0, 'PONG', '1', 2, '2']);
  }));

test('a read sees an earlier write, although a write between them has failed first', () =>
  withLongLinks({ delayMs: 20, config: { rpcTimeoutMs: 1000 } }, async links => {
    const connection = await links.connectTo(links.leader);
    // A batch of more than 4 MiB gets a longer timeout.
    const pairs = ['a', 'b', 'c', 'd', 'e'].flatMap(key => [key, 'x'.repeat(900_000)]);
    for (const follower of links.followers) await links.chaos(`disk ${follower} slow 1200`);
    // A disk that takes no time would let all parts of the batch enter the log at once.
    await links.chaos(`disk ${links.leader} slow 5`);
    const outcomes = [];
    for (const words of [['MSET', ...pairs], INCR, ['EXISTS', 'a']]) {
      outcomes.push(connection.execute(words));
      await sleep(50);
    }
    // `disk ok` ends a running fsync, so the timeout of INCR must pass first.
    await sleep(1000);
    for (const follower of links.followers) await links.chaos(`disk ${follower} ok`);
    assert.equal(
      (await Promise.all(outcomes)).map(each => (each.kind === 'ok' ? plain(each.reply) : each.kind)),
      ['OK', 'failed', 1],
    );
  }));

test('SELECT, transactions and blocking commands keep their places among commands in flight', () =>
  withLongLinks({ delayMs: 20 }, async ({ connectTo, leader }) => {
    const steps: [string[], unknown][] = [
      [INCR, 1],
      [['SELECT', '1'], 'OK'],
      [INCR, 1],
      [['MULTI'], 'OK'],
      [INCR, 'QUEUED'],
      [['SELECT', '0'], 'QUEUED'],
      [['EXEC'], [2, 'OK']],
      [GET, '1'],
      [['RPUSH', 'list', 'a'], 1],
      [
        ['BLPOP', 'list', '1'],
        ['list', 'a'],
      ],
      [['LLEN', 'list'], 0],
      [INCR, 2],
      [['QUIT'], 'OK'],
    ];
    const replies = await staggered(
      await connectTo(leader),
      steps.map(([words]) => [words]),
    );
    assert.equal(
      replies,
      steps.map(([, reply]) => reply),
    );
  }));

test('the replies of the gateway keep their places among reads that the store defers', () =>
  withLongLinks({ delayMs: 20 }, async ({ leader, connectTo }) => {
    const client = await connectTo(leader);
    const longRead = ['EVAL_RO', 'pcall(table.insert, string, -64e6, 1) return ARGV[1]', '0'];
    const calls: Promise<unknown>[] = [];
    for (const name of ['a', 'b', 'c']) {
      client.cork();
      for (const words of [
        [...longRead, name],
        ['GET', name],
        ['ECHO', name],
      ])
        calls.push(client.command(words).then(reply => (reply.kind === 'bulk' ? reply.text : '-')));
      await sleep(5);
    }
    assert.is((await Promise.all(calls)).join(''), 'a-ab-bc-c');
  }));

test('the command behind CLIENT UNPAUSE gets its own reply', () =>
  withLongLinks({ delayMs: 20 }, async ({ leader, connectTo }) => {
    const client = await connectTo(leader);
    const lines = ['GET k', 'CLIENT PAUSE 1000 WRITE', 'CLIENT UNPAUSE', 'ECHO last'];
    const replies = await Promise.all(lines.map(line => client.command(line.split(' '))));
    assert.equal(
      replies.map(reply => plain(reply)),
      [null, 'OK', 'OK', 'last'],
    );
  }));

test.run();
