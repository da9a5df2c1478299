/**
 * Plays seeded random keys, pastes, faults and restarts of the server against a real cluster. After each step, the screen agrees with
 * the cluster or says that it does not know, and `P` still stops and continues time.
 *
 * @module
 */

import { setTimeout as delay } from 'node:timers/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../src/base/random.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { standsStill } from '../../src/explain/view/status-facts.ts';
import { type Cluster, startCluster } from '../../src/index.ts';
import { KeySources } from '../../tui/activities/key-sources.ts';
import { StoreBrowser } from '../../tui/activities/store-browser.ts';
import { CHAOS_LANGUAGE } from '../../tui/prompt/chaos-language.ts';
import { RunningCommands } from '../../tui/session/running-commands.ts';
import { update } from '../../tui/session/update.ts';
import { isOverview } from '../../tui/state/overview.ts';
import type { SessionEvent } from '../../tui/state/session-event.ts';
import type { State } from '../../tui/state/state.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { testSeed } from '../helpers/test-seed.ts';
import { stateWith } from './fixtures.ts';
import { assertFits, screenLines } from './screen-lines.ts';

const test = suite('random session');
const SEED = testSeed(7);
const STEPS = 60;
const KEYS = [...'xrpiIKHuVCjk12357zy?', 'tab', 'enter', 'escape'];
const PASTES = [
  'set a 1\nset b 2\n',
  'incr n\ndel a\n',
  'wait 10m\nset late 1\n',
  'random drop,pause every 1s for 10m\n',
  'revive all\nheal\n',
  'nonsense\n',
];
const FAULTS = ['kill random', 'isolate random', 'revive all', 'heal', 'put a outside'];

async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  for (const endMs = performance.now() + HANG_MS; !(await holds()); await delay(10)) {
    if (performance.now() > endMs) throw new Error(`waited for ${what}`);
  }
}

/** The state and the commands of the program, without a terminal. */
class Session {
  state: State = { ...stateWith([]), view: 'overview' };
  cluster: Cluster;
  readonly replies = new Map<string, string>();
  readonly #commands = new RunningCommands({
    opening: () => Promise.resolve(this.cluster),
    report: report => {
      if (report.kind === 'answer') this.replies.set(report.line, report.result.text);
      this.happen(report);
    },
    pauseLoad: async () => () => {},
  });

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  happen(event: SessionEvent): void {
    const { state, effects } = update(this.state, event, CHAOS_LANGUAGE);
    this.state = state;
    for (const effect of effects) {
      if (effect.kind === 'execute') this.#commands.add(effect.id, effect.line, effect.follows === true);
      if (effect.kind === 'cancel') for (const id of effect.ids) this.#commands.cancel(id);
    }
  }

  press(name: string): void {
    this.happen({
      kind: 'input',
      event: { kind: 'key', name, text: name.length === 1 ? name : '' },
      nowMs: Date.now(),
    });
    this.happen({ kind: 'typing-paused', nowMs: Date.now() });
  }

  paste(text: string): void {
    this.happen({ kind: 'input', event: { kind: 'paste', text }, nowMs: Date.now() });
    this.happen({ kind: 'quiet' });
  }

  async hear(): Promise<ClusterStatus> {
    const status = await this.cluster.status();
    this.happen({ kind: 'status', status });
    return status;
  }

  async readKeys(): Promise<void> {
    const status = await this.hear();
    const { followedKey: followed, replicas: before } = this.state;
    const browser = new StoreBrowser(new KeySources(this.cluster, {}));
    const changed = await browser.look({ status, followed, selected: null, before, isCompared: true });
    this.happen({ kind: 'activity', changed });
  }

  async cancelAll(): Promise<void> {
    this.paste('cancel all\n');
    await until('the end of all jobs', () => this.state.jobs.length === 0);
  }

  screen(): string {
    const lines = screenLines(this.state, CHAOS_LANGUAGE);
    assertFits(lines, this.state.columns);
    return lines.join('\n');
  }

  /** If every living node is paused, the cluster already stands still, and P resumes the nodes. `random` may pause one again. */
  async resumePausedNodes(heard: ClusterStatus): Promise<void> {
    for (let status = heard; standsStill(status); status = await this.hear()) {
      this.replies.delete('resume all');
      this.press('P');
      await until('the nodes to resume after P', () => this.replies.has('resume all'));
      while (this.state.mode.kind !== 'panels') this.press('escape');
    }
  }

  /** Presses P, and waits until the cluster has this speed. */
  async toggleTime(speed: number): Promise<void> {
    this.press('P');
    await until(`speed ${speed} after P`, async () => (await this.hear()).speed === speed);
  }
}

function assertAgrees(session: Session, { leader, nodes }: ClusterStatus): void {
  const screen = session.screen();
  const [header = ''] = screen.split('\n');
  const [, winner] = /n(\d+) just elected/.exec(header) ?? [];
  if (leader !== null) assert.match(header, `★ n${leader}`, screen);
  else if (winner === undefined) assert.match(header, 'NO LEADER', screen);
  else assert.is(nodes[Number(winner)]?.raft?.role, 'leader', screen);
  if (isOverview(session.state) && !session.state.zoomed) {
    for (const { node, state } of nodes)
      assert.is(new RegExp(`✖ ?n${node}`).test(screen), state === 'down', screen);
  }
  const times = session.state.events.lines.map(({ atMs }) => atMs);
  assert.equal(
    times,
    times.toSorted((one, other) => one - other),
    'the events are in order',
  );
}

