/**
 * A client increments a counter in a session, and retries each increment at a random node. It often hangs up before the first reply. Increment
 * number N must return N, however often it is sent.
 *
 * @module
 */
import type { Findings } from '../../guarantees/findings.ts';
import type { Probe } from '../probe.ts';
import type { ProbeCalls, Scene } from '../scene.ts';

const WRITES = 4;

async function play(probe: Probe): Promise<void> {
  const key = probe.key('count');
  const opener = await probe.open();
  const opened = await opener.call(null, ['RAFT.SESSION']);
  if (opened.ok !== true) return;
  const session = String(opened.output);
  const gapMs = probe.random.pick([5, 5, 300]);
  for (let sequence = 1; sequence <= WRITES && !probe.site.isStopping(); sequence++) {
    const words = ['RAFT.ONCE', session, sequence, 'INCR', key];
    const client = await probe.open();
    const first = client.call('incr', words, sequence);
    if (probe.chance(0.4)) {
      await probe.dawdle(3);
      client.close();
    }
    await first;
    await probe.dawdle(gapMs);
    if ((await probe.insist(other => other.call('retry', words, sequence))) === null) break;
  }
  await probe.insist(client => client.call('get', ['GET', key]));
  await (await probe.open()).prepare(['RAFT.SESSION', 'CLOSE', session]);
}

function check(calls: ProbeCalls, findings: Findings): void {
  const writes = calls.sent('incr', 'retry');
  const answered = calls.answered('incr', 'retry');
  for (const write of answered) {
    const earlier = writes.filter(({ callNs }) => callNs < write.callNs);
    if (write.output !== write.value)
      findings.accuse('exactly-once', `Increment number ${write.value} returned ${write.output}.`, [
        ...earlier,
        write,
      ]);
    else if (earlier.some(({ value, ok }) => value === write.value && ok !== false))
      findings.count('exactly-once');
  }
  const [read] = calls.answered('get');
  const count = Number(read?.output);
  if (count < Number(answered.at(-1)?.value ?? 0) || count > Number(writes.at(-1)?.value ?? 0))
    findings.accuse('exactly-once', 'The counter differs from the number of increments.', calls.all);
}

export const SESSION: Scene = { play, check };
