/**
 * Finds the periods of a script's faults in the changes of the cluster's active faults. A command only gives its name to a period.
 *
 * @module
 */

import { drawnFaultsOf, endsFault, startsFault } from '../../cluster/chaos/script/fault-actions.ts';
import type { ScriptStep } from '../../cluster/chaos/script/run-script.ts';
import { type ActiveFault, type ActiveFaults, activeFaultsOf } from '../../contract/faults/active-faults.ts';
import { colourOf } from '../../contract/faults/fault-kinds.ts';
import type { FaultPeriod } from '../../contract/faults/fault-period.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import { faultNames } from '../../harness/fault-names.ts';

/** The active faults from a time on. */
interface Change {
  readonly atMs: number;
  /** The position of the step that was running; null: none was. */
  readonly step: number | null;
  readonly faults: ActiveFaults;
  readonly members: ReadonlySet<string>;
}

export class FaultChanges {
  readonly all: Change[] = [];
  #ended = 0;
  #isRunning = false;

  beginStep(): void {
    this.#isRunning = true;
  }

  /** Call this after a look at the status that the step has left. */
  endStep(): void {
    this.#isRunning = false;
    this.#ended++;
  }

  look(status: ClusterStatus, atMs: number): void {
    const nodes = status.nodes.filter(({ state }) => state !== 'removed');
    const members = new Set(nodes.map(({ node }) => String(node)));
    const faults = new Map(
      [...activeFaultsOf(status)].filter(([, fault]) => fault.name !== 'speed' && isAmong(fault, members)),
    );
    for (const { node, hasCrashed } of nodes) {
      const target = String(node);
      if (hasCrashed && faults.delete(`kill ${node}`))
        faults.set(`crash ${node}`, { domain: 'nodes', name: 'crash', target, value: '' });
    }
    const before = this.all.at(-1)?.faults ?? new Map();
    if (faults.size !== before.size || missingIn(before, faults).length > 0)
      this.all.push({ atMs, step: this.#isRunning ? this.#ended : null, faults, members });
  }
}

const isOfClients = ({ name }: ActiveFault): boolean => name === 'client fault';

const isAmong = (fault: ActiveFault, members: ReadonlySet<string>): boolean =>
  isOfClients(fault) || fault.target.split(' ').every(node => members.has(node));

type Entry = readonly [key: string, fault: ActiveFault];

/** Returns those of `faults` that `other` lacks, or has with another value. */
const missingIn = (other: ActiveFaults, faults: ActiveFaults): readonly Entry[] =>
  [...faults].filter(([key, { value }]) => other.get(key)?.value !== value);

/** The kinds of period of the commands whose fault is over when they answer. */
const BRIEF_KINDS: Partial<Record<ScriptStep['action']['kind'], string>> = {
  restart: 'kill',
  damage: 'disk',
  'clients-break': 'other',
};

const KINDS: Readonly<Record<string, string>> = {
  edit: 'drop',
  filter: 'drop',
  bandwidth: 'delay',
  disk: 'disk',
  'client fault': 'other',
};

function kindOf(faults: readonly ActiveFault[]): string {
  if (faults.some(({ name, value }) => name === 'edit' && value === '1')) return 'partition';
  const name = faults[0]?.name ?? '';
  return KINDS[name] ?? colourOf(name);
}

const MAX_NAMES = 4;

function nameOf(faults: readonly ActiveFault[], members: ReadonlySet<string>): string {
  const names = faultNames(faults, Math.max(...members.values().map(Number)) + 1);
  const more = names.length - MAX_NAMES;
  return `${names.slice(0, MAX_NAMES).join('; ')}${more > 0 ? `; and ${more} more` : ''}`;
}

interface OpenPeriod extends Omit<FaultPeriod, 'toMs'> {
  readonly faults: Map<string, ActiveFault>;
}

class Periods {
  readonly closed: FaultPeriod[] = [];
  #open: OpenPeriod[] = [];
  #active: ActiveFaults = new Map();

  /** @param cause the step that has set the new faults, if one has */
  change({ atMs, faults, members }: Change, cause?: ScriptStep): void {
    const added = new Map(missingIn(this.#active, faults));
    const addedNames = new Set(added.values().map(({ name }) => name));
    this.#active = faults;
    this.#open = this.#open.flatMap(period => {
      for (const [key, fault] of period.faults) if (!isAmong(fault, members)) period.faults.delete(key);
      const ended = new Map(missingIn(faults, period.faults));
      if (ended.size === 0 && period.faults.size > 0) return [period];
      this.#close(period, atMs);
      const rest = [...period.faults].filter(([key]) => !ended.has(key));
      // A new partition replaces the old one, and takes over the links that both cut.
      const isReplaced = ended.entries().some(([key, { name }]) => !faults.has(key) && addedNames.has(name));
      if (isReplaced) for (const [key, fault] of rest) added.set(key, fault);
      return isReplaced || rest.length === 0 ? [] : [{ ...periodOf(rest, atMs, members), isRest: true }];
    });
    if (cause === undefined) this.#addUnnamed([...added], atMs, members);
    else if (added.size > 0)
      this.#open.push({
        ...periodOf([...added], atMs, members),
        line: cause.command,
        answer: cause.result.text,
      });
  }

