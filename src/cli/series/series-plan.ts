/**
 * Turns the options of `test` and `concurrent-test` into the plan of a series. Everything that can be wrong is refused here, before the first cell.
 *
 * @module
 */

import { SIMULATED_FIELDS } from '../../base/config/with-settings.ts';
import { RefusedOption } from '../../base/console/cli-error.ts';
import { messageOf } from '../../base/text/errors.ts';
import { etcdVersion } from '../../cluster/external/etcd/etcd-program.ts';
import { checkTimings, MAX_MEMBERS } from '../../cluster/external/etcd/member-plan.ts';
import { LOCAL_CONFIG } from '../../cluster/library/local-config.ts';
import type { ExperimentName } from '../../harness/experiments.ts';
import type { SeriesLoad } from '../../harness/series/cell-run.ts';
import { type Cell, cellName } from '../../harness/series/cells.ts';
import {
  type Change,
  type Parameter,
  parameterName,
  parseParameters,
} from '../../harness/series/parameters.ts';
import type { SeriesPlan } from '../../harness/series/series.ts';
import { DEFAULT_TIMEOUT_MS, SERIES, type TestKind } from '../../harness/test-kinds.ts';
import { IGNORED_KEYS } from '../../sim/cluster/series-model.ts';
import { faultMixOf } from '../fault-flags.ts';
import { cellsOfFlags, type TestFlags, workloadsIn } from '../test-flags.ts';
import { type SeriesScript, withScript } from './series-script.ts';

/** Options that set a parameter for all cells. */
const OPTION_OF_PARAMETER = new Map([
  ['clients', { flag: 'clients', option: '--clients' }],
  ['rate', { flag: 'rate', option: '--rate' }],
  ['timeout', { flag: 'timeout', option: '--timeout' }],
  ['matrix', { flag: 'matrix', option: '--matrix' }],
  ['config', { flag: 'clusterConfig', option: '--cluster-config' }],
] as const);

/** The keys of a config that a spawned etcd obeys. */
const ETCD_KEYS: readonly string[] = [
  'heartbeat_timeout',
  'election_timeout_start',
  'rpc_timeout',
  'snapshot_entries',
];

/** Each cluster writes some keys first. The threads of a real one are already warm, but its heaps and buffers are new. */
const WARM_UP_MS = { real: 500, simulated: 10 };

function checkOptions(
  experiment: SeriesLoad['experiment'],
  flags: TestFlags,
  parameters: readonly Parameter[],
): void {
  const names = parameters.map(({ name }) => name);
  if (flags.history !== undefined)
    throw new RefusedOption(
      '--history cannot be used with a series: --report keeps the history of each run that fails',
    );
  if (flags.trace !== undefined)
    throw new RefusedOption('--trace cannot be used with a series: trace a single test');
  for (const [name, { flag, option }] of OPTION_OF_PARAMETER) {
    if (names.includes(name) && flags[flag] !== undefined)
      throw new RefusedOption(`use either ${option} or --vary ${name}`);
  }
  const isKillNodes = experiment === 'kill-nodes';
  if (names.includes('nodes') && (isKillNodes ? flags.clusterSize : flags.nodes) !== undefined)
    throw new RefusedOption(`use either ${isKillNodes ? '--cluster-size' : '--nodes'} or --vary nodes`);
  const ignored = names.find(name => name === 'value_size' || name === 'ratio');
  if (experiment === 'value-size' && ignored !== undefined)
    throw new RefusedOption(
      `--vary ${ignored} would change nothing in value-size, which has its own calls: use static`,
    );
}

const configKeysIn = (parameters: readonly Parameter[]): readonly Parameter[] =>
  parameters.filter(({ values }) => values.some(({ change }) => change.keys !== undefined));

function checkSimulated(
  experiment: SeriesLoad['experiment'],
  flags: TestFlags,
  { parameters, cells }: SeriesPlan,
): void {
  if (cells.some(({ settings }) => settings.engine === 'etcd'))
    throw new RefusedOption('--simulated cannot run etcd: leave out --simulated or engine=etcd');
  if (flags.data !== undefined)
    throw new RefusedOption(
      '--simulated uses no real disk: leave out --data, and set the time of a write with --vary disk_write=5ms',
    );
  if (experiment === 'value-size')
    throw new RefusedOption(
      '--simulated cannot run value-size: use static with --vary value_size=… and --vary bandwidth=…',
    );
  for (const { name, values } of configKeysIn(parameters)) {
    const [field = ''] = values.flatMap(({ change }) => Object.keys(change.keys ?? {}));
    if (!SIMULATED_FIELDS.has(field))
      throw new RefusedOption(`--simulated does not model ${name}. It ignores ${IGNORED_KEYS}`);
  }
}

/** A real node always runs with all rules of this store, and on a real disk. */
function checkReal({ cells }: SeriesPlan): void {
  for (const { settings } of cells) {
    if (!settings.preVote) throw new RefusedOption('pre_vote=no needs --simulated');
    if (!settings.checkQuorum) throw new RefusedOption('check_quorum=no needs --simulated');
    if (!settings.concedes) throw new RefusedOption('concede=no needs --simulated');
    if (settings.diskWriteMs > 0)
      throw new RefusedOption('disk_write needs --simulated. For a real disk, pass --data');
  }
}

