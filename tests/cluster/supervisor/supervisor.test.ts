/**
 * Tests that the supervisor restarts nodes according to its policy, with real threads.
 *
 * @module
 */

import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import type { NodeWorker } from '../../../src/cluster/supervisor/node-worker.ts';
import {
  DEFAULT_RESTART_POLICY,
  type RestartPolicy,
} from '../../../src/cluster/supervisor/restart-policy.ts';
import { type LifecycleEvent, Supervisor } from '../../../src/cluster/supervisor/supervisor.ts';
import { planted } from '../../helpers/planted.ts';
import { crash, exhaustHeap, startEcho, until } from '../echo-process.ts';
import type { EchoApi, EchoSignal, EchoSpec } from '../echo-worker.ts';

const supervision = suite('supervisor');

/** On a busy machine, a few restarts take longer than the usual period. */
const LONG_MS = 600_000;

interface Setup {
  readonly supervisor: Supervisor<NodeWorker<EchoApi, EchoSignal>>;
  readonly events: LifecycleEvent[];
  spec: EchoSpec;
}

function setUp(policy: Partial<RestartPolicy> = {}): Setup {
  const events: LifecycleEvent[] = [];
  const setup: Setup = {
    events,
    spec: {},
    supervisor: new Supervisor({
      launch: () => startEcho(setup.spec, 24).process,
      policy: { ...DEFAULT_RESTART_POLICY, delayMs: 5, periodMs: LONG_MS, ...policy },
      now: () => performance.now(),
      onEvent: (_, event) => events.push(event),
    }),
  };
  return setup;
}

const kinds = (events: readonly LifecycleEvent[]): readonly string[] => events.map(({ kind }) => kind);

supervision('kill leaves a node down, revive brings it back', async () => {
  const { supervisor, events } = setUp();
  await supervisor.start(0);
  assert.equal(supervisor.describe(0).state, 'up');
  await supervisor.kill(0);
  assert.equal(supervisor.describe(0).state, 'down');
  await assert.rejects(supervisor.kill(0), { code: 'node-down' });
  await supervisor.revive(0);
  assert.equal(supervisor.describe(0).state, 'up');
  assert.equal(supervisor.describe(0).restarts, 1);
  await assert.rejects(supervisor.revive(0), { code: 'node-up' });
  await supervisor.stopAll();
  assert.deepEqual(kinds(events), ['up', 'killed', 'up', 'stopped']);
});

supervision('pause and resume, and the errors of doing either twice', async () => {
  const { supervisor } = setUp();
  await supervisor.start(0);
  await supervisor.pause(0);
  assert.equal(supervisor.describe(0).state, 'paused');
  await assert.rejects(supervisor.pause(0), { code: 'refused' });
  assert.throws(() => supervisor.running(0), { code: 'node-down' });
  await supervisor.resume(0);
  await assert.rejects(supervisor.resume(0), { code: 'refused' });
  await supervisor.pause(0);
  await supervisor.kill(0);
  assert.equal(supervisor.describe(0).state, 'down');
  await supervisor.stopAll();
});

supervision(
  'a node that crashes is restarted',
  planted(async () => {
    const { supervisor } = setUp();
    await supervisor.start(0);
    await crash(supervisor.running(0), 'kaboom');
    await until('a restart', () => supervisor.describe(0).restarts === 1);
    await until('up again', () => supervisor.describe(0).state === 'up');
    assert.match(supervisor.describe(0).lastError ?? '', /^raftkv has a bug: Error: kaboom/);
    assert.equal(await supervisor.running(0).rpc.call('echo', [5]), 5);
    await supervisor.stopAll();
  }),
);

supervision(
  'a restart for which there is no thread is tried again, and given up as faulty',
  planted(async () => {
    let launches = 0;
    let failures = 1;
    const events: LifecycleEvent[] = [];
    const supervisor = new Supervisor({
      launch: () => {
        launches++;
        if (launches > 1 && failures-- > 0) throw new Error('no thread');
        return startEcho({}, 24).process;
      },
      policy: { ...DEFAULT_RESTART_POLICY, delayMs: 5 },
      now: () => performance.now(),
      onEvent: (_, event) => events.push(event),
    });
    await supervisor.start(0);
    await crash(supervisor.running(0), 'kaboom');
    await until('up again', () => kinds(events).filter(kind => kind === 'up').length === 2);
    assert.deepEqual(kinds(events), ['up', 'crashed', 'crashed', 'up']);
    failures = Number.POSITIVE_INFINITY;
    await crash(supervisor.running(0), 'kaboom');
    await until('the end', () => supervisor.describe(0).state === 'faulty');
    assert.equal(supervisor.describe(0).lastError, 'no thread');
    await supervisor.stopAll();
  }),
);

