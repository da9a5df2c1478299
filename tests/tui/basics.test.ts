/** What a new user tries first: Redis commands, the help, losing the quorum, and the questions of the tour. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { committedBy, timesLines } from '../../src/cluster/chaos/call-life.ts';
import { helpText } from '../../src/cluster/chaos/language/help.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { replyOnScreen } from '../../src/explain/texts/reply-on-screen.ts';
import { SCENES } from '../../src/explain/tour/scenes.ts';
import { Stage } from '../../src/explain/tour/stage.ts';
import type { TourView } from '../../src/explain/view/activity-views.ts';
import { NOTHING_CHECKED } from '../../src/explain/view/activity-views.ts';
import { startCluster } from '../../src/index.ts';
import { layoutFor } from '../../tui/layout/screen-layout.ts';
import { executeWithFiles } from '../../tui/prompt/local-files.ts';
import { changeOf } from '../../tui/state/command-changes.ts';
import { inCommandLanguage } from '../../tui/state/prompt/redis-lines.ts';
import { STABLE_ELECTIONS } from '../helpers/stable-elections.ts';
import { User, type UserOptions } from './user.ts';

const run = (user: User, line: string): User => user.press(':').type(line).press('enter');

test('a line is a Redis command unless the command language has that name and accepts it', () => {
  for (const line of ['set a 1', 'LPUSH jobs a', 'del a b', 'SCAN 0', 'scan 0', 'scan 17 match a*', 'ping'])
    assert.is(inCommandLanguage(line), `redis ${line}`);
  for (const line of [
    'get a',
    'GET a',
    'del a',
    'scan',
    'scan "0"',
    'scan 0a',
    'wait 1s',
    'wait long',
    'kil 1',
    'debug all',
    '',
  ])
    assert.is(inCommandLanguage(line), line);
  assert.is(inCommandLanguage('n2> GET a'), 'via 2 redis GET a');
  assert.is(changeOf('LRANGE jobs 0 -1'), 'nothing');
  for (const line of ['set a 1', 'n1> LPOP jobs', 'CHAOS kill 1', 'via 1 redis DEL a'])
    assert.is.not(changeOf(line), 'nothing');
});

test('the screen never shows the password of a login, and the command keeps it', () => {
  const user = new User().press(':').type('auth ann zq7-typed');
  assert.match(user.screen(), ': auth *** *********');
  assert.not.match(user.press('enter').screen(), 'zq7');
  assert.equal(user.sent(), ['auth ann zq7-typed']);
  assert.not.match(user.press(':').type('au').screen(), 'zq7');
  assert.not.match(user.press('up').screen(), 'zq7');
  assert.not.match(user.press('ctrl-r').type('a').screen(), 'zq7');
});

test('Redis commands run on a cluster, and a revived leader is never reported in its old role', async () => {
  await using cluster = await startCluster({
    nodes: 3,
    config: { ...STABLE_ELECTIONS, rpcTimeoutMs: 20_000 },
  });
  const execute = executeWithFiles(cluster, 'tui');
  const text = async (line: string): Promise<string> => (await execute(line)).text;
  assert.is(await text('RPUSH jobs "a b" c'), '(integer) 2');
  assert.is(await text('n1> lrange jobs 0 -1'), '1) "a b"\n2) "c"');
  assert.is(await text('ping'), 'PONG');
  assert.match(await text('set a'), /wrong number of arguments/);
  assert.match(await text('MULTI'), 'begin the line with `as NAME`');
  const { leader, term } = await cluster.waitFor(status => status.leader !== null);
  assert.equal(await execute(`kill ${leader}`), {
    kind: 'done',
    text: `killed: ${leader}`,
    data: { done: 'killed', line: `kill ${leader}`, groups: [[leader]] },
  });
  let isRevived = false;
  const revived = execute(`revive ${leader}`).then(() => {
    isRevived = true;
  });
  for (let isLast = false; !isLast;) {
    isLast = isRevived;
    const { state, raft } = (await cluster.status()).nodes[leader ?? 0] ?? {};
    assert.not.ok(state !== 'down' && raft?.role === 'leader' && raft.term === term, state);
  }
  await revived;
});

test('the help opens one page with the main keys; tab shows the rest', () => {
  for (const panel of ['1', '2', '3']) {
    const user = new User().press(panel, '?');
    assert.match(user.screen(), /K kill the leader +T tour +q quit/);
    assert.not.match(user.screen(), 'more line');
    assert.match(user.press('tab').screen(), /\d{3} more lines/);
  }
  assert.match(new User({ rows: 70 }).press('?').type('matrix').screen(), 'edit FROM TO P');
});

test('an empty command line offers commands, and a long error is wrapped until the next key', () => {
  assert.match(new User().press(':').screen(), /set KEY VALUE.*kill leader/);
  const user = run(new User(), 'kill 1').answered({
    kind: 'failed',
    code: 'refused',
    text: `${'why '.repeat(40)}the-end`,
  });
  // Events shows its newest line whole, too.
  const belowPanels = (): string => user.screen().replace(/^[│┃].*/gm, '');
  assert.match(belowPanels(), 'the-end');
  user.press('j');
  assert.not.match(belowPanels(), 'the-end');
});

