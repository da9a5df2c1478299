/** A store stops serving in some phase of a test. All times are virtual. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { pause } from '../../src/harness/pause.ts';
import { runStepsUntil, type Steps } from '../../src/harness/steps.ts';
import { verdictLine } from '../../src/harness/summary.ts';
import { CONCURRENT, SEQUENTIAL } from '../../src/harness/test-kinds.ts';
import { casesOf, isLong } from '../helpers/long-form.ts';
import type { Tamper, Wire } from './guarantees/breaking-proxy.ts';
import { type ProxiedStore, phasesOf, runVirtualTest, withProxiedStore } from './virtual-test.ts';

const FAILURES = {
  dies: ({ hangUp }: Wire) => hangUp(),
  freezes: () => {},
  'only sends errors': ({ toClient }: Wire) => toClient('-TIMEOUT no majority\r\n'),
};
/** The deadline closes no simulated connection, so two of these must fit into 30 s. */
const LONG_TIMEOUT_MS = 14_000;
const KIND = { ...CONCURRENT, clients: 2, workloads: ['register', 'transactions'] } as const;

/** While the store is down, its controls do not answer either. */
function withOutage(
  fail: (wire: Wire) => void,
  use: (store: ProxiedStore, state: { isDown: boolean }) => Promise<void>,
) {
  const state = { isDown: false };
  const tamper: Tamper = wire => ({ reply: frame => (state.isDown ? fail(wire) : wire.toClient(frame)) });
  const whenUp = async <Result>(call: () => Promise<Result>): Promise<Result> => {
    while (state.isDown) await pause(1_000);
    return call();
  };
  return withProxiedStore(tamper, store => {
    const real = store.controls;
    assert.ok(real);
    const controls = {
      ...real,
      execute: (line: string) => whenUp(() => real.execute(line)),
      status: () => whenUp(() => real.status()),
    };
    return use({ ...store, controls }, state);
  });
}

for (const [turn, [failure, fail]] of Object.entries(FAILURES).entries()) {
  for (const phase of phasesOf(KIND).filter((_, at) => isLong || at % 3 === turn))
    test(`a store that ${failure} in the phase ${phase} gets its verdict in time, and has lost no write`, () =>
      withOutage(fail, async (store, state) => {
        let lastPhaseMs = 0;
        const onPhase = (name: string): void => {
          state.isDown ||= name === phase;
          lastPhaseMs = performance.now();
        };
        const result = await runVirtualTest(store, KIND, { experiment: 'dynamic', onPhase });
        assert.ok(performance.now() - lastPhaseMs < 28_000);
        assert.match(verdictLine(result), /^UNDECIDED: \d+ keys? could not be read at the end: .* for 22 s/);
        assert.equal([result.lost, result.guarantees[1]?.status], [[], 'not-tested']);
        assert.ok(result.leftKeys);
      }));

  for (const atMs of casesOf([300, 10_000], 1))
    test(`Ctrl-C after ${atMs} ms ends the test of a store that ${failure}, and accuses nobody`, () =>
      withOutage(fail, async (store, state) => {
        const interrupt = new AbortController();
        const startMs = performance.now();
        setTimeout(() => Object.assign(state, { isDown: true }), 200);
        setTimeout(() => interrupt.abort(), atMs);
        const result = await runVirtualTest(store, KIND, { signal: interrupt.signal });
        assert.ok(performance.now() - startMs < atMs + 4_000);
        assert.is(verdictLine(result), 'UNDECIDED: the test was interrupted');
      }));

  test(`after Ctrl-C has ended only the load, a store that ${failure} gets its verdict in time`, () =>
    withOutage(fail, async (store, state) => {
      const interrupt = new AbortController();
      const startMs = performance.now();
      setTimeout(() => Object.assign(state, { isDown: true }), 200);
      setTimeout(() => interrupt.abort(), 300);
      const signals = { signal: interrupt.signal, stopSignal: new AbortController().signal };
      const result = await runVirtualTest({ ...store, controls: null }, SEQUENTIAL, {
        ...signals,
        durationMs: 60_000,
      });
      assert.ok(performance.now() - startMs < 30_000);
      assert.match(verdictLine(result), /^FAIL: \d+ keys could not be read at the end/);
    }));

  test(`a store that ${failure} after the load, and returns after 21 s, passes`, () =>
    withOutage(fail, async (store, state) => {
      const onLoadEnd = async (): Promise<void> => {
        state.isDown = true;
        setTimeout(() => Object.assign(state, { isDown: false }), 21_000);
      };
      assert.is(
        verdictLine(await runVirtualTest({ ...store, controls: null }, SEQUENTIAL, { onLoadEnd })),
        'PASS',
      );
      assert.is(await store.ask('DBSIZE'), 0);
    }));
}

