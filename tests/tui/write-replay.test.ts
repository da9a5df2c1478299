/** Compares the reason that the replay of a write gives with the leader's own state, for each kind of link fault in both directions. */
import '../helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../src/index.ts';
import { replayMomentOf } from '../../tui/state/replay-moment.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';
import { LiveScreen } from './live-screen.ts';
import { ringWords, screenLines } from './screen-lines.ts';

/** The leader stays in office while the write waits. */
const PATIENT = { electionTimeoutMinMs: 6_000, electionTimeoutMaxMs: 7_000, rpcTimeoutMs: 20_000 };

/** Types a write after the faults, and returns the frame of the first sentence that matches. */
async function replayed(cluster: Cluster, faults: readonly string[], sentence: RegExp): Promise<string> {
  await using screen = new LiveScreen(cluster, 80, 24);
  await cluster.execute('wait until converged');
  await screen.shows(/writable[\s\S]*The store is empty/);
  for (const fault of faults) assert.is((await cluster.execute(fault)).kind, 'done', fault);
  screen.run('set a 1');
  const said = new Set<string>();
  for (let look = 0; look < 300; look++) {
    await sleep(100);
    screen.tick();
    const text = replayMomentOf(screen.state)?.text ?? '';
    if (sentence.test(text)) return ringWords(screen.text());
    said.add(text);
  }
  return assert.unreachable([...said].join('\n')) as never;
}

const inBothDirections = (fault: string, rest = ''): readonly string[] => [
  `${fault} leader * ${rest}`,
  `${fault} * leader ${rest}`,
];

const BLOCKING = [
  ...inBothDirections('cut'),
  ...inBothDirections('loss', '1'),
  ...inBothDirections('clog'),
  ...inBothDirections('delay', '5s'),
  'filter leader * AppendEntries',
  'filter * leader AppendEntriesReply',
];

for (const fault of BLOCKING)
  test(`after ${fault}, the write waits because the leader has heard no replies`, () =>
    withVirtualCluster({ nodes: 3, config: PATIENT }, async cluster => {
      const ring = await replayed(cluster, [fault], /needed|committed/);
      const { leader, nodes } = await cluster.status();
      const { lastIndex = 0, commit = 0, progress = [] } = nodes[leader ?? -1]?.raft ?? {};
      const known = progress.filter(({ node, match }) => node !== leader && match >= lastIndex).length + 1;
      assert.ok(commit < lastIndex);
      assert.match(
        ring,
        `The leader n${leader} has heard no replies, so it knows of only ${known} of 2 needed copies of entry ${lastIndex}.`,
      );
    }));

for (const fault of [...inBothDirections('duplicate', '1'), ...inBothDirections('reorder', '1')])
  test(`after ${fault}, a majority commits the write`, () =>
    withVirtualCluster({ nodes: 3, config: PATIENT }, async cluster => {
      const ring = await replayed(cluster, [fault], /needed|committed/);
      assert.match(ring, `has acknowledged entry ${(await cluster.status()).commit}, so it is committed.`);
    }));

test('the count is that of the acknowledgements that the leader has, although all logs have the entry', () =>
  withVirtualCluster({ nodes: 5, config: PATIENT }, async cluster => {
    const heard = (await cluster.status()).leader === 0 ? 1 : 0;
    const faults = ['filter * leader AppendEntriesReply', `filter ${heard} leader AppendEntriesReply off`];
    assert.match(
      await replayed(cluster, faults, /needed|committed/),
      `n${heard} has acknowledged entry 2, but the leader knows of only 2 of 3 needed copies.`,
    );
  }));

test('the next leader commits the write with an entry of its own term, and not by counting copies', () =>
  withVirtualCluster({ nodes: 5, config: { rpcTimeoutMs: 20_000 } }, async cluster => {
    assert.match(
      await replayed(cluster, ['cut * leader'], /commit(?:ted|s)/),
      /entry 3 of term \d, the leader's own term\. This commits entry 3, and with it the older entry 2\./,
    );
  }));

test('at 80×24, the key 3 gives the steps more room', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    const screen = new LiveScreen(cluster, 80, 24);
    try {
      await screen.shows(/writable/);
      screen.press('P');
      screen.run('set a 1');
      await screen.shows(/has appended/);
      for (let press = 0; press < 10; press++) screen.press('.');
      await screen.shows(/That was the last step/);
      screen.press('3');
      assert.match(screen.text(), /has appended[\s\S]*stored by a majority[\s\S]*committed[\s\S]*answered/);
    } finally {
      await screen.close();
    }
  }));

test('the ring shows the new value only from the stage that applies it', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    await using screen = new LiveScreen(cluster, 120, 36);
    for (const line of ['wait until converged', 'put a before']) await cluster.execute(line);
    await screen.shows(/a .*before/);
    await screen.reply('set a after');
    const stages = new Set<string>();
    for (; screen.state.write !== null; await sleep(100)) {
      const { stage } = screen.state.write;
      const ring = ringWords(screen.text());
      if (stage === screen.state.write?.stage) stages.add(`${stage} ${ring.match(/after/g)?.length ?? 0}`);
    }
    assert.equal(
      [...stages].filter(one => !one.startsWith('request')),
      ['append 0', 'acknowledge 0', 'apply 3'],
    );
  }));

test('the ring keeps the old value if the new values arrive before the record of the commit', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    await using screen = new LiveScreen(cluster, 120, 36);
    for (const line of ['wait until converged', 'put a before']) await cluster.execute(line);
    await screen.shows(/a .*before/);
    await screen.reply('set a after');
    await screen.shows(/has appended[\s\S]*a .*after +after +after/);
    const following = structuredClone(screen.state.following);
    Object.assign(following?.record?.write ?? {}, { isCommitted: false, appliedBy: [] });
    assert.not.match(ringWords(screenLines({ ...screen.state, following }).join('\n')), 'after');
  }));

test.run();
