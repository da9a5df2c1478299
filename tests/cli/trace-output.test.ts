/** Tests that `--trace -` writes the whole trace, and nothing else, to standard output. */
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, readdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { RAFTKV } from '../helpers/serve.ts';

const test = suite('a trace on standard output');

test('the result goes to standard error, and no file stays', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-test-'));
  writeFileSync(join(folder.path, 'one.chaos'), 'nodes 1\nput key value\n');
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [RAFTKV, 'run', 'one.chaos', '--trace', '-'],
    {
      cwd: folder.path,
      env: { ...process.env, TMPDIR: folder.path },
      encoding: 'utf8',
    },
  );
  assert.is(status, 0, stderr);
  assert.match(stderr, 'one.chaos');
  const events = stdout
    .trimEnd()
    .split('\n')
    .map(line => (JSON.parse(line) as { ev: string }).ev);
  assert.ok(events.includes('commit'), events.join());
  assert.equal(
    readdirSync(folder.path).filter(name => name.startsWith('raftkv-trace-')),
    [],
  );
});

test.run();
