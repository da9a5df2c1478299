/**
 * Mutants of the gateway. Only clients that behave like applications notice them.
 *
 * @module
 */
import { Segment } from '../../cluster/gateway/batching/segment.ts';
import { ClientState } from '../../cluster/gateway/client-state.ts';
import { WithheldOutput } from '../../cluster/gateway/connection/withheld-output.ts';
import type { Mutant } from './mutant.ts';

export const GATEWAY_MUTANTS: readonly Mutant[] = [
  {
    name: 'subscription-begins-late',
    breaks: 'A subscription begins with its confirmation, so "subscribe, then read" can miss both.',
    source: 'version 0.7.0',
    install: patches =>
      patches.method(
        WithheldOutput,
        'placeMessage',
        original =>
          function (span) {
            return span.first > this.released ? null : original.call(this, span);
          },
      ),
  },
  {
    name: 'rewind-swaps-replies',
    breaks: 'A gateway that sends a segment again puts its own replies in the wrong places.',
    source: 'Redis answers the commands of a connection in order',
    needsExactTiming: true,
    install: patches =>
      patches.method(
        Segment,
        'rewind',
        original =>
          function () {
            const [commands, locals] = [this.commands.length, this.locals.length];
            original.call(this);
            for (const { after, reply } of this.locals.splice(locals))
              this.locals.push({ after: after - commands, reply });
          },
      ),
  },
  {
    name: 'busy-cache-not-invalidated',
    breaks:
      'A client with tracking has several segments in flight, and gets no invalidation while it is busy.',
    source: 'Redis, client-side caching',
    install: patches => patches.getter(ClientState, 'isTracking', () => false),
  },
];