/** With time stopped, compares each value that the screen calls known with the node's own data. */
async function assertKeysAgree(session: Session): Promise<void> {
  await until('the values of the nodes on the screen', async () => {
    await session.readKeys();
    const { keys = [], isRead = [] } = session.state.replicas ?? {};
    const checks = keys.flatMap(({ key, values }) =>
      values.map(async (value, node) => {
        const own = isRead[node] ? await session.cluster.execute(`debug value:${key} ${node}`) : null;
        return own === null || (own.kind === 'done' && own.data === (value?.preview ?? null));
      }),
    );
    return (await Promise.all(checks)).every(Boolean);
  });
}

const start = (gateway: boolean): Promise<Cluster> => startCluster({ nodes: 3, gateway, seed: SEED });

async function restart(session: Session): Promise<void> {
  await session.cancelAll();
  await session.cluster.stop();
  session.happen({ kind: 'phase', phase: { kind: 'silent', seconds: 3 } });
  assert.match(session.screen(), 'NO ANSWER');
  session.cluster = await start(false);
  const { events, startedAtMs } = await session.hear();
  const later = session.state.events.lines.filter(({ atMs }) => atMs >= startedAtMs);
  assert.ok(
    later.some(({ kind }) => kind === 'alarm'),
    'the restart is an event',
  );
  assert.is(
    later.filter(({ kind }) => kind === 'leader').length,
    events.filter(({ kind }) => kind === 'leader').length,
  );
}

test(`the screen agrees with the cluster, and P responds, after each random step (seed ${SEED})`, async () => {
  const random = new Random(SEED);
  const any = (items: readonly string[]): string => items[random.below(items.length)] ?? '';
  const session = new Session(await start(false));
  try {
    await session.hear();
    for (let step = 1; step <= STEPS; step++) {
      const choice = random.below(10);
      if (step % 40 === 0) await restart(session);
      else if (choice < 5) session.press(any(KEYS));
      else if (choice < 8) session.paste(any(PASTES));
      else await session.cluster.execute(any(FAULTS));
      if (session.state.mode.kind !== 'panels')
        session.press(session.state.mode.kind === 'confirm' ? any(['y', 'n']) : 'escape');
      const status = await session.hear();
      // A long reply may have opened a window.
      while (session.state.mode.kind !== 'panels') session.press('escape');
      assertAgrees(session, status);
      await session.resumePausedNodes(status);
      await session.toggleTime(0);
      await assertKeysAgree(session);
      while (session.state.mode.kind !== 'panels') session.press('escape');
      await session.toggleTime(1);
    }
    await session.cancelAll();
  } finally {
    await session.cluster.stop();
  }
});

test('P resumes the only living node, and then stops time', async () => {
  const session = new Session(await start(false));
  try {
    for (const line of ['kill 0,1', 'pause 2']) await session.cluster.execute(line);
    await session.resumePausedNodes(await session.hear());
    assert.is((await session.hear()).nodes[2]?.state, 'up');
    await session.toggleTime(0);
  } finally {
    await session.cluster.stop();
  }
});

test('a typed write can be stepped message by message, and a cancelled job removes its fault', async () => {
  const session = new Session(await start(false));
  try {
    await session.hear();
    await session.toggleTime(0);
    session.paste('set a 1\n');
    for (let steps = 0; steps < 200 && !session.replies.has('set a 1'); steps++) {
      session.replies.delete('step');
      session.press('.');
      await until('the step', () => session.replies.has('step'));
    }
    assert.is(session.replies.get('set a 1'), 'OK');
    await session.toggleTime(1);
    const isFaulty = async (): Promise<boolean> =>
      (await session.hear()).links.some(({ faults }) => faults.delayMs > 0);
    session.paste('random delay every 10m for 10m\nset later 1\n');
    await until('the fault', isFaulty);
    session.paste('ping\n');
    await until('a reply beside the job', () => session.replies.get('ping') === 'PONG');
    session.paste('cancel 1\n');
    await until('the end of the job and of the line after it', () => session.state.jobs.length === 0);
    assert.not.ok(await isFaulty());
    assert.is((await session.cluster.command(['EXISTS', 'later'])).text, '(integer) 0');
  } finally {
    await session.cluster.stop();
  }
});

test('a test runs under the faults that it finds, names them, and leaves them as they were', async () => {
  const session = new Session(await startCluster({ nodes: 5, seed: SEED }));
  try {
    const dead = (((await session.hear()).leader ?? 0) + 1) % 5;
    for (const line of ['edit 3 4 0.2', 'delay * * 1ms', `kill ${dead}`]) await session.cluster.execute(line);
    const faultsOf = ({ nodes, links }: ClusterStatus) => [
      nodes.map(({ state }) => state),
      links.map(({ faults }) => faults),
    ];
    const before = faultsOf(await session.hear());
    const line = 'test dynamic --seconds 4 --rate 200 --faults-every 1000 --timeout 20000 --seed 1';
    session.paste(`${line}\n`);
    await until('progress', () => /\d+ ok/.test(session.state.jobs[0]?.progress ?? ''));
    while (!session.replies.has(line)) await delay(50);
    const reply = session.replies.get(line) ?? '';
    assert.match(reply, /^PASS/, reply);
    for (const fault of ['edit 3 4 0.2', 'delay * * 1ms', `kill ${dead}`])
      assert.match(reply.replace(/\n +/g, ' '), fault);
    assert.equal(faultsOf(await session.hear()), before);
  } finally {
    await session.cluster.stop();
  }
});

test.run();
