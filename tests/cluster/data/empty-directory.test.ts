/** @module Tests the files that a directory has before it belongs to a cluster. */
import * as assert from 'node:assert/strict';
import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import { encodeClusterFile } from '../../../src/cluster/data/cluster-file.ts';
import {
  formerClusterOf,
  HEARD_OF_CLUSTER,
  heardOfCluster,
  rememberCluster,
  removeEmptyMarks,
  START_EMPTY,
} from '../../../src/cluster/data/empty-directory.ts';
import { needsPosix } from '../../helpers/needs-posix.ts';
import { listOf } from './host-lists.ts';
import { folderForEach } from './patches.ts';

const test = suite('an empty directory');
const folder = folderForEach(test);
const write = (name: string, text: string): void => writeFileSync(join(folder.path, name), text);

test('there is no former cluster unless start-empty names one', () => {
  assert.equal(formerClusterOf(folder.path), null);
  write(START_EMPTY, 'yes');
  assert.equal(formerClusterOf(folder.path), null);
});

test('a copy of a cluster file names the former cluster and its current hosts', () => {
  const moves = [{ id: 1, from: 'b', to: 'y' }];
  const content = { format: 9, clusterId: 'old', founders: 2, nodes: [], hosts: listOf('a', 'b'), moves };
  write(START_EMPTY, encodeClusterFile(content));
  assert.deepEqual(formerClusterOf(folder.path), { clusterId: 'old', hosts: listOf('a', 'y') });
});

test('a damaged copy still names the former cluster', () => {
  write(START_EMPTY, '{"clusterId":"old", "fou');
  assert.deepEqual(formerClusterOf(folder.path), { clusterId: 'old', hosts: null });
});

test('a host remembers the cluster that it has heard of', () => {
  assert.equal(heardOfCluster(folder.path), null);
  write(HEARD_OF_CLUSTER, '\n');
  assert.equal(heardOfCluster(folder.path), null);
  rememberCluster(folder.path, 'c');
  assert.equal(heardOfCluster(folder.path), 'c');
});

needsPosix(test, 'it needs the file modes of POSIX')('only the owner can read the id of that cluster', () => {
  rememberCluster(folder.path, 'c');
  assert.equal(statSync(join(folder.path, HEARD_OF_CLUSTER)).mode & 0o777, 0o600);
});

test('both marks are removed, also a second time, and other files stay', () => {
  for (const name of [START_EMPTY, HEARD_OF_CLUSTER, 'other']) write(name, '');
  removeEmptyMarks(folder.path);
  removeEmptyMarks(folder.path);
  assert.deepEqual(readdirSync(folder.path), ['other']);
});

test.run();
