/**
 * Answers the questions of a test in plain words: which faults ran, how many calls, how fast, whether a write was lost, and whether the
 * history is linearizable. One more line counts the other guarantees.
 *
 * @module
 */
import { count, grouped } from '../../base/text/count.ts';
import { isConversation } from '../conversations/history-lines.ts';
import {
  GUARANTEES,
  type GuaranteeName,
  type GuaranteeVerdict,
  needsWorkload,
} from '../guarantees/guarantees.ts';
import { lengthOf } from '../load/gaps.ts';
import type { Speed } from '../load/measure.ts';
import { perSecond } from '../load/window-figures.ts';
import {
  commonestErrors,
  electionsOf,
  harmTexts,
  lackTexts,
  lostWritesText,
  unsentText,
} from '../summary.ts';
import type { TestResult } from '../test-run.ts';

/** A label and its text. A list is cut after `maxLines` if the screen is tight. */
export type Fact = readonly [label: string, text: string, maxLines?: number];

/** Maximum number of words in the answers and the verdict of a passed test. To stay within it, the screen names fewer faults. */
const MAX_WORDS = 70;
const MAX_NAMED_FAULTS = 12;
/** Up to this many starting faults are always named, because the timeline does not show them. */
const FEW_FAULTS = 3;
/** These guarantees have lines of their own. */
const ANSWERED: readonly GuaranteeName[] = ['linearizability', 'durability'];

const wordsIn = (facts: readonly Fact[]): number =>
  facts.flatMap(([label, text]) => `${label} ${text}`.split(/\s+/)).length;

function listText(items: readonly string[], separator: string, maxNamed: number): string {
  const more = items.length - maxNamed;
  return items.slice(0, maxNamed).join(separator) + (more > 0 ? ` and ${more} more` : '');
}

function faultFacts(result: TestResult, maxNamed: number): readonly Fact[] {
  const { faults, userFaults = [], startingFaults = [] } = result;
  const kinds = new Map<string, number>();
  for (const { kind } of faults) kinds.set(kind, (kinds.get(kind) ?? 0) + 1);
  const names = [...kinds]
    .sort(([, a], [, b]) => b - a)
    .map(([kind, times]) => (times === 1 ? kind : `${kind}×${times}`));
  const ofOthers = userFaults.length === 0 ? '' : ` (${userFaults.length} set by others)`;
  const none = startingFaults.length === 0 ? 'none' : 'no new ones';
  const during =
    faults.length === 0 ? none : `${faults.length}${ofOthers}: ${listText(names, ', ', maxNamed)}`;
  const elections = electionsOf(result) ?? 0;
  const maxStarting = startingFaults.length <= FEW_FAULTS ? FEW_FAULTS : maxNamed;
  return [
    ['Faults', elections === 0 ? during : `${during}; ${count(elections, 'election')}`, 2],
    ['Faults before', listText(startingFaults, '; ', maxStarting), 2],
  ];
}

function callsText({ measurements: { ok, failed, unknown } }: TestResult): string {
  return `${grouped(ok)} acknowledged, ${grouped(failed)} refused, ${grouped(unknown)} with unknown outcome`;
}

const millisecondsOf = (ms: number): string => `${ms < 10 ? ms.toFixed(1) : grouped(ms)} ms`;

/** Covers the phases in which the clients ran alone, if the test has such phases. */
function speedText({ measurements }: TestResult): string {
  const period = measurements.speed ?? measurements;
  const { reads, writes } = period;
  const textOf = (speed: Speed | undefined, calls: string): string =>
    speed === undefined || speed.timed === 0
      ? `0 ${calls}/s`
      : `${grouped(perSecond(speed.ok, period))} ${calls}/s (median ${millisecondsOf(speed.p50Ms)})`;
  return `${textOf(reads, 'reads')}, ${textOf(writes, 'writes')}`;
}

const verdictOn = ({ guarantees }: TestResult, name: GuaranteeName): GuaranteeVerdict | undefined =>
  guarantees.find(({ guarantee }) => guarantee === name);

const notTested = (verdict: GuaranteeVerdict | undefined): string =>
  verdict?.status === 'not-tested' ? `not tested: ${verdict.reason}` : 'not tested';

