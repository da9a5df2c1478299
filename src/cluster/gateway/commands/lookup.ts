/**
 * Finds a command of the store or the gateway by its name.
 *
 * @module
 */
import { OPCODE_ONCE } from '../../../store/kv/batch/batch.ts';
import { COMMANDS } from '../../../store/kv/commands/all-commands.ts';
import type { CommandEntry, CommandTable, GatewayCommand } from '../gateway-command.ts';
import { ACL_COMMANDS } from './acl.ts';
import { CLIENT_COMMANDS } from './client/client.ts';
import { CLUSTER_COMMANDS } from './cluster.ts';
import { COMMAND_COMMANDS } from './command.ts';
import { CONFIG_COMMANDS } from './config.ts';
import { CONNECTION_COMMANDS } from './connection.ts';
import { DURABILITY_COMMANDS } from './durability.ts';
import { EXEC } from './exec.ts';
import { INFO_COMMANDS } from './info.ts';
import { LATENCY_COMMANDS } from './latency.ts';
import { MEMORY_OF_NODE } from './memory.ts';
import { RAFT_COMMANDS } from './raft.ts';
import { RDB_TRANSFER_COMMANDS } from './rdb-transfer.ts';
import { REPLICATION_COMMANDS } from './replication.ts';
import { SENTINEL_COMMANDS } from './sentinel.ts';
import { SERVER_COMMANDS } from './server.ts';
import { SUBSCRIPTION_COMMANDS } from './subscriptions.ts';
import { TRANSACTION_COMMANDS } from './transactions.ts';
import { WATCHING_COMMANDS } from './watching.ts';

const GATEWAY_COMMANDS: readonly GatewayCommand[] = [
  ...CONNECTION_COMMANDS,
  ...CLIENT_COMMANDS,
  ...TRANSACTION_COMMANDS,
  ...SERVER_COMMANDS,
  ...ACL_COMMANDS,
  ...WATCHING_COMMANDS,
  ...SUBSCRIPTION_COMMANDS,
  ...INFO_COMMANDS,
  ...LATENCY_COMMANDS,
  ...DURABILITY_COMMANDS,
  ...REPLICATION_COMMANDS,
  ...RDB_TRANSFER_COMMANDS,
  ...CONFIG_COMMANDS,
  ...COMMAND_COMMANDS,
  ...CLUSTER_COMMANDS,
  ...SENTINEL_COMMANDS,
  ...RAFT_COMMANDS,
];

const entries = new Map<string, CommandEntry>();
for (const command of COMMANDS) {
  const ofNode = command.name === MEMORY_OF_NODE.name ? MEMORY_OF_NODE : null;
  const isOnce = command.opcode === OPCODE_ONCE;
  entries.set(command.name, isOnce ? { kind: 'once', command } : { kind: 'store', command, ofNode });
}
entries.set(EXEC.name, { kind: 'exec', command: EXEC });
for (const command of GATEWAY_COMMANDS) entries.set(command.name, { kind: 'gateway', command });
// Clients write names in lower case or in upper case. Names in mixed case take the slower path below.
for (const [name, entry] of [...entries]) entries.set(name.toUpperCase(), entry);

/** All commands of the store and the gateway. */
export const COMMAND_TABLE: CommandTable = {
  all: [...new Set(entries.values())].sort((a, b) => (a.command.name < b.command.name ? -1 : 1)),
  find: name => entries.get(name) ?? entries.get(name.toLowerCase()),
};