for (const [failure, hasControls, limits, verdict] of [
  ['dies', false, {}, 'FAIL'],
  ['freezes', false, {}, 'FAIL'],
  ['dies', false, { timeoutMs: LONG_TIMEOUT_MS }, 'FAIL'],
  ['freezes', false, { timeoutMs: LONG_TIMEOUT_MS }, 'UNDECIDED'],
  ['freezes', true, {}, 'UNDECIDED'],
  ['freezes', true, { convergeMs: 10_000 }, 'FAIL'],
] as const)
  test(`a ${hasControls ? 'cluster' : 'server'} that ${failure} after the load gets ${verdict} in time, with ${JSON.stringify(limits)}`, () =>
    withOutage(FAILURES[failure], async (store, state) => {
      let loadEndMs = 0;
      const onLoadEnd = async (): Promise<void> => {
        state.isDown = true;
        loadEndMs = performance.now();
      };
      const controls = hasControls ? store.controls : null;
      const result = await runVirtualTest({ ...store, controls }, SEQUENTIAL, { onLoadEnd, ...limits });
      assert.ok(performance.now() - loadEndMs < 30_000);
      assert.match(verdictLine(result), new RegExp(`^${verdict}: \\d+ keys could not be read at the end`));
    }));

test('a slow store gets more than 30 s for its final reads', () =>
  withProxiedStore(
    ({ toClient }) => ({ reply: frame => void setTimeout(() => toClient(frame), 500) }),
    async store => {
      const result = await runVirtualTest(store, SEQUENTIAL, { durationMs: 40_000, rate: 50 });
      assert.is(verdictLine(result), 'PASS');
      assert.ok(Number(result.checkedWrites) > 60);
    },
  ));

test('a final read gets a second try after a long timeout', () => {
  let toLose = 0;
  const lossy: Tamper = ({ toClient }) => ({ reply: frame => void (toLose-- > 0 || toClient(frame)) });
  const onLoadEnd = async (): Promise<void> => {
    toLose = 1;
  };
  return withProxiedStore(lossy, async store => {
    // This is virtual time, and longer than the test's usual wait for a silent store.
    const timeoutMs = 30_000;
    const result = await runVirtualTest(store, SEQUENTIAL, { durationMs: 300, timeoutMs, onLoadEnd });
    assert.is(verdictLine(result), 'PASS');
  });
});

test('the final reads do not overload a store that serves ten calls a second', () => {
  let freeAtMs = 0;
  const oneAtATime: Tamper = ({ toClient }) => ({
    reply: frame => {
      freeAtMs = Math.max(freeAtMs, performance.now()) + 100;
      setTimeout(() => toClient(frame), freeAtMs - performance.now());
    },
  });
  return withProxiedStore(oneAtATime, async store => {
    const result = await runVirtualTest(
      store,
      { ...SEQUENTIAL, clients: 20 },
      { durationMs: 8_000, rate: 3 },
    );
    assert.is(verdictLine(result), 'PASS');
  });
});

test('after Ctrl-C, the test still checks and deletes its keys', () =>
  withOutage(FAILURES.freezes, async store => {
    const interrupt = new AbortController();
    setTimeout(() => interrupt.abort(), 300);
    const { guarantees } = await runVirtualTest(store, CONCURRENT, { signal: interrupt.signal });
    assert.equal([guarantees[1]?.status, await store.ask('DBSIZE')], ['held', 0]);
  }));

test('after Ctrl-C, the test deletes its keys from a store that recovers too late for the reads', () =>
  withOutage(FAILURES.dies, async (store, state) => {
    const interrupt = new AbortController();
    const onLoadEnd = async (): Promise<void> => {
      state.isDown = true;
      interrupt.abort();
      setTimeout(() => Object.assign(state, { isDown: false }), 2_500);
    };
    const options = { onLoadEnd, signal: interrupt.signal };
    const result = await runVirtualTest({ ...store, controls: null }, SEQUENTIAL, options);
    assert.equal([result.isUndecided, result.leftKeys], [true, undefined]);
  }));

test('after Ctrl-C has ended only the load, the test takes its time to find lost writes', () =>
  withOutage(FAILURES.freezes, async (store, state) => {
    const interrupt = new AbortController();
    setTimeout(() => interrupt.abort(), 300);
    const onLoadEnd = async (): Promise<void> => {
      await store.ask('FLUSHALL');
      state.isDown = true;
      setTimeout(() => Object.assign(state, { isDown: false }), 10_000);
    };
    const signals = { signal: interrupt.signal, stopSignal: new AbortController().signal };
    const result = await runVirtualTest(store, SEQUENTIAL, { ...signals, onLoadEnd, durationMs: 60_000 });
    assert.match(verdictLine(result), /^FAIL: .*write(s are| is) lost/);
    assert.equal([result.leftKeys, await store.ask('DBSIZE')], [undefined, 0]);
  }));

test('a signal ends an endless computation', async () => {
  function* endless(): Steps<number> {
    for (;;) yield;
  }
  assert.is(await runStepsUntil(endless(), AbortSignal.timeout(1)), null);
});

test.run();