supervision('a node out of heap is restarted', async () => {
  const { supervisor } = setUp();
  await supervisor.start(0);
  await exhaustHeap(supervisor.running(0));
  await until('a restart', () => supervisor.describe(0).restarts === 1);
  await until('up again', () => supervisor.describe(0).state === 'up');
  await supervisor.stopAll();
});

supervision(
  'a node that keeps crashing is left down as faulty, with its last error',
  planted(async () => {
    const setup = setUp({ intensity: 3 });
    await setup.supervisor.start(0);
    setup.spec = { failAfterMs: 1 };
    await crash(setup.supervisor.running(0), 'first');
    await until('faulty', () => setup.supervisor.describe(0).state === 'faulty');
    assert.equal(setup.supervisor.describe(0).restarts, 3);
    assert.match(setup.supervisor.describe(0).lastError ?? '', /keeps failing/);
    setup.spec = {};
    await setup.supervisor.revive(0);
    assert.equal(setup.supervisor.describe(0).state, 'up');
    await setup.supervisor.stopAll();
  }),
);

supervision(
  'a revived node has all its restarts again',
  planted(async () => {
    const setup = setUp({ intensity: 1 });
    const { supervisor, events } = setup;
    await supervisor.start(0);
    setup.spec = { failAtStart: 'loading' };
    await crash(supervisor.running(0), 'first');
    await until('faulty', () => supervisor.describe(0).state === 'faulty');
    setup.spec = {};
    await supervisor.revive(0);
    events.length = 0;
    await crash(supervisor.running(0), 'second');
    await until('the decision', () => ['up', 'faulty'].some(kind => kinds(events).includes(kind)));
    await supervisor.stopAll();
    assert.deepEqual(kinds(events), ['crashed', 'up', 'stopped']);
  }),
);

supervision(
  'a node whose restart fails at once ends as faulty too',
  planted(async () => {
    const setup = setUp({ intensity: 2 });
    await setup.supervisor.start(0);
    setup.spec = { failAtStart: 'loading' };
    await crash(setup.supervisor.running(0), 'first');
    await until('faulty', () => setup.supervisor.describe(0).state === 'faulty');
    assert.equal(setup.supervisor.describe(0).lastError, 'cannot start');
    await setup.supervisor.stopAll();
  }),
);

supervision(
  'a disk that cannot be trusted is final',
  planted(async () => {
    const setup = setUp();
    await setup.supervisor.start(0);
    setup.spec = { failAtStart: 'disk-io' };
    await crash(setup.supervisor.running(0), 'first');
    await until('faulty', () => setup.supervisor.describe(0).state === 'faulty');
    assert.equal(setup.supervisor.describe(0).restarts, 1);
    await setup.supervisor.stopAll();
  }),
);

supervision(
  'a temporary node is not restarted; a transient one only after an error',
  planted(async () => {
    const temporary = setUp({ type: 'temporary' });
    await temporary.supervisor.start(0);
    await crash(temporary.supervisor.running(0), 'x');
    await until('down', () => temporary.supervisor.describe(0).state === 'down');
    assert.equal(temporary.supervisor.describe(0).restarts, 0);

    const transient = setUp({ type: 'transient' });
    await transient.supervisor.start(0);
    await transient.supervisor
      .running(0)
      .rpc.call('exit', [0])
      .catch(() => {});
    await until('down', () => transient.supervisor.describe(0).state === 'down');
    await transient.supervisor.revive(0);
    await crash(transient.supervisor.running(0), 'x');
    await until('restarted', () => transient.supervisor.describe(0).restarts === 2);
    await temporary.supervisor.stopAll();
    await transient.supervisor.stopAll();
  }),
);

supervision(
  'a first start that fails is reported, not repeated',
  planted(async () => {
    const setup = setUp();
    setup.spec = { failAtStart: 'port-in-use' };
    await assert.rejects(setup.supervisor.start(0), { code: 'port-in-use' });
    assert.equal(setup.supervisor.describe(0).state, 'down');
    await setup.supervisor.stopAll();
    assert.equal(setup.supervisor.describe(0).restarts, 0);
  }),
);

supervision('stopping everything also stops a paused node, and is final', async () => {
  const { supervisor } = setUp();
  await Promise.all([0, 1, 2].map(node => supervisor.start(node)));
  await supervisor.pause(1);
  await supervisor.stopAll();
  for (const node of [0, 1, 2]) assert.equal(supervisor.describe(node).state, 'down');
  await assert.rejects(supervisor.revive(0), { code: 'refused' });
});

supervision('unknown nodes are named', async () => {
  const { supervisor } = setUp();
  await assert.rejects(supervisor.kill(4), { code: 'bad-node', message: /node 4/ });
});

supervision.run();
