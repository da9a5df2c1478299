/** A repaired log is an event, a slow replay and a few steps. Ordinary replication is none of these. */
import '../helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterHandle } from '../../src/cluster/control/handle.ts';
import type { Cluster } from '../../src/index.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';
import { LiveScreen } from './live-screen.ts';
import { logCells, ringWords } from './screen-lines.ts';

type Use = (screen: LiveScreen, cluster: Cluster) => Promise<void>;

async function run(cluster: Cluster, ...lines: readonly string[]): Promise<void> {
  for (const line of lines) assert.is((await cluster.execute(line)).kind, 'done', line);
}

const writes = (count: number): readonly string[] => Array(count).fill('incr counter');

const withScreen = (
  nodes: number,
  use: Use,
  { columns = 120, rows = 36, snapshotEntries = 50_000, statusLateMs = 0 } = {},
): Promise<void> =>
  withVirtualCluster({ nodes, config: { snapshotEntries } }, async cluster => {
    await run(cluster, 'wait until leader', 'transfer 0', 'put x first', 'wait until converged');
    const handle = statusLateMs === 0 ? cluster : withLateStatus(cluster, statusLateMs);
    await using screen = new LiveScreen(handle, columns, rows);
    await screen.shows(/writable/);
    await use(screen, cluster);
  });

/** n0 appends a write that no other node gets, and the majority goes on without it. */
async function diverge(screen: LiveScreen, cluster: Cluster): Promise<void> {
  await run(cluster, 'filter 0 * AppendEntries');
  await screen.reply('via 0 set x lost');
  await run(cluster, 'isolate 0', 'wait until leader is not 0', 'put x won');
  await sleep(6_000);
}

const repairs = ({ eventLines }: LiveScreen): readonly string[] =>
  eventLines
    .filter(({ kind, detail }) => kind === 'repair' || detail?.code === 'snapshot-installed')
    .map(({ node, text }) => `n${node} ${text}`);

/** Returns one frame for each stage of the next replay. */
async function stages(screen: LiveScreen): Promise<readonly string[]> {
  await screen.until('a replay', () => screen.state.cursor !== null);
  const frames: string[] = [];
  for (; screen.state.cursor !== null; await sleep(100))
    if (screen.state.cursor?.stage?.at === frames.length) frames.push(screen.text());
  return frames;
}

async function stepToEnd(screen: LiveScreen): Promise<void> {
  for (let presses = 0; !screen.text().includes('That was the last step'); presses++) {
    assert.ok(presses < 8, screen.text());
    screen.press('.');
    await screen.untilAnswered();
  }
}

/** On a busy machine, the values of the nodes can overtake their status. */
const withLateStatus = (cluster: Cluster, lateMs: number): ClusterHandle => ({
  execute: (line, sender) => cluster.execute(line, sender),
  status: async () => sleep(lateMs, await cluster.status()),
  subscribe: (listener, everyMs) =>
    cluster.subscribe(status => void sleep(lateMs, status).then(listener), everyMs),
  stop: () => cluster.stop(),
});

/** Returns the terms in the log of a node, and a cross for deleted entries. */
const logOf = (frame: string, node: number): string =>
  [...new Set(logCells(frame, node).map(([term]) => term))].join('');

test('after a heal, the replay compares, deletes and fills the log, and the event names the lost write', () =>
  withScreen(3, async (screen, cluster) => {
    await diverge(screen, cluster);
    await run(cluster, `transfer ${3 - Number((await cluster.status()).leader)}`, 'put y 1');
    await sleep(1_000);
    screen.run('heal');
    const frames = await stages(screen);
    const said = [
      /offers n0 what follows its entry/,
      /n0 rejects .* its own entry there is of term|n0 rejects .* does not have/,
      /goes back in its log/,
      /The logs differ at entry (\d+)/,
      /n0 deletes entr.* \(set x lost\)/,
      /entries arrive, so n0 has the log/,
    ];
    assert.is(frames.length, said.length, frames.map(ringWords).join('\n'));
    for (const [at, sentence] of said.entries()) assert.match(ringWords(frames[at] ?? ''), sentence);
    const [first = '', , , compared = '', deleted = '', filled = ''] = frames;
    assert.match(compared, /Log compared: \d+/);
    assert.is(logOf(compared, 0), logOf(first, 0));
    assert.not.match(compared, 'deletes');
    assert.match(logOf(deleted, 0), /^\d+✕+$/);
    assert.match(deleted, /n0 +deletes entr/);
    assert.is(logOf(filled, 0), logOf(filled, 1));
    assert.match(repairs(screen).join('\n'), /^n0 deletes entr\w+ [\d–]+ of term \d \(set x lost\)$/);
  }));

test('the past shows no later reply and no later value', () =>
  withScreen(3, async (screen, cluster) => {
    await run(cluster, 'isolate 2');
    await screen.shows(/x .*first/);
    await screen.reply('get x');
    await sleep(2_000);
    await run(cluster, 'put x later');
    await screen.reply('heal');
    await stages(screen);
    await screen.shows(/all links are perfect/);
    while (!/PAST[\s\S]*cut \*⇄2/.test(screen.text()) || screen.text().includes('later')) screen.press('[');
    assert.not.match(screen.text(), 'all links are perfect', screen.text());
    assert.match(screen.text(), /Keys on each replica[\s\S]*x .*first/);
    screen.press('escape');
    assert.match(screen.text(), 'all links are perfect');
  }));

