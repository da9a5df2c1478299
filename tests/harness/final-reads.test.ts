/** Tests the reads at the end of a run. A key that stays unread counts against the store. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readKeys } from '../../src/harness/load/final-reads.ts';
import { LoadClient } from '../../src/harness/load/load-client.ts';

const NODES = 10;

/** Reads two keys with three reads each. The reader moves to the next node after every call. */
function unreadKeys(replies: (node: number) => boolean): Promise<readonly string[]> {
  let current = 0;
  const reader = new LoadClient({
    number: 1,
    nextNumber: number => number + 1,
    nodes: NODES,
    node: 0,
    callsPerNode: 1,
    connect: async node => {
      current = node;
      return { closed: false, close: () => {} } as never;
    },
    sleep: async () => {},
    nowNs: () => 0,
    record: () => {},
  });
  const read = (key: string) => ({
    op: 'get',
    key,
    perform: async () => (replies(current) ? { kind: 'ok' } : { kind: 'failed', error: 'MOVED' }),
  });
  const workload = { finalRead: read, moreFinalReads: (key: string) => [read(key), read(key)] };
  return readKeys(
    [reader],
    ['a', 'b'].map(key => ({ key, workload }) as never),
  );
}

test('a key with several reads is read although only the leader of ten nodes replies', async () => {
  assert.equal(await unreadKeys(node => node === NODES - 1), []);
});

test('each key is reported once if no node replies', async () => {
  assert.equal(await unreadKeys(() => false), ['a', 'b']);
});

test.run();
