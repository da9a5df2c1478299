/** Tests that the default workloads accuse the correct store in none of 1,000 short runs under all faults. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { FAULT_KINDS } from '../../../src/contract/faults/fault-kinds.ts';
import { judgeHistory } from '../../../src/harness/judge.ts';
import { virtualHistory } from './virtual-run.ts';

const RUNS = 1_000;
const RUNS_PER_TEST = 100;
const FAULT_INTERVALS_MS = [200, 600, 600, 1_000];

async function guaranteesOf(seed: number) {
  const history = await virtualHistory({
    seed,
    faults: FAULT_KINDS,
    load: { probePauseMs: 900, rate: 20, clients: 2 },
    faultIntervalMs: FAULT_INTERVALS_MS[seed % FAULT_INTERVALS_MS.length] as number,
    setUp: seed % 3 === 0 ? ['delay * * 5ms'] : [],
  });
  return judgeHistory(history).guarantees;
}

const wasTested = new Map<string, boolean>();

for (let first = 1; first <= RUNS; first += RUNS_PER_TEST) {
  test(`seeds ${first} to ${first + RUNS_PER_TEST - 1} break no guarantee`, async () => {
    for (let seed = first; seed < first + RUNS_PER_TEST; seed++) {
      for (const result of await guaranteesOf(seed)) {
        assert.is.not(result.status, 'broken', `seed ${seed}: ${JSON.stringify(result)}`);
        wasTested.set(result.guarantee, wasTested.get(result.guarantee) || result.status === 'held');
      }
    }
  });
}

test('the runs have evidence for each guarantee', () => {
  assert.ok(wasTested.size > 0);
  assert.equal(
    [...wasTested].filter(([, tested]) => !tested),
    [],
  );
});

test.run();
