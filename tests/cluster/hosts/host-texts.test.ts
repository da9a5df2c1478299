/** @module Tests when and how a host tells the operator why it does not run. */
import '../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import { dismissalText, untilFounded } from '../../../src/cluster/hosts/host-texts.ts';
import { Calls, stub } from '../../helpers/stubs.ts';
import { inVirtualTime } from '../../helpers/virtual/clock.ts';

function waiting(founded: object | null = null) {
  const calls = new Calls();
  const cluster = {
    founded,
    list: { hosts: [] as { name: string }[] },
    waitingText: 'waiting for b' as string | null,
    onFounded: (): void => {},
  };
  const say = (text: string): void => calls.add('say', text);
  void untilFounded(stub(cluster), () => 'refused', say, new AbortController().signal).then(() =>
    calls.add('done'),
  );
  const within = async (ms: number): Promise<string> => {
    await sleep(ms);
    return calls.take();
  };
  return { cluster, within };
}

test('a waiting host tells the reason after 1 s, and then every 10 s if it has one', () =>
  inVirtualTime(async () => {
    const { cluster, within } = waiting();
    assert.deepEqual([await within(999), await within(2)], ['', 'say not joined yet: refused']);
    cluster.list.hosts = [{ name: 'a' }, { name: 'b' }];
    assert.deepEqual([await within(8_998), await within(2)], ['', 'say waiting for b']);
    cluster.waitingText = null;
    assert.equal(await within(10_000), '');
  }));

test('a host with a cluster says nothing any more', () =>
  inVirtualTime(async () => {
    assert.equal(await waiting({}).within(20_000), 'done');
    const { cluster, within } = waiting();
    cluster.onFounded();
    assert.equal(await within(20_000), 'done');
  }));

test('a dismissed host tells whether it was removed or has moved', () => {
  assert.match(
    dismissalText({ kind: 'removed' }, 'a', 'data'),
    /^host a was removed .* data in data is out of date/,
  );
  assert.match(dismissalText({ kind: 'moved', to: 'x' }, 'a', 'data'), /^host a has the new address x/);
});

test.run();
