/**
 * Applies client faults to one connection.
 *
 * A command that a fault affects is executed by itself. All earlier commands are answered first, and no later command starts before the
 * fault has been applied to the reply.
 *
 * @module
 */

import { type ClientFault, OPERATOR_NAME } from '../../../contract/calls/client-fault.ts';
import type { CallHold } from '../../../contract/calls/recorded-call.ts';
import type { CommandArguments } from '../../../store/engine/engine.ts';
import type { Segment } from '../batching/segment.ts';
import { affectsReply, SOUND_LINE } from '../faults/client-faults.ts';
import { onStaleCopies, replyAtReplica, textAtReplica } from '../faults/imitations.ts';
import { injectionText } from '../faults/injection-text.ts';
import { firstHalfOf } from '../faults/line.ts';
import { faultReply } from '../faults/refusals.ts';
import type { TargetCommand } from '../faults/target.ts';
import type { GatewayServices } from '../gateway-command.ts';
import { keySlot } from '../key-slot.ts';
import type { ReplyState } from '../record/asked-calls.ts';
import { type Asker, withoutSecrets } from '../record/call-journal.ts';
import type { ConnectionRecord } from './connection-record.ts';
import type { Output } from './output.ts';
import { type TargetState, targetCommands } from './target-commands.ts';

interface WatchedState extends Asker, TargetState {
  /** Absent in a proxy, whose server keeps the watched keys. */
  unwatch?(): void;
}

/** The parts of the gateway that decide about faults and record calls. */
export interface WatchServices extends Pick<GatewayServices, 'faults' | 'calls' | 'table'> {
  readonly settings: Pick<GatewayServices['settings'], 'node' | 'nodes' | 'host' | 'port'>;
  readonly engine: Pick<GatewayServices['engine'], 'leader'>;
}

export interface WatchedParts {
  readonly state: WatchedState;
  readonly segment: Pick<Segment, 'isEmpty' | 'hasWrite' | 'addLocal' | 'commands' | 'locals'>;
  readonly output: Output;
  readonly services: WatchServices;
}

/** Faults never hit these commands: clients can always remove faults and leave. */
const FREE_COMMANDS: ReadonlySet<string> = new Set(['chaos', 'quit']);

const TIMEOUT_REPLY = faultReply('TIMEOUT', '');

export class ConnectionFaults {
  readonly #parts: WatchedParts;
  readonly #record: ConnectionRecord;
  /** A command that was read but not started yet. */
  #next: string[] | null = null;
  /** The fault that affects the current command. The output holds back the reply. */
  #injection: ClientFault | null = null;
  /** Whether the affected command had an effect. Only then does a fault on replies apply. */
  #hasInjected = false;
  /** The text of the affected command, for the event log. */
  #injectionText: string | null = null;
  /** The fault that dropped a command or a reply of this connection. */
  #lostTo: ClientFault | null = null;
  #silencedBy: ClientFault | null = null;
  /** The fault that holds `#next` back, or has just let it go. */
  #hold: { readonly fault: number; readonly sinceMs: number; overtakers: number } | null = null;
  /** The fault that keeps all further replies from the client, until it closes the connection. */
  #packetLostTo: ClientFault | null = null;
  #hasEnded = false;
  /** The words that the store gets in place of the command that `admits` has let start. */
  #substitute: string[] | null = null;
  /** Whether the reply of the affected command must look like that of a replica. */
  #isAtReplica = false;
  /** Whether the last transaction began on a connection that led to a replica. */
  #isQueuedAtReplica = false;

  constructor(parts: WatchedParts, record: ConnectionRecord) {
    this.#parts = parts;
    this.#record = record;
  }

  /** Whether a command that was read earlier must start before any new command. */
  get hasNext(): boolean {
    return this.#next !== null;
  }

  /** Whether a fault affects the current command. No other command may join its segment. */
  isInjecting(): boolean {
    return this.#injection !== null;
  }