test('without a quorum, the hint names the remedy instead of an election', () => {
  const check = { ...NOTHING_CHECKED, rate: 20, isApart: true, problem: '', checked: 212, windows: 9 };
  const screen = (options: UserOptions): string =>
    new User({ nodes: 3, leader: null, ...options }).during({ check }).screen();
  assert.match(screen({ down: [0] }), 'waiting for a leader');
  assert.match(screen({ down: [0, 1] }), ':revive all');
  assert.match(screen({ paused: [0, 1] }), ':resume all');
  assert.match(
    screen({
      drops: [
        [0, 1, 1],
        [1, 2, 1],
        [2, 0, 1],
      ],
    }),
    'H heals all links',
  );
});

test('no panel moves sideways or goes away when the welcome text is hidden or the live check begins', () => {
  const check = { ...NOTHING_CHECKED, rate: 20, isApart: true, problem: '' };
  const arrangement = ({ state }: User): unknown => {
    const layout = layoutFor(state);
    if (layout.kind === 'too-small') return assert.unreachable();
    return layout.bands.flatMap(band =>
      band.kind === 'panels' ? [band.panels.map(({ panel, width }) => [panel, width])] : [],
    );
  };
  for (const nodes of [3, 5, 10])
    for (const columns of [80, 100, 120, 140, 200])
      for (let rows = 28; rows <= 60; rows++) {
        const user = new User({ nodes, columns, rows }, { welcome: true });
        const first = arrangement(user);
        const size = `${nodes} nodes, ${columns}x${rows}`;
        assert.equal(arrangement(user.press('escape')), first, size);
        assert.is(user.state.welcome, false);
        assert.equal(arrangement(user.during({ check })), first, size);
      }
});

test('a check without operations is called wrong, and killed nodes have the names of the table', () => {
  const user = new User().during({ check: { ...NOTHING_CHECKED, rate: 20, isApart: true, problem: '' } });
  assert.match(user.screen(), 'nothing checked yet');
  assert.not.match(user.screen(), 'operations, 0 lost');
  run(user, 'kill 0,3').answered({
    kind: 'done',
    text: 'killed: 0,3',
    data: { done: 'killed', line: 'kill 0,3', groups: [[0, 3]] },
  });
  assert.match(user.screen(), '✓ killed n0, n3');
});

test('the replies of other faults name their nodes in the same way', async () => {
  await using cluster = await startCluster({ nodes: 3, threads: 'one' });
  const shown = async (line: string): Promise<string> => replyOnScreen(await cluster.execute(line));
  assert.is(await shown('isolate n2'), 'isolated n2');
  assert.is(await shown('partition 0,1 | 2'), 'partitioned n0, n1 | n2');
  assert.is(await shown('restart 1'), 'restarted n1');
});

