/**
 * Tests the programs under `ulimit -v`.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { hasProc } from '../../src/base/system/proc-files.ts';

const onLinux = hasProc() ? test : test.skip;

const limited = (kib: number, ...args: readonly string[]) =>
  spawnSync(
    'sh',
    ['-c', `ulimit -v ${kib}; exec "$@"`, 'sh', process.execPath, shippedFile('dist/tui/main.js'), ...args],
    {
      encoding: 'utf8',
    },
  );

onLinux('the ten nodes of the shipped config survive a failover within 8 GB of addresses', () => {
  const script = 'put greeting hello; kill leader; wait until available; get greeting';
  const { status, stdout, stderr } = limited(8_000_000, '--no-gateway', '--exec', script);
  assert.is(status, 0, stderr);
  assert.match(stdout, '"hello"');
});

onLinux('the screen is drawn within 8 GB of addresses', () => {
  const { status, stdout, stderr } = limited(8_000_000, '--no-gateway', '--nodes', '3', '--once');
  assert.is(status, 0, stderr);
  assert.match(stdout, '3/3 up');
});

onLinux('a cluster that cannot fit is refused with the limit and the remedy', () => {
  const { status, stderr } = limited(3_000_000, '--no-gateway', '--nodes', '25', '--once');
  assert.is(status, 1);
  assert.match(stderr, /ulimit -v.*2929 MiB.*--threads one/s);
});

test.run();