  /** Whether a fault has cut off the connection. The connection stays open without any traffic until the fault ends. */
  get isLost(): boolean {
    return this.#lostTo !== null;
  }

  /** Whether a fault has closed the connection or cut it off. */
  get hasEnded(): boolean {
    return this.#hasEnded || this.isLost;
  }

  get hasRecordedEnd(): boolean {
    return this.#hasEnded;
  }

  /** Called while there are no faults and no recording. Returns true if this object has nothing left to do. */
  rest(): boolean {
    const { output } = this.#parts;
    const isBusy = this.hasNext || this.isInjecting() || this.hasEnded || this.#silencedBy !== null;
    if (isBusy || this.#packetLostTo !== null || output.isLate || !this.#record.isEmpty) return false;
    output.setLine(null, () => false);
    return true;
  }

  takeNext(): string[] | null {
    const next = this.#next;
    this.#next = null;
    return next;
  }

  /** Call this after `admits` has returned true. Returns other words for the store if a fault imitates a state of Redis with them. */
  takeSubstitute(): string[] | null {
    const substitute = this.#substitute;
    this.#substitute = null;
    return substitute;
  }

  /** Returns true if the command may start now. Otherwise the command was kept for later, answered, or dropped by a fault. */
  admits(args: string[]): boolean {
    const { state, segment, services } = this.#parts;
    const { faults } = services;
    if (state.name === OPERATOR_NAME) return true;
    const isFree = (!faults.isOn && this.#hold === null) || FREE_COMMANDS.has((args[0] ?? '').toLowerCase());
    if (isFree) return this.#start(args, []);
    this.tuneLine();
    const targets = targetCommands(state, args, services.table);
    // A call that was held has had its fault, and the rest of a lost packet shares the fault of its first call.
    const isSpared = this.#hold !== null || this.#packetLostTo !== null;
    const mustWait = !isSpared && !segment.isEmpty && faults.mayInject(state, targets);
    if (mustWait || this.#parts.output.isSilent) {
      this.#next = args;
      return false;
    }
    const fault = !isSpared && segment.isEmpty ? faults.inject(state, targets) : null;
    return fault === null ? this.#start(args, targets) : this.#inject(fault, args, targets);
  }

  /**
   * Applies the fault to the reply of the affected command, which has finished.
   *
   * @returns whether the connection continues
   */
  finish(): boolean {
    const { output, services } = this.#parts;
    const fault = this.#injection;
    if (fault === null) return true;
    this.#injection = null;
    const answer = this.#isAtReplica ? textAtReplica(output.takeKept()) : output.takeKept();
    this.#isAtReplica = false;
    const { effect } = fault;
    const isAffected = this.#isAffected(fault);
    if (affectsReply(fault)) services.faults.confirm(fault, isAffected);
    if (!isAffected) {
      output.writeText(answer);
      return true;
    }
    this.#reportInjection();
    switch (effect.kind) {
      case 'break':
        output.writeText(partOf(answer, effect.at));
        this.#end();
        return false;
      case 'delay':
        output.writeText(answer, { fault: fault.id, delayMs: effect.delayMs });
        return true;
      case 'cause':
        output.writeText(answer);
        return true;
      case 'error':
        if (effect.code === 'TIMEOUT' && answer !== '') output.write(TIMEOUT_REPLY);
        else output.writeText(answer);
        if (effect.code === 'UNBLOCKED') this.#end();
        return effect.code !== 'UNBLOCKED';
      default:
        this.#lostTo = fault;
        return false;
    }
  }

  /**
   * Called when the set of faults has changed.
   *
   * @returns false if the fault that cut off this connection has ended, so that the connection must close
   */
  faultsChanged(): boolean {
    if (this.#lostTo !== null) return this.#parts.services.faults.has(this.#lostTo.id);
    this.tuneLine();
    return true;
  }

  /** Updates the faults of the whole connection. They depend on the client's name and user, which can change at any time. */
  tuneLine(): void {
    const { state, output, services } = this.#parts;
    const isSet = (fault: number): boolean => services.faults.has(fault);
    if (this.#silencedBy !== null && !isSet(this.#silencedBy.id)) this.#silencedBy = null;
    const line = services.faults.lineOf(state);
    output.setLine(this.#silencedBy === null ? line : { ...(line ?? SOUND_LINE), isSilent: true }, isSet);
  }

  /** Called when the reply of a command is known. */
  noteEffect(hasEffect: boolean): void {
    this.#hasInjected = hasEffect;
  }

  /** Says what the client gets of the reply that is known now. */
  replyState(isAnswered: boolean): ReplyState {
    if (this.#packetLostTo !== null)
      return { isDelivered: false, instead: null, fault: this.#packetLostTo.id };
    const fault = this.#injection;
    if (fault === null || !this.#isAffected(fault))
      return { isDelivered: isAnswered, instead: null, fault: null };
    const isTimeout = fault.effect.kind === 'error' && fault.effect.code === 'TIMEOUT';
    return {
      isDelivered: isAnswered && !cutsAnswer(fault),
      instead: isTimeout ? TIMEOUT_REPLY : null,
      fault: fault.id,
      ...(this.#isAtReplica ? { revise: replyAtReplica } : {}),
    };
  }

  /**
   * Ends all outstanding commands. Called when the client has disconnected, when a fault has dropped a command, or when another server has
   * closed the connection, which leaves their outcome unknown.
   */
  drop(outcome: 'not-executed' | 'unknown' = 'not-executed'): void {
    if (this.#injection !== null && affectsReply(this.#injection)) {
      this.#parts.services.faults.confirm(this.#injection, this.#hasInjected);
    }
    this.#injection = null;
    this.#record.drop(this.#lostTo?.id ?? null, outcome);
  }

  #inject(fault: ClientFault, args: string[], targets: readonly TargetCommand[]): boolean {
    const { state, segment, output, services } = this.#parts;
    const { effect } = fault;
    // Replies of earlier commands are sent before the fault takes effect.
    output.flush();
    this.#injectionText = injectionText(effect, state, withoutSecrets(args));
    const course = effect.kind === 'cause' ? services.faults.events.cause(effect.event, fault, state) : null;
    if (effect.kind === 'lose-packet') {
      this.#packetLostTo = fault;
      output.keep();
      services.faults.events.breakAfterPacket(state, () => this.#record.isEmpty);
    }
    if (course === 'runs' || effect.kind === 'lose-packet') {
      this.#reportInjection();
      return this.#start(args, targets);
    }
    const waits = course === 'waits' || effect.kind === 'hold' || effect.kind === 'run';
    if (waits) this.#holdBack(fault, targets);
    if (waits || effect.kind === 'silence') {
      this.#silencedBy = fault;
      this.#next = args;
      this.#reportInjection();
      this.tuneLine();
      return false;
    }
    this.#record.ask(args);
    if (course === 'breaks' || effect.kind === 'lose-command') {
      const closes = effect.kind !== 'lose-command' || effect.closes === true;
      if (!closes) this.#lostTo = fault;
      this.#reportInjection();
      this.drop();
      if (closes) this.#end();
      return false;
    }
    this.#injection = fault;
    this.#hasInjected = false;
    output.keep();
    if (effect.kind !== 'error' || effect.code === 'TIMEOUT') {
      services.faults.events.started(args, targets);
      return true;
    }
    giveUp(state, args);
    segment.addLocal(faultReply(effect.code, this.#elsewhere(targets)));
    return false;
  }

  /** Records the end at once, because a test that has seen the error may be over before its client has closed the socket. */
  #end(): void {
    if (!this.#hasEnded) this.#record.closedByFault();
    this.#hasEnded = true;
  }

  #holdBack(fault: ClientFault, targets: readonly TargetCommand[]): void {
    const { state, services } = this.#parts;
    const hold = { fault: fault.id, sinceMs: Date.now(), overtakers: 0 };
    this.#hold = hold;
    services.faults.events.hold(fault, state, targets, overtakers => {
      hold.overtakers = overtakers;
      this.#silencedBy = null;
    });
  }

  /** Lets a command go to the store, unless an earlier event makes the gateway refuse it. */
  #start(args: string[], targets: readonly TargetCommand[]): boolean {
    const { state, segment, output, services } = this.#parts;
    const { events } = services.faults;
    const imitation =
      events.isOn && this.#packetLostTo === null
        ? events.imitationOf(state, args, {
            queued: state.transaction?.commands ?? null,
            isQueuedAtReplica: this.#isQueuedAtReplica,
            primary: services.settings,
          })
        : null;
    const isAlone = imitation?.kind === 'answer' || imitation?.asReplica === true;
    if (isAlone && !segment.isEmpty) {
      this.#next = args;
      return false;
    }
    if (state.transaction === null) this.#isQueuedAtReplica = events.isDemoted(state);
    this.#record.ask(args, this.#heldSoFar());
    const isStale = this.#hold !== null && services.faults.readsStale(state);
    this.#hold = null;
    if (isAlone) {
      output.flush();
      this.#injection = imitation.fault;
      this.#hasInjected = false;
      output.keep();
    }
    if (imitation?.kind === 'answer') {
      giveUp(state, args);
      segment.addLocal(imitation.reply);
      return false;
    }
    this.#isAtReplica = isAlone;
    this.#substitute = imitation?.args ?? (isStale ? onStaleCopies(args) : null);
    events.started(args, targets);
    return true;
  }

  #heldSoFar(): CallHold | undefined {
    if (this.#hold === null) return undefined;
    const { fault, sinceMs, overtakers } = this.#hold;
    return { fault, forMs: Date.now() - sinceMs, isOvertaken: overtakers > 0, overtakers };
  }

  /** Returns false if the command had no effect that the fault needs, or if the fault ended while the command was running. */
  #isAffected(fault: ClientFault): boolean {
    const hasAnswer = this.#hasInjected || !affectsReply(fault);
    return hasAnswer && this.#parts.services.faults.has(fault.id);
  }

  #reportInjection(): void {
    if (this.#injectionText !== null) this.#record.injected(this.#injectionText);
    this.#injectionText = null;
  }

  /** Returns the slot and address for a MOVED error. The address is the leader or, if this node is the leader, another node that is up. */
  #elsewhere(targets: readonly TargetCommand[]): string {
    const { settings, engine } = this.#parts.services;
    const others = settings.nodes.filter(({ node, isUp }) => node !== settings.node && isUp !== false);
    const leader = others.find(({ node }) => node === engine.leader()?.node);
    const { host, port } = leader ?? others[0] ?? settings;
    return `${keySlot(targets.flatMap(({ keys }) => keys)[0] ?? '')} ${host}:${port}`;
  }
}

const cutsAnswer = ({ effect }: ClientFault): boolean =>
  effect.kind === 'lose-reply' || (effect.kind === 'break' && effect.at !== 'after');

/**
 * Returns the part of the reply that the client receives before the connection breaks. In the case of `amid` the reply is always
 * incomplete.
 */
function partOf(answer: string, at: 'before' | 'after' | 'amid'): string {
  if (at === 'before') return '';
  return at === 'after' ? answer : firstHalfOf(answer);
}

/** Treats the transaction as after any refused command: a refused EXEC ends the transaction, and any other refused command makes EXEC abort. */
function giveUp(state: WatchedState, args: CommandArguments): void {
  if (state.transaction === null) return;
  if ((args[0] ?? '').toLowerCase() === 'exec') {
    state.transaction = null;
    state.unwatch?.();
  } else {
    state.transaction.failed = true;
  }
}
