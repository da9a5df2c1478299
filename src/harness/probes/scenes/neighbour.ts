/**
 * A client in READONLY mode may get old values. That must not weaken the reads of another client at the same node.
 *
 * @module
 */
import type { Scene } from '../scene.ts';

const ROUNDS = 4;

export const NEIGHBOUR: Scene = {
  async play(probe) {
    const key = probe.key('count');
    const [writer, reader] = await Promise.all([probe.open(), probe.open()]);
    const neighbour = await probe.open(reader.node);
    neighbour.dedicate();
    if (!(await neighbour.prepare(['READONLY']))) return;
    for (let round = 0; round < ROUNDS; round++) {
      const write = await writer.call('incr', ['INCR', key]);
      if (write.ok !== true) return;
      await Promise.all([
        neighbour.prepare(['GET', key]),
        reader.call('get', ['GET', key], Number(write.output)),
      ]);
    }
  },
  check(calls, findings) {
    if (calls.answered('get').some(({ value, output }) => Number(output) < Number(value)))
      findings.accuse('no-stale-reads', 'A read beside a READONLY client missed a write.', calls.all);
  },
};
