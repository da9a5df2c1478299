/**
 * The copies of a client's writes, for WAIT, WAITAOF and `min-replicas-to-write`.
 *
 * @module
 */
import type { Engine, WriteCopies } from '../../store/engine/engine.ts';
import type { NodeResults } from './channels/sent-requests.ts';
import type { Settings } from './config/settings.ts';
import type { GatewayServices } from './gateway-command.ts';

/** Programs call WAIT after each write, also while a node is cut off for hours. */
const SILENT_TIMEOUT_MS = 200;
const NOBODY = { id: 0, user: '', role: '' };
const STORED = 'stored';

/** Each acknowledged write is on a majority of the voters. */
export const writeCopies = (engine: Engine, { nodes }: Settings): WriteCopies =>
  engine.copies?.() ?? { others: Math.floor(nodes.length / 2), isOnDisk: true };

/**
 * Returns how many other nodes have all writes that this node has acknowledged. Asks the nodes that are up if a majority is less than `wanted`.
 *
 * @param timeoutMs 0: until each node has answered or is silent
 */
export function countCopies(
  gateway: GatewayServices,
  wanted: number,
  timeoutMs: number,
): number | Promise<number> {
  const { engine, settings, otherNodes } = gateway;
  const { others } = writeCopies(engine, settings);
  const index = engine.progress?.().appliedIndex;
  const nodes = settings.nodes
    .filter(({ node, isUp }) => node !== settings.node && isUp !== false)
    .map(({ node }) => node);
  if (wanted <= others || nodes.length <= others || index === undefined) return others;
  const countOf = (results: NodeResults): number =>
    [...results.values()].filter(result => result === STORED).length;
  const awaited = {
    nodes,
    silentTimeoutMs: SILENT_TIMEOUT_MS,
    timeoutMs,
    isEnough: (results: NodeResults) => countOf(results) >= wanted,
  };
  return otherNodes
    .send({ subcommand: 'wait', caller: NOBODY, args: [String(index)] }, awaited)
    .then(results => Math.max(others, countOf(results)));
}

/** Answers `countCopies` of another node. A node has stored each entry that it has applied, and a read makes the leader send the rest at once. */
export function confirmCopy(index: number, { engine, catchUp }: GatewayServices): string | Promise<string> {
  const result = (): string => ((engine.progress?.().appliedIndex ?? 0) >= index ? STORED : '');
  return result() || catchUp().then(result);
}
