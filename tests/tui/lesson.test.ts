import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readTrace } from '../../src/explain/replay/trace-events.ts';
import { type Cluster, startCluster } from '../../src/index.ts';
import { pageOfSession } from '../../tui/activities/page/session-page.ts';
import { ownPlays } from '../../tui/activities/plays.ts';
import { Replay } from '../../tui/activities/replay/trace-replay.ts';
import { STABLE_ELECTIONS } from '../helpers/stable-elections.ts';
import { LiveScreen } from './live-screen.ts';

const START = process.cwd();
const FOLDER = mkdtempSync(join(tmpdir(), 'raftkv-lesson-'));

test.before(() => process.chdir(FOLDER));
test.after(() => {
  process.chdir(START);
  rmSync(FOLDER, { recursive: true });
});

const STORY = [
  '# The plan.',
  'nodes 1',
  'say "First."',
  'put a 1',
  'say "Second."',
  'expect value of a is 1',
  '# The moral.',
];

async function withScript(
  lines: readonly string[],
  use: (screen: LiveScreen, home: Cluster) => Promise<void>,
  trace: string | null = null,
): Promise<void> {
  writeFileSync('own.chaos', lines.join('\n'));
  const home = await startCluster({
    nodes: 1,
    gateway: false,
    config: STABLE_ELECTIONS,
    ...(trace === null ? {} : { traceFile: trace }),
  });
  const screen = new LiveScreen(home, 80, 24, trace);
  try {
    await screen.shows(/writable/);
    await use(screen, home);
  } finally {
    await screen.close();
    await home.stop();
  }
}

function chooseOwn(screen: LiveScreen): void {
  const [play] = ownPlays();
  assert.ok(play);
  screen.choose(play);
}

const waitsAt = (screen: LiveScreen, text: string): Promise<string> =>
  screen.shows(new RegExp(`TIME STANDS STILL[^]*Press Enter to continue ─┐\\n│ ${text} `));

test('a script that a command starts never waits, and its trace has its texts', async () => {
  const trace = join(FOLDER, 'own.trace');
  await withScript(
    STORY,
    async screen => {
      screen.run('run own.chaos');
      assert.match(await screen.shows(/own.chaos: done/), /│ The plan\. +│\n│ The moral\. /);
      screen.press('escape');
      assert.not.match(screen.text(), 'The moral');
    },
    trace,
  );
  const events = readTrace(trace);
  const replay = new Replay(events);
  assert.is(replay.scene.lesson?.introduction, 'The plan.', 'a replay opens with the introduction');
  const texts = new Set<string>();
  replay.moveTo(0);
  for (const _ of events) {
    if (replay.scene.lesson) texts.add(`${replay.scene.lesson.introduction} ${replay.scene.lesson.caption}`);
    replay.step(1);
  }
  assert.equal([...texts], ['The plan. ', 'The plan. First.', 'The plan. Second.', 'The plan. The moral.']);
  assert.not.ok(events.some(({ cluster }) => cluster?.kind === 'speed' && cluster.speed === 0));
});

test('a script from the menu stops time at each text, on a cluster of its own', () =>
  withScript(STORY, async (screen, home) => {
    chooseOwn(screen);
    screen.press('enter');
    assert.is(screen.state.mode.kind, 'panels', 'a second Enter opens no window');
    for (const text of ['The plan.', 'First.']) {
      await waitsAt(screen, text);
      screen.press('enter');
    }
    await waitsAt(screen, 'Second.');
    screen.press('left');
    assert.match(screen.text(), /PAST[\s\S]*│ First\. /);
    screen.press('right');
    await waitsAt(screen, 'Second.');
    screen.press('page-down');
    await screen.shows(/own.chaos: done[\s\S]*│ The moral\. /);
    assert.match(pageOfSession(screen.moments, screen.state), 'The plan.');
    screen.press('enter');
    await screen.until('the own cluster', () => screen.state.facts.isGuest !== true);
    assert.is(screen.state.lesson, null);
    assert.is((await home.execute('get a')).text, '(nil)');
  }));

test('a fault starts the replay, the next caption waits for it, and no panel gives the script away', () =>
  withScript(
    ['nodes 3', 'let old = leader', 'say "n$old dies."', 'kill $old', 'wait until leader', 'say "Elected."'],
    async screen => {
      chooseOwn(screen);
      await waitsAt(screen, String.raw`n\d dies\.`);
      const first = await screen.shows(/raftkv .*★ n\d/);
      assert.match(first, `│ n${screen.state.status?.leader} dies.`);
      assert.not.match(first, /Session|Elected|kill/);
      screen.press('enter');
      await screen.shows(/PAST .*\d+s ago[\s\S]*Slow replay/);
      screen.press('P');
      const frames = [screen.text()];
      for (; screen.state.cursor?.isPlaying === false; screen.press('right')) frames.push(screen.text());
      assert.match(frames.join(), 'votes of a majority');
      for (const frame of frames) assert.match(frame, /PAST[\s\S]*│ n\d dies\./);
      await waitsAt(screen, 'Elected.');
      screen.press('left');
      assert.match(screen.text(), /paused[\s\S]*heartbeat/);
      screen.press('enter');
      await waitsAt(screen, 'Elected.');
      screen.press('enter');
      await screen.shows(/own.chaos: done/);
    },
  ));

