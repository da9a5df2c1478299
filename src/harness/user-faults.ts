/**
 * The faults that a test has not injected itself: those at its start, and those that anybody sets while it runs. The test runs under
 * them, reports them, and leaves them in place. It never sets a fault of the command `random` again, because nobody would take that back.
 *
 * The test sends its own commands through `controls`. Every other change of the cluster's faults is the user's.
 *
 * @module
 */

import { BUG_CODES } from '../base/text/bug.ts';
import {
  type ActiveFault,
  type ActiveFaults,
  activeFaultsOf,
  faultsOf,
  lineOf,
} from '../contract/faults/active-faults.ts';
import type { ControlAnswer, FaultChange, TestControls } from '../contract/faults/controls.ts';
import type { FaultPeriod } from '../contract/faults/fault-period.ts';
import { restoreLinks, restoreNodes } from '../contract/faults/restore-faults.ts';
import { LINK_FAULT_NAMES } from '../contract/link-faults.ts';
import { CONTRADICTION_CODES } from '../contract/status/damage.ts';
import type { ClusterEvent, ClusterStatus, NodeStatus } from '../contract/status/status.ts';
import { commandName, faultNames } from './fault-names.ts';
import { pause } from './pause.ts';

/** The kinds of action that set faults of links. */
const LINK_FAULT_ACTIONS: ReadonlySet<string> = new Set([
  ...LINK_FAULT_NAMES,
  'matrix',
  'partition',
  'isolate',
  'bridge',
  'ring',
]);
/** The status of a node on another host follows a command a little later. */
const STATUS_LAG = { tries: 40, gapMs: 50 } as const;

/** A period that is still open has no end. */
interface Period {
  readonly kind: string;
  readonly line: string;
  readonly fromMs: number;
  toMs: number | null;
  /** The values of the period's faults that are still active, by key. */
  readonly values: Map<string, string>;
}

/** Decides whether a change comes from the test. */
type IsOwn = (fault: ActiveFault) => boolean;

const NEVER: IsOwn = () => false;

/** The kind selects the colour in a report. */
const kindOf = ({ name, value }: ActiveFault): string =>
  name === 'edit' ? (value === '1' ? 'partition' : 'drop') : name.replace(' ', '-');

export class UserFaults {
  /** The cluster's controls for the test itself. */
  readonly controls: TestControls;
  readonly #cluster: TestControls;
  readonly #nowMs: () => number;
  /** The faults in the last status; null before `begin`. */
  #seen: ActiveFaults | null = null;
  /** The same without the faults of `random`. */
  #lasting: ActiveFaults = new Map();
  /** The faults with which `random` keeps nodes stopped. Their events may leave the status. */
  #drawn: readonly string[] = [];
  /** The user's lasting faults. They include those that the test hides or has removed for a while. */
  readonly #wanted = new Map<string, ActiveFault>();
  readonly #periods: Period[] = [];
  /** The nodes whose disks the test makes fail. They stop without a command. */
  readonly #failingNodes = new Set<string>();
  #starting: readonly string[] = [];
  #nodes = 0;
  #lastEvent = 0;
  /** A status that was requested before or during a command of the test cannot say who made a change. */
  #runningCommands = 0;
  #endedCommands = 0;

  constructor(cluster: TestControls, nowMs: () => number) {
    this.#cluster = cluster;
    this.#nowMs = nowMs;
    this.controls = {
      execute: line => this.#execute(line),
      status: () => this.#status(),
      changeOf: line => cluster.changeOf(line),
    };
  }

  /** The faults at the start, as commands. */
  get starting(): readonly string[] {
    return this.#starting;
  }