/** Only `static` and a script can measure a cluster without a majority. The other experiments wait for a leader. */
function checkMajority({ cells, load: { experiment } }: SeriesPlan): void {
  if (experiment === 'static' || experiment === 'script') return;
  for (const {
    values,
    settings: { nodes, down },
  } of cells) {
    const dead = experiment === 'kill-leader' ? down + 1 : down;
    if (down > 0 && 2 * dead >= nodes)
      throw new RefusedOption(
        `${cellName(values)}: ${experiment} needs a majority, but ${dead} of ${nodes} nodes would be dead`,
      );
  }
}

function checkEtcdCell({ values, settings }: Cell): void {
  if (settings.nodes > MAX_MEMBERS)
    throw new RefusedOption(
      `${cellName(values)}: expected at most ${MAX_MEMBERS} members of etcd, found ${settings.nodes}`,
    );
  try {
    checkTimings(settings.config);
  } catch (error) {
    throw new RefusedOption(`${cellName(values)}: ${messageOf(error)}`);
  }
}

/** Checks the cells that run etcd. @returns the version of etcd, or null if no cell needs it */
export async function checkEtcd({ parameters, cells }: SeriesPlan): Promise<string | null> {
  const ofEtcd = cells.filter(({ settings }) => settings.engine === 'etcd');
  if (ofEtcd.length === 0) return null;
  const ignored = configKeysIn(parameters).find(({ name }) => !ETCD_KEYS.includes(name));
  if (ignored !== undefined && ofEtcd.length === cells.length)
    throw new RefusedOption(
      `--vary ${ignored.name} would change nothing: etcd obeys only ${ETCD_KEYS.join(', ')}`,
    );
  for (const cell of ofEtcd) checkEtcdCell(cell);
  return etcdVersion();
}

function loadOf(experiment: SeriesLoad['experiment'], flags: TestFlags): SeriesLoad {
  const isSimulated = flags.simulated === true;
  const isStatic = experiment === 'static';
  const usualSeconds = isStatic ? SERIES.staticSeconds : SERIES.seconds;
  const hasCallLimit = isSimulated && isStatic && flags.seconds === undefined;
  return {
    experiment,
    durationMs: 1000 * (flags.seconds ?? (experiment === 'script' ? 0 : usualSeconds)),
    warmUpMs: isSimulated ? WARM_UP_MS.simulated : WARM_UP_MS.real,
    adaptMs: 0,
    maxCalls: hasCallLimit ? SERIES.simulatedCalls : null,
    workloads: flags.workload === undefined ? SERIES.workloads : workloadsIn(flags.workload),
    rate: flags.rate ?? null,
    timeoutMs: flags.timeout ?? DEFAULT_TIMEOUT_MS,
    distribution: flags.keys,
    faultIntervalMs: flags.faultsEvery,
    ...(experiment === 'dynamic' && { faults: faultMixOf(flags, 'basic') }),
    kill: experiment === 'kill-nodes' ? (flags.nodes ?? null) : null,
  };
}

/** Returns the arguments of `--vary`, and those of the script's `vary` lines that no option replaces. */
function varyOf(flags: TestFlags, { vary, variables }: SeriesScript): readonly string[] {
  const given = flags.vary ?? [];
  const names = given.map(argument => parameterName(argument, variables));
  const options = [...OPTION_OF_PARAMETER]
    .filter(([, { flag }]) => flags[flag] !== undefined)
    .map(([name]) => name);
  if (flags.nodes !== undefined) names.push('nodes');
  const replaced = new Set([...names, ...options.filter(name => !variables.includes(name))]);
  return [...given, ...vary.filter(argument => !replaced.has(parameterName(argument, variables)))];
}

/** `--workload` replaces the workloads of the script. */
function scriptChange(script: SeriesScript, flags: TestFlags, given: Change): Change {
  const change = withScript(script, given, LOCAL_CONFIG);
  if (flags.workload === undefined || change.script === undefined) return change;
  return { ...change, script: { ...change.script, workloads: null } };
}

/** @throws RefusedOption, InvalidOperation, or ConfigError for a file */
export function seriesPlanOf(
  given: ExperimentName | SeriesScript,
  flags: TestFlags,
  kind: TestKind,
  seed: number,
): SeriesPlan {
  const isNamed = typeof given === 'string';
  const experiment = isNamed ? given : 'script';
  const parameters = isNamed
    ? parseParameters(flags.vary ?? [])
    : parseParameters(varyOf(flags, given), given.variables);
  checkOptions(experiment, flags, parameters);
  const rules = isNamed ? {} : { withScript: (change: Change) => scriptChange(given, flags, change) };
  const plan = {
    parameters,
    cells: cellsOfFlags(experiment, flags, kind, parameters, rules),
    load: loadOf(experiment, flags),
    repeats: flags.repeat ?? SERIES.repeats,
    seed,
  };
  checkMajority(plan);
  if (flags.simulated === true) checkSimulated(experiment, flags, plan);
  else checkReal(plan);
  return plan;
}
