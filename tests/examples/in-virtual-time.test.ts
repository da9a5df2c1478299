/**
 * Runs the example scripts on the real cluster in virtual time. `on-threads.test.ts` runs the scripts that have a workload.
 *
 * @module
 */
import '../helpers/virtual/clock.ts';
import { basename } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';
import { assertHolds, EXAMPLES, hasWorkload, optionsOf } from './run-example.ts';

const scripts = EXAMPLES.filter(file => !hasWorkload(file));

test('there are scripts', () => assert.ok(scripts.length >= 30));

for (const file of scripts) {
  test(basename(file.path), () => withVirtualCluster(optionsOf(file), cluster => assertHolds(cluster, file)));
}

test.run();
