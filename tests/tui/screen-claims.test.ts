/**
 * Compares what the screen claims with the cluster's real logs and values. The test reads only the text of the screen. It reads the truth
 * in ways that the screen does not use: the commands of the log entries, and whole values through the ports of the nodes.
 *
 * @module
 */
import '../helpers/virtual/clock.ts';
import { setTimeout as delay } from 'node:timers/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../src/base/client/index.ts';
import { Random } from '../../src/base/random.ts';
import type { Followed } from '../../src/cluster/common/actions/followed.ts';
import type { Cluster } from '../../src/index.ts';
import { isLong } from '../helpers/long-form.ts';
import { GIVEN_SEED, withVirtualCluster } from '../helpers/virtual/cluster.ts';
import { LiveScreen } from './live-screen.ts';
import { ringWords } from './screen-lines.ts';

const SEED = GIVEN_SEED ?? 96;
const test = suite(`claims of the screen (seed ${SEED})`);

/** Elections are slow, so that an isolated node still forwards a write to its leader. */
const TIMING = {
  heartbeatMs: 100,
  electionTimeoutMinMs: 2_500,
  electionTimeoutMaxMs: 3_500,
  rpcTimeoutMs: 4_000,
};

interface Stage {
  readonly cluster: Cluster;
  readonly screen: LiveScreen;
  readonly random: Random;
  readonly nodes: readonly number[];
  readonly leader: number;
  /** The other nodes, in a random order. */
  readonly followers: readonly number[];
  readonly quorum: number;
}

const onStage = (size: number, play: (stage: Stage) => Promise<void>): Promise<void> =>
  withVirtualCluster({ nodes: size, seed: SEED, config: TIMING }, cluster => playOn(cluster, size, play));

async function playOn(cluster: Cluster, size: number, play: (stage: Stage) => Promise<void>): Promise<void> {
  const screen = new LiveScreen(cluster, 160, 44);
  try {
    await cluster.execute('wait until converged');
    await screen.shows(/writable[\s\S]*The store is empty/);
    const { leader, quorum } = await cluster.status();
    const random = new Random(SEED);
    const nodes = Array.from({ length: size }, (_, node) => node);
    const ranks = nodes.map(() => random.unit());
    const followers = nodes
      .filter(node => node !== leader)
      .sort((one, other) => (ranks[one] ?? 0) - (ranks[other] ?? 0));
    await play({ cluster, screen, random, nodes, leader: leader ?? 0, followers, quorum });
  } finally {
    await screen.close();
  }
}

async function debug<Value>(cluster: Cluster, variable: string, node: number): Promise<Value | null> {
  const result = await cluster.execute(`debug ${variable} ${node}`);
  return result.kind === 'done' ? (result.data as Value) : null;
}

const nodesWhere = async (
  nodes: readonly number[],
  holds: (node: number) => Promise<boolean>,
): Promise<readonly number[]> => {
  const answers = await Promise.all(nodes.map(holds));
  return nodes.filter((_, at) => answers[at]);
};

/** Returns the index of the first entry of a node's log that has a command with this word; null: there is none. */
async function indexWith(cluster: Cluster, node: number, word: string): Promise<number | null> {
  for (const { index } of (await debug<readonly { index: number }[]>(cluster, 'log', node)) ?? []) {
    const entry = await debug<{ commands?: readonly string[][] }>(cluster, `entry:${index}`, node);
    if (entry?.commands?.some(words => words.includes(word))) return index;
  }
  return null;
}

const logsWith = ({ cluster, nodes }: Stage, word: string): Promise<readonly number[]> =>
  nodesWhere(nodes, async node => (await indexWith(cluster, node, word)) !== null);

/** Asks a node through its port, which answers from its own data. */
async function ask(
  cluster: Cluster,
  node: number,
  ...commands: readonly (readonly string[])[]
): Promise<readonly unknown[]> {
  const { host = '', port = 0 } = (await cluster.status()).nodes[node] ?? {};
  const connection = await connect({ host, port, timeoutMs: 30_000 });
  try {
    await connection.command(['READONLY']);
    return await Promise.all(commands.map(async words => plain(await connection.command(words))));
  } finally {
    connection.close();
  }
}

