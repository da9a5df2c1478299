/**
 * The commands with which `redis-cli` downloads an RDB file: `SYNC`, and `REPLCONF` before it. A replica is refused, because it would get no
 * write after the file. It differs from a download in that it first announces its port.
 *
 * @module
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { DataMissing } from '../../../base/console/missing-data.ts';
import { SYNTAX_ERROR } from '../../../store/kv/replies/error-replies.ts';
import { error, isErrorReply, OK, type Reply } from '../../../store/kv/replies/reply.ts';
import { exportRdb } from '../../common/rdb-export.ts';
import type { BackupSource } from '../../node-worker/backups.ts';
import {
  type Client,
  type CommandResultReply,
  type GatewayCommand,
  type GatewayServices,
  NO_REPLY,
} from '../gateway-command.ts';
import { toWire } from '../wire-text.ts';

const NO_REPLICAS = error('ERR this store has no Redis replicas; redis-cli --rdb downloads its data');
const NO_SNAPSHOTS = error('ERR there is no snapshot behind this gateway; use raftkv migrate');
const NODES_DIFFER = error(
  'ERR the nodes have different data, and none is outvoted; save each of them with raftkv backup',
);

/** What the clients have asked for with REPLCONF. Default: all data. */
const wishes = new WeakMap<Client, 'functions' | 'replication'>();

function replconf(client: Client, args: readonly string[]): Reply {
  if (args.length % 2 === 1) return SYNTAX_ERROR;
  for (let at = 0; at < args.length; at += 2) {
    const [name, value] = [args[at]?.toLowerCase(), args[at + 1]?.toLowerCase()];
    if (name === 'rdb-filter-only' && value === 'functions')
      wishes.set(client, wishes.get(client) ?? 'functions');
    else if (name !== 'capa' && name !== 'rdb-only') wishes.set(client, 'replication');
  }
  return wishes.get(client) === 'replication' ? NO_REPLICAS : OK;
}

async function sync(
  client: Client,
  _args: readonly string[],
  { backups, clients }: GatewayServices,
): Promise<CommandResultReply> {
  const wish = wishes.get(client);
  if (wish === 'replication') return NO_REPLICAS;
  if (backups === null) return NO_SNAPSHOTS;
  const [reached = null] = await client.read([['exists', '']], 'linearizable');
  if (isErrorReply(reached)) return reached;
  const { id, bytes, doubt } = await backups.begin(() => clients.has(client.state.id));
  try {
    if (doubt === 'tie') return NODES_DIFFER;
    const file = await exportRdb(() => chunksOf(backups, id, bytes), Date.now(), {
      pause: nextTurn,
      skipsKeys: wish === 'functions',
    });
    await client.endWith(withLength(file.bytes, file.pieces()));
    return NO_REPLY;
  } catch (reason) {
    if (!(reason instanceof DataMissing)) throw reason;
    return error(`ERR ${toWire(reason.message)}`);
  } finally {
    backups.end(id);
  }
}

function* chunksOf(backups: BackupSource, id: string, bytes: number): Generator<Uint8Array> {
  for (let offset = 0; offset < bytes;) {
    const chunk = backups.read(id, offset);
    if (chunk.length === 0) return;
    offset += chunk.length;
    yield chunk;
  }
}

/** The file is sent like a bulk string, but without the line end after it. */
async function* withLength(bytes: number, pieces: AsyncIterable<Buffer>): AsyncGenerator<string> {
  yield `$${bytes}\r\n`;
  for await (const piece of pieces) yield piece.toString('latin1');
}

export const RDB_TRANSFER_COMMANDS: readonly GatewayCommand[] = [
  {
    name: 'replconf',
    arity: -1,
    group: 'server',
    role: 'admin',
    summary: 'Prepares SYNC',
    difference: 'Only for the downloads of `redis-cli`.',
    order: 'inline',
    inTransaction: 'never',
    run: replconf,
  },
  {
    name: 'sync',
    arity: 1,
    group: 'server',
    role: 'admin',
    summary: 'Sends all data as an RDB file, and closes the connection',
    difference:
      'Only for `redis-cli --rdb`, `redis-cli --functions-rdb` and `redis-cli --cluster backup`. A replica of Redis is refused.',
    order: 'exclusive',
    inTransaction: 'never',
    run: sync,
  },
];
