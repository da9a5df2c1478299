import '../helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../src/cluster/library/cluster.ts';
import { clientLines, markedReply, sentText } from '../../src/explain/texts/client-lines.ts';
import { addClusterEvents, NO_EVENTS } from '../../tui/state/event-lines.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';

const linesOf = async (cluster: Cluster, max = 20): Promise<readonly string[]> =>
  clientLines(await cluster.status(), max).map(line => `${sentText(line)}  ${markedReply(line)}`);

async function run(cluster: Cluster, ...lines: readonly string[]): Promise<void> {
  for (const line of lines) await cluster.execute(line, 'script');
}

test('a write to a leader that is cut off waits for a majority, and its outcome is then unknown', () =>
  withVirtualCluster({}, async cluster => {
    const leader = await cluster.waitForLeader();
    await run(cluster, 'isolate leader');
    const write = run(cluster, 'try put city Porto');
    await sleep(10);
    assert.equal(await linesOf(cluster), [`client → n${leader}  put city Porto  … waiting for a majority`]);
    await write;
    assert.equal(await linesOf(cluster), [
      `client → n${leader}  put city Porto  ? outcome unknown: no answer within the time limit`,
    ]);
  }));

test('replies, errors and commands that were never sent have their lines, and one event each', () =>
  withVirtualCluster({}, async cluster => {
    await run(cluster, 'via 1 put k é', 'via 1 mget k j', 'try via 1 incr k', 'via 1 cas k 1 2', 'multi');
    assert.equal(await linesOf(cluster), [
      'client → n1  put k é  ✓ OK',
      'client → n1  mget k j  ✓ 1) "é" 2) (nil)',
      'client → n1  incr k  ✗ ERR value is not an integer or out of range',
      'client → n1  cas k 1 2  ✗ cas changed nothing: the value of k is not 1',
      'client → cluster  redis multi  ✗ MULTI needs a client that keeps its connection: begin the line with `as NAME`',
    ]);
    assert.is((await cluster.status()).events.filter(({ kind }) => kind === 'kv').length, 5);
  }));

test('an open call keeps its line among many later calls, and gets its reply', () =>
  withVirtualCluster({}, async cluster => {
    await run(cluster, 'as ann via 0 start blpop jobs 0', ...Array<string>(30).fill('via 0 incr n'));
    assert.equal(await linesOf(cluster, 2), [
      'ann → n0  blpop jobs 0  … waiting for the reply',
      'client → n0  incr n  ✓ (integer) 30',
    ]);
    await sleep(10);
    await cluster.command(['RPUSH', 'jobs', 'a']);
    await sleep(100);
    assert.equal(await linesOf(cluster, 1), ['ann → n0  blpop jobs 0  ✓ 1) "jobs" 2) "a"']);
  }));

test('the status has no password, no whole large value, and no call of the library', () =>
  withVirtualCluster({}, async cluster => {
    await cluster.execute('get k');
    assert.is((await cluster.status()).calls, undefined);
    await run(cluster, 'as ann auth ann hunter2', 'auth hunter2', 'config set requirepass hunter2');
    await run(cluster, 'put url redis://ann:hunter2@db', 'get url', `put k ${'x'.repeat(50_000)}`, 'get k');
    const { calls = [] } = await cluster.status();
    assert.is(calls.length, 7);
    assert.not.match(JSON.stringify(calls), /hunter2|x{200}/);
    await run(cluster, 'acl genpass', 'config get maxmemory');
    assert.match((await linesOf(cluster, 2)).join(), /genpass {2}✓ \(hidden.*✓ 1\) "maxmemory"/);
  }));

test('the events panel lists a fault before its effect', () =>
  withVirtualCluster({}, async cluster => {
    await sleep(10);
    await run(cluster, 'kill leader');
    const { lines } = addClusterEvents(NO_EVENTS, await cluster.status());
    assert.match(lines.map(({ text }) => text).join('\n'), /kill leader\nkilled/);
  }));

test.run();
