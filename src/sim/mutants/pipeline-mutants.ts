/**
 * Mutants that break the order of a connection's commands.
 *
 * @module
 */
import { Pipeline } from '../../cluster/gateway/connection/pipeline.ts';
import { Duplicates } from '../../store/kv/duplicates.ts';
import { NodeDriver } from '../../store/node/driver.ts';
import type { Mutant } from './mutant.ts';

const SOURCE = 'Redis executes the commands of a connection in order';

export const PIPELINE_MUTANTS: readonly Mutant[] = [
  {
    name: 'write-overtakes-write',
    breaks: 'A replica executes a batch whose predecessor is missing.',
    source: SOURCE,
    needsExactTiming: true,
    install: patches => patches.method(Duplicates, 'isComplete', () => () => true),
  },
  {
    name: 'read-overtakes-write',
    breaks: 'A read does not wait for the earlier write of its connection.',
    source: SOURCE,
    install: patches => {
      // The gateway would notice such a read, and repeat it.
      patches.method(Pipeline, 'isEarlyRead', () => () => false);
      patches.method(
        NodeDriver,
        'read',
        original =>
          function (id, commands, consistency, database) {
            original.call(this, id, commands, consistency, database);
          },
      );
    },
  },
  {
    name: 'write-overtakes-read',
    breaks: 'A read sees a later write of its connection.',
    source: SOURCE,
    install: patches =>
      patches.method(
        NodeDriver,
        'submit',
        original =>
          function (id, batch) {
            batch.followsReads = false;
            original.call(this, id, batch);
          },
      ),
  },
];
