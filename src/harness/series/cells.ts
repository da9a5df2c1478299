/**
 * Builds the cells of a series: one for each combination of values, with all its settings.
 *
 * @module
 */
import {
  type ClusterConfig,
  MAX_LOCAL_NODES,
  nodeCountOf,
  onLoopback,
  rpcTimeoutMsFor,
} from '../../base/config/cluster-config.ts';
import { ConfigError } from '../../base/config/config-error.ts';
import { sizeProblem } from '../../base/config/matrix-file.ts';
import { checkConfig } from '../../base/config/parse-config.ts';
import { RefusedOption } from '../../base/console/cli-error.ts';
import { plainCount } from '../../base/text/count.ts';
import type { CellScript } from './cell-script.ts';
import { shownValueOf } from './labels.ts';
import type { Change, ClientPlace, Engine, Parameter, ParameterValue } from './parameters.ts';

/** Everything in which two cells can differ. Plain data, so it can be sent to a thread and written as JSON. */
export interface CellSettings {
  readonly engine: Engine;
  readonly nodes: number;
  readonly clients: number;
  readonly clientsAt: ClientPlace;
  /** Share of the messages that every link drops, in addition to those of the matrix. */
  readonly loss: number;
  readonly delayMs: number;
  readonly jitterMs: number;
  /** What each node can send. 0: no limit. */
  readonly bytesPerSecond: number;
  /** Number of followers that are dead from the start. */
  readonly down: number;
  /** Number of followers without clients: the highest `down` of the series, so that all cells have their clients at the same nodes. */
  readonly withoutClients: number;
  /** Time of each sync. Only a simulated cluster obeys these four settings. */
  readonly diskWriteMs: number;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  readonly concedes: boolean;
  /** Calls per second of all clients together. Null: the rate of the series. */
  readonly rate: number | null;
  /** Null: the timeout of the series. */
  readonly callTimeoutMs: number | null;
  readonly readShare: number;
  readonly valueBytes: number;
  readonly matrix: NonNullable<Change['matrix']> | null;
  readonly config: ClusterConfig;
  readonly script: CellScript | null;
}

export interface Cell {
  /** The value of each parameter, by name, as the user wrote it. */
  readonly values: Readonly<Record<string, string>>;
  /** The value of each parameter as it ran, with its unit. */
  readonly labels: Readonly<Record<string, string>>;
  /** The same as numbers, times in milliseconds. Null for a value that is no number. */
  readonly positions: Readonly<Record<string, number | null>>;
  readonly settings: CellSettings;
}

/** The settings of a cell that no option and no parameter changes. */
export type CellDefaults = Pick<CellSettings, 'nodes' | 'clients' | 'readShare' | 'valueBytes' | 'config'>;

export interface CellRules {
  /** Adds what the script sets. */
  readonly withScript?: (change: Change) => Change;
  /** Returns the config with the times that the nodes really use. */
  readonly withUsedTimes?: (settings: CellSettings) => ClusterConfig;
}

const MAX_CELLS = 1_000;

/** Number of heartbeats that must fit into an election timeout. etcd refuses fewer than five. */
const HEARTBEATS_PER_TIMEOUT: Readonly<Record<Engine, number>> = { raftkv: 3, etcd: 5 };

/** Returns text such as `loss=0.2 nodes=5`. */
export const cellName = (values: Cell['values']): string =>
  Object.entries(values)
    .map(([name, text]) => `${name}=${text}`)
    .join(' ');

/**
 * Returns the cells. The first parameter changes fastest.
 *
 * @param fixed what the options set for all cells
 * @throws RefusedOption if the settings of a cell contradict each other
 */
export function cellsOf(
  parameters: readonly Parameter[],
  fixed: Change,
  defaults: CellDefaults,
  { withScript = change => change, withUsedTimes = ({ config }) => config }: CellRules = {},
): readonly Cell[] {
  const count = parameters.reduce((product, { values }) => product * values.length, 1);
  if (count > MAX_CELLS)
    throw new RefusedOption(`--vary: expected at most ${MAX_CELLS} cells, found ${count}`);
  const hasEtcd = parameters.some(({ values }) => values.some(({ change }) => change.engine === 'etcd'));
  const downs = parameters.flatMap(({ values }) => values.map(({ change }) => change.down ?? 0));
  let combinations: readonly (readonly ParameterValue[])[] = [[]];
  for (const { values } of parameters)
    combinations = values.flatMap(value => combinations.map(earlier => [...earlier, value]));
  const byName = <Value>(values: readonly Value[]): Record<string, Value> =>
    Object.fromEntries(values.map((value, index) => [parameters[index]?.name, value]));
  const cells = combinations.map((combination): Cell => {
    const values = byName(combination.map(({ text }) => text));
    const change = combination.reduce((merged, value) => mergeChanges(merged, value.change), fixed);
    const asked = settingsOf(withScript(change), defaults, hasEtcd, Math.max(0, ...downs));
    const problem = problemOf(asked);
    if (problem !== null)
      throw new RefusedOption(parameters.length === 0 ? problem : `${cellName(values)}: ${problem}`);
    const settings = { ...asked, config: withUsedTimes(asked) };
    const shown = combination.map(value => shownValueOf(value, settings.config));
    return {
      values,
      labels: byName(shown.map(({ label }) => label)),
      positions: byName(shown.map(({ position }) => position)),
      settings,
    };
  });
  checkDifferent(cells);
  return cells;
}

/** @throws RefusedOption if two cells are the same experiment under two names */
function checkDifferent(cells: readonly Cell[]): void {
  const seen = new Map<string, Cell>();
  for (const cell of cells) {
    const name = cellName(cell.labels);
    const twin = seen.get(name);
    if (twin !== undefined)
      throw new RefusedOption(
        `${cellName(twin.values)} and ${cellName(cell.values)} would both run as ${name}. A real node rounds its timers to whole ticks; with --simulated, they are exact to the millisecond`,
      );
    seen.set(name, cell);
  }
}