function lostText(result: TestResult): string {
  const { lost, unreadKeys } = result;
  const durability = verdictOn(result, 'durability');
  if (lost.length > 0) return lostWritesText(result);
  if (durability?.status === 'broken') return 'YES: an acknowledged write was missing later';
  if (unreadKeys.length > 0)
    return `unknown: ${count(unreadKeys.length, 'key')} could not be read at the end`;
  if (durability?.status !== 'held') return notTested(durability);
  // If the store drops `put a` and then stores `put b`, the final read is right. Only a read between the two shows the loss.
  return result.check.violations.every(isConversation)
    ? lostWritesText(result, 'none')
    : `${lostWritesText(result, 'none')}, but a later write can hide a loss`;
}

function linearizableText(result: TestResult): string {
  const { verdict, violations } = result.check;
  const guarantee = verdictOn(result, 'linearizability');
  if (verdict === 'not-linearizable' && violations.every(isConversation)) return 'NO: a reply was wrong';
  if (verdict === 'not-linearizable' || guarantee?.status === 'broken')
    return 'NO: a single server could not have given these replies';
  if (verdict !== 'linearizable') return 'unknown: the check has not decided every key';
  return guarantee?.status === 'held' ? 'yes: all replies fit a single server' : notTested(guarantee);
}

/** Says how to learn more. */
interface Advice {
  /** The command or the option that runs all workloads. */
  readonly fullTest: string;
  /** Whether the test has the option `--details`. */
  readonly hasDetails: boolean;
}

const lacksWorkload = (verdict: GuaranteeVerdict): boolean =>
  verdict.status === 'not-tested' &&
  verdict.reason === needsWorkload(GUARANTEES[verdict.guarantee].workload ?? '');

function othersText({ guarantees }: TestResult, { fullTest, hasDetails }: Advice): string {
  const others = guarantees.filter(({ guarantee }) => !ANSWERED.includes(guarantee));
  const countOf = (wanted: GuaranteeVerdict['status']): number =>
    others.filter(({ status }) => status === wanted).length;
  const broken = countOf('broken') === 0 ? '' : `, ${countOf('broken')} broken`;
  const tested = `${countOf('held')} more held${broken}`;
  const untested = countOf('not-tested');
  if (untested === 0) return tested;
  if (others.some(lacksWorkload)) return `${tested}; ${untested} not tried (${fullTest} tries them)`;
  return `${tested}; ${untested} not tested${hasDetails ? ' (--details says why)' : ''}`;
}

/** What may explain why a test has not passed. */
function troubleFacts(result: TestResult): readonly Fact[] {
  const { guarantees, skipped, measurements } = result;
  const broken = guarantees.filter(({ status }) => status === 'broken').map(({ guarantee }) => guarantee);
  const reasons = [...new Set(Object.values(skipped))].map(reason => {
    const workloads = Object.keys(skipped).filter(name => skipped[name] === reason);
    return `${workloads.join(', ')}: ${reason}`;
  });
  return [
    ['BROKEN', broken.join(', ')],
    ['Errors', commonestErrors(measurements).join('; '), 1],
    ['Skipped', [...reasons, ...lackTexts(result)].join('; '), 2],
  ];
}

/** @param extras facts of the caller, such as the files that the test has written */
export function answersOf(result: TestResult, extras: readonly Fact[], advice: Advice): readonly Fact[] {
  const stallMs = lengthOf(result.measurements.longestGap);
  const rest: readonly Fact[] = [
    ['Calls', callsText(result)],
    ['Speed', speedText(result)],
    ['Longest stall', `${millisecondsOf(stallMs)} without success`],
    ['Writes lost', lostText(result)],
    ['Linearizable', linearizableText(result)],
    ['Guarantees', othersText(result, advice)],
    ...(result.ok ? [] : troubleFacts(result)),
    ['Not reset', (result.unrestoredFaults ?? []).join('; '), 1],
    ['Not sent', unsentText(result) ?? ''],
    ...harmTexts(result),
    ...extras,
  ];
  for (let maxNamed = MAX_NAMED_FAULTS; ; maxNamed--) {
    const facts = [...faultFacts(result, maxNamed), ...rest].filter(([, text]) => text !== '');
    // The comparison is strict, because the line `PASS` adds one word.
    if (!result.ok || wordsIn(facts) < MAX_WORDS || maxNamed === 1) return facts;
  }
}
