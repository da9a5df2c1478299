/**
 * A write whose reply was lost, and the control runs that show whether this has changed the result of a program.
 *
 * In some runs the store executes the command, and the connection breaks before the reply. In the control runs the connection breaks
 * before the command is executed. The program sees the same error in both. If only the first runs end otherwise than the runs without
 * faults, the program wrongly assumes that a command without a reply was not executed.
 *
 * @module
 */

import { ordinal } from '../../../src/cluster/chaos/language/ordinal.ts';
import type { ClientFault } from '../../../src/contract/calls/client-fault.ts';
import { errorCodeOf, recordedOver } from '../../../src/contract/calls/recorded-reply.ts';
import { replyText } from '../../../src/contract/calls/reply-text.ts';
import { type FaultSchedule, scheduleOf } from '../schedule.ts';
import { lineOf } from '../search/planned-fault.ts';
import { CHECK_OUTCOME } from './causes.ts';
import { withoutAttempts } from './claimed-jobs.ts';
import type { Finding } from './finding.ts';
import { isMove, nameOf, removesElement } from './findings/change.ts';
import { sendsAgain } from './findings/client-library.ts';
import { commandText } from './findings/describe.ts';
import { type Design, designOf } from './findings/designs/designs.ts';
import type { Suspect } from './findings/designs/suspect.ts';
import {
  alikeIn,
  isDelivery,
  isExecuted,
  isLost,
  isTaken,
  type ProgramOperation,
} from './findings/operation.ts';
import { effectsOf } from './findings/operation-effects.ts';
import { cureOf, PENDING_ADVICE } from './findings/patterns/sent-twice.ts';
import { TAKEN_ADVICE } from './findings/patterns/taken.ts';
import type { ProgramRecord } from './findings/record.ts';
import { keyFormOf } from './findings/text-form.ts';
import {
  differencesOf,
  differenceText,
  type Fact,
  hasUsualLines,
  isOutput,
  keyFormIn,
  keyOf,
  outcomeOf,
  valueIn,
} from './outcome.ts';
import type { Ruling } from './rules.ts';
import { type ObservedRun, recordOf } from './run.ts';

/** A command of a run, identified by its position among all commands with the same name. */
export interface CallPlace {
  readonly command: string;
  readonly place: number;
}

/** Returns the position by which a fault finds each operation. */
export function placesOf(operations: readonly ProgramOperation[]): ReadonlyMap<ProgramOperation, CallPlace> {
  const counts = new Map<string, number>();
  const places = new Map<ProgramOperation, CallPlace>();
  for (const operation of operations) {
    const command = (operation.call.args[0] ?? '').toLowerCase();
    // The fault counts a transaction once for each command name in it.
    const names = new Set([command, ...operation.commands.map(each => each.command.name)]);
    for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
    places.set(operation, { command, place: counts.get(command) ?? 1 });
  }
  return places;
}

/** Returns a schedule with one fault, such as `lose reply`, at one command. */
export const faultAt = (effect: string, { command, place }: CallPlace): FaultSchedule =>
  scheduleOf([`clients ${effect} of ${place === 1 ? 'next' : ordinal(place)} ${command}`]);

const OTHER_RESULT =
  'a lost reply changed the data or the output, but the checks of the program pass. That is harmless for a statistic or a message, and wrong if the program has skipped or repeated work';

/** A write that was executed without a reply to its client. */
export class LostWrite {
  readonly operation: ProgramOperation;
  readonly #run: ObservedRun;
  readonly #suspect: Suspect;

  /** Returns the first such write of the run; null if there is none. @param isKnown tells the places that go first */
  static in(
    run: ObservedRun,
    baselines: readonly ObservedRun[],
    isKnown?: (source: string) => boolean,
  ): LostWrite | null {
    const isOpen = (event: ObservedRun['events'][number]): boolean =>
      event.kind === 'call' && (event.reply === null || event.reply.type === 'error');
    if (!run.isRecordComplete || !run.events.some(isOpen)) return null;
    const record = recordOf(run, baselines);
    const lost = record.operations.filter(isLost);
    const operation =
      lost.find(({ call }) => isKnown?.(call.source ?? '')) ??
      lost.find(({ call }) => call.fault !== null) ??
      lost[0];
    return operation === undefined ? null : new LostWrite(run, record, operation);
  }

