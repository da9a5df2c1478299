/** @module Tests what each of several hosts says about a node that makes no progress, and about a link that only other hosts lack. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { statusText } from '../../../src/cluster/chaos/status-text.ts';
import { doAllWork } from '../../../src/cluster/control/status/majority-text.ts';
import { healthOf } from '../../../src/ops/metrics/metrics-server.ts';
import { A, B, C, withThreeHosts } from './simulated-hosts.ts';

for (const role of ['follower', 'leader']) {
  test(`all hosts know a ${role} whose syncs hang, and only its own host fails /health`, () =>
    withThreeHosts({}, async ({ room, a, b, c }) => {
      const hosts = [a, b, c];
      const leader = a.status.leader ?? assert.fail('no leader');
      const sick = role === 'leader' ? leader : (leader + 1) % 3;
      const logs = hosts.map(({ server }) => {
        const lines: string[] = [];
        server.host.runtime.board.onTrouble = ({ code, text }) => code === 'health' && lines.push(text);
        return lines;
      });
      await a.run(`disk ${sick} slow 10000`);
      await a.run(`try via ${(sick + 1) % 3} put k v`);
      await room.run(8_000);
      for (const [node, { status }] of hosts.entries()) {
        assert.equal(healthOf(status, [A, B, C][node]).isHealthy, node !== sick);
        assert.match(statusText(status), /\nno voter may stop: writes need/);
      }
      await a.run(`disk ${sick} ok`);
      await room.until('all work', () => hosts.every(({ status }) => doAllWork(status)));
      const stalled = `node ${sick}: health stalled: this node makes no progress; check its disk, its processor and its links`;
      for (const lines of logs) assert.deepEqual(lines, [stalled, `node ${sick}: health ok`]);
    }));
}

test('no voter may stop while the hosts of the two followers do not reach each other', () =>
  withThreeHosts({}, async ({ room, a, b, c }) => {
    await a.run('transfer 0');
    await room.until('all work', () => a.status.leader === 0 && doAllWork(a.status));
    const others = c.server.host.runtime.others ?? assert.fail('no other hosts');
    others.isReached = host => host !== B;
    await room.until('host A knows', () => !doAllWork(a.status));
    assert.match(statusText(b.status), /\nno voter may stop: the others may find no majority/);
  }));

test.run();
