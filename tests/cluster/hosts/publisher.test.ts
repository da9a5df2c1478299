/** @module Tests when a host sends the status of its nodes, and what each report contains. */
import '../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import type { HostReport } from '../../../src/cluster/hosts/host-report.ts';
import { Publisher } from '../../../src/cluster/hosts/publisher.ts';
import type { NodeState } from '../../../src/contract/status/status.ts';
import { stub } from '../../helpers/stubs.ts';
import { inVirtualTime } from '../../helpers/virtual/clock.ts';

const routed = { messages: 3, dropped: 1 };
const LINKS = [0, 1].map(to => ({ from: 0, to }));
const FOLLOWER = { role: 'follower', leader: 1, term: 2 };

/** Node 0 lives here. Node 1 has moved away, but its thread still runs. */
function setUp() {
  const sent: HostReport[] = [];
  const facts: { state: NodeState } = { state: 'up' };
  const runtime = {
    onReport: (_node: number, _report: object): void => {},
    board: { bugs: null, onEvent: (_event: object): void => {}, lastReport: (): object | null => null },
    roster: { nodes: [0, 1], isLocal: (node: number) => node === 0 },
    supervisor: { nodes: [0, 1] },
    router: { totals: routed },
    view: { localFacts: () => ({ ...facts }), localLink: (from: number, to: number) => ({ from, to }) },
  };
  let count = 0;
  const publisher: Publisher = new Publisher(stub(runtime), ({ sequence, ...report }) => {
    assert.deepEqual([sequence, publisher.whole().sequence], [++count, count]);
    sent.push(report as HostReport);
  });
  const sentWithin = async (ms: number): Promise<readonly HostReport[]> => {
    await sleep(ms);
    return sent.splice(0);
  };
  return { publisher, runtime, facts, sentWithin };
}

const timedTest = (name: string, work: () => Promise<void>): void => test(name, () => inVirtualTime(work));

timedTest('the whole status has the last report of each own node, without its latencies', async () => {
  const { publisher, runtime, facts } = setUp();
  assert.deepEqual(publisher.whole(), { sequence: 0, nodes: [{ facts }], links: LINKS, routed, events: [] });
  runtime.board.lastReport = () => ({ raft: FOLLOWER, writeLatency: Uint32Array.of(4) });
  assert.deepEqual(publisher.whole().nodes, [{ facts, report: { raft: FOLLOWER, writeLatency: null } }]);
});

timedTest('an idle host sends its facts once, and its links in every fifth round', async () => {
  const { facts, sentWithin } = setUp();
  assert.deepEqual(await sentWithin(99), []);
  assert.deepEqual(await sentWithin(2), [{ nodes: [{ facts }], links: LINKS, routed, events: [] }]);
  assert.deepEqual(await sentWithin(400), []);
  assert.deepEqual(await sentWithin(100), [{ nodes: [], links: LINKS, routed, events: [] }]);
  facts.state = 'down';
  assert.deepEqual(await sentWithin(100), [{ nodes: [{ facts }], routed, events: [] }]);
});

timedTest('the reports of a node within one round go out as one, with all their latencies', async () => {
  const { runtime, facts, sentWithin } = setUp();
  await sentWithin(101);
  runtime.onReport(0, { raft: null, writeLatency: Uint32Array.of(1, 0) });
  runtime.onReport(0, { raft: null, writeLatency: Uint32Array.of(2, 0) });
  const nodes = [{ facts, report: { raft: null, writeLatency: [[0, 3]] } }];
  assert.deepEqual(await sentWithin(300), [{ nodes, routed, events: [] }]);
});

timedTest(
  'a new role, leader or term goes out after 10 ms, and any other report with the next round',
  async () => {
    const { runtime, sentWithin } = setUp();
    const reportsSoon = async (raft: object): Promise<number> => {
      runtime.onReport(0, { raft, writeLatency: null });
      return (await sentWithin(11)).length;
    };
    assert.deepEqual([await reportsSoon(FOLLOWER), await reportsSoon(FOLLOWER)], [1, 0]);
    assert.equal(await reportsSoon({ ...FOLLOWER, term: 3 }), 1);
  },
);

timedTest('events go out together 10 ms after the first one, and only the last 200', async () => {
  const { runtime, sentWithin } = setUp();
  await sentWithin(101);
  const atMs = Date.now();
  const events = Array.from({ length: 201 }, (_, node) => ({ node }));
  for (const event of events) runtime.board.onEvent(event);
  assert.deepEqual(await sentWithin(9), []);
  const kept = events.slice(1).map(event => ({ atMs, ...event }));
  assert.deepEqual(await sentWithin(200), [{ nodes: [], routed, events: kept }]);
});

timedTest('a closed publisher sends nothing', async () => {
  const { publisher, runtime, sentWithin } = setUp();
  runtime.board.onEvent({});
  publisher.close();
  assert.deepEqual(await sentWithin(1_000), []);
});

test.run();
