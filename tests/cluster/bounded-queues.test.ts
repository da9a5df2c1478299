/** @module Tests the limits of queues that grow while a client, a node or a majority makes no progress. */
import '../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import { THIS_SYSTEM } from '../../src/cluster/common/threads/this-system.ts';
import { CallRecorder } from '../../src/cluster/control/clients/call-recorder.ts';
import type { CallReport } from '../../src/cluster/control/clients/node-clients.ts';
import { Batches } from '../../src/cluster/gateway/batching/batches.ts';
import { Segment } from '../../src/cluster/gateway/batching/segment.ts';
import { settingsOf } from '../../src/cluster/gateway/config/settings.ts';
import { SOUND_LINE } from '../../src/cluster/gateway/faults/client-faults.ts';
import { Line } from '../../src/cluster/gateway/faults/line.ts';
import { GatewayMetrics } from '../../src/cluster/gateway/metrics/metrics.ts';
import { CallJournal } from '../../src/cluster/gateway/record/call-journal.ts';
import { DirectCalls } from '../../src/cluster/node-worker/one-thread/direct-calls.ts';
import { MemoryEngine } from '../helpers/memory-engine.ts';
import { inVirtualTime } from '../helpers/virtual/clock.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';

test('a silent connection keeps many small messages in few pieces, and sends them in order', () => {
  const sent: string[] = [];
  const line = new Line(
    { ...SOUND_LINE, isSilent: true },
    text => sent.push(text),
    () => {},
  );
  const texts = Array.from({ length: 20_000 }, (_, at) => `${at},`);
  for (const text of texts) line.write(text);
  line.set(SOUND_LINE, () => false);
  assert.deepEqual([sent.join(''), sent.length], [texts.join(''), 4096]);
});

test('a gateway refuses commands when too many of them wait, however small they are', () =>
  inVirtualTime(async () => {
    const settings = settingsOf({
      system: THIS_SYSTEM,
      node: 0,
      host: '127.0.0.1',
      port: 0,
      nodes: [],
      limits: { clients: 10 },
    });
    const batches = new Batches(new MemoryEngine(), settings, new GatewayMetrics());
    const submit = () => batches.submit({ segment: new Segment(), consistency: 'stale', settle: () => {} });
    assert.equal(Array.from({ length: 20_000 }, submit).filter(Boolean).length, 10 + 16_384);
    await sleep(1_000);
    assert.ok(submit());
  }));

test('a paused node in this thread keeps a limited number of calls', async () => {
  let served = 0;
  const calls = new DirectCalls<{ count(): number }>('node 0', 1_000, () => () => {});
  calls.serve({ count: () => ++served });
  calls.hold(true);
  const replies = Array.from({ length: 5_000 }, () => calls.call('count', []).catch(({ code }) => code));
  calls.hold(false);
  assert.deepEqual([(await Promise.all(replies)).at(-1), served], ['rpc-overloaded', 4_096]);
});

test('the record of calls has a limit in bytes', () => {
  let alarms = 0;
  const recorder = new CallRecorder(() => alarms++);
  recorder.begin();
  const journal = new CallJournal(0, (reports: readonly CallReport[]) => recorder.receive(1, reports));
  const asker = { id: 1, name: '', address: '', user: null, database: 0 };
  const args = new Array<string>(64).fill('a'.repeat(256));
  journal.connection('opened', asker);
  for (let call = 0; call < 35_000; call++) journal.ask(asker, args);
  journal.flush();
  assert.ok(recorder.events.length > 30_000 && recorder.events.length < 33_000, `${recorder.events.length}`);
  assert.equal(alarms, 1);
});

test('a cluster without a leader keeps a limited number of changes of its members', () =>
  withVirtualCluster({}, async cluster => {
    await cluster.execute('kill 1');
    await cluster.execute('kill 2');
    await cluster.waitFor(({ leader }) => leader === null);
    const replies = Array.from({ length: 300 }, () => cluster.execute('add 3'));
    assert.match((await Promise.race(replies)).text, /too many membership changes/);
    for (const node of [1, 2]) await cluster.revive(node);
    await Promise.all(replies);
    assert.equal((await cluster.execute('remove 3')).kind, 'done');
  }));

test.run();