test('the panels without a past show nothing of the present there', () =>
  withScreen(3, async screen => {
    await screen.reply('get x');
    screen.press('V');
    screen.press('7');
    await screen.reply('put later 1');
    await screen.shows(/later +1 B/);
    for (const [digit, ofPresent] of [
      ['7', /later +1 B|keys on n/],
      ['8', /no script/],
      ['0', /no clients/],
    ] as const) {
      if (digit !== '7') screen.press(digit);
      await screen.shows(ofPresent);
      screen.press('{');
      assert.match(screen.text(), 'not recorded');
      assert.not.match(screen.text(), ofPresent);
      screen.press('escape');
    }
  }));

test('in the past, Enter opens no key of the present', () =>
  withScreen(3, async screen => {
    await screen.reply('get x');
    await sleep(2_000);
    await screen.reply('put a-later 1');
    screen.press('7');
    await screen.shows(/a-later +1 B/);
    screen.press('home');
    while (!screen.text().includes('PAST') || /a-later +1 B/.test(screen.text())) screen.press('[');
    screen.press('enter');
    assert.not.match(screen.text(), 'Key a-later');
    screen.press('escape');
    screen.press('enter');
    await screen.shows(/Key a-later/);
  }));

test('the event about a partition names all nodes that are lost', () =>
  withScreen(5, async (screen, cluster) => {
    await run(cluster, 'partition 0,1 | 2,3,4');
    await screen.shows(/n[01] +loses messages to n2 n3 n4|n[234] +loses messages to n0 n1/);
  }));

test('while time stands still, the full stop follows the repair in a few steps', () =>
  withScreen(5, async (screen, cluster) => {
    await diverge(screen, cluster);
    await screen.reply('speed 0');
    await screen.reply('heal');
    await screen.shows(/TIME STANDS STILL/);
    await stepToEnd(screen);
    const steps = screen.eventLines.filter(({ kind }) => kind === 'step').map(({ text }) => text);
    assert.match(steps.join('\n'), /offers n0[\s\S]*n0 deletes entr[\s\S]*n0 has the log/);
    assert.match(screen.text(), /repair +✓ entries offered +✓ caught up/);
  }));

test('a heal that follows P at once starts no replay, and the steps go on in the present', () =>
  withScreen(5, async (screen, cluster) => {
    await diverge(screen, cluster);
    screen.press('P');
    screen.press('H');
    await screen.untilAnswered();
    await stepToEnd(screen);
    // Time runs again, so that a recording of the repair would end.
    screen.press('space');
    for (let waitedMs = 0; waitedMs < 8_000; waitedMs += 100) {
      assert.is(screen.state.cursor, null, screen.text());
      await sleep(100);
    }
    assert.match(repairs(screen).join(), 'n0 deletes');
  }));

test('while the user steps, a node shows a value only beside a log that has its entry', () =>
  withScreen(
    3,
    async (screen, cluster) => {
      await diverge(screen, cluster);
      await screen.reply('speed 0');
      await screen.reply('heal');
      await screen.shows(/old first/);
      const [frame] = await Promise.all([
        screen.until('the value on n0', text => !/old first|≠first/.test(text)),
        stepToEnd(screen),
      ]);
      assert.is(logOf(frame, 0), logOf(frame, 1), frame);
    },
    { statusLateMs: 1_500 },
  ));

test('the labels of ten nodes in three islands stay whole and apart on the smallest screen', () =>
  withScreen(
    10,
    async (screen, cluster) => {
      await run(cluster, 'del x', 'partition 0,1,2 | 3,4,5 | 6,7,8,9');
      const frame = await screen.shows(/(?:◌n\d[\s\S]*){10}/);
      const ring = frame.split('\n').flatMap(line => /^┃(.*)┃/.exec(line)?.[1] ?? []);
      assert.not.match(ring.join('\n'), /…|[^\s│▶]◌/, frame);
    },
    { columns: 80, rows: 24 },
  ));

for (const [fault, end] of [
  ['isolate 2', 'heal'],
  ['kill 2', 'revive 2'],
  ['pause 2', 'resume 2'],
  ['filter 0 2 AppendEntries', 'heal'],
] as const) {
  test(`a node that was away after "${fault}" shows its distance, and catches up in one event`, () =>
    withScreen(
      10,
      async (screen, cluster) => {
        await run(cluster, fault, ...writes(34));
        await screen.shows(/n2 −34/);
        await sleep(1_000);
        screen.run(end);
        assert.match(ringWords((await stages(screen)).at(-1) ?? ''), /34 entries arrive, so n2 has the log/);
        assert.equal(repairs(screen), ['n2 has caught up by 34 entries']);
      },
      { columns: 80, rows: 24 },
    ));
}

test('a label shows how much of a snapshot has arrived, and the event has its size', () =>
  withScreen(
    3,
    async (screen, cluster) => {
      await run(
        cluster,
        'kill 2',
        'setrange large 3600000 x',
        ...writes(60),
        'snapshot 0',
        'bandwidth 0 2 1MB/s',
      );
      screen.run('revive 2');
      await screen.shows(/snapshot [1-9]\d%/);
      const story = (await stages(screen)).map(ringWords).join('\n');
      assert.match(
        story,
        /sends a snapshot[\s\S]*has received .* which has 3.6 MB[\s\S]*installs the snapshot/,
      );
      assert.match(repairs(screen).join('\n'), /^n2 has installed a snapshot of 3.6 MB at index \d+$/);
    },
    { snapshotEntries: 20 },
  ));

test('writes, lost messages and a new leader make no such event', () =>
  withScreen(5, async (screen, cluster) => {
    await run(cluster, ...writes(100), 'wait until converged', 'transfer 1', 'loss * * 0.1', ...writes(200));
    await sleep(1_000);
    assert.equal(repairs(screen), []);
  }));

test.run();