  private constructor(run: ObservedRun, record: ProgramRecord, operation: ProgramOperation) {
    const later = record.operations
      .slice(record.placeOf(operation) + 1)
      .filter(each => isExecuted(each) && record.isSameClient(operation.call, each.call));
    const [again] = [...alikeIn(later, operation, 'identity'), ...alikeIn(later, operation)];
    const replayed = effectsOf(record.operations, [operation, again ?? operation]);
    const second = again && replayed.get(again);
    const retry = second && { operation: again, effect: second };
    this.operation = operation;
    this.#run = run;
    this.#suspect = { record, operation, effect: replayed.get(operation), retry };
  }

  get hasChangedData(): boolean {
    return (this.#suspect.effect?.changes.length ?? 0) > 0;
  }

  /** Whether a later call has used one of its keys. Otherwise no check of the program can have seen that it was executed. */
  get isVisible(): boolean {
    const { record, operation, effect } = this.#suspect;
    const names = [...operation.keys, ...(effect?.changes.map(nameOf) ?? [])];
    const uses = ({ isAnswered, keys }: ProgramOperation): boolean =>
      isAnswered && (keys.length === 0 || keys.some(key => names.includes(key)));
    return record.nextAfter(operation, uses) !== undefined;
  }

  /** The fault that was aimed at this write, if only client faults have struck. */
  get ownFault(): ClientFault | undefined {
    const { injections, otherFaults = 0 } = this.#run;
    return injections.find(
      ({ id, next }) => id === this.operation.call.fault && next === 1 && otherFaults === 0,
    );
  }

  /** The faults that lose this reply, and those that lose the command instead. */
  get schedules(): { readonly withIt: FaultSchedule; readonly control: FaultSchedule } {
    const { injections } = this.#run;
    const own = this.ownFault;
    if (own !== undefined) {
      const effect = own.effect.kind === 'lose-reply' ? {} : ({ closes: true } as const);
      // If its MULTI is lost, the record does not show which transaction the fault has struck.
      const commands = own.commands?.name === 'multi' ? { ...own.commands, name: 'exec' } : own.commands;
      const control = { ...own, commands, effect: { kind: 'lose-command', ...effect } } as const;
      return {
        withIt: scheduleOf(injections.map(lineOf)),
        control: scheduleOf(injections.map(fault => lineOf(fault === own ? control : fault))),
      };
    }
    const place = placesOf(this.#suspect.record.operations).get(this.operation) ?? { command: '*', place: 1 };
    return { withIt: faultAt('break before reply', place), control: faultAt('break before command', place) };
  }

  get #design(): Design | null {
    return designOf(isTaken(this.operation) ? 'taken-and-lost' : 'sent-twice', this.#suspect);
  }

  /** Returns the facts that differ from the other runs, without those that a design allows. */
  differencesFrom(others: readonly ObservedRun[]): readonly Fact[] {
    const facts = differencesOf(outcomeOf(this.#run), others.map(outcomeOf));
    return withoutAttempts(this.withoutAllowed(facts), this.#run.events);
  }

  withoutAllowed(facts: readonly Fact[]): readonly Fact[] {
    const allowed = facts.length === 0 ? 'nothing' : (this.#design?.allows ?? 'nothing');
    if (allowed === 'nothing') return facts;
    const own = [...this.operation.keys, ...(this.#suspect.retry?.effect.changes.map(nameOf) ?? [])];
    return allowed === 'all data'
      ? facts.filter(isOutput)
      : facts.filter(fact => !own.includes(keyOf(fact) ?? ''));
  }

  /** Describes another result of a program whose checks pass. That is a failure only if the record proves a repeated or lost write. */
  rulingFor(facts: readonly Fact[], others: readonly ObservedRun[]): Ruling {
    const [outcome, usual] = [outcomeOf(this.#run), others.map(outcomeOf)];
    const { record, effect, retry } = this.#suspect;
    const forms = new Set(retry?.effect.changes.map(change => keyFormOf(nameOf(change))));
    const isTwice =
      forms.size > 0 &&
      (retry?.operation.identity === this.operation.identity ||
        (record.isExtra(this.operation, 'shape') && facts.some(fact => forms.has(keyFormIn(fact) ?? ''))));
    const changes = effect?.changes ?? [];
    const isGone =
      changes.some(removesElement) &&
      !isMove(changes) &&
      facts.some(fact => (isOutput(fact) ? hasUsualLines(outcome, usual) : valueIn(outcome, fact) === null));
    const finding = this.finding(differenceText(facts, outcome, usual[0] ?? outcome));
    const isProven = (isTwice || isGone) && this.#design === null;
    if (isProven) return { rule: 'data-harmed', finding };
    return { rule: 'tolerable-state', finding: { ...finding, doubt: OTHER_RESULT } };
  }

  /** @param harm what the lost reply has led to, without a full stop */
  finding(harm: string): Finding {
    const { record, operation: first, effect, retry } = this.#suspect;
    // The replay cannot run a script that the server had cached before the record began.
    const isKnown = errorCodeOf(recordedOver(first.call.protocol, effect?.reply ?? null)) !== 'NOSCRIPT';
    const reply = isKnown ? `its reply, ${replyText(effect?.reply ?? null)},` : 'its reply';
    const lost = `${commandText(first)} was executed ${record.momentOf(first.call)}, but ${reply} was lost${record.faultOf(first.call)}`;
    const recovery = isDelivery(first)
      ? PENDING_ADVICE
      : isMove(effect?.changes ?? [])
        ? 'Look for moved elements that no worker handles, as job queues do with stalled jobs'
        : null;
    const again = retry && this.#isRetried(retry.operation) ? retry.operation : undefined;
    const found = (kind: Finding['kind'], reaction: string, cure: string): Finding => {
      const text = `${lost}. ${reaction}: ${harm}`;
      const remedy = `${recovery ?? cure}; ${sendsAgain(record.libraryOf(first.call), first)}`;
      return record.finding({ kind, text, harm, remedy }, again ? [first, again] : [first]);
    };
    // The same pop gets the next element, so it repeats nothing.
    if (isTaken(first) && this.hasChangedData && recovery === null)
      return found('taken-and-lost', 'The program continued without it', TAKEN_ADVICE);
    if (again === undefined) return found('unconfirmed', 'The program continued without it', CHECK_OUTCOME);
    const isSame = again.identity === first.identity;
    const later = `${Math.round(again.call.atMs - first.call.atMs)} ms later`;
    if (isSame && retry?.effect.changes.length === 0) {
      const cure =
        'Give the retry the first reply: store the owner or the id of the request with the data, and let a script recognise it';
      return found('other-answer', `The program sent it again ${later} and got ${again.call.told}`, cure);
    }
    const repeated = commandText(again);
    const how =
      repeated === commandText(first) ? `with ${isSame ? 'the same' : 'other'} arguments` : `as ${repeated}`;
    const cure = isSame
      ? cureOf(first)
      : 'Draw the id of the event before the first attempt, store it with the data, and check for it before a retry';
    return found('sent-twice', `The program did it again ${later}, ${how}`, cure);
  }

  /** A later write of the same shape may also be the next one of a loop. A retry is a write that the runs without faults lack. */
  #isRetried(again: ProgramOperation): boolean {
    const { record, operation } = this.#suspect;
    const isNew = record.usual.every(usual => alikeIn(usual, again, 'identity').length === 0);
    return again.identity === operation.identity || isNew || record.isExtra(operation, 'shape');
  }
}