test('a replay shows neither a node nor a partition that came after its election', () =>
  withScript(
    [
      'nodes 3',
      'say "First."',
      'transfer follower',
      'wait until converged',
      'add 3',
      'wait until node 3 is follower',
      'partition 0 | 1 | 2 | 3',
      'say "Split."',
    ],
    async screen => {
      chooseOwn(screen);
      await waitsAt(screen, 'First.');
      screen.press('enter');
      await screen.shows(/Slow replay/);
      screen.press('P');
      assert.not.match(screen.text(), /╭|n3 (?:unknown|follower)/);
      screen.press('enter');
      assert.match(await waitsAt(screen, 'Split.'), '╭');
    },
  ));

test('after a script with captions has ended, the Keys panel has room for its keys', () =>
  withScript(['# The plan.', 'put apple 1', '# Two.', 'put pear 2'], async screen => {
    screen.run('run own.chaos');
    await screen.shows(/│ apple +1[\s\S]*│ pear +2[\s\S]*own.chaos: done[\s\S]*│ Two\./);
  }));

test('reading lets no key expire and keeps the speed, and a say with at is a caption', () =>
  withScript(
    ['nodes 1', 'set t 1 px 3000', 'speed 0.5', 'say "Read."', 'expect value of t is 1', 'at 2s say "Late."'],
    async screen => {
      chooseOwn(screen);
      await waitsAt(screen, 'Read.');
      await delay(3_200);
      screen.press('enter');
      await waitsAt(screen, 'Late.');
      screen.press('enter');
      await screen.until('the end', () => screen.state.lesson?.state === 'ended');
      assert.is(screen.state.script?.state, 'done', screen.text());
      await screen.until('the speed of the script', () => screen.state.status?.speed === 0.5);
    },
  ));

test('a loop waits only for a new text, and a failed script draws no conclusion', () =>
  withScript(
    ['nodes 1', '# Count.', 'repeat 3', 'incr n', 'end', 'expect value of n is 4', '# The moral.'],
    async screen => {
      chooseOwn(screen);
      await waitsAt(screen, 'Count.');
      screen.press('enter');
      assert.not.match(await screen.shows(/line 6: expected value of n is 4; seen: n is 3/), 'The moral');
    },
  ));

test('Escape ends a waiting script before its next command', () =>
  withScript(['# The plan.', 'nodes 1', 'put a 1'], async (screen, home) => {
    chooseOwn(screen);
    await waitsAt(screen, 'The plan.');
    screen.press('escape');
    await screen.until('the own cluster', () => screen.state.facts.isGuest !== true);
    assert.is(screen.state.script?.state, 'stopped');
    assert.is((await home.execute('get a')).text, '(nil)');
  }));

test('the menu lists a good script beside a huge, a binary and a broken file', () => {
  process.chdir(mkdtempSync(join(FOLDER, 'menu-')));
  try {
    writeFileSync('binary.chaos', Buffer.from([35, 32, 97, 0, 1, 2, 3, 200]));
    symlinkSync('circle.chaos', 'circle.chaos');
    writeFileSync('good.chaos', '# A lesson. More.\nput a 1\n');
    writeFileSync('huge.chaos', '# no end\n'.repeat(20_000));
    const [binary, circle, good, huge] = ownPlays().map(({ about }) => about);
    assert.match(binary ?? '', 'expected text');
    assert.match(circle ?? '', 'symbolic links');
    assert.equal([good, huge], ['A lesson', '']);
  } finally {
    process.chdir(FOLDER);
  }
});

test('a lesson does not wait while a blocking call can time out, but waits for one that cannot', () =>
  withScript(
    [
      'nodes 1',
      'as ann start blpop endless 0',
      'say "Before."',
      'as bob start blpop jobs 30',
      'say "During."',
      'rpush jobs x',
      'expect reply of bob contains x within 10s',
      'say "After."',
    ],
    async screen => {
      chooseOwn(screen);
      await waitsAt(screen, 'Before.');
      screen.press('enter');
      await waitsAt(screen, 'After.');
    },
  ));

test.run();
