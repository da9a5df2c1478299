/** The overview draws live clusters, scripts and replays, and shows what the clients were told. */
import '../helpers/virtual/clock.ts';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseTrace } from '../../src/explain/replay/trace-events.ts';
import { ReplayPlayer } from '../../tui/activities/replay/recorded-cluster.ts';
import { Replay } from '../../tui/activities/replay/trace-replay.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';
import { LiveScreen } from './live-screen.ts';
import { User } from './user.ts';

const TABLE = /role +term/;

test('arrows select a node of the ring, and sort only the table', () => {
  const user = new User({}, { view: 'overview' }).press('right', 'right', 'left').press('o');
  assert.match(user.screen(), /▶● ?n1/);
  assert.match(user.press('V').press('right').screen(), 'by role');
  assert.not.match(user.press('V').screen(), TABLE);
});

test('V stores no view where it changes nothing', () => {
  assert.equal(new User({ columns: 60 }, { view: 'overview' }).press('V').effects(), []);
});

test('a running script has its steps below the ring, and an unknown outcome has its own mark', () => {
  const step = { line: 1, command: 'put a 1', depth: 0, runs: 1, elapsedMs: 1, answer: '' };
  const steps = [{ ...step, state: 'failed', isUnknown: true }] as const;
  const script = { name: 'a.chaos', steps, isPaused: false, state: 'running', elapsedMs: 1 } as const;
  const user = new User({}, { view: 'overview' }).during({ script });
  assert.match(user.screen(), /★n2[\s\S]*Session a.chaos[\s\S]*\? put a 1/);
  assert.match(user.press('V').screen(), TABLE);
});

test('a replay opens at its first leader, without keys, load or timers', () => {
  const lines = [
    ...[0, 1, 2].map(node => ({ t: node, node, ev: 'start' })),
    { t: 1e8, node: 1, ev: 'leader', term: 1 },
    { t: 2e8, node: 1, ev: 'crash' },
  ];
  const replay = new Replay(parseTrace(lines.map(line => JSON.stringify(line)).join('\n')));
  const user = new User({ columns: 120, rows: 40 }, { view: 'overview' });
  new ReplayPlayer(replay, event => user.learns(event)).show();
  assert.match(user.screen(), '★ n1 leader');
  assert.not.match(user.screen(), /Keys|Load|timer|\/s|removed/);
  assert.match(user.press('V').screen(), TABLE);
});

test('a typed call has one line from its start to its whole reply, above the prompt', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    await using screen = new LiveScreen(cluster, 80, 24);
    await screen.reply('filter leader * AppendEntries');
    screen.run('set greeting bye');
    await screen.shows(/client → n\d {2}set greeting bye {2}waiting for a majority/);
    const text = await screen.shows(/client → n\d {2}set greeting bye → \? outcome unknown/);
    assert.match(text.replace(/\s+/g, ' '), screen.replies.get('set greeting bye') ?? 'no reply');
    assert.not.match(text, /✗|waiting for/);
    assert.match(text, /\nPress : to begin a command$/);
  }));

test('a call has one line, however the user has quoted it, and however long it is', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    await using screen = new LiveScreen(cluster, 80, 24);
    for (const line of ['set a "b"', `set b '{"c": 1}'`, 'set  c  1', `set d ${'x'.repeat(300)}`]) {
      await screen.reply(line);
      await screen.shows(/client → n\d {2}set .* → ✓ OK, index/);
    }
    await screen.reply('as ann start blpop jobs 1');
    const text = await screen.shows(/you reply of ann[\s\S]*ann → n\d {2}blpop jobs 1 → ✓/);
    assert.not.match(text, 'reply of ann →');
  }));

test('a reply does not replace the line of another call with the same words', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    await using screen = new LiveScreen(cluster, 80, 24);
    await screen.reply('rpush jobs a');
    await screen.reply('typo rpush jobs a');
    await screen.shows(/client → n\d {2}rpush jobs a → ✓/);
    screen.run('blpop jobs 0\nblpop jobs 0');
    await screen.shows(/blpop jobs 0 → ✓.*\n.*blpop jobs 0 {2}waiting/);
  }));

test('the late reply to a change of the cluster does not replace the reply to a call', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    await using screen = new LiveScreen(cluster, 80, 24);
    await screen.reply('set a 1');
    await screen.reply('as ann get a');
    await screen.reply('as ann start transfer follower');
    await screen.shows(/ann → n\d {2}get a → ✓ "1"\n reply of ann → ✓ node \d leads/);
  }));

test('an invalid line shows its error, although it ends like an earlier call', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    await using screen = new LiveScreen(cluster, 120, 24);
    for (const [call, reply] of Object.entries({ 'rpush jobs a': '✓', 'incr jobs': '✗ .*WRONGTYPE' })) {
      await screen.reply(call);
      for (const line of [`start ${call}`, `try typo ${call}`, `typo ${call}`]) {
        await screen.reply(line);
        await screen.shows(new RegExp(`client → n\\d {2}${call} → ${reply}.*\n.*✗ .*column \\d`));
      }
    }
  }));

test.run();