  /** The faults that were set while the test ran. */
  get periods(): readonly FaultPeriod[] {
    return this.#periods.map(({ kind, line, fromMs, toMs }) => ({
      kind,
      line,
      fromMs,
      toMs: toMs ?? this.#nowMs(),
    }));
  }

  /** Notes the faults that the cluster has now. */
  async begin(): Promise<void> {
    const status = await this.#cluster.status();
    if (status === null) return;
    this.#seen = activeFaultsOf(status);
    this.#nodes = status.nodes.length;
    this.#lastEvent = status.events.at(-1)?.sequence ?? 0;
    this.#noteLasting(status);
    for (const [key, fault] of this.#lasting) this.#wanted.set(key, fault);
    this.#starting = faultNames([...this.#seen.values()], this.#nodes);
  }

  /** Removes the faults of the links that the test has added. */
  restoreLinks(): Promise<void> {
    return restoreLinks(this.controls, this.#wanted, this.#nodes);
  }

  /** Brings each node into the state that the user has chosen. */
  restoreNodes(): Promise<void> {
    return restoreNodes(this.controls, this.#wanted);
  }

  /** Sets the user's faults again. Returns those that the status of the cluster does not show afterwards. */
  async restore(): Promise<readonly string[]> {
    await this.#status();
    if (this.#wanted.size === 0) return [];
    await this.restoreLinks();
    await this.restoreNodes();
    const status = await this.#status();
    const active = status === null ? [] : [...activeFaultsOf(status).values()].map(lineOf);
    const wanted = [...faultsOf(this.#wanted, 'links'), ...faultsOf(this.#wanted, 'nodes')];
    return faultNames(
      wanted.filter(fault => fault.isOutage !== true && !active.includes(lineOf(fault))),
      this.#nodes,
    );
  }

  async #status(): Promise<ClusterStatus | null> {
    const wasQuiet = this.#runningCommands === 0;
    const ended = this.#endedCommands;
    const status = await this.#cluster.status();
    const isQuiet = wasQuiet && this.#runningCommands === 0 && this.#endedCommands === ended;
    if (isQuiet && status !== null) this.#take(status, NEVER);
    return status;
  }

  async #execute(line: string): Promise<ControlAnswer> {
    if (this.#seen === null || this.#cluster.changeOf(line).of === 'nothing')
      return this.#cluster.execute(line);
    await this.#status();
    this.#runningCommands++;
    try {
      const answer = await this.#cluster.execute(line);
      const change = this.#cluster.changeOf(answer.resolvedLine ?? line);
      if (change.of === 'nodes') await this.#takeNodeCommand(change, answer.ok);
      else if (change.of === 'device') await this.#takeDeviceCommand(change, answer.ok);
      else if (change.of === 'speed') await this.#takeStatus(fault => fault.name === 'speed');
      else await this.#takeStatus(fault => fault.domain === 'links');
      return answer;
    } finally {
      this.#runningCommands--;
      this.#endedCommands++;
    }
  }

  async #takeStatus(isOwn: IsOwn): Promise<void> {
    const status = await this.#cluster.status();
    if (status !== null) this.#take(status, isOwn);
  }

  /** Waits until the status shows what a command has done to its nodes. */
  async #takeNodeCommand(change: FaultChange & { readonly of: 'nodes' }, isDone: boolean): Promise<void> {
    const targets = change.nodes?.map(String) ?? null;
    const isTarget = (fault: ActiveFault): boolean =>
      fault.domain === 'nodes' && (targets?.includes(fault.target) ?? true);
    const isShown = (): boolean => {
      const active = [...(this.#seen?.values() ?? [])].filter(
        fault => fault.name === change.fault && isTarget(fault),
      );
      return change.isSet ? active.length >= (targets?.length ?? 1) : active.length === 0;
    };
    await this.#takeUntil(isTarget, () => !isDone || isShown());
  }

  async #takeDeviceCommand(change: FaultChange & { readonly of: 'device' }, isDone: boolean): Promise<void> {
    const nodes = change.nodes.map(String);
    if (change.isFatal) for (const node of nodes) this.#failingNodes.add(node);
    await this.#takeUntil(
      ({ name, target }) => name === change.fault && nodes.includes(target),
      () => !isDone || nodes.every(node => this.#seen?.has(`${change.fault} ${node}`) === change.isSet),
    );
    if (change.fault === 'disk' && !change.isFatal) for (const node of nodes) this.#failingNodes.delete(node);
  }

  async #takeUntil(isOwn: IsOwn, isShown: () => boolean): Promise<void> {
    for (let tries = 1; ; tries++) {
      await this.#takeStatus(isOwn);
      if (isShown() || tries === STATUS_LAG.tries) return;
      await pause(STATUS_LAG.gapMs);
    }
  }

  #take(status: ClusterStatus, isOwn: IsOwn): void {
    const before = this.#seen;
    const newestEvent = status.events.at(-1)?.sequence ?? 0;
    // Two requests for the status may overtake each other.
    if (before === null || newestEvent < this.#lastEvent) return;
    const now = activeFaultsOf(status);
    const changedIn = (faults: ActiveFaults, other: ActiveFaults) =>
      [...faults].filter(([key, fault]) => other.get(key)?.value !== fault.value);
    const crashed = status.nodes.filter(hasCrashedByItself).map(({ node }) => String(node));
    const isCrash = ({ name, target }: ActiveFault): boolean =>
      name === 'kill' && (this.#failingNodes.has(target) || crashed.includes(target));
    const isUsers = (fault: ActiveFault): boolean => !isOwn(fault) && !isCrash(fault);
    const removed = changedIn(before, now).filter(([, fault]) => isUsers(fault));
    const added = changedIn(now, before).filter(([, fault]) => isUsers(fault));
    const events = status.events.filter(({ sequence }) => sequence > this.#lastEvent);
    this.#seen = now;
    this.#nodes = status.nodes.length;
    this.#lastEvent = newestEvent;
    const wasLasting = this.#lasting;
    this.#noteLasting(status);
    for (const [key, fault] of changedIn(wasLasting, this.#lasting))
      if (isUsers(fault)) this.#wanted.delete(key);
    for (const [key, fault] of changedIn(this.#lasting, wasLasting))
      if (isUsers(fault)) this.#wanted.set(key, fault);
    for (const [key] of changedIn(before, now)) this.#close(key);
    // The end of a random fault uncovers a fault that is not new.
    const begun = added.filter(([key, { value }]) => wasLasting.get(key)?.value !== value);
    this.#open(begun, events);
    // A host that stops ends its nodes first.
    for (const [key, fault] of now)
      if (fault.isOutage === true && this.#wanted.has(key)) this.#wanted.set(key, fault);
    if (isOwn === NEVER)
      this.#noteShortFaults(
        events,
        [...removed, ...added].map(([, fault]) => fault),
      );
  }

  #noteLasting(status: ClusterStatus): void {
    const held = status.events.flatMap(({ detail }) =>
      detail?.code === 'random-fault' ? (detail.held ?? []) : [],
    );
    const known = new Set([...this.#drawn, ...held.map(({ line, stamp }) => `${line} at ${stamp}`)]);
    this.#drawn = status.nodes.flatMap(causesOfStop).filter(cause => known.has(cause));
    const nodes = status.nodes.map(node =>
      causesOfStop(node).some(cause => known.has(cause)) ? { ...node, state: 'up' as const } : node,
    );
    const links = status.links.map(link => ({ ...link, faults: link.lastingFaults ?? link.faults }));
    this.#lasting = activeFaultsOf({ ...status, nodes, links });
  }

  /** A period goes on while its fault is only hidden. */
  #close(key: string): void {
    for (const period of this.#periods) {
      if (period.values.get(key) === this.#wanted.get(key)?.value) continue;
      if (period.values.delete(key) && period.values.size === 0) period.toMs = this.#nowMs();
    }
  }

  /** The links that one command has changed make one period, which is named after the command. */
  #open(added: readonly (readonly [string, ActiveFault])[], events: readonly ClusterEvent[]): void {
    const commands = linkCommandsIn(events);
    const ofLinks = added.filter(([, { domain }]) => domain === 'links');
    const groups = [ofLinks, ...added.filter(one => !ofLinks.includes(one)).map(one => [one])];
    for (const group of groups) {
      const faults = group.map(([, fault]) => fault);
      const [first] = faults;
      if (first === undefined) continue;
      const isNamed = group === ofLinks && commands.length > 0;
      for (const line of isNamed ? commands : faultNames(faults, this.#nodes)) {
        const values = new Map(group.map(([key, { value }]) => [key, value]));
        this.#periods.push({ kind: kindOf(first), line, fromMs: this.#nowMs(), toMs: null, values });
      }
    }
  }

  /** A fault that began and ended between two statuses has left only an event. */
  #noteShortFaults(events: readonly ClusterEvent[], changed: readonly ActiveFault[]): void {
    const note = (kind: string, line: string): void =>
      void this.#periods.push({ kind, line, fromMs: this.#nowMs(), toMs: this.#nowMs(), values: new Map() });
    if (changed.every(({ domain }) => domain !== 'links'))
      for (const line of linkCommandsIn(events)) note('drop', line);
    for (const { node, detail } of events) {
      const name = NODE_FAULT_EVENTS[detail?.code ?? ''];
      const line = `${name} ${node}`;
      const isKnown = this.#seen?.has(line) === true || changed.some(fault => lineOf(fault) === line);
      if (name !== undefined && !isKnown) note(name, line);
    }
  }
}

/** Nobody has set a fault if a bug, a contradiction or a full heap has ended the node. */
const hasCrashedByItself = ({ hasCrashed, lastErrorCode }: NodeStatus): boolean =>
  hasCrashed === true &&
  (BUG_CODES.has(lastErrorCode) ||
    CONTRADICTION_CODES.has(lastErrorCode) ||
    lastErrorCode === 'ERR_WORKER_OUT_OF_MEMORY');

/** Returns the fault that keeps a node from running, with its stamp. */
function causesOfStop({ node, state, sinceMs, hasCrashed, diskFault, deviceChanges }: NodeStatus): string[] {
  if (state === 'paused') return [`pause ${node} at ${sinceMs}`];
  if (hasCrashed === true) return [`disk ${node} ${diskFault} at ${deviceChanges?.disk}`];
  return state === 'down' ? [`kill ${node} at ${sinceMs}`] : [];
}

const NODE_FAULT_EVENTS: Readonly<Record<string, string>> = { killed: 'kill', paused: 'pause' };

const linkCommandsIn = (events: readonly ClusterEvent[]): readonly string[] =>
  events.flatMap(({ detail }) => {
    if (detail?.code !== 'command' || detail.failure !== null) return [];
    return LINK_FAULT_ACTIONS.has(detail.action) ? [commandName(detail.line)] : [];
  });
