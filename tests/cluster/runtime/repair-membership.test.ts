/** Tests how one of several hosts lets its new nodes join. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { repairMembership } from '../../../src/cluster/runtime/membership.ts';
import { stub } from '../../helpers/stubs.ts';

test('a learner that is stuck does not keep the other nodes of its host from joining', async () => {
  const nodes = [3, 4];
  const record = { incarnation: 1, isRemoved: false };
  const asked: unknown[] = [];
  const runtime = {
    roster: { nodes, get: () => ({ record }), isLocal: () => true },
    supervisor: { nodes },
    status: () => ({ nodes: [], leader: null }),
    leader: () => 0,
    ask: async (_leader: number, request: unknown) => asked.push(request),
  };
  const repair = repairMembership(stub(runtime));
  await new Promise(setImmediate);
  record.isRemoved = true;
  await repair;
  assert.deepEqual(
    asked,
    nodes.map(node => ({ kind: 'add', node, incarnation: 1 })),
  );
});

test.run();
