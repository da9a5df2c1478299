/**
 * The client faults of this gateway, and the choice of the fault that affects a command.
 *
 * The number of hits is counted in memory that all gateways of the process share. A fault for "the next three" commands therefore
 * affects three commands, whichever nodes receive them.
 *
 * @module
 */

import {
  type ClientFault,
  type ClientPattern,
  type CommandPattern,
  isInClient,
  isLongOutage,
  STALE_PREFIX,
} from '../../../contract/calls/client-fault.ts';
import { globMatcher } from '../../../store/kv/glob.ts';
import type { SharedClientFault } from '../../control/clients/node-clients.ts';
import { type AwaitedCall, CallEvents } from './call-events.ts';
import type { ClientFacts, TargetCommand } from './target.ts';

/** The effects of all faults on a whole connection. */
export interface LineFaults {
  readonly delayMs: number;
  readonly bytesPerSecond: number;
  readonly isSilent: boolean;
  /** If present, only half of the next output is sent, and this function then closes the connection. */
  readonly cutOff?: () => void;
}

export const SOUND_LINE: LineFaults = {
  delayMs: 0,
  bytesPerSecond: Number.POSITIVE_INFINITY,
  isSilent: false,
};

interface SetFault {
  readonly fault: ClientFault;
  readonly selects: (target: ClientFacts) => boolean;
  readonly takes: (command: TargetCommand) => boolean;
  readonly left: Int32Array;
  readonly hits: Int32Array;
  readonly pending: Int32Array;
  readonly draws: Int32Array;
  readonly touched: Int32Array;
  readonly seed: number;
}

export class ClientFaults {
  readonly events = new CallEvents();
  readonly #node: number;
  #set: ReadonlyMap<number, SetFault> = new Map();
  /** Faults that affect single commands. */
  #onCommands: readonly SetFault[] = [];
  /** Faults that affect whole connections. */
  #onLines: readonly SetFault[] = [];
  #onArrivals: readonly SetFault[] = [];

  constructor(node: number) {
    this.#node = node;
  }

  /** Whether any fault can affect a command or a connection. Every command is then checked. */
  get isOn(): boolean {
    return this.#onCommands.length > 0 || this.#onLines.length > 0 || this.events.isOn;
  }

  has(id: number): boolean {
    return this.#set.has(id);
  }

