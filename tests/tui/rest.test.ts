/** Tests that an unused screen rests, stays true, and wakes. */
import '../helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../src/base/client/index.ts';
import type { Cluster } from '../../src/index.ts';
import { LiveLoad } from '../../tui/activities/live/live-load.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';
import { LiveScreen } from './live-screen.ts';

const PAST_A_MINUTE_MS = 63_000;

/** Runs the built-in load beside the screen. Virtual time has no threads, so the screen cannot start that load itself. */
const withScreen = (use: (screen: LiveScreen, cluster: Cluster, load: LiveLoad) => Promise<void>) =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    const screen = new LiveScreen(cluster, 100, 30);
    const load = new LiveLoad({
      nodes: (await cluster.status()).nodes.map(({ host, port }) => ({ host, port })),
      access: {},
      rate: 4,
      prefix: '~live:test',
      isNumeric: false,
      isApart: true,
      before: null,
      begun: () => {},
      report: () => {},
      isChangedByOthers: async () => false,
    });
    const ended = load.run();
    try {
      await use(screen, cluster, load);
    } finally {
      load.stop();
      await ended;
      await screen.close();
    }
  });

test('a key, an event and a single call each end the rest, but the built-in load and status requests do not', () =>
  withScreen(async (screen, cluster) => {
    const { host = '', port = 0 } = (await cluster.status()).nodes[1] ?? {};
    const client = await connect({ host, port, timeoutMs: 5_000 });
    const uses = {
      key: async () => screen.press('down'),
      read: () => client.command(['GET', 'a']),
      ping: () => client.command(['PING']),
      'call of the command language': () => client.command(['CHAOS', 'get', 'a']),
      event: () => cluster.kill(2),
    };
    for (const [name, use] of Object.entries(uses)) {
      await sleep(55_000);
      assert.not(screen.state.isResting, `too early before the ${name}`);
      await client.command(['RAFT', 'STATUS']);
      await sleep(8_000);
      assert.match(screen.text(), 'resting');
      await use();
      await sleep(600);
      assert.not(screen.state.isResting, name);
    }
    client.close();
  }));

test('a resting screen has no gap in its charts, and removes a key that expires', () =>
  withScreen(async (screen, cluster, load) => {
    await cluster.command(['SET', 'session', 'ada', 'EX', '73']);
    await sleep(PAST_A_MINUTE_MS);
    load.setPace('seldom');
    assert.match(screen.text(), /resting.*session/s);
    await sleep(12_000);
    assert.not.match(screen.text(), 'session');
    const { isResting, phase, samples } = screen.state;
    assert.equal([isResting, phase.kind, samples.filter(one => one.isUnknown)], [true, 'running', []]);
  }));

test('the screen does not rest while a command runs', () =>
  withScreen(async screen => {
    screen.run('wait 70s');
    await sleep(PAST_A_MINUTE_MS);
    assert.not(screen.state.isResting);
    await screen.untilAnswered();
  }));

test('the slowed load still calls, resumes at once, and does not make up for missed calls', () =>
  withScreen(async (_screen, cluster, load) => {
    const total = async (): Promise<number> =>
      (await cluster.status()).nodes.reduce((sum, { reads, writes }) => sum + reads + writes, 0);
    const callsIn = async (ms: number): Promise<number> => {
      const before = await total();
      await sleep(ms);
      return (await total()) - before;
    };
    const full = await callsIn(19_000);
    load.setPace('seldom');
    const seldom = await callsIn(19_000);
    assert.ok(seldom > 0 && seldom < full / 4, `${seldom} of ${full} calls`);
    load.setPace('full');
    const resumed = await callsIn(500);
    assert.ok(resumed >= 4 && resumed < 10, `${resumed} calls`);
  }));

test.run();