const mergeChanges = (earlier: Change, later: Change): Change => ({
  ...earlier,
  ...later,
  keys: { ...earlier.keys, ...later.keys },
  variables: { ...earlier.variables, ...later.variables },
});

function settingsOf(
  change: Change,
  defaults: CellDefaults,
  hasEtcd: boolean,
  withoutClients: number,
): CellSettings {
  const nodesOfConfig = change.config === undefined ? undefined : nodeCountOf(change.config);
  const nodes = change.nodes ?? change.matrix?.rows.length ?? nodesOfConfig ?? defaults.nodes;
  const base = change.config ?? defaults.config;
  const keys = change.keys ?? {};
  const config = { ...base, ...followingTimes(base, keys, hasEtcd), ...keys };
  const { heartbeatShare } = change;
  if (heartbeatShare !== undefined)
    config.heartbeatMs = Math.max(1, Math.round(heartbeatShare * config.electionTimeoutMinMs));
  return {
    engine: change.engine ?? 'raftkv',
    nodes,
    clients: change.clients ?? defaults.clients,
    clientsAt: change.clientsAt ?? 'all',
    loss: change.loss ?? 0,
    delayMs: change.delayMs ?? 0,
    jitterMs: change.jitterMs ?? 0,
    bytesPerSecond: change.bytesPerSecond ?? 0,
    down: change.down ?? 0,
    withoutClients,
    diskWriteMs: change.diskWriteMs ?? 0,
    preVote: change.preVote ?? base.switches?.preVote ?? true,
    checkQuorum: change.checkQuorum ?? base.switches?.checkQuorum ?? true,
    concedes: change.concedes ?? base.switches?.concedes ?? true,
    rate: change.rate ?? null,
    callTimeoutMs: change.callTimeoutMs ?? null,
    readShare: change.readShare ?? defaults.readShare,
    valueBytes: change.valueBytes ?? defaults.valueBytes,
    matrix: change.matrix ?? null,
    config: onThisMachine(config, nodes),
    script: change.script ?? null,
  };
}

/**
 * Returns times that fit the varied ones, so that a user can vary one election timeout alone. With etcd in the series, all cells get a heartbeat
 * that etcd accepts, so that both engines run with the same times.
 */
function followingTimes(
  base: ClusterConfig,
  keys: Partial<ClusterConfig>,
  hasEtcd: boolean,
): Partial<ClusterConfig> {
  const spread = base.electionTimeoutMaxMs / base.electionTimeoutMinMs;
  const minMs = keys.electionTimeoutMinMs ?? startFor(base, keys.electionTimeoutMaxMs, spread);
  const maxMs = keys.electionTimeoutMaxMs ?? Math.round(minMs * spread);
  const fitsHeartbeat = hasEtcd || minMs !== base.electionTimeoutMinMs;
  const longestHeartbeatMs = Math.max(
    1,
    Math.floor(minMs / HEARTBEATS_PER_TIMEOUT[hasEtcd ? 'etcd' : 'raftkv']),
  );
  const isLonger = maxMs > base.electionTimeoutMaxMs;
  return {
    electionTimeoutMinMs: minMs,
    electionTimeoutMaxMs: maxMs,
    heartbeatMs: fitsHeartbeat ? Math.min(base.heartbeatMs, longestHeartbeatMs) : base.heartbeatMs,
    rpcTimeoutMs: isLonger ? Math.max(base.rpcTimeoutMs, rpcTimeoutMsFor(maxMs)) : base.rpcTimeoutMs,
  };
}

/** The shortest election timeout stays as it is, unless the longest one is varied to a value below it. */
function startFor(
  { electionTimeoutMinMs }: ClusterConfig,
  maxMs: number | undefined,
  spread: number,
): number {
  return maxMs !== undefined && maxMs < electionTimeoutMinMs
    ? Math.ceil(maxMs / spread)
    : electionTimeoutMinMs;
}

/** Replaces the addresses of a config with free ports of this machine. The name `localhost` stays, because a certificate may need it. */
const onThisMachine = (config: ClusterConfig, nodes: number): ClusterConfig => ({
  ...onLoopback(config, config.servers[0] === 'localhost' ? 'localhost' : '127.0.0.1'),
  nodesPerServer: nodes,
  portStart: 0,
  announceHost: '',
  controlPort: 0,
  metricsPort: 0,
  linkPort: 0,
});

function problemOf({ nodes, down, matrix, clientsAt, checkQuorum, config }: CellSettings): string | null {
  if (nodes > MAX_LOCAL_NODES)
    return `expected at most ${MAX_LOCAL_NODES} nodes on one machine, found ${nodes}`;
  if (matrix !== null && matrix.rows.length !== nodes)
    return `${matrix.file}: ${sizeProblem(matrix.rows.length, nodes)}`;
  if (clientsAt === 'followers' && nodes === 1) return 'a cluster of one node has no followers';
  if (down >= nodes)
    return `a cluster of ${plainCount(nodes, 'node')} has only ${plainCount(nodes - 1, 'follower')}`;
  if (clientsAt === 'followers' && down === nodes - 1) return 'no follower is left for the clients';
  if (config.reads === 'lease' && !checkQuorum)
    return 'reads=lease is unsafe with check_quorum=no: the followers could elect another leader while the old one still answers reads';
  try {
    checkConfig(config, 'config');
    return null;
  } catch (error) {
    if (error instanceof ConfigError) return error.message;
    throw error;
  }
}
