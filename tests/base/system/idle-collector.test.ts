import { spawnSync } from 'node:child_process';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { THREAD_FLAGS } from '../../../src/base/system/thread-flags.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';

const MODULE = new URL('../../../src/base/system/idle-collector.ts', import.meta.url);

/** Runs `start`, optimizes a function for a class without instances, and leaves garbage. Returns what the program prints after that many full collections. */
function afterBurst(start: string, collections: number): readonly string[] {
  const program = `import { constants } from 'node:perf_hooks';
    import { DatabaseSync } from 'node:sqlite';
    import { collectWhenIdle, replaceMemoryReducer } from '${MODULE}';
    ${start};
    // V8 keeps a shape only if it has marked the class before the last pause of a collection. That is a race, unless the class is a root.
    // A database holds its functions in native handles, which are roots.
    globalThis.ShortLived = class { count = 1; };
    globalThis.roots = new DatabaseSync(':memory:');
    roots.function('root', ShortLived);
    const hot = each => each.count;
    const burst = () => { hot(new ShortLived()); hot(new ShortLived()); };
    const heapMb = () => process.memoryUsage().heapUsed / 1e6;
    globalThis.data = Array.from({ length: 1_000_000 }, (_, at) => [at]);
    gc();
    %PrepareFunctionForOptimization(hot); burst(); %OptimizeFunctionOnNextCall(hot); burst();
    const fullMb = heapMb();
    globalThis.data = null;
    let collections = 0;
    const isFull = ({ startTime, detail }) => startTime > endMs && detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
    const endMs = performance.now();
    new PerformanceObserver(list => (collections += list.getEntries().filter(isFull).length)).observe({ type: 'gc' });
    while (heapMb() > fullMb / 2 || collections < ${collections}) await new Promise(resolve => setTimeout(resolve, 50));
    console.log(%ActiveTierIsTurbofan(hot) ? 'optimized' : 'cold');`;
  // The flag stands for a thread that has started after `replaceMemoryReducer`.
  const flags = ['--no-memory-reducer', '--allow-natives-syntax', '--expose-gc', '--input-type=module'];
  const words = [...THREAD_FLAGS, ...flags, '-e', program];
  const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8', timeout: HANG_MS });
  return [stdout.trim(), stderr];
}

test('an idle thread frees its garbage, keeps its optimized code, and prints no warning', () =>
  assert.equal(afterBurst('replaceMemoryReducer(); collectWhenIdle(50)', 3), ['optimized', '']));

test('a thread that is never idle frees what its compressed reports leave behind', () => {
  const program = `import { collectWhenIdle, replaceMemoryReducer } from '${MODULE}';
    import { ReportChannel } from '${new URL('../../../src/cluster/hosts/report-channel.ts', import.meta.url)}';
    import { constants } from 'node:perf_hooks';
    import { deflateRawSync } from 'node:zlib';
    replaceMemoryReducer();
    collectWhenIdle(20);
    let isCollected = false;
    const isFull = ({ detail }) => detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
    const [channel, report] = [new ReportChannel(() => true), deflateRawSync('{}')];
    for (let count = 0; count < 400; count++) channel.receive(report);
    new PerformanceObserver(list => (isCollected ||= list.getEntries().some(isFull))).observe({ type: 'gc' });
    while (!isCollected) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30);
      await new Promise(setImmediate);
    }
    console.log('collected');
    process.exit();`;
  const words = [...THREAD_FLAGS, '--no-memory-reducer', '--input-type=module', '-e', program];
  const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8', timeout: HANG_MS });
  assert.equal([stdout, stderr], ['collected\n', '']);
});

const BROKEN_STEPS = {
  'node:ffi': "process.getBuiltinModule = () => ({ dlopen() { throw new TypeError('changed'); } })",
  'vm.measureMemory': `process.getBuiltinModule('node:vm').measureMemory = async () => { gc(); throw new Error('changed'); };
    process.getBuiltinModule('node:module').syncBuiltinESMExports()`,
};

for (const [name, breakStep] of Object.entries(BROKEN_STEPS)) {
  // Only Linux uses node:ffi.
  if (name === 'node:ffi' && process.platform !== 'linux') continue;
  test(`an error of ${name} gives one warning, and ends no thread`, () => {
    const start = `${breakStep}; replaceMemoryReducer(); collectWhenIdle(50)`;
    const [last = '', warnings = ''] = afterBurst(start, name === 'node:ffi' ? 3 : 1);
    assert.match(last, /optimized|cold/);
    assert.equal(
      warnings.match(/\S+ has failed.*changed/g)?.map(line => line.split(' ')[0]),
      [name],
    );
  });
}

test("V8's own way to reduce memory would discard that code", () =>
  assert.equal(afterBurst("setTimeout(gc, 0, { type: 'major', flavor: 'last-resort' })", 1), ['cold', '']));

test.run();