/** Checks one frame of a replay. Logs only grow here, and they are read after the frame, so they have at least what it claims. */
async function assertReplayIsTrue(stage: Stage, screen: string, word: string): Promise<void> {
  const ring = ringWords(screen);
  const logs = await logsWith(stage, word);
  const why = `the logs of [${logs}] have ${word}\n${screen}`;
  const [, copies = '0'] = /(\d+) (?:of \d+ needed copies|nodes have applied)/.exec(ring) ?? [];
  assert.ok(Number(copies) <= logs.length, why);
  const [, receiver] = /(?:The leader|forwarded the write to) n(\d+)/.exec(ring) ?? [];
  if (receiver !== undefined) assert.ok(logs.includes(Number(receiver)), why);
  if (ring.includes('committed')) assert.ok(logs.length >= stage.quorum, why);
}

test('the replay of a write shows only what the logs have', () =>
  onStage(5, async stage => {
    const { cluster, screen, leader, followers } = stage;
    const [lone = 0, other = 0] = followers;
    const play = async (origin: number, word: string, end: RegExp): Promise<void> => {
      screen.run(`n${origin}> set name ${word}`);
      await screen.until(String(end), async frame => {
        await assertReplayIsTrue(stage, frame, word);
        return end.test(ringWords(frame));
      });
    };
    await play(other, 'Ada', /applied the write/);
    await cluster.execute(`isolate ${lone}`);
    await play(
      lone,
      'Zed',
      new RegExp(`The request from n${lone} to n${leader} is lost|n${lone} holds the write`),
    );
    assert.equal(await logsWith(stage, 'Zed'), []);
    await cluster.execute(`partition ${leader},${other}`);
    await play(other, 'Eve', /2 of 3 needed copies/);
    assert.equal(await logsWith(stage, 'Eve'), [leader, other].sort());
  }));

/** For each type: a command that creates a value, one that changes it without changing its size or its beginning, and one that reads it. */
function changesOf(random: Random): readonly (readonly [create: string, change: string, read: string])[] {
  const many = (element: (at: number) => string): string =>
    Array.from({ length: 30 }, (_, at) => element(at)).join(' ');
  const late = 20 + random.below(10);
  return [
    [`set text ${'x'.repeat(300)}`, `setrange text ${10 * late} y`, 'get text'],
    [`rpush list ${many(String)}`, `lset list ${late} xx`, 'lrange list 0 -1'],
    [`hset hash ${many(at => `f${at} Ada`)}`, `hset hash f${late} Bob`, 'hgetall hash'],
    [
      `sadd set ${many(at => `m${at}`)}`,
      `eval "redis.call('srem','set','m${late}') redis.call('sadd','set','n${late}')" 0`,
      'smembers set',
    ],
    [`zadd zset ${many(at => `${at} m${at}`)}`, `zincrby zset 0.5 m${late}`, 'zrange zset 0 -1 withscores'],
    ['xadd stream 1-1 a b', 'xadd stream maxlen 1 2-1 a b', 'xrange stream - +'],
    ['set lease a', 'expireat lease 4000000000', 'expiretime lease'],
    ['hset quiet a b', 'hset quiet a b', 'hgetall quiet'],
  ];
}

/** Returns the nodes that the row of a key marks as different; null: the row is missing, or not all nodes were read. */
function markedIn(screen: string, key: string, size: number): readonly number[] | null {
  const lines = screen.split('\n');
  const heading = lines.find(line => /^[│┃] +key /.test(line)) ?? '';
  const row = lines.find(line => new RegExp(`^[│┃] [ ▶]?${key} `).test(line))?.replace(/[│┃]{2}.*/, '');
  if (row === undefined || row.includes('?')) return null;
  const nodes = Array.from({ length: size }, (_, node) => node);
  return nodes.filter(node => row[heading.search(new RegExp(`n?${node}`))] === '≠');
}

