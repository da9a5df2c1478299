/** A store loses data at some moment of a test. The test must count lost writes, although its clients overwrite their keys. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MAX_MARKERS } from '../../src/harness/load/markers.ts';
import { pause } from '../../src/harness/pause.ts';
import { ScriptWorkload } from '../../src/harness/script-workload.ts';
import { lostWritesText, verdictLine } from '../../src/harness/summary.ts';
import { CONCURRENT, SEQUENTIAL } from '../../src/harness/test-kinds.ts';
import { isLong } from '../helpers/long-form.ts';
import type { Tamper } from './guarantees/breaking-proxy.ts';
import { type ProxiedStore, phasesOf, runVirtualTest, withProxiedStore } from './virtual-test.ts';

const LOSSES = ['a wipe', 'a rollback'] as const;

/** The rollback undoes each plain SET of the last second. */
function withLoss<Result>(
  loss: (typeof LOSSES)[number],
  use: (store: ProxiedStore, lose: () => Promise<unknown>) => Promise<Result>,
): Promise<Result> {
  const writes: { key: string; value: string; atMs: number }[] = [];
  const recording: Tamper = ({ toStore }) => ({
    request: words => {
      const [name, key = '', value = ''] = words;
      if (name === 'SET' && words.length === 3) writes.push({ key, value, atMs: performance.now() });
      toStore(words);
    },
  });
  const rollBack = ({ ask }: ProxiedStore): Promise<unknown> => {
    const kept = writes.filter(({ atMs }) => atMs < performance.now() - 1_000);
    return Promise.all(
      writes.slice(kept.length).map(({ key }) => {
        const old = kept.findLast(write => write.key === key);
        return old === undefined ? ask('DEL', key) : ask('SET', key, old.value);
      }),
    );
  };
  return withProxiedStore(recording, store =>
    use(store, () => (loss === 'a wipe' ? store.ask('FLUSHALL') : rollBack(store))),
  );
}

/** The short form has the same phases with fewer probes, and lets the two losses take turns. */
const KINDS = [
  SEQUENTIAL,
  isLong ? CONCURRENT : ({ ...CONCURRENT, workloads: ['register', 'transactions'] } as const),
];
const isMarker = ({ key }: { readonly key: string }): boolean => key.includes(':marker:');

for (const [turn, loss] of LOSSES.entries()) {
  for (const kind of KINDS)
    for (const [place, experiment] of (['static', 'dynamic'] as const).entries())
      for (const phase of phasesOf(kind).filter((_, at) => isLong || (at + place) % 2 === turn))
        test(`${kind.command} ${experiment} counts lost writes after ${loss} in the phase ${phase}`, async () => {
          const result = await withLoss(loss, (store, lose) =>
            runVirtualTest(store, kind, {
              ...{ experiment, durationMs: 1_500, rate: 20 },
              onPhase: name => void (name === phase && pause(50).then(lose)),
            }),
          );
          assert.match(verdictLine(result), /^FAIL: .*durability/);
          assert.ok(result.lost.some(isMarker));
          assert.is(result.faults.length > 0, experiment === 'dynamic');
        });

  test(`the workload of a script has lost writes after ${loss}`, () =>
    withLoss(loss, async (store, lose) => {
      const workload = new ScriptWorkload({ ...store, members: () => store.nodes, seed: 1 });
      await workload.start({ workloads: ['register'], clients: 2, rate: 200, readShare: 0 });
      await pause(500);
      assert.ok((await workload.checkNothingLost()).holds);
      await pause(1_200);
      await lose();
      await pause(1_500);
      assert.ok((await workload.checkNothingLost()).isRefuted);
      assert.match((await workload.checkLinearizable(90_000)).seen, /called .* at 8\d{4}\.\d+ ms/);
      await workload.close();
    }));
}

test('a long test has few markers in the store, and still sees the loss of one that it has deleted since', () =>
  withLoss('a rollback', async (store, lose) => {
    let markers: unknown[] = [];
    void pause(25_000).then(lose);
    const { lost } = await runVirtualTest(store, SEQUENTIAL, {
      ...{ durationMs: 47_000, rate: 50 },
      onLoadEnd: async () => {
        markers = [await store.ask('KEYS', '*:marker:*')].flat();
      },
    });
    assert.ok(markers.length === MAX_MARKERS || markers.length === MAX_MARKERS - 1);
    assert.is(lost.filter(isMarker).length, 5);
    assert.is(await store.ask('DBSIZE'), 0);
  }));

test('a correct store keeps only its foreign key, and the markers count in no figure', () =>
  withLoss('a wipe', async store => {
    await store.ask('SET', 'foreign', '1');
    const result = await runVirtualTest(store, SEQUENTIAL, { durationMs: 1_900 });
    assert.equal([verdictLine(result), lostWritesText(result)], ['PASS', '0 of 30 checked']);
    assert.equal(
      result.measurements.byPhase.map(({ phase }) => phase),
      phasesOf(SEQUENTIAL),
    );
    assert.equal(await store.ask('KEYS', '*'), ['foreign']);
  }));

for (const isRefused of [false, true])
  test(`${isRefused ? 'refused' : 'stored'} markers add at most a tenth to a fixed rate`, () => {
    let sent = 0;
    const counting: Tamper = ({ toStore, toClient }) => ({
      request: words => {
        const writesMarker = words[0] === 'SET' && isMarker({ key: words[1] ?? '' });
        if (writesMarker) sent++;
        if (writesMarker && isRefused) toClient('-OOM full\r\n');
        else toStore(words);
      },
    });
    return withProxiedStore(counting, async store => {
      await runVirtualTest(store, SEQUENTIAL, { durationMs: 19_000, rate: 2 });
      assert.is(sent, 4);
    });
  });

test('the markers use up no client fault', () =>
  withLoss('a wipe', async store => {
    assert.ok((await store.controls?.execute('clients error OOM of next set'))?.ok);
    const workload = new ScriptWorkload({ ...store, members: () => store.nodes, seed: 1 });
    await workload.start({ workloads: ['counter'], clients: 1, rate: 50, readShare: 0 });
    await pause(500);
    assert.match(String(await store.ask('SET', 'mine', '1').catch(String)), 'OOM');
    assert.match(String(await store.ask('KEYS', '*')), ':marker:');
    await workload.close();
  }));

test.run();
