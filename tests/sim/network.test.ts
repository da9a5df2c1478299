/**
 * Tests the wires of the simulator.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SimulationCoverage } from '../../src/sim/coverage.ts';
import { Network } from '../../src/sim/machine/network.ts';
import { VirtualTime } from '../../src/sim/machine/virtual-time.ts';
import { Random } from '../../src/sim/random.ts';
import { faultlessPlan } from '../../src/sim/scenarios/scenario.ts';
import { nodeIndex } from '../../src/store/node/peer-id.ts';

test('a wire without faults keeps the order of its messages, although each takes a random time', async () => {
  const time = new VirtualTime(1);
  const plan = faultlessPlan({ seed: 1, nodes: 2, network: { minMs: 0.2, meanMs: 5 } });
  const arrived: number[] = [];
  const network = new Network(plan.network, time.queue, new Random(1), new SimulationCoverage(), ({ body }) =>
    arrived.push(body[0] ?? -1),
  );
  const numbers = Array.from({ length: 100 }, (_, number) => number);
  for (const number of numbers) {
    const frame = {
      from: nodeIndex(0),
      to: nodeIndex(1),
      kinds: [0],
      ends: [1],
      body: Uint8Array.of(number),
    };
    time.queue.at(number / 7, () => network.send(frame, number % 2));
  }
  await time.within(() => time.runUntil(1_000, () => false));
  assert.equal(arrived, numbers);
});

test.run();
