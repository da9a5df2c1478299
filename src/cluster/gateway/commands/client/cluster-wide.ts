/**
 * The subcommands of CLIENT that cover the clients of all nodes.
 *
 * The caller's node checks the rights and the arguments, executes its own part, and sends the subcommand to the other nodes. If a node does not
 * confirm a change, the reply is an error that names the node.
 *
 * @module
 */
import { setTimeout as delay } from 'node:timers/promises';
import { SYNTAX_ERROR } from '../../../../store/kv/replies/error-replies.ts';
import { error, OK, type Reply, verbatim } from '../../../../store/kv/replies/reply.ts';
import type { ClientRequest } from '../../channels/client-request.ts';
import { nodeOfClient } from '../../client-state.ts';
import type { GatewayServices } from '../../gateway-command.ts';
import { confirmCopy } from '../../write-copies.ts';
import type { Subcommand } from '../subcommands.ts';
import { filterValue, kill, unknownType } from './client-kill.ts';
import { describeClient, typeOfClient } from './client-line.ts';
import type { RunPart } from './node-part.ts';

const NO_SUCH_CLIENT = error('ERR No such client');
const UNBLOCK_REASON = error('ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR');
const BAD_ID = error('ERR value is not an integer or out of range');
const NOT_AN_ID = error('ERR Invalid client ID');
const NOT_A_TIMEOUT = error('ERR timeout is not an integer or out of range');
const POLL_MS = 2;
/** LIST waits only this long for a node that has missed the last request. Programs call it regularly, also while a node is down for hours. */
const SILENT_TIMEOUT_MS = 200;
/** PAUSE waits this long for the writes in flight. That outlasts an election with the default timeouts. */
const WRITES_TIMEOUT_MS = 5000;

/** Only an admin sees the connections of other users. RQ and BullMQ look for their own workers in this list. */
const list: RunPart = ({ user, role }, args, gateway) => {
  const visible = [...gateway.clients.values()].filter(
    ({ state }) => role === 'admin' || state.user?.name === user,
  );
  const linesOf = (clients: typeof visible): string =>
    clients.map(each => `${describeClient(each)}\n`).join('');
  const [option, ...rest] = args;
  if (option === undefined) return { result: linesOf(visible) };
  if (option.toUpperCase() === 'ID' && rest.length > 0) {
    if (!rest.every(id => /^-?\d{1,15}$/.test(id))) return NOT_AN_ID;
    const ids = new Set(rest.map(Number));
    return {
      result: linesOf(visible.filter(({ state }) => ids.has(state.id))),
      nodes: [...ids].map(nodeOfClient),
    };
  }
  if (option.toUpperCase() !== 'TYPE' || rest.length !== 1) return SYNTAX_ERROR;
  const type = (rest[0] ?? '').toLowerCase();
  return unknownType(type) ?? { result: linesOf(visible.filter(each => typeOfClient(each) === type)) };
};

const unblock: RunPart = (_caller, args, { clients }) => {
  const [id = '', reason = 'TIMEOUT'] = args;
  const how = reason.toUpperCase();
  if (args.length > 2 || (how !== 'TIMEOUT' && how !== 'ERROR')) return UNBLOCK_REASON;
  if (!/^-?\d{1,15}$/.test(id)) return BAD_ID;
  const wasBlocked = clients.get(Number(id))?.state.place?.unblock(how === 'ERROR') === true;
  return { result: wasBlocked ? '1' : '0', nodes: [nodeOfClient(Number(id))] };
};

const pause: RunPart = (_caller, args, gateway) => {
  const [duration = '', mode = 'ALL'] = args;
  if (!/^\d{1,15}$/.test(duration)) return NOT_A_TIMEOUT;
  const wanted = mode.toLowerCase();
  if (args.length > 2 || (wanted !== 'all' && wanted !== 'write')) return SYNTAX_ERROR;
  gateway.pause.begin(Number(duration), wanted);
  return { result: awaitWrites(gateway) };
};

/** A write that began before the pause must not change the data after the reply to PAUSE, also if its client has got `-TIMEOUT`. */
async function awaitWrites({
  pause,
  hasWritesInFlight,
  fenceWrites,
}: GatewayServices): Promise<string | null> {
  const endMs = performance.now() + WRITES_TIMEOUT_MS;
  const waitUntil = async (isDone: () => boolean): Promise<boolean> => {
    while (!isDone() && pause.holds(true) && performance.now() < endMs) await delay(POLL_MS);
    return isDone();
  };
  let isFenced: boolean | null = null;
  if (await waitUntil(() => pause.begunWrites.size === 0 && !hasWritesInFlight())) {
    void fenceWrites().then(result => {
      isFenced = result;
    });
    await waitUntil(() => isFenced !== null);
  }
  return isFenced || !pause.holds(true) ? '' : null;
}