test('a replica is marked exactly if its whole value differs, for every type', () =>
  onStage(3, async ({ cluster, screen, random, nodes, leader, followers: [lagging = 0] }) => {
    const changes = changesOf(random);
    for (const [create] of changes) await cluster.execute(`redis ${create}`);
    await cluster.execute('wait until converged');
    await cluster.execute(`isolate ${lagging}`);
    for (const [, change] of changes)
      assert.is((await cluster.execute(`redis ${change}`)).kind, 'done', change);
    const reads = changes.map(([, , read]) => read.split(' '));
    const keys = reads.map(([, key = '']) => key);
    const truth = async (): Promise<readonly (readonly number[])[]> => {
      const values = await Promise.all(nodes.map(node => ask(cluster, node, ...reads)));
      return keys.map((_, at) =>
        nodes.filter(node => String(values[node]?.[at]) !== String(values[leader]?.[at])),
      );
    };
    const expected = keys.map(key => (key === 'quiet' ? [] : [lagging]));
    await screen.until(
      'the changes on the majority',
      async () => JSON.stringify(await truth()) === JSON.stringify(expected),
    );
    await screen.until('marks that agree with the values', frame =>
      keys.every((key, at) => String(markedIn(frame, key, nodes.length)) === String(expected[at])),
    );
    screen.press('7');
    screen.press('home');
    await screen.shows(/▶hash/);
    screen.press('enter');
    await screen.shows(/30 fields/);
    screen.press('end');
    assert.match(await screen.shows(/Read from/), `n${lagging} has another value`);
  }));

test('a search finds every key among 30,000, and never denies one', () =>
  onStage(1, async ({ cluster, screen, random }) => {
    const wanted = Array.from({ length: 5 }, (_, at) => `order:${at}${random.below(1000)}`);
    for (const [part, key] of wanted.entries()) {
      await cluster.command(['SET', key, 'paid']);
      await cluster.command([
        'EVAL',
        `for i = 1, 6000 do redis.call('set', 'user:${part}:' .. i, 'v') end`,
        '0',
      ]);
    }
    assert.equal(String(await ask(cluster, 0, ['DBSIZE'])), '30005');
    const lists = (keys: readonly string[]) =>
      screen.until(`the keys ${keys}`, frame => {
        assert.not.match(frame, 'no such key');
        return keys.every(key => frame.includes(`${key} `)) && !frame.includes('searched');
      });
    screen.run('browse order');
    await lists(wanted);
    screen.run('browse user:3:');
    await screen.shows(/lists 200 of 6,000 matches/);
    screen.press('escape');
    await screen.shows(/lists 200 of 30,005 keys/);
    for (const key of [...'7/2:599', 'enter']) screen.press(key);
    await lists(['user:2:599', ...Array.from({ length: 10 }, (_, digit) => `user:2:599${digit}`)]);
    screen.run('browse nothing');
    await screen.shows(/no such key among 30,005 keys/);
  }));

const marked = (screen: string, marks: string): readonly number[] =>
  [...ringWords(screen).matchAll(new RegExp(`n(\\d+)[${marks}]`, 'g'))]
    .map(([, node]) => Number(node))
    .sort((a, b) => a - b);

/** Returns the last numbered step in the Events panel, as one line. */
function newestStep(screen: string): string {
  const steps = screen.match(/^│ \d+\. .*(?:\n│ {4,5}\S.*)*/gm) ?? [];
  return (steps.at(-1) ?? '').replaceAll(/[│\s]+/g, ' ').trim();
}

/** Presses a key in stopped time, and returns the screen after the step. */
async function step(screen: LiveScreen, key: string): Promise<string> {
  screen.press(key);
  await screen.untilAnswered(line => line.startsWith('step'));
  return screen.text();
}

async function stopTime(screen: LiveScreen): Promise<void> {
  screen.press('P');
  await screen.shows(/TIME STANDS STILL/);
}

