/** @module A host that no other host can reach at its name keeps its vote, and all hosts say so. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { statusText } from '../../../src/cluster/chaos/status-text.ts';
import { doAllWork } from '../../../src/cluster/control/status/majority-text.ts';
import { NameCheck } from '../../../src/cluster/hosts/name-check.ts';
import { clusterMetrics } from '../../../src/ops/metrics/cluster-metrics.ts';
import { healthOf } from '../../../src/ops/metrics/metrics-server.ts';
import { eventually } from '../../helpers/serve.ts';
import { A, B, C, D, type Hosts, withHosts } from './real-hosts.ts';

const test = suite('name check');

/** A host named `self`, whose links the test sets. */
function checkOf(linked: Set<string>, dialers: readonly string[] = []) {
  const log: string[] = [];
  const links = {
    peers: ['b', 'c'],
    callbacks: [],
    isUp: (host: string) => linked.has(host),
    isDialledBy: (host: string) => dialers.includes(host),
  };
  const check = new NameCheck('self', links, text => log.push(text));
  const callBack = (host: string, failure: string | null): void =>
    check.hear(host, { callbacks: [{ host: 'self', failure }], isUnreachable: false });
  return { check, log, callBack };
}

test('a host is not accused while it has no link, or while a linked host has made no callback', () => {
  assert.not(checkOf(new Set()).check.report().isUnreachable);
  const { check, callBack } = checkOf(new Set(['b', 'c']));
  callBack('b', 'refused');
  assert.not(check.report().isUnreachable);
});

test('one host that reaches the name is enough, also an older version that dials', () => {
  const called = checkOf(new Set(['b', 'c']));
  called.callBack('b', 'refused');
  called.callBack('c', null);
  const dialled = checkOf(new Set(['b', 'c']), ['c']);
  dialled.callBack('b', 'refused');
  for (const { check } of [called, dialled]) assert.not(check.report().isUnreachable);
});

test('the verdict needs no host that is down, lasts through its start, and is logged once with its cause', () => {
  const linked = new Set(['b']);
  const { check, log, callBack } = checkOf(linked);
  callBack('b', 'refused');
  assert.ok(check.report().isUnreachable);
  linked.add('c');
  assert.ok(check.report().isUnreachable);
  callBack('c', null);
  assert.not(check.report().isUnreachable);
  assert.is(log.length, 2);
  assert.match(log[0] ?? '', /^host self runs, but .*\(from b: refused\)$/);
});

const untilAccused = (hosts: Hosts, host: string, ...names: readonly string[]) =>
  eventually(`the verdict at ${host}`, async () => {
    const status = await hosts.at(host).status();
    const accused = status.hosts?.filter(each => each.isUnreachableAtName).map(({ name }) => name);
    return accused?.join() === names.join() ? status : undefined;
  });

test('a host that returns with another address votes and is healthy, but the status, the log and the metrics say so', () =>
  withHosts({}, async hosts => {
    await hosts.stop(A);
    assert.equal(
      hosts.notices.filter(text => text.includes('at that name')),
      [],
    );
    await hosts.start(A, { config: { listen: D } });
    for (const host of [A, B, C]) {
      const status = await untilAccused(hosts, host, A);
      assert.not(doAllWork(status));
      assert.match(statusText(status), `host ${A} runs, but no other host can reach it at that name`);
      assert.match(
        await clusterMetrics(status, host),
        `name_reachable{host="${host}"} ${host === A ? 0 : 1}`,
      );
    }
    assert.match(hosts.notices.join('\n'), /at that name.*ECONNREFUSED/);

    await hosts.stop(C);
    await eventually('a write that needs its vote', () =>
      hosts
        .at(B)
        .put('key', 'value')
        .then(
          () => true,
          () => undefined,
        ),
    );
    await eventually(
      'its health',
      async () => healthOf(await hosts.at(A).status(), A).isHealthy || undefined,
    );

    await hosts.stop(A);
    await untilAccused(hosts, B);
    await Promise.all([hosts.start(A), hosts.start(C)]);
    await eventually('a whole cluster', async () => doAllWork(await hosts.at(B).status()) || undefined);
  }));

test.run();