const unpause: RunPart = (_caller, _args, gateway) => {
  gateway.pause.end();
  return { result: '' };
};

const wait: RunPart = (_caller, [index], gateway) => ({ result: confirmCopy(Number(index), gateway) });

const PARTS: Readonly<Record<ClientRequest['subcommand'], RunPart>> = {
  list,
  kill,
  unblock,
  pause,
  unpause,
  wait,
};

/** Executes this node's part of a subcommand that another node has sent. */
export async function answerOtherNode(
  { subcommand, caller, args }: ClientRequest,
  gateway: GatewayServices,
): Promise<string | null> {
  const part = PARTS[subcommand](caller, args, gateway);
  return 'kind' in part ? null : await part.result;
}

/** @param missing the nodes that have not confirmed their part */
type Combine = (results: readonly string[], missing: readonly number[], args: readonly string[]) => Reply;

const atAllNodes =
  (subcommand: ClientRequest['subcommand'], combine: Combine, silentTimeoutMs?: number): Subcommand['run'] =>
  async ({ state }, args, gateway) => {
    const caller = { id: state.id, user: state.user?.name ?? '', role: state.user?.role ?? '' };
    const own = PARTS[subcommand](caller, args, gateway);
    if ('kind' in own) return own;
    const { node } = gateway.settings;
    const others =
      own.nodes?.every(each => each === node) === true
        ? []
        : gateway.otherNodes.send({ subcommand, caller, args }, { nodes: own.nodes, silentTimeoutMs });
    const all = [[node, await own.result] as const, ...(await others)].sort(([one], [other]) => one - other);
    const missing = all.flatMap(([each, result]) => (result === null ? [each] : []));
    return combine(
      all.flatMap(([, result]) => result ?? []),
      missing,
      args,
    );
  };

const sumOf = (counts: readonly string[]): number => counts.reduce((sum, count) => sum + Number(count), 0);

function unconfirmed(missing: readonly number[], consequence: string): Reply {
  const nodes = `${missing.length === 1 ? 'node' : 'nodes'} ${missing.join(', ')}`;
  return error(
    `ERR no confirmation from ${nodes} (down, cut off, slow, or an older version): ${consequence}`,
  );
}

const combineKills: Combine = (counts, missing, args) => {
  const count = sumOf(counts);
  const isFound = count > 0 && filterValue(args, 'ADDR') !== undefined;
  if (missing.length > 0 && !isFound)
    return unconfirmed(
      missing,
      `clients may still be connected there. Connections closed elsewhere: ${count}`,
    );
  if (args.length > 1) return count;
  return isFound ? OK : NO_SUCH_CLIENT;
};

export const CLUSTER_SUBCOMMANDS: Readonly<Record<string, Subcommand>> = {
  LIST: {
    arity: -2,
    role: 'read-write',
    summary:
      'Returns the connections of this user at all nodes that answer; for an admin, those of all users',
    // An error would hide all workers from a dashboard while one node is down.
    run: atAllNodes('list', lines => verbatim(lines.join('')), SILENT_TIMEOUT_MS),
  },
  KILL: {
    arity: -3,
    role: 'admin',
    summary: 'Closes connections by ID, ADDR, LADDR, TYPE, USER or MAXAGE',
    run: atAllNodes('kill', combineKills),
  },
  UNBLOCK: {
    arity: -3,
    role: 'admin',
    summary: 'Unblocks a waiting client, with a timeout or an error',
    run: atAllNodes('unblock', (counts, missing) =>
      missing.length > 0 ? unconfirmed(missing, 'the client may still be blocked') : sumOf(counts),
    ),
  },
  PAUSE: {
    arity: -3,
    role: 'admin',
    summary: 'Delays all commands, or only writes, at all nodes for some milliseconds',
    run: atAllNodes('pause', (_results, missing) =>
      missing.length > 0
        ? unconfirmed(missing, 'writes from there may still take effect. All other nodes are paused')
        : OK,
    ),
  },
  UNPAUSE: {
    arity: 2,
    role: 'admin',
    summary: 'Ends a pause',
    run: atAllNodes('unpause', (_results, missing) =>
      missing.length > 0
        ? unconfirmed(missing, 'a pause may continue there. It has ended at all other nodes')
        : OK,
    ),
  },
};
