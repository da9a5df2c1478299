/**
 * Tests the adapter with texts as released versions wrote them.
 *
 * @module
 */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ClientError } from '../../../src/base/client/client-error.ts';
import type { ClientConnection } from '../../../src/base/client/connection.ts';
import { executeRemotely } from '../../../src/cluster/chaos/remote/remote-command.ts';
import { checkedDetail } from '../../../src/cluster/common/events/checked-detail.ts';
import { detailOf } from '../../../src/cluster/old-data/old-texts.ts';

test('an event without a detail gets it from its text', () => {
  assert.equal(detailOf({ kind: 'election', text: 'campaigns in term 8, as the leader asked' }), {
    code: 'campaign',
    term: 8,
    isTransfer: true,
  });
  assert.equal(detailOf({ kind: 'membership', text: 'voters 0 1, before 0 2, learners 3' }), {
    code: 'voters',
    voters: [0, 1],
    outgoing: [0, 2],
    learners: [3],
  });
  assert.equal(detailOf({ kind: 'fault', text: 'script: try kill 9 — no such node' }), {
    code: 'command',
    kind: 'fault',
    source: 'script',
    action: 'kill',
    line: 'kill 9',
    isTry: true,
    failure: 'no such node',
  });
  assert.is(detailOf({ kind: 'alarm', text: 'host a is not reached from b' }), null);
});

test('the text of an event with a detail is never read', () => {
  const detail = { code: 'node-output', message: 'killed' } as const;
  assert.is(detailOf({ kind: 'alarm', text: 'killed', detail }), detail);
});

test('a malformed detail in a trace is ignored', () => {
  const loss = { code: 'message-lost', message: 'Heartbeat', from: 0, to: 1, reason: 'drop', others: 0 };
  assert.is(checkedDetail(loss), loss);
  const wrong = [
    null,
    7,
    'voters',
    { code: 'voters' },
    { code: 'toString' },
    { ...loss, message: '\x1b[2J' },
  ];
  for (const raw of wrong) assert.is(checkedDetail(raw), null, JSON.stringify(raw));
});

test('a line whose reply is missing is not sent again', async () => {
  let requests = 0;
  const error = new ClientError('timeout', 'no reply');
  const execute: ClientConnection['execute'] = async () => {
    requests++;
    return { kind: 'unknown', error };
  };
  assert.equal([(await executeRemotely({ execute }, 'kill random')).kind, requests], ['unknown', 1]);
});

test.run();
