/** Tests which faults a test sets again at its end. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { activeFaultsOf } from '../../src/contract/faults/active-faults.ts';
import { restoreNodes } from '../../src/contract/faults/restore-faults.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';

const statusOf = (state: string, isSecondReached: boolean) =>
  ({
    leader: null,
    term: 1,
    seed: 1,
    electionTimeoutMs: 300,
    nodes: [0, 1].map(node => ({ node, state, raft: null })),
    hosts: [
      { nodes: [0], isReached: true },
      { nodes: [1], isReached: isSecondReached },
    ],
    links: [],
    events: [],
  }) as unknown as ClusterStatus;

test('a killed node is killed again, but not a node whose host was away and is back', async () => {
  const lines: string[] = [];
  const controls = {
    status: async () => statusOf('up', true),
    execute: async (line: string) => ({ ok: true, text: String(lines.push(line)) }),
  };
  await restoreNodes(controls, activeFaultsOf(statusOf('down', false)));
  assert.equal(lines, ['kill 0']);
});

test.run();
