/** Tests the way out when an entry crashes every node. A preloaded module plants the bug: Lua's `math.sqrt` fails for two numbers. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Cluster, startCluster } from '../../src/index.ts';
import { getSurely, putSurely } from '../cluster/cluster-helpers.ts';
import { inLongForm } from '../helpers/long-form.ts';
import { RAFTKV } from '../helpers/serve.ts';

const folder = mkdtempSync(join(tmpdir(), 'raftkv-entry-'));
const [data, bug, file] = [join(folder, 'data'), join(folder, 'bug.cjs'), join(folder, 'rescued.backup')];
/** Its work is long, so the later entries have the other parity (`fresh-stamps.ts`). */
const THROWS = "for i=1,3e6 do end redis.call('set', 'half', 'done') return math.sqrt(424242)";
const FILLS_HEAP = 'return math.sqrt(434343)';
/** So large that the batch enters the log in parts. */
const LARGE = 'x'.repeat(700_000);

writeFileSync(
  bug,
  `const { sqrt } = Math;
  Math.sqrt = x => {
    if (x === 424242) throw new TypeError('planted');
    if (x === 434343) for (const kept = []; ; ) kept.push(new Array(100000).fill(0.5));
    return sqrt(x);
  };`,
);

const withBug = (...args: readonly string[]) =>
  spawnSync(process.execPath, args, {
    encoding: 'utf8',
    maxBuffer: 1 << 24,
    env: { ...process.env, RAFTKV_BUG_LOG: '', NODE_OPTIONS: `--require "${bug}" --max-old-space-size=200` },
  });
const raftkv = (...args: readonly string[]) => withBug(RAFTKV, ...args);

async function withCluster(dataDirectory: string, use: (cluster: Cluster) => Promise<void>): Promise<void> {
  await using cluster = await startCluster({ nodes: 1, dataDirectory });
  await use(cluster);
}

let [throwing, filling] = [0, 0];

test.before(() =>
  withCluster(data, async cluster => {
    await putSurely(cluster, 'before', '1');
    throwing = (await cluster.command(['EVAL', THROWS, '0'])).index ?? 0;
    filling = (await cluster.command(['EVAL', FILLS_HEAP, '0', LARGE])).index ?? 0;
    await putSurely(cluster, 'after', '2');
  }),
);
test.after(() => rmSync(folder, { recursive: true, force: true }));

/** Starts a cluster with the bug, and returns what it says about its crash. */
function crashOf(directory: string, threads = 'many'): string {
  const program = `import(${JSON.stringify(new URL('../../src/index.ts', import.meta.url).href)})
    .then(({ startCluster }) => startCluster({ nodes: 1, threads: '${threads}', dataDirectory: ${JSON.stringify(directory)} }))
    .then(async cluster => {
      for (;;) {
        const [node] = (await cluster.status()).nodes;
        if (node.lastError) return console.log(node.lastError), cluster.stop();
        await new Promise(done => setTimeout(done, 20));
      }
    })
    .catch(error => console.log(error.message));`;
  const { stdout, stderr } = withBug('-e', program);
  return stdout + stderr;
}

test('the node names the entry and its command', () => {
  const output = crashOf(data);
  assert.match(output, `entry ${throwing} (EVAL) cannot be applied: planted`, output);
});

test('a node that runs out of heap names the entry and its command', async () => {
  const directory = join(folder, 'heap');
  let index = 0;
  await withCluster(directory, async cluster => {
    await putSurely(cluster, 'before', '1');
    index = (await cluster.command(['EVAL', FILLS_HEAP, '0'])).index ?? 0;
  });
  for (const threads of ['many', 'one']) {
    const output = crashOf(directory, threads);
    assert.match(output, new RegExp(`entry ${index} \\(EVAL\\) cannot be applied: .*memory`), output);
  }
});

test('repair names the entry, its command and the way out, and does not rebuild the node', () => {
  const { status, stdout } = raftkv('repair', data, '0', '--yes');
  assert.is(status, 1);
  assert.match(stdout, `entry ${throwing} cannot be applied: planted`);
  assert.match(stdout, /EVAL .*math\.sqrt\(424242\)/);
  assert.match(stdout, `--skip-entry ${throwing}`);
});

test('backup names the bug of an entry, and the way out', () => {
  const { status, stderr } = raftkv('backup', file, '--data', data);
  assert.is(status, 1);
  assert.match(
    stderr,
    new RegExp(`raftkv has a bug: TypeError: planted[^]*--skip-entry ${throwing}`),
    stderr,
  );
});

test('backup names an entry that exhausts the heap, and writes no file', () => {
  const { status, stderr } = raftkv('backup', file, '--data', data, '--skip-entry', String(throwing));
  assert.is(status, 1);
  assert.match(
    stderr,
    new RegExp(`entry ${filling} cannot be applied: .*memory[^]*434343[^]*--skip-entry ${filling}`),
  );
  assert.not(existsSync(file));
});

inLongForm(test)('backup names an old entry whose data exhausts the heap only when it is read', async () => {
  const directory = join(folder, 'bitmaps');
  let index = 0;
  await withCluster(directory, async cluster => {
    await putSurely(cluster, 'before', '1');
    // The pages of zeros share their memory. A copy has no pages, so it takes its full size when the snapshot reads it.
    const script =
      "for i = 1, 50 do redis.call('setbit', 'a', 64e6, 1) redis.call('copy', 'a', i) redis.call('del', 'a') end";
    index = (await cluster.command(['EVAL', script, '0'])).index ?? 0;
  });
  const { stderr } = raftkv('backup', join(folder, 'bitmaps.backup'), '--data', directory);
  assert.match(
    stderr,
    new RegExp(
      `entry ${index} cannot be applied: out of memory: it adds \\d+ MiB of data[^]*--skip-entry ${index}`,
    ),
    stderr,
  );
});

test('an entry that is not in the log cannot be skipped', () => {
  assert.match(
    raftkv('backup', file, '--data', data, '--skip-entry', '9999').stderr,
    'entry 9999 cannot be skipped',
  );
});

test('backup saves everything but the skipped entries, and lists their commands', async () => {
  const skips = [throwing, filling].flatMap(index => ['--skip-entry', String(index)]);
  const { status, stdout, stderr } = raftkv('backup', file, '--data', data, '--json', ...skips);
  assert.is(status, 0, stderr);
  assert.match(stderr, new RegExp(`left out entry ${throwing}:\\s+EVAL .*424242`));
  const { skipped } = JSON.parse(stdout) as { skipped: { index: number; commands: string[][] }[] };
  assert.equal(
    skipped.map(({ index }) => index),
    [throwing, filling],
  );
  assert.ok(skipped[1]?.commands[0]?.includes(LARGE));
  const restored = join(folder, 'restored');
  assert.is(raftkv('restore', file, '--data', restored).status, 0);
  await withCluster(restored, async cluster => {
    const values = await Promise.all(['before', 'half', 'after'].map(key => getSurely(cluster, key)));
    assert.equal(values, ['1', null, '2']);
  });
});

test.run();
