/**
 * RAFT and CHAOS: commands for the running cluster. CHAOS accepts one line of the command language.
 *
 * @module
 */

import { messageOf } from '../../../base/text/errors.ts';
import { error, isErrorReply, OK, type Reply } from '../../../store/kv/replies/reply.ts';
import { AwaitedLines } from '../../control/awaited-lines.ts';
import type { CommandResult } from '../../control/handle.ts';
import type { BackupSource } from '../../node-worker/backups.ts';
import { AS_JSON, lineOf } from '../chaos-line.ts';
import type { Client, GatewayCommand, GatewayServices } from '../gateway-command.ts';
import { fromWire, toWire } from '../wire-text.ts';
import { dispatch } from './subcommands.ts';

type Control = Pick<GatewayServices, 'admin'>;

const NO_CONTROL = error('ERR there is no cluster control behind this gateway');
/**
 * TCP shows Ctrl-C and a half-close alike. A client that closes its side this soon, as `nc -N` does, has only ended its input.
 * The commands of raftkv ask for JSON, and never half-close.
 */
const END_OF_INPUT_MS = 250;

async function execute(line: string, { admin }: Control): Promise<CommandResult | null> {
  return admin === null ? null : admin.execute(fromWire(line), 'gateway');
}

function replyOf(result: CommandResult | null): Reply {
  if (result === null) return NO_CONTROL;
  switch (result.kind) {
    case 'done':
      return result.text === '' ? OK : toWire(result.text);
    case 'failed':
      return error(`ERR ${toWire(result.text)}`);
    case 'invalid':
      return error(`ERR ${toWire(result.text)}`);
  }
}

/** Runs a line of the command language. */
async function runLine(line: string, gateway: Control): Promise<Reply> {
  return replyOf(await execute(line, gateway));
}

/** Handles `CHAOS [--json] LINE`. */
export async function runChaos(args: readonly string[], gateway: Control): Promise<Reply> {
  if (args[0] !== AS_JSON) return runLine(lineOf(args), gateway);
  const result = await execute(lineOf(args.slice(1)), gateway);
  return result === null ? NO_CONTROL : toWire(JSON.stringify(result));
}

async function runAwaited(client: Client, args: readonly string[], { admin }: Control): Promise<Reply> {
  if (admin === null) return NO_CONTROL;
  const { execute, hangUp } = new AwaitedLines(line => admin.execute(line, 'gateway'));
  const startedAtMs = performance.now();
  const forget = client.onHangUp(() => {
    if (args[0] === AS_JSON || performance.now() - startedAtMs > END_OF_INPUT_MS) hangUp();
  });
  return runChaos(args, { admin: { execute, status: () => admin.status() } }).finally(forget);
}

/** Like `runLine`, but replies with the data as JSON if the command returns data. */
async function runForData(line: string, gateway: GatewayServices): Promise<Reply> {
  const result = await execute(line, gateway);
  const reply = replyOf(result);
  if (result?.kind !== 'done' || result.data === undefined || isErrorReply(reply)) return reply;
  return toWire(JSON.stringify(result.data));
}

async function status(_client: Client, _args: readonly string[], gateway: GatewayServices): Promise<Reply> {
  const { admin, engine } = gateway;
  const data = admin === null ? engine.describe() : await admin.status();
  return toWire(JSON.stringify(data));
}

function debug(_client: Client, args: readonly string[], gateway: GatewayServices): Promise<Reply> {
  const [variable = '', node = String(gateway.settings.node)] = args;
  return runForData(`debug ${variable} ${node}`, gateway);
}

function leader(_client: Client, _args: readonly string[], { engine }: GatewayServices): Reply {
  const hint = engine.leader();
  return hint === null ? null : [hint.node, hint.host, hint.port];
}

export const RAFT_COMMANDS: readonly GatewayCommand[] = [
  {
    name: 'raft',
    arity: -2,
    group: 'raft',
    role: 'admin',
    summary: 'STATUS, LEADER, DEBUG variable [node], TRANSFER node, SNAPSHOT [node], BACKUP',
    order: 'exclusive',
    run: dispatch('raft', {
      STATUS: { arity: 2, summary: 'Returns the status of the cluster as JSON', run: status },
      LEADER: { arity: 2, summary: 'Returns node, host and port of the leader, or nil', run: leader },
      DEBUG: { arity: -3, summary: 'A variable of a node (default: this one) as JSON', run: debug },
      TRANSFER: {
        arity: 3,
        summary: 'Transfers the leadership to another node',
        run: (_client, args, gateway) => runLine(`transfer ${args[0] ?? ''}`, gateway),
      },
      SNAPSHOT: {
        arity: -2,
        summary: 'Takes a snapshot on a node (default: this one)',
        run: (_client, args, gateway) => runLine(`snapshot ${args[0] ?? gateway.settings.node}`, gateway),
      },
      BACKUP: {
        arity: -3,
        summary: 'BEGIN, READ id offset, END id: a consistent copy of the store, in chunks',
        run: backup,
      },
    }),
  },
  {
    name: 'chaos',
    arity: -2,
    group: 'raft',
    role: 'admin',
    summary: 'Runs a line of the command language: CHAOS kill leader, CHAOS partition 0,1 | 2,3,4',
    order: 'exclusive',
    run: runAwaited,
  },
];

const NO_BACKUPS = error('ERR there is nothing to take a backup of behind this gateway');
const USAGE = error('ERR expected RAFT BACKUP BEGIN, READ id offset or END id');

/**
 * RAFT BACKUP: a consistent copy of the whole store. `raftkv backup` downloads the copy in chunks.
 *
 * Handles `RAFT BACKUP BEGIN | READ id offset | END id`.
 */
async function backup(
  client: Client,
  args: readonly string[],
  { backups, clients }: GatewayServices,
): Promise<Reply> {
  if (backups === null) return NO_BACKUPS;
  const [verb = '', id = '', offset = ''] = args;
  try {
    switch (`${verb.toUpperCase()} ${args.length}`) {
      case 'BEGIN 1':
        return await begin(client, backups, () => clients.has(client.state.id));
      case 'READ 3':
        return /^\d{1,15}$/.test(offset) ? textOf(backups.read(id, Number(offset))) : USAGE;
      case 'END 2':
        backups.end(id);
        return OK;
      default:
        return USAGE;
    }
  } catch (reason) {
    return error(`ERR ${messageOf(reason)}`);
  }
}

/**
 * Starts a backup that contains every write acknowledged by any node before this call. The linearizable read makes sure that this node has
 * applied those writes.
 */
async function begin(client: Client, backups: BackupSource, isConnected: () => boolean): Promise<Reply> {
  const [reached = null] = await client.read([['exists', '']], 'linearizable');
  if (isErrorReply(reached)) return reached;
  return JSON.stringify(await backups.begin(isConnected));
}

const textOf = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');
