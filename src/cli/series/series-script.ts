/**
 * Reads a chaos script as the experiment of a series, and turns it into the steps of each cell.
 *
 * `$name` is a variable of the series unless a `let` sets it. A line `vary NAME=VALUE,VALUE` is a default for the option `--vary`.
 *
 * @module
 */
import { readdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { type ClusterConfig, nodeCountOf } from '../../base/config/cluster-config.ts';
import { loadMatrix, shippedFile } from '../../base/config/load-config.ts';
import { scriptFileOf } from '../../base/config/shipped-scripts.ts';
import { withSettings } from '../../base/config/with-settings.ts';
import { RefusedOption, UnusableFile } from '../../base/console/cli-error.ts';
import { fromHome } from '../../base/text/home-path.ts';
import { nameOfFile, readText } from '../../base/text/read-text.ts';
import {
  COMMANDS,
  effectiveAction,
  isCommandName,
  type PlainAction,
  withoutTry,
} from '../../cluster/chaos/language/command-table.ts';
import { isOfHistory } from '../../cluster/chaos/language/conditions/condition-table.ts';
import { print } from '../../cluster/chaos/language/print.ts';
import { startsFault } from '../../cluster/chaos/script/fault-actions.ts';
import {
  type CommandStatement,
  commandsIn,
  hasCommands,
  parseScript,
  type Script,
  ScriptError,
  type Statement,
} from '../../cluster/chaos/script/script.ts';
import type { CellStatement, CellStep } from '../../harness/series/cell-script.ts';
import { cellName } from '../../harness/series/cells.ts';
import type { Change } from '../../harness/series/parameters.ts';
import { DEFAULT_NODES } from '../../harness/test-kinds.ts';
import { workloadsIn } from '../test-flags.ts';

export interface SeriesScript {
  readonly path: string;
  /** The lines of the file. The `vary` lines are blank, so that the others keep their numbers. */
  readonly lines: readonly string[];
  /** The arguments of the `vary` lines. */
  readonly vary: readonly string[];
  readonly variables: readonly string[];
  /** The names that `let` sets. */
  readonly names: readonly string[];
}

const RECIPES = 'examples/series';
const VARIABLE = /\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)\})/g;
const VARY_LINE = /^\s*vary\s+(.*)$/i;
const LET_LINE = /^\s*(?:at\s+\S+\s+)?(?:try\s+)?let\s+(\w+)/i;
const NODES_LINE = /^\s*nodes\s+(\d+)\s*(#.*)?$/i;

const withoutComment = (line: string): string => line.replace(/(^|\s)#.*$/, '');

/** Returns the names of the shipped scripts that repeat published experiments. */
export const recipeNames = (): readonly string[] =>
  readdirSync(shippedFile(RECIPES)).flatMap(file => /^(.*)\.chaos$/.exec(file)?.[1] ?? []);

/** Returns the file with this name, or the shipped script with this name. Null if there is none. */
export function seriesScriptPath(name: string): string | null {
  const isBare = /^[\w-]+$/.test(name);
  const shipped = isBare ? [join(shippedFile(RECIPES), `${name}.chaos`)] : [];
  const ofPackage = name.replaceAll('\\', '/').startsWith('examples/') ? [shippedFile(name)] : [];
  return [scriptFileOf(fromHome(name)), ...shipped, ...ofPackage].find(isFile) ?? null;
}

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/** @throws TextError */
export function readSeriesScript(path: string): SeriesScript {
  const all = readText(path).split(/\r?\n/);
  const lines = all.map(line => (VARY_LINE.test(line) ? '' : line));
  const names = lines.flatMap(line => LET_LINE.exec(line)?.[1] ?? []);
  const used = lines.flatMap(line =>
    Array.from(withoutComment(line).matchAll(VARIABLE), ([, bare, inBraces]) => bare ?? inBraces ?? ''),
  );
  return {
    path,
    lines,
    vary: all.flatMap(line => VARY_LINE.exec(withoutComment(line))?.[1]?.trim() ?? []),
    variables: [...new Set(used)].filter(name => !names.includes(name)),
    names,
  };
}

/** A value that is the name of a `let` stands for that node or number. */
function withValues(
  { lines, names }: SeriesScript,
  values: Readonly<Record<string, string>>,
): readonly string[] {
  const replacementOf = (written: string, bare?: string, inBraces?: string): string => {
    const name = bare ?? inBraces ?? '';
    const value = Object.hasOwn(values, name) ? values[name] : undefined;
    if (value === undefined) return written;
    return names.includes(value) ? `$${value}` : value;
  };
  return lines.map(line => line.replace(VARIABLE, replacementOf));
}

/** @throws UnusableFile with all mistakes in the script */
function parsed(
  file: SeriesScript,
  lines: readonly string[],
  nodes: number,
  values: Change['variables'] = {},
): Script {
  const name = nameOfFile(file.path);
  try {
    const script = parseScript(lines.join('\n'), { nodes });
    if (!hasCommands(script)) throw new UnusableFile(`${name}: the file contains no commands`);
    return script;
  } catch (error) {
    if (!(error instanceof ScriptError)) throw error;
    const set = Object.keys(values).length === 0 ? [] : [`The variables were: ${cellName(values)}`];
    const unset = file.variables.filter(variable => !Object.hasOwn(values, variable));
    const hints = unset.map(variable => `$${variable} has no value: pass --vary ${variable}=VALUE,VALUE`);
    throw new UnusableFile(
      [...error.errors.map(({ message }) => `${name}: ${message}`), ...set, ...hints].join('\n'),
    );
  }
}

/** Returns why a series cannot run a command, or null. */
function refusalOf(action: PlainAction): string | null {
  if (action.kind === 'workload' && action.settings.stale)
    return 'a series checks every read, so it takes no stale reads';
  if (action.kind === 'workload' && action.via !== undefined)
    return 'a series places its clients itself, so it takes no via';
  if (action.kind === 'expect' && ['not-linearizable', 'write-lost'].includes(action.condition.kind))
    return 'a series expects a linearizable history';
  const figure =
    'condition' in action ? action.condition.kind : action.kind === 'let' ? action.value.kind : null;
  if (figure === 'latency' || figure === 'throughput')
    return `a series measures the ${figure} itself, and shows it in its table`;
  if (action.kind === 'speed' || action.kind === 'step')
    return 'a series measures time, so it cannot change its speed';
  return action.kind === 'record' || action.kind === 'record-stop' ? 'a series records no script' : null;
}

/** The series does this itself: its clients call until the end, it checks their whole history, and each round has its own seed. */
const isDoneBySeries = (action: PlainAction): boolean =>
  action.kind === 'workload-stop' ||
  action.kind === 'seed' ||
  (action.kind === 'expect' && isOfHistory(action.condition));

/** @throws RefusedOption, or ConfigError for a matrix */
function stepOf(
  { line, atMs: at, action: written }: CommandStatement,
  path: string,
  nodes: number | undefined,
): CellStep {
  const action = withoutTry(written);
  const atMs = at ?? 0;
  const refusal = refusalOf(action);
  if (refusal !== null) throw new RefusedOption(`${nameOfFile(path)}: line ${line}: ${refusal}`);
  if (isDoneBySeries(action)) return { kind: 'sleep', durationMs: 0, line, atMs };
  if (action.kind === 'workload') return { kind: 'load', line, atMs };
  if (action.kind === 'wait' && action.jitterMs === undefined)
    return { kind: 'sleep', durationMs: action.durationMs, line, atMs };
  const command = print(
    action.kind === 'upload'
      ? { kind: 'matrix', rows: loadMatrix(resolve(dirname(path), fromHome(action.path)), nodes) }
      : action,
  );
  const [verb = ''] = command.split(' ', 1);
  const isWait = action.kind === 'wait-until' || action.kind === 'expect';
  return {
    kind: startsFault(action) ? 'fault' : isWait ? 'wait' : 'other',
    line,
    command,
    mayFail: written.kind === 'try',
    changesLinks: action.kind === 'random' || (isCommandName(verb) && COMMANDS[verb].change === 'links'),
    atMs,
  };
}

/**
 * Adds the script to the settings of a cell. The script's `nodes`, `config` and first `workload` apply where no option or parameter does.
 *
 * @throws UnusableFile, RefusedOption or ConfigError for a mistake in the script
 */
export function withScript(file: SeriesScript, change: Change, defaultConfig: ClusterConfig): Change {
  const lines = withValues(file, change.variables ?? {});
  const [ownNodes] = lines.flatMap(line => NODES_LINE.exec(line)?.[1] ?? []);
  const ofFiles =
    change.matrix?.rows.length ?? (change.config === undefined ? DEFAULT_NODES : nodeCountOf(change.config));
  const nodes = change.nodes ?? (ownNodes === undefined ? ofFiles : Number(ownNodes));
  const sized = lines.map(line => (NODES_LINE.test(line) ? `nodes ${nodes}` : line));
  const script = parsed(file, sized, nodes, change.variables);
  const actions = commandsIn(script.statements).map(({ action }) => withoutTry(action));
  const [load] = actions.flatMap(action => (action.kind === 'workload' ? [action.settings] : []));
  // A script that adds nodes may use matrices of different sizes.
  const matrixSize = actions.some(action => effectiveAction(action).kind === 'add') ? undefined : nodes;
  const compiled = (statements: readonly Statement[]): readonly CellStatement[] =>
    statements.map(statement =>
      statement.kind === 'repeat'
        ? { kind: 'repeat', times: statement.times, body: compiled(statement.body) }
        : stepOf(statement, file.path, matrixSize),
    );
  return {
    ...(load === undefined ? {} : { clients: load.clients, readShare: load.readShare }),
    ...(load?.rate == null ? {} : { rate: load.rate }),
    ...change,
    nodes,
    config: withSettings(script.settings, file.path, change.config ?? defaultConfig),
    script: {
      path: file.path,
      text: sized.join('\n'),
      statements: compiled(script.statements),
      workloads: load === undefined ? null : workloadsIn(load.workloads.join(',')),
    },
  };
}
