/** Tests that the directory of a host is kept when hosts receive new addresses, but only if the hosts can be identified with certainty. */
import * as assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import { DEFAULT_CONFIG, hostOfFounder } from '../../../src/base/config/cluster-config.ts';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import { newNamesIn, renameHosts } from '../../../src/cluster/data/host-names.ts';

const names = suite('new addresses of hosts');
const OLD = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
let path = '';

names.before.each(() => {
  path = mkdtempSync(join(tmpdir(), 'raftkv-names-'));
});
names.after.each(() => rmSync(path, { recursive: true, force: true }));

const configWith = (servers: readonly string[]) => ({ ...DEFAULT_CONFIG, servers, nodesPerServer: 2 });

/** Opens the directory of the first host. Node `moved` runs on the second host. */
function found(moved?: number): DataDirectory {
  const residences = Array.from({ length: 6 }, (_, node) => ({
    node,
    host: node === moved ? '10.0.0.2' : hostOfFounder(configWith(OLD), node),
    incarnation: 0,
    hasStarted: false,
    isRemoved: false,
  }));
  return DataDirectory.found(path, { clusterId: 'c', founders: 6, host: '10.0.0.1' }, residences);
}

const newNames = (directory: DataDirectory, servers: readonly string[]) =>
  Object.fromEntries(newNamesIn(directory, configWith(servers)));

names('one or all addresses are new: each host is the one at its place in the config', () => {
  const directory = found();
  assert.deepEqual(newNames(directory, OLD), {});
  assert.deepEqual(newNames(directory, ['10.0.0.1', '10.0.0.2', 'c']), { '10.0.0.3': 'c' });
  const all = newNames(directory, ['a', 'b', 'c']);
  assert.deepEqual(all, { '10.0.0.1': 'a', '10.0.0.2': 'b', '10.0.0.3': 'c' });
});

names('a name at another place may be another host: nothing is guessed', () => {
  const directory = found();
  assert.deepEqual(newNames(directory, ['10.0.0.2', '10.0.0.1', '10.0.0.3']), {});
  assert.deepEqual(newNames(directory, ['x', '10.0.0.1', '10.0.0.3']), {});
});

names('nor where nodes have moved', () => {
  assert.deepEqual(newNames(found(0), ['a', 'b', 'c']), {});
});

names('people say it in every other case; who lives where stays as it was', () => {
  found();
  const swapped = new Map([
    ['10.0.0.1', '10.0.0.2'],
    ['10.0.0.2', '10.0.0.1'],
  ]);
  assert.throws(() => DataDirectory.open(path, 6, '10.0.0.2'), {
    code: 'wrong-host',
    message: /raftkv readdress .* 10\.0\.0\.1=10\.0\.0\.2$/,
  });
  renameHosts(path, swapped);
  const after = DataDirectory.open(path, 6, '10.0.0.2');
  assert.deepEqual(
    after.nodes.map(({ node }) => node),
    [0, 1],
  );
  assert.equal(after.elsewhere.find(({ node }) => node === 2)?.host, '10.0.0.1');
});

names('a name that is none, or is one host’s already, changes nothing', () => {
  found();
  assert.throws(
    () => renameHosts(path, new Map([['10.0.0.9', 'a']])),
    /knows of 10\.0\.0\.1, .* not of 10\.0\.0\.9/,
  );
  assert.throws(() => renameHosts(path, new Map([['10.0.0.1', '10.0.0.2']])), /two hosts would be called/);
  assert.equal(DataDirectory.existing(path).host, '10.0.0.1');
});

names.run();