  /** Only the faults of clients end by themselves. */
  expire({ atMs, faults, members }: Change): void {
    const left = [...this.#active].filter(([key, fault]) => !isOfClients(fault) || faults.has(key));
    this.change({ atMs, step: null, faults: new Map(left), members });
  }

  end(atMs: number): void {
    for (const period of this.#open) this.#close(period, atMs);
  }

  /** The links of a new node inherit a fault that is drawn already. */
  #addUnnamed(added: readonly Entry[], atMs: number, members: ReadonlySet<string>): void {
    const others = added.filter(([key, fault]) => {
      const isSame = ({ name, value }: ActiveFault): boolean => name === fault.name && value === fault.value;
      const origin =
        fault.domain === 'links' && this.#open.find(({ faults }) => faults.values().some(isSame));
      if (origin) origin.faults.set(key, fault);
      return !origin;
    });
    for (const group of Map.groupBy(others, ([, { name }]) => name).values())
      this.#open.push(periodOf(group, atMs, members));
  }

  #close({ faults: _, ...period }: OpenPeriod, toMs: number): void {
    this.closed.push({ ...period, toMs });
  }
}

function periodOf(entries: readonly Entry[], fromMs: number, members: ReadonlySet<string>): OpenPeriod {
  const faults = entries.map(([, fault]) => fault);
  return { kind: kindOf(faults), line: nameOf(faults, members), fromMs, faults: new Map(entries) };
}

/** Returns the faults that began and ended within a step. The status may never have shown them, so the step's result counts. */
function briefPeriodsOf(step: ScriptStep, hasChanged: boolean): readonly FaultPeriod[] {
  const { action, command: line, atMs, elapsedMs, result } = step;
  if (result.kind !== 'done' || result.hasFailed === true) return [];
  const isSpent = action.kind === 'clients-fault' && !hasChanged;
  const kind = isSpent ? 'other' : BRIEF_KINDS[action.kind];
  if (kind !== undefined) return [{ kind, line, answer: result.text, fromMs: atMs, toMs: atMs + elapsedMs }];
  return drawnFaultsOf(step).map(drawn => ({
    kind: colourOf(drawn.kind),
    line: drawn.line,
    fromMs: atMs + drawn.fromMs,
    toMs: atMs + drawn.toMs,
  }));
}

/** @param untilMs end of the script */
export function faultPeriods(
  changes: readonly Change[],
  steps: readonly ScriptStep[],
  untilMs: number,
): readonly FaultPeriod[] {
  const periods = new Periods();
  for (const [at, seen] of changes.entries()) {
    const change = { ...seen, atMs: Math.min(seen.atMs, untilMs) };
    const step = steps[change.step ?? -1];
    const isOfFault = step !== undefined && (startsFault(step.action) || endsFault(step.action));
    // A command with several targets is one change, although the status may have shown it half done.
    if (isOfFault && changes[at + 1]?.step === change.step) periods.expire(change);
    else periods.change(change, isOfFault && isLasting(step) ? step : undefined);
  }
  periods.end(untilMs);
  const changing = new Set(changes.map(({ step }) => step));
  const brief = steps.flatMap((step, at) => briefPeriodsOf(step, changing.has(at)));
  return [...periods.closed, ...brief].sort((one, other) => one.fromMs - other.fromMs);
}

const isLasting = ({ action }: ScriptStep): boolean =>
  startsFault(action) && action.kind !== 'random' && BRIEF_KINDS[action.kind] === undefined;
