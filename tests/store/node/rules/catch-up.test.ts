/** Tests how many bytes a follower is sent to catch up, over a slow link without loss on which heartbeats pass the entries. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeMessage } from '../../../../src/store/node/wire/messages.ts';
import { payloadBytes } from '../../../../src/store/raft/log/entry-size.ts';
import { ELECTION_MS, type Script, withLeader } from '../script/script.ts';
import type { ScriptNode } from '../script/script-node.ts';

const LINK_MS = 15;
/** Time in which the link can carry the missing bytes. */
const TRANSFER_MS = 600;

/** Returns a counter of the payload that is sent to the follower. */
function slowDown(script: Script, follower: ScriptNode, bytesPerMs: number): { bytes: number } {
  const sent = { bytes: 0 };
  let freeAtMs = 0;
  const enqueue = (message: NodeMessage): boolean => {
    if (message.type !== 'AppendEntries') return false;
    sent.bytes += payloadBytes(message.entries);
    freeAtMs = Math.max(freeAtMs, script.nowMs) + payloadBytes(message.entries) / bytesPerMs;
    return true;
  };
  script.delay(() => freeAtMs - script.nowMs + LINK_MS, { to: follower, where: enqueue });
  script.delay(LINK_MS, { to: follower });
  script.delay(LINK_MS, { from: follower });
  return sent;
}

const GAPS = [
  { entries: 40, entryBytes: 1000 },
  { entries: 15, entryBytes: 100_000 },
];

for (const { entries, entryBytes } of GAPS) {
  for (const situation of ['the same leader', 'a new leader', 'a leader that needs it'] as const) {
    test(`a follower gets ${entries * entryBytes} missing bytes about once from ${situation}, while clients read and write`, () => {
      const { script, a, b, c } = withLeader();
      const cut = script.isolate(c);
      for (let count = 0; count < entries; count++)
        script.ended(a.write(['set', 'k', 'v'.repeat(entryBytes)]));
      const leader = situation === 'a new leader' ? b : a;
      if (leader === b) script.elect(b);
      script.advance(2 * ELECTION_MS);
      const { lastIndex } = leader.driver;
      const known = c.driver.lastIndex;
      const sent = slowDown(script, c, (entries * entryBytes) / TRANSFER_MS);
      cut.end();
      if (situation === 'a leader that needs it') script.isolate(b);
      script.until(() => {
        if (script.nowMs % 5 === 0) for (const node of [leader, c]) node.read('exists k');
        if (script.nowMs % 20 === 0) leader.write('incr n');
        return c.driver.appliedIndex >= lastIndex;
      });
      const missing = payloadBytes(leader.entries.filter(({ index }) => index > known));
      assert.ok(sent.bytes <= 1.5 * missing, `${sent.bytes} bytes were sent for ${missing}`);
    });
  }
}

test.run();
