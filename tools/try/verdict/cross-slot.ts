/**
 * Finds the calls that a real Redis Cluster refuses with CROSSSLOT. The gateway accepts them, because its leader owns all slots.
 *
 * @module
 */
import { keySlot } from '../../../src/cluster/gateway/key-slot.ts';
import { wordText } from '../../../src/contract/calls/word-text.ts';
import { groupBy } from '../search/grouping.ts';
import { withoutDatabase } from './findings/change.ts';
import { commandText } from './findings/describe.ts';
import { operationsIn } from './findings/operation.ts';
import type { Ruling } from './rules.ts';
import { type ObservedRun, recordOf } from './run.ts';

/** Only a client of Redis Cluster needs the owners of the slots. */
const ASKS_FOR_SLOTS = /^cluster (slots|shards|nodes)$/i;

const ABOUT = {
  kind: 'cross-slot',
  doubt: 'the program has connected as a Redis Cluster client, but this call may never go to a real cluster',
  remedy:
    'Give the keys the same hash tag, as in {mails}:id and {mails}:wait, or send one command for each key',
} as const;

/** Returns a risk for each place at which a command, a script or a transaction has keys of several slots. */
export function crossSlotCalls(run: ObservedRun): readonly Ruling[] {
  const calls = run.events.filter(event => event.kind === 'call');
  if (!calls.some(({ args }) => ASKS_FOR_SLOTS.test(args.slice(0, 2).join(' ')))) return [];
  const record = recordOf(run);
  const spanning = operationsIn(run.events).flatMap(operation => {
    const [first = '', ...rest] = operation.keys.map(withoutDatabase);
    const other = rest.find(key => keySlot(key) !== keySlot(first));
    return other === undefined ? [] : { operation, first, other };
  });
  const places = groupBy(spanning, ({ operation }) => `${operation.call.source} ${operation.shape}`);
  return [...places.values()].map(([{ operation, first, other }]) => {
    const harm = `${wordText(first)} and ${wordText(other)} are in different slots`;
    const text = `A Redis Cluster would refuse ${commandText(operation)} with CROSSSLOT: ${harm}`;
    return record.ruling('tolerable-state', { ...ABOUT, text, harm }, [operation]);
  });
}
