/** What the overview and its menu must show at the usual sizes. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { NOW_MS, statusOf } from './fixtures.ts';
import { User, type UserOptions } from './user.ts';

const viewer = (options: UserOptions = {}): User => new User(options, { view: 'overview' });

test('the menu fits 80×24, has figure 8 once, and has the example scripts one level below', () => {
  const user = viewer().press('T');
  const menu = user.screen();
  assert.not.match(menu, /more lines|leader-in-minority/);
  assert.is(menu.split('\n').filter(row => /figure.8/i.test(row)).length, 1, menu);
  assert.match(user.press('end', 'enter').screen(), /Example scripts[\s\S]*▶/);
  assert.match(user.press('escape').screen(), /▶ \d+ example scripts/);
  const [effect] = user.press('enter', 'enter').effects();
  assert.is(effect?.kind === 'local' && effect.command.kind, 'run');
});

test('the nodes keep their places when the leader changes', () => {
  for (const size of [
    { columns: 80, rows: 24 },
    { columns: 160, rows: 45 },
  ])
    for (const nodes of [3, 5, 10]) {
      const rowsOf = (leader: number) => {
        const rows = viewer({ ...size, nodes, leader })
          .rows()
          .slice(2)
          .map(row => row.slice(0, row.indexOf('┃', 1)));
        return Array.from({ length: nodes }, (_, node) => rows.findIndex(row => row.includes(`n${node}`)));
      };
      assert.equal(rowsOf(0), rowsOf(2), `${nodes} nodes at ${size.columns}`);
    }
});

test('a large overview has the boxed log', () => {
  for (const nodes of [3, 5])
    assert.match(viewer({ columns: 160, rows: 45, nodes }).screen(), /n1 +● +(│\d│){5}/);
});

test('in slow time, a small overview shows the election timers', () => {
  for (const nodes of [3, 5, 10])
    assert.match(
      viewer()
        .learns({ kind: 'status', status: { ...statusOf({ nodes }), speed: 0.1 } })
        .screen(),
      /[▰▱]{3}/,
      `${nodes} nodes`,
    );
});

test('the counts of a link begin anew with its loss', () => {
  const withLink = (drop: number, sent: number, dropped: number): ClusterStatus => {
    const status = statusOf({ atMs: NOW_MS + sent, drops: [[0, 1, drop]] });
    return {
      ...status,
      links: status.links.map(link => ({ ...link, counters: { ...link.counters, sent, dropped } })),
    };
  };
  const user = viewer({ columns: 160, rows: 45 });
  for (const status of [
    withLink(1, 10, 0),
    withLink(1, 70, 60),
    withLink(0.3, 74, 64),
    withLink(0.3, 84, 67),
  ])
    user.learns({ kind: 'status', status });
  assert.match(user.screen(), 'loss .3, 3 lost, 10 sent');
});

test('the offer to show a running cluster is no failure', () => {
  const mode = { kind: 'offer', question: 'Show it?', address: 'localhost:5001' } as const;
  const [header = ''] = new User(
    {},
    { status: null, phase: { kind: 'failed', reason: 'taken' }, mode },
  ).rows();
  assert.match(header, /a cluster runs at localhost:5001 +not connected/);
});

test.run();