/** Compares the marks and milestones of a followed `set name WORD` with the logs and values of the running nodes. */
async function assertStepIsTrue(stage: Stage, screen: string, word: string): Promise<void> {
  const { cluster, nodes, quorum } = stage;
  const running = await nodesWhere(nodes, async node => (await debug(cluster, 'commitIndex', node)) !== null);
  const isRunning = (node: number): boolean => running.includes(node);
  const logs = await logsWith(stage, word);
  const applied = await nodesWhere(
    running,
    async node => (await debug(cluster, 'value:name', node)) === word,
  );
  const committed = await nodesWhere(
    logs,
    async node =>
      ((await debug<number>(cluster, 'commitIndex', node)) ?? 0) >=
      ((await indexWith(cluster, node, word)) ?? 0),
  );
  assert.equal(marked(screen, '◆✓').filter(isRunning), logs, screen);
  assert.equal(marked(screen, '✓').filter(isRunning), applied, screen);
  assert.is(screen.includes('✓ stored by a majority'), marked(screen, '◆✓').length >= quorum, screen);
  assert.is(screen.includes('✓ committed'), committed.length > 0, screen);
  const [, index, copies] = /entry (\d+)[^.]* \((\d+) of \d+ needed copies/.exec(newestStep(screen)) ?? [];
  if (copies === undefined) return;
  // After a failover, a step may count the copies of the new leader's empty entry, which has no marks.
  const indexes = await Promise.all(logs.map(node => indexWith(cluster, node, word)));
  const hasEntry = async (node: number): Promise<boolean> =>
    (await debug<readonly { index: number }[]>(cluster, 'log', node))?.some(
      entry => entry.index === Number(index),
    ) === true;
  const isOfWrite = indexes.length === 0 || indexes.includes(Number(index));
  const holders = isOfWrite ? marked(screen, '◆✓') : await nodesWhere(running, hasEntry);
  assert.is(Number(copies), holders.length, screen);
}

test('a write to ten nodes takes about ten steps, each of which is true, and it waits as long as time stands still', () =>
  onStage(10, async stage => {
    const { screen, followers } = stage;
    const line = `n${followers[0]}> set name Ada`;
    await stopTime(screen);
    screen.run(line);
    // The timeout for a node that hangs is 30 s.
    await delay(31_000);
    assert.not.ok(screen.replies.has(line), screen.replies.get(line));
    const frames: string[] = [];
    while (!screen.replies.has(line)) {
      assert.ok(frames.length < 12, `no reply after ${frames.length} steps`);
      frames.push(await step(screen, '.'));
    }
    assert.is(screen.replies.get(line), 'OK');
    assert.match(
      frames.join(),
      /has appended[\s\S]*stored by a majority \(6 of 10\)[\s\S]*so it is committed[\s\S]*answered OK/,
    );
    await assertStepIsTrue(stage, screen.text(), 'Ada');
  }));

test('each step is true while the user drops messages and kills nodes between the steps', () =>
  onStage(5, async stage => {
    const { cluster, screen, random, nodes } = stage;
    await stopTime(screen);
    // In the third round of the default seed, the last message in flight goes to a dead node.
    for (let round = 0; round < (isLong ? 4 : 3); round++) {
      const word = `v${round}`;
      const origin = random.below(nodes.length);
      screen.run(`n${origin}> set name ${word}`);
      let frame = await screen.shows(new RegExp(`set name ${word} +[✓·]`));
      const killAt = round === 0 ? -1 : 1 + random.below(3);
      for (let steps = 0; !frame.includes('That was the last step'); steps++) {
        assert.ok(steps < 60, frame);
        await assertStepIsTrue(stage, frame, word);
        const victims = nodes.filter(node => node !== origin);
        if (steps === killAt) await screen.reply(`kill ${victims[random.below(victims.length)]}`);
        const drops = steps < 5 && /Next: the/.test(frame) && random.below(3) === 0;
        const before = newestStep(frame);
        await step(screen, drops ? 'D' : '.');
        frame = await screen.until('the next sentence', next => newestStep(next) !== before);
        if (drops) assert.match(newestStep(frame), /is lost/);
      }
      await assertStepIsTrue(stage, frame, word);
      for (const line of ['speed 1', 'try revive all', 'wait until converged', 'speed 0'])
        await cluster.execute(line);
      await screen.shows(/5\/5 up.*TIME STANDS STILL/);
    }
  }));

test('a read and an election can be followed', () =>
  onStage(5, async ({ cluster, screen, followers, nodes, leader }) => {
    await screen.reply('set name Ada');
    await cluster.execute('wait until converged');
    await stopTime(screen);
    const follow = async (limit: number): Promise<string> => {
      const frames = [screen.text()];
      while (!frames.at(-1)?.includes('That was the last step')) {
        assert.ok(frames.length <= limit, frames.at(-1));
        frames.push(await step(screen, '.'));
      }
      return frames.join('\n');
    };
    screen.run(`n${followers[0]}> get name`);
    await screen.shows(/· leader confirmed/);
    assert.match(
      await follow(8),
      new RegExp(`majority has confirmed n${leader}[\\s\\S]*n${followers[0]} has answered "Ada"`),
    );
    await screen.reply('kill leader');
    await screen.shows(/NO LEADER/);
    const story = await follow(40);
    const victory =
      story.split(/^(?= raftkv )/m).find(frame => newestStep(frame).includes('so it leads')) ?? '';
    const [, winner] = /n(\d+) has the votes/.exec(newestStep(victory)) ?? [];
    assert.match(victory, new RegExp(`^ raftkv .* n${winner} just elected`));
    const leaders = await nodesWhere(nodes, async node => (await debug(cluster, 'state', node)) === 'leader');
    const term = await debug(cluster, 'currentTerm', leaders[0] ?? 0);
    assert.match(
      story,
      new RegExp(
        `pre-vote[\\s\\S]*n${leaders} has the votes of a majority \\(3 of 5\\), so it leads in term ${term}`,
      ),
    );
    // A heartbeat to the dead node is still in flight when the leader answers.
    screen.run('get name');
    await screen.shows(/GET name +· leader confirmed/);
    await follow(8);
    const answers = screen.eventLines.filter(
      ({ kind, text }) => kind === 'step' && text.includes('has answered "Ada"'),
    );
    assert.is(answers.length, 2, 'the steps tell the answer of each read once');
  }));

test('no key expires while time stands still, and the rest of its TTL runs afterwards', () =>
  onStage(3, async ({ cluster, screen, leader }) => {
    await screen.reply('set lease Ada ex 3');
    await stopTime(screen);
    await delay(20_000);
    screen.run('get lease');
    while (!screen.replies.has('get lease')) await step(screen, '.');
    assert.match(screen.replies.get('get lease') ?? '', 'Ada');
    assert.match(screen.text(), /lease .*Ada/);
    await screen.reply('resume all');
    assert.equal(await ask(cluster, leader, ['EXISTS', 'lease']), [1]);
    await delay(4_000);
    await screen.shows(/The store is empty/);
  }));

test('each key acts on the time that the commands before it have left, however quickly it follows them', () =>
  onStage(3, async ({ cluster, screen }) => {
    const speedAfter = async (...keys: readonly string[]): Promise<number | undefined> => {
      for (const key of keys) screen.press(key);
      await screen.untilAnswered();
      return (await cluster.status()).speed;
    };
    assert.is(await speedAfter('P'), 0);
    await screen.reply('resume all');
    assert.is(await speedAfter('P'), 0, 'after the reply to a typed command');
    screen.run('speed 0.5');
    assert.is(await speedAfter('%'), 0.2, 'before the reply to a typed command');
    assert.is(await speedAfter('P', 'P'), 0.2);
    assert.is(await speedAfter('P', 'P', 'P'), 0);
    assert.match(screen.text(), 'TIME STANDS STILL');
    assert.is(await speedAfter('P'), 0.2);
    assert.is(await speedAfter('f', '%'), 0.2, 'in the past, the key slows only the replay');
  }));

test('quick steps leave every sentence in the events, and do not go past the last one', () =>
  onStage(5, async ({ cluster, screen, followers }) => {
    screen.press('P');
    screen.run(`n${followers[0]}> set name Ada`);
    for (let press = 0; press < 30; press++) screen.press('.');
    await screen.untilAnswered();
    const record = await debug<Followed>(cluster, 'followed', 0);
    const sentences = screen.eventLines.filter(({ kind }) => kind === 'step').map(({ text }) => text);
    assert.is(sentences.length, record?.step.number);
    assert.match(
      sentences.join('\n'),
      /^n\d is not the leader.*\n.*has appended.*\n.*2 of 3 needed.*\n.*stored by a majority.*\n.*committed.*\n.*answered OK/,
    );
    assert.match(screen.text(), 'That was the last step');
  }));

test.run();
