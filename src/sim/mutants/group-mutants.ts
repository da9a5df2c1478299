/**
 * Mutants that break the rules of consumer groups in the same way on every node, so only the replies can reveal them.
 *
 * @module
 */
import { ConsumerGroup } from '../../store/kv/values/stream/consumer-group.ts';
import { FIRST_ID, type StreamId } from '../../store/kv/values/stream/stream-id.ts';
import { StreamValue } from '../../store/kv/values/stream/stream-value.ts';
import type { Mutant } from './mutant.ts';

/** Position of the last byte of the milliseconds in a stream id. */
const LAST_OF_TIME = 7;
const isChosen = (id: StreamId): boolean => id.charCodeAt(LAST_OF_TIME) % 4 === 0;

export const GROUP_MUTANTS: readonly Mutant[] = [
  {
    name: 'acknowledged-job-pending',
    breaks: 'XACK returns 1 for some entries, but they stay pending.',
    source: 'Redis, XACK: the message is removed from the pending entries list',
    install: patches => {
      let isDelivering = false;
      patches.method(
        ConsumerGroup,
        'deliver',
        original =>
          function (id, pending) {
            isDelivering = true;
            original.call(this, id, pending);
            isDelivering = false;
          },
      );
      patches.method(
        ConsumerGroup,
        'acknowledge',
        original =>
          function (id) {
            const isKept = !isDelivering && isChosen(id) && this.pending.get(id) !== undefined;
            return isKept || original.call(this, id);
          },
      );
    },
  },
  {
    name: 'job-given-twice',
    breaks: 'A consumer group forgets its position, and delivers entries again.',
    source: 'Redis, XREADGROUP: ">" asks for messages never delivered to other consumers',
    install: patches =>
      patches.method(
        ConsumerGroup,
        'deliver',
        original =>
          function (id, pending) {
            original.call(this, id, pending);
            // This applies only to entries that were just delivered. When a snapshot is loaded, the group must be restored unchanged.
            if (this.lastId === id && isChosen(id)) this.lastId = FIRST_ID;
          },
      ),
  },
  {
    name: 'job-lost',
    breaks: 'XADD returns an id, but does not add some entries.',
    source: 'Redis, XADD: appends the entry to the stream',
    install: patches =>
      patches.method(
        StreamValue,
        'append',
        original =>
          function (id, fields) {
            original.call(this, id, fields);
            if (isChosen(id)) this.delete(id);
          },
      ),
  },
];
