/**
 * Makes sure that no write of this node with an unknown outcome takes effect later. A link can deliver such a write at any time, also after
 * newer writes, and also after the node has restarted.
 *
 * @module
 */
import type { Engine } from '../../../store/engine/engine.ts';
import type { Batches } from './batches.ts';
import { type RecordEncoder, Segment } from './segment.ts';

/** Call this while no write is in flight. Resolves with false if the log has not taken the fence. */
export function fenceWrites(batches: Batches, engine: Engine): Promise<boolean> {
  const { strayWrites } = batches;
  // A node with a full disk can log nothing, and a pause must still work there.
  const isUnprovable = strayWrites === 'of-earlier-start' && engine.lastSequence?.() === null;
  if (strayWrites === null || isUnprovable || engine.fence === undefined) return Promise.resolve(true);
  engine.fence();
  const segment = new Segment();
  segment.addSpecial(['multi'], 0, encodeEmptyTransaction, []);
  return new Promise(resolve => {
    const isAccepted = batches.submit({
      segment,
      consistency: 'linearizable',
      settle: ({ kind }) => {
        if (kind === 'done') batches.strayWrites = null;
        resolve(kind === 'done');
      },
    });
    if (!isAccepted) resolve(false);
  });
}

const encodeEmptyTransaction: RecordEncoder = builder => {
  builder.openGroup([]);
  builder.closeGroup();
};
