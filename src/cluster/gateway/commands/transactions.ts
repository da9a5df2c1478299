/**
 * MULTI, DISCARD, WATCH and UNWATCH. EXEC itself is a record in the log, which the gateway creates when it splits a pipeline into segments.
 *
 * @module
 */
import { error, OK, type Reply } from '../../../store/kv/replies/reply.ts';
import type { Client, GatewayCommand } from '../gateway-command.ts';
import { Transaction } from '../transaction.ts';
import { watch } from './watch.ts';

function multi({ state }: Client): Reply {
  if (state.transaction !== null) return error('ERR MULTI calls can not be nested');
  state.transaction = new Transaction();
  return OK;
}

function discard({ state }: Client): Reply {
  if (state.transaction === null) return error('ERR DISCARD without MULTI');
  state.transaction = null;
  state.unwatch();
  return OK;
}

export const TRANSACTION_COMMANDS: readonly GatewayCommand[] = [
  {
    name: 'multi',
    arity: 1,
    group: 'transactions',
    summary: 'Starts a transaction: commands are queued until EXEC',
    difference:
      'Commands about the node or the connection (CONFIG, PING …) run after the others. PUBLISH keeps its place. Subscriptions cannot be queued.',
    inTransaction: 'at-once',
    order: 'inline',
    run: multi,
  },
  {
    name: 'discard',
    arity: 1,
    group: 'transactions',
    summary: 'Cancels the transaction and unwatches all keys',
    inTransaction: 'at-once',
    order: 'inline',
    run: discard,
  },
  {
    name: 'watch',
    arity: -2,
    group: 'transactions',
    summary: 'Watches keys: the next EXEC executes nothing if one of them has changed',
    difference:
      'A missing key is watched through the log, like a write. If the node cannot confirm WATCH, it replies OK, and EXEC replies nil, or an error while the outage lasts. At most 10,000 keys. See [the guarantees](../reference/guarantee-details.md#transactions).',
    order: 'exclusive',
    run: watch,
  },
  {
    name: 'unwatch',
    arity: 1,
    group: 'transactions',
    summary: 'Unwatches all keys',
    order: 'exclusive',
    run: ({ state }) => {
      state.unwatch();
      return OK;
    },
  },
];
