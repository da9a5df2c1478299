/**
 * EXEC of a transaction that also contains gateway commands, such as PING or CONFIG, and PUBLISH on etcd. EXEC also runs here if
 * the gateway itself observes a watched key.
 *
 * @module
 */

import { messageOf } from '../../../base/text/errors.ts';
import type { CommandArguments } from '../../../store/engine/engine.ts';
import { failureReply, refusal } from '../../../store/engine/outcome-replies.ts';
import type { WatchedKey } from '../../../store/kv/batch/batch-builder.ts';
import {
  error,
  isArrayReply,
  isErrorReply,
  NULL_ARRAY,
  type Reply,
} from '../../../store/kv/replies/reply.ts';
import { replyForClient } from '../batching/portable-dumps.ts';
import type { RecordEncoder } from '../batching/segment.ts';
import { type Client, type GatewayCommand, type GatewayServices, NO_REPLY } from '../gateway-command.ts';
import { permissionRefusal } from '../permission.ts';
import type { Transaction } from '../transaction.ts';
import { NO_VERSION } from '../watched-keys.ts';

const OVERLOADED = refusal('overloaded', 'too much is in flight; not executed');

export async function executeMixed(
  client: Client,
  transaction: Transaction,
  gateway: GatewayServices,
): Promise<Reply> {
  const watched = await endWatch(client);
  if (watched === null) return NULL_ARRAY;
  const needsLog = transaction.hasStoreCommands || watched.length > 0;
  const { pubsub } = gateway;
  const logged = needsLog && pubsub.canLog ? transaction.messages : undefined;
  const encode: RecordEncoder = builder => transaction.encode(builder, watched, logged);
  const stored = needsLog ? await executeStored(encode, gateway, client.state.database) : [];
  // A CLIENT PAUSE in this transaction would otherwise wait for the transaction's end.
  gateway.pause.begunWrites.delete(client);
  if (!isArrayReply(stored)) return stored;
  client.state.database = transaction.selects ?? client.state.database;
  const replies: Reply[] = [];
  const commands = transaction.storeCommands.values();
  let next = 0;
  for (let place = 0; place < transaction.length; place++) {
    const other = transaction.others.get(place);
    if (other === undefined) {
      replies.push(replyForClient(commands.next().value?.command, stored[next++] ?? null));
      continue;
    }
    const message = logged?.get(place);
    if (message !== undefined) next++;
    replies.push(await (message === undefined ? other.run() : pubsub.receivers(message)));
  }
  // A CLIENT CACHING inside the transaction ends with the transaction.
  if (client.state.tracking !== null) client.state.tracking.isNextNamed = false;
  return replies;
}

/** Unwatches the keys of the client, and returns them. Returns null if the gateway knows that the transaction must abort. */
async function endWatch(client: Client): Promise<readonly WatchedKey[] | null> {
  const { watched } = client.state;
  // After a read, this replica has reported every acknowledged change.
  const [read = null] =
    watched?.isObserved === true ? await client.read([['exists', '']], 'linearizable') : [];
  const hasEnded = client.state.watched !== watched;
  client.state.unwatch();
  if (hasEnded || watched?.mustAbort === true) return null;
  const keys = watched?.all ?? [];
  return isErrorReply(read) ? keys.map(key => ({ ...key, version: NO_VERSION })) : keys;
}

/**
 * Runs one gateway command. An error replaces only the reply of this command. The other commands are executed, and a single error for the
 * whole transaction would deny that.
 */
export async function runQueued(
  command: GatewayCommand,
  args: CommandArguments,
  client: Client,
  gateway: GatewayServices,
): Promise<Reply> {
  // An earlier AUTH in the transaction may have changed the user.
  const refused = command.withoutAuth
    ? null
    : permissionRefusal(client.state, command.role ?? 'read-only', command.name);
  if (refused !== null) return refused;
  try {
    const reply = await command.run(client, args.slice(1), gateway, true);
    return reply === NO_REPLY ? null : reply;
  } catch (reason) {
    return error(`ERR ${messageOf(reason)}`);
  }
}

/** Returns the replies of the store commands, or the one reply that replaces them all. */
function executeStored(encode: RecordEncoder, { submit }: GatewayServices, database: number): Promise<Reply> {
  return new Promise(resolve => {
    submit(
      encode,
      ['exec'],
      outcome => {
        if (outcome === null) resolve(OVERLOADED);
        else resolve(outcome.kind === 'done' ? outcome.reply : failureReply(outcome));
      },
      database,
    );
  });
}
