/**
 * Tells a program that has swallowed the error of a call from one that has passed it on. Both fail in the end.
 *
 * A program sees the same error whether its write was lost or only the reply. One that passes the error on fails in both cases. One that
 * fails only if the write is lost has gone on as if the write was executed.
 *
 * @module
 */

import { isEmptyReply } from '../../../src/contract/calls/recorded-reply.ts';
import type { FaultSchedule } from '../schedule.ts';
import { stackOf } from '../search/own-calls.ts';
import { exitText } from './exit-text.ts';
import { FailedRun, hasPassedToTest } from './failed-calls.ts';
import type { Finding } from './finding.ts';
import { commandText } from './findings/describe.ts';
import { designOf, weightOf } from './findings/designs/designs.ts';
import {
  alikeIn,
  isDeletion,
  isOverwrite,
  isSingle,
  type ProgramOperation,
  shareKey,
  waits,
} from './findings/operation.ts';
import { faultAt, placesOf } from './lost-replies.ts';
import type { Ruling } from './rules.ts';
import { hasFailed, type ObservedRun } from './run.ts';

const REMEDY =
  'Retry the call, or pass its error on. If the code already reports the error, as with a 503, let the test check that result';

/** A lock or a limiter only writes to its key again, and may well go on without one call. */
const looksAtData = ({ isWrite, commands }: ProgramOperation): boolean =>
  !isWrite || commands.some(({ command }) => command.takes === true);

/** Moves a finding to the line that has caught the error: the outermost one of the call's stack that has received it. */
export function atCatchingLine(
  finding: Finding,
  { call }: ProgramOperation,
  { hookReport }: ObservedRun,
): Finding {
  const source = stackOf(call).findLast(line => hookReport?.receivers?.includes(line));
  const [first, ...others] = finding.calls;
  if (first?.source === undefined || source === undefined || source === first.source) return finding;
  return { ...finding, calls: [{ wrapper: first.source, ...first, source }, ...others] };
}

/** A call that has failed without a retry, after which the program went on to read the key as it does without faults. */
export class IgnoredError {
  readonly request: ProgramOperation;
  readonly #failed: FailedRun;
  /** The later requests that have used its keys. */
  readonly #later: readonly ProgramOperation[];

  /** @param hasServer whether the calls come from a server, whose responses only a hook can see */
  static in(run: ObservedRun, baselines: readonly ObservedRun[], hasServer: boolean): IgnoredError | null {
    if (!run.isRecordComplete || baselines.length === 0 || hasPassedToTest(run, baselines)) return null;
    const failed = new FailedRun(run, baselines);
    const { givenUp: request } = failed;
    if (request === undefined || waits(request)) return null;
    // The server has passed the error on, whatever its client made of the response.
    const { precedesHttpError, origin } = request.call;
    if (precedesHttpError === true || (hasServer && origin === undefined)) return null;
    const error = new IgnoredError(failed, request);
    return error.#hasGoneOn ? error : null;
  }

  private constructor(failed: FailedRun, request: ProgramOperation) {
    this.request = request;
    this.#failed = failed;
    this.#later = failed.requests
      .slice(failed.requests.indexOf(request) + 1)
      .filter(other => shareKey(other, request) && !failed.isFailed(other.call));
  }

  /** A read that the runs without faults lack checks whether the call was executed, which is a right answer to its error. */
  get #hasGoneOn(): boolean {
    const [{ served, usual, run }, reader] = [this.#failed, this.#later.find(looksAtData)];
    if (reader === undefined) return false;
    // A program that has failed may have polled for longer.
    const least = hasFailed(run) ? 1 : alikeIn(served, reader).length;
    return usual.some(requests => alikeIn(requests, reader).length >= least);
  }

  /** Returns the faults that lose the same write, or only its reply. Null for a read. */
  scheduleLosing(what: 'command' | 'reply'): FaultSchedule | null {
    const place = placesOf(this.#failed.record.operations).get(this.request);
    return place === undefined || !this.request.isWrite ? null : faultAt(`break before ${what}`, place);
  }

  /** Returns the write with which the program has replaced a value that it could not read, by another one than without faults. */
  get #blindWrite(): ProgramOperation | undefined {
    const [{ usual, requests, served, record }, [write], { request }] = [this.#failed, this.#later, this];
    if (!isSingle(request, 'reads-string') || write === undefined || !isOverwrite(write)) return undefined;
    const [words = [], ...others] = usual.map(all => alikeIn(all, write).map(each => each.identity));
    const isSteady = others.length > 0 && others.every(each => each.join() === words.join());
    const place = alikeIn(requests, request, 'identity').indexOf(request);
    const hadValue = usual.every(
      all => !isEmptyReply(alikeIn(all, request, 'identity')[place]?.call.reply ?? null),
    );
    const isOther = (words[alikeIn(served, write).indexOf(write)] ?? write.identity) !== write.identity;
    const isOwn =
      write.call.request === request.call.request && record.isSameClient(request.call, write.call);
    return isOwn && isSteady && isOther && hadValue ? write : undefined;
  }

  /** Returns null if the error cannot have cost any data. For a write, the finding holds only if a lost reply does no harm. */
  ruling(): Ruling | null {
    const { record, run } = this.#failed;
    const operation = this.request;
    const { call } = operation;
    const isDropped = operation.isWrite && (call.outcome === 'not-executed' || call.outcome === 'refused');
    const next = isDropped ? this.#later.find(looksAtData) : this.#blindWrite;
    if (next === undefined) return null;
    const sent = `${commandText(this.request)}, sent ${record.momentOf(call)},`;
    const what = isDropped
      ? `${sent} was not executed${record.faultOf(call)}, and the program went on as if it was. It passes if only the reply is lost, so it ignores the error`
      : `${sent} failed${record.faultOf(call)}, and the program went on to overwrite the value that it could not read, with ${commandText(next)}`;
    // A cache can do without a value, but not without the removal of an old one.
    const design = isDeletion(operation) ? null : designOf('error-swallowed', { record, operation });
    const text = `${what}: ${exitText(run.end)}`;
    const { rule, ...weight } = weightOf(design, REMEDY);
    const finding = record.finding({ kind: 'error-swallowed', text, ...weight }, [operation, next]);
    return {
      rule: design === null ? 'program-failed' : rule,
      finding: atCatchingLine(finding, operation, run),
    };
  }
}