test('at 80 columns, the hint, the list of commands and a syntax error are complete', () => {
  const check = { ...NOTHING_CHECKED, rate: 20, isApart: true, problem: '', checked: 123_456, windows: 9 };
  const user = new User({ nodes: 3, leader: null, down: [0, 1], columns: 80 }).during({ check });
  user.state = { ...user.state, leadersKilled: 12 };
  assert.match(user.screen(), '0 lost   :revive all brings the nodes back');
  assert.not.match(run(user, 'help').answered({ kind: 'done', text: helpText() }).screen(), '… ┃');
  const reason = 'expected a command, found fly';
  run(user.press('escape'), 'fly').answered({
    kind: 'invalid',
    text: `Invalid operation: ${reason}`,
    reason,
  });
  assert.match(user.screen(), /found fly *\n/);
});

test('the header denies a quorum only if no majority is connected, and counts the connected nodes', () => {
  const header = (down: readonly number[]): string => {
    const user = new User({ nodes: 5, leader: null, down });
    const status = user.state.status as ClusterStatus;
    const links = status.links.map(link => ({
      ...link,
      faults: { ...link.faults, filtered: ['PreVote' as const] },
    }));
    user.state = { ...user.state, status: { ...status, links } };
    return user.rows()[0] ?? '';
  };
  assert.match(header([0]), '4/5 up, messages filtered');
  assert.match(header([0, 1, 2]), 'NO QUORUM: 2 reachable, 3 needed');
});

test('a loss is typed as it is written', () => {
  assert.equal(new User().press('2', '.').type('0.6').press('enter').sent(), ['edit 0 1 0.6']);
  for (const loss of ['0.6', '0.1', '0.05'])
    assert.equal(new User().press('2').type(loss).press('enter').sent(), [`edit 0 1 ${loss}`]);
});

test('L lists the calls of the user first, and their commit is never later than their reply', () => {
  const user = run(new User(), 'set a 1').answered({
    kind: 'done',
    text: 'OK',
    data: { index: 7, elapsedMs: 3 },
    fate: {
      id: '1',
      origin: 0,
      outcome: { kind: 'committed', entry: { index: 7, term: 1 } },
      copies: [],
      silent: [],
    },
  });
  run(user, 'heal').answered({ kind: 'done', text: 'healed' });
  assert.match(user.press('L').screen(), /command.*\n.* you .* done +set a 1.*\n.*reading/);
  user.effects();
  const [effect] = user.press('enter').effects();
  if (effect?.kind !== 'read-life') throw new Error('the life of the write was not requested');
  const { sinceMs, repliedAtMs = null } = effect;
  const late = {
    index: 7,
    term: 1,
    leader: 0,
    stored: [{ node: 0, atMs: sinceMs + 90 }],
    committedAtMs: sinceMs + 100,
  };
  assert.match(
    timesLines(committedBy(late, repliedAtMs), sinceMs).join(' '),
    /Committed by \S+ \(\+3 ms\).*reports, which come late/,
  );
});

test('Enter never answers a question, and a wrong answer gets no tick', () => {
  const tour: TourView = {
    scene: 1,
    scenes: 1,
    title: 'A',
    panel: 'nodes',
    step: 1,
    steps: 1,
    caption: 'Will it?',
    state: 'asking',
    outcome: '',
    auto: false,
  };
  const user = new User().during({ tour });
  assert.equal(
    user.press('enter', '1', '2').effects(),
    ['next', 'yes', 'no'].map(move => ({ kind: 'tour', move })),
  );
  user.during({
    tour: { ...tour, state: 'reading', guess: 'wrong', belief: 'it is so' },
  });
  assert.match(user.screen(), 'Wrong answer');
});

test('always saying yes or no gets half of the questions wrong', () => {
  const unused = (): never => assert.unreachable() as never;
  const stage = new Stage({ execute: unused, status: unused });
  const answers = SCENES.flatMap(scene => scene.play(stage)).flatMap(
    ({ question }) => question?.answer ?? [],
  );
  assert.ok(Math.abs(2 * answers.filter(Boolean).length - answers.length) <= 1, String(answers));
});

test.run();