  replace(all: readonly SharedClientFault[]): void {
    const faults = all.filter(({ fault }) => !isInClient(fault));
    const here = faults.filter(({ fault }) => (fault.clients.node ?? this.#node) === this.#node);
    const set = here.map(settle);
    this.#set = new Map(set.map(each => [each.fault.id, each]));
    this.#onArrivals = set.filter(({ fault }) => fault.effect.kind === 'no-connections');
    this.#onLines = set.filter(
      ({ fault }) => fault.commands === null && fault.effect.kind !== 'no-connections',
    );
    this.#onCommands = set.filter(({ fault }) => fault.commands !== null);
    this.events.replace(id => this.has(id), faults.flatMap(awaitedBy));
    this.events.outages.replace(set.filter(({ fault }) => isLongOutage(fault)));
    this.#forgetSpent();
  }

  /** IDs of the faults that can affect this client. */
  of(target: ClientFacts): readonly number[] {
    const open = [...this.#set.values()].filter(each => !isSpent(each) && each.selects(target));
    return open.map(({ fault }) => fault.id);
  }

  /** Whether `inject` could find a fault for these commands. */
  mayInject(target: ClientFacts, commands: readonly TargetCommand[]): boolean {
    return this.#onCommands.some(each => !isSpent(each) && each.selects(target) && commands.some(each.takes));
  }

  /** Returns the fault that affects this command, and uses up one of its hits. Returns null if no fault affects the command. */
  inject(target: ClientFacts, commands: readonly TargetCommand[]): ClientFault | null {
    const injected = this.#onCommands.find(
      each => each.selects(target) && commands.some(each.takes) && appliesTo(each),
    );
    if (injected === undefined) return null;
    // A held call is not offered to the faults again, so the later ones count it now.
    if (injected.fault.effect.kind === 'hold') {
      for (const each of this.#onCommands.slice(this.#onCommands.indexOf(injected) + 1)) {
        const skips = Atomics.load(each.left, 0) > (each.fault.next ?? 0);
        if (skips && each.selects(target) && commands.some(each.takes)) takeOne(each.left);
      }
    }
    this.#forgetSpent();
    return injected.fault;
  }

  /**
   * Reports whether a command was executed whose reply a fault affects. If the command was not executed, the fault waits for another
   * command.
   */
  confirm({ id }: ClientFault, wasExecuted: boolean): void {
    const set = this.#set.get(id);
    if (set === undefined) return;
    if (wasExecuted) Atomics.add(set.hits, 0, 1);
    else if (set.fault.next !== null) Atomics.add(set.left, 0, 1);
    Atomics.sub(set.pending, 0, 1);
    this.#forgetSpent();
  }

  /** Whether the reads of this client use the old values of a lagging replica. */
  readsStale(target: ClientFacts): boolean {
    return this.#onCommands.some(each => each.fault.commands?.key === STALE_PREFIX && each.selects(target));
  }

  refusesConnection(target: ClientFacts): boolean {
    return (
      this.events.refusesConnections || this.#onArrivals.some(each => each.selects(target) && appliesTo(each))
    );
  }

  /** Returns the combined faults of this client's connection, or null if there are none. */
  lineOf(target: ClientFacts): LineFaults | null {
    if (this.events.isSilenced(target)) return { ...SOUND_LINE, isSilent: true };
    const cutOff = this.events.cutOffOf(target);
    if (cutOff !== undefined) return { ...SOUND_LINE, cutOff };
    const own = this.#onLines.filter(({ selects }) => selects(target));
    for (const { touched } of own) Atomics.store(touched, 0, 1);
    return own.length === 0 ? null : own.reduce(worsen, SOUND_LINE);
  }

  /** Removes faults that are used up, so that they cost no time. */
  #forgetSpent(): void {
    if (this.#onCommands.some(isSpent)) this.#onCommands = this.#onCommands.filter(each => !isSpent(each));
  }
}

function settle({ fault, counts, seed }: SharedClientFault): SetFault {
  return {
    fault,
    selects: selectorOf(fault.clients),
    takes: fault.commands === null ? () => true : takerOf(fault.commands),
    left: new Int32Array(counts.left),
    hits: new Int32Array(counts.hits),
    pending: new Int32Array(counts.pending),
    draws: new Int32Array(counts.draws),
    touched: new Int32Array(counts.touched),
    seed,
  };
}

function awaitedBy({ fault: { id, effect }, counts }: SharedClientFault): readonly AwaitedCall[] {
  if (effect.kind !== 'hold' || effect.until === null) return [];
  const [hits, passed] = [new Int32Array(counts.hits), new Int32Array(counts.passed)];
  const [matched, place] = [new Int32Array(counts.matched), effect.untilPlace ?? null];
  return [{ id, matches: takerOf(effect.until), place, hits, passed, matched }];
}

export function selectorOf({ name, address, user }: ClientPattern): (target: ClientFacts) => boolean {
  const isName = name === undefined ? null : globMatcher(name);
  const isAddress = address === undefined ? null : globMatcher(address);
  const isUser = user === undefined ? null : globMatcher(user);
  return target =>
    (isName?.(target.name) ?? true) &&
    (isAddress === null || isAddress(target.address) || isAddress(hostOf(target.address))) &&
    (isUser?.(target.user?.name ?? '') ?? true);
}

const hostOf = (address: string): string => address.slice(0, address.lastIndexOf(':'));

function takerOf({ name, key }: CommandPattern): (command: TargetCommand) => boolean {
  const [first, second] = name?.split('|') ?? [];
  const isKey = key === null ? null : globMatcher(key);
  return command =>
    (first === undefined || first === command.name) &&
    (second === undefined || second === command.subcommand) &&
    (isKey === null || command.keys.some(isKey));
}

/** Whether the fault is used up for good: no hits are left, and no pending hit can be returned. */
const isSpent = ({ fault, left, pending }: SetFault): boolean =>
  fault.next !== null && Atomics.load(left, 0) <= 0 && Atomics.load(pending, 0) <= 0;

/** Returns whether the fault applies now. If so, one hit is used up. */
function appliesTo(set: SetFault): boolean {
  const { fault, left, hits, pending, draws, seed } = set;
  if (isSpent(set)) return false;
  if (fault.probability < 1) {
    const draw = Atomics.add(draws, 0, 1);
    if (unitOf(seed, draw) >= fault.probability) return false;
  }
  // The hit counts as pending before it is taken. Otherwise another gateway could see the fault as used up in between.
  const isPending = affectsReply(fault);
  if (isPending) Atomics.add(pending, 0, 1);
  const count = fault.next === null ? 0 : takeOne(left);
  if (fault.next !== null && (count === 0 || count > fault.next)) {
    if (isPending) Atomics.sub(pending, 0, 1);
    return false;
  }
  if (!isPending) Atomics.add(hits, 0, 1);
  return true;
}

/** Whether the fault affects only replies of executed commands. The caller must then call `confirm`. */
export const affectsReply = ({ effect }: ClientFault): boolean =>
  effect.kind === 'lose-reply' ||
  effect.kind === 'break' ||
  (effect.kind === 'error' && effect.code === 'TIMEOUT');

/**
 * Takes one hit, and returns how many were left including this one. Returns 0 if none were left. Only one gateway can take the last
 * hit.
 */
function takeOne(left: Int32Array): number {
  for (;;) {
    const count = Atomics.load(left, 0);
    if (count <= 0) return 0;
    if (Atomics.compareExchange(left, 0, count, count - 1) === count) return count;
  }
}

/** Returns a pseudo-random number from 0 to 1 that is the same for a given draw in every gateway. The mixer is that of splitmix32. */
function unitOf(seed: number, draw: number): number {
  let mixed = (seed + Math.imul(draw + 1, 0x9e3779b9)) | 0;
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x21f0aaad);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97);
  return ((mixed ^ (mixed >>> 15)) >>> 0) / 0x1_0000_0000;
}

function worsen(line: LineFaults, { fault: { effect } }: SetFault): LineFaults {
  switch (effect.kind) {
    case 'delay':
      return { ...line, delayMs: line.delayMs + effect.delayMs };
    case 'slow':
      return { ...line, bytesPerSecond: Math.min(line.bytesPerSecond, effect.bytesPerSecond) };
    case 'silence':
      return { ...line, isSilent: true };
    default:
      return line;
  }
}
