/**
 * Commands about durability. WAIT and WAITAOF report how many nodes have stored the client's writes. SAVE and similar commands
 * only shorten the log, because every acknowledged write is already on disk.
 *
 * @module
 */

import { SYNTAX_ERROR } from '../../../store/kv/replies/error-replies.ts';
import { error, OK, type Reply, simple } from '../../../store/kv/replies/reply.ts';
import type { Client, GatewayCommand, GatewayServices } from '../gateway-command.ts';
import { toWire } from '../wire-text.ts';
import { countCopies, writeCopies } from '../write-copies.ts';

const NOT_AN_INTEGER = error('ERR value is not an integer or out of range');
const NOT_A_TIMEOUT = error('ERR timeout is not an integer or out of range');
const TIMEOUT_NEGATIVE = error('ERR timeout is negative');
const NUMLOCAL = error('ERR value is out of range, must be between 0 and 1');

export const IN_MEMORY =
  'this cluster runs in memory and keeps nothing on disk: start it with a data directory, or save its data with raftkv backup';

/** The Unix time for LASTSAVE and INFO. */
export const lastSaveSeconds = ({ settings, startedAtMs }: GatewayServices): number =>
  Math.floor((settings.refusesSaving ? startedAtMs : Date.now()) / 1000);

function wrongNumbers(counts: readonly string[], timeout: string): Reply | undefined {
  if (!counts.every(text => /^\d{1,9}$/.test(text))) return NOT_AN_INTEGER;
  if (!/^-?\d{1,15}$/.test(timeout)) return NOT_A_TIMEOUT;
  return timeout.startsWith('-') ? TIMEOUT_NEGATIVE : undefined;
}

/** As in Redis, a transaction waits for no node. */
const wait: GatewayCommand['run'] = (_client, [count = '', timeout = ''], gateway, isQueued) =>
  wrongNumbers([count], timeout) ?? countCopies(gateway, isQueued ? 0 : Number(count), Number(timeout));

const waitAof: GatewayCommand['run'] = async (
  _client,
  [local = '', replicas = '', timeout = ''],
  gateway,
  isQueued,
) => {
  const wrong = wrongNumbers([local, replicas], timeout);
  if (wrong !== undefined) return wrong;
  if (Number(local) > 1) return NUMLOCAL;
  const { isOnDisk } = writeCopies(gateway.engine, gateway.settings);
  return isOnDisk
    ? [1, await countCopies(gateway, isQueued ? 0 : Number(replicas), Number(timeout))]
    : [0, 0];
};

const common = { group: 'server', order: 'exclusive' } as const;

/** Returns null if the snapshot was taken, or if there is nothing to do because the gateway is in front of another store. */
async function takeSnapshot({ admin, settings }: GatewayServices, node = settings.node): Promise<Reply> {
  if (settings.refusesSaving) return error(`ERR ${IN_MEMORY}`);
  const result = await admin?.execute(`snapshot ${node}`, 'gateway');
  return result === undefined || result.kind === 'done' ? null : error(`ERR ${toWire(result.text)}`);
}

/** Without a history, deleted values must leave the disk, as in Redis. Each node of the host has a log on that disk. */
async function rewriteLogs(gateway: GatewayServices): Promise<Reply> {
  const { nodes, node: own, purgesLog } = gateway.settings;
  const host = nodes.find(({ node }) => node === own)?.host;
  const others = purgesLog ? nodes.filter(each => each.host === host && each.node !== own) : [];
  const failures = await Promise.all(
    [own, ...others.map(({ node }) => node)].map(node => takeSnapshot(gateway, node)),
  );
  return failures.find(failure => failure !== null) ?? null;
}

const save = async (_client: Client, _args: readonly string[], gateway: GatewayServices): Promise<Reply> =>
  (await takeSnapshot(gateway)) ?? OK;

/** BGSAVE and BGREWRITEAOF also reply only after the snapshot was taken. Otherwise no client would learn of a failure. */
const inBackground =
  (answer: string, options: readonly string[], work: typeof rewriteLogs = takeSnapshot) =>
  async (_client: Client, args: readonly string[], gateway: GatewayServices): Promise<Reply> => {
    const isKnown =
      args.length === 0 || (args.length === 1 && options.includes(args[0]?.toUpperCase() ?? ''));
    return isKnown ? ((await work(gateway)) ?? simple(answer)) : SYNTAX_ERROR;
  };

const ALWAYS_SAVED =
  'Takes a snapshot on this node and shortens its log. Acknowledged writes are on disk without it. ' +
  'For an RDB file, use `raftkv backup dump.rdb`. A cluster in memory refuses it, except in chaos scripts, `try` and `startRedis`.';

export const DURABILITY_COMMANDS: readonly GatewayCommand[] = [
  {
    ...common,
    name: 'wait',
    arity: 3,
    summary: 'Returns the number of other nodes that have the writes of this client',
    difference:
      'A majority has every acknowledged write, so WAIT returns that number at once if it is enough, and in a transaction. Otherwise it asks the other nodes. Even with the timeout 0, it does not wait for a node that is down, or silent for a second.',
    run: wait,
  },
  {
    ...common,
    name: 'waitaof',
    arity: 4,
    summary: 'Returns the number of nodes that have the writes of this client on disk',
    difference:
      'As WAIT. The node of the client always has the write on disk. A cluster in memory returns 0 and 0.',
    run: waitAof,
  },
  {
    ...common,
    name: 'save',
    arity: 1,
    role: 'admin',
    summary: 'Takes a snapshot on this node',
    difference: ALWAYS_SAVED,
    run: save,
  },
  {
    ...common,
    name: 'bgsave',
    arity: -1,
    role: 'admin',
    summary: 'Takes a snapshot on this node',
    difference: 'As SAVE.',
    run: inBackground('Background saving started', ['SCHEDULE']),
  },
  {
    ...common,
    name: 'bgrewriteaof',
    arity: 1,
    role: 'admin',
    summary: 'Takes a snapshot on this node',
    difference:
      'As SAVE. With `history_mb: 0`, on all nodes of this host, so that deleted values leave its disk.',
    run: inBackground('Background append only file rewriting started', [], rewriteLogs),
  },
  {
    ...common,
    name: 'lastsave',
    arity: 1,
    summary: 'Returns the Unix time in seconds of the last save',
    difference: 'The current time. A cluster that refuses SAVE returns the time of the node’s start.',
    run: (_client, _args, gateway) => lastSaveSeconds(gateway),
  },
];
