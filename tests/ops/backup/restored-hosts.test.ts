/** Tests which hosts a restored cluster gets. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.ts';
import { configuredHosts } from '../../../src/cluster/hosts/next-host-list.ts';
import { restoredHosts } from '../../../src/ops/backup/restored-hosts.ts';

const configOf = (names: string) => ({ ...DEFAULT_CONFIG, servers: [...names] });
const listOf = (names: string, version: number) => ({ ...configuredHosts(configOf(names)), version });
const FORMER = { clusterId: 'old', hosts: listOf('abd', 5) };
const backupOf = (names: string, version: number, clusterId = 'old') => ({
  backup: { clusterId },
  hosts: listOf(names, version),
});
const HOME = { host: 'a', config: configOf('abc') };

test('the newer of the lists in start-empty and in the backup counts, and a config that differs is named', () => {
  const { hosts, remark } = restoredHosts(HOME, FORMER, backupOf('abc', 4));
  assert.equal(hosts, [...'abd']);
  assert.match(remark ?? '', 'a, b, d, as in start-empty, not the servers of the config (a, b, c)');
  assert.equal(restoredHosts(HOME, FORMER, backupOf('ade', 6)).hosts, [...'ade']);
  assert.equal(restoredHosts(HOME, FORMER, backupOf('ade', 6, 'another')).hosts, [...'abd']);
  assert.is(restoredHosts({ host: 'a', config: configOf('dba') }, FORMER, backupOf('abd', 5)).remark, null);
});

test('without the former cluster, the config counts', () => {
  const { hosts, remark } = restoredHosts(HOME, null, backupOf('xyz', 9));
  assert.equal(hosts, [...'abc']);
  assert.match(remark ?? '', 'the backup comes from the hosts x, y, z');
});

test('a host that has left does not restore', () => {
  assert.throws(
    () => restoredHosts({ ...HOME, host: 'c' }, FORMER, backupOf('abc', 4)),
    /restore on one of them, not on c/,
  );
});

test.run();
