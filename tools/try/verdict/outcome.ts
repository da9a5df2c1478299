/**
 * The result of a run as facts that can be compared between runs: what the program printed, and which data it left in the store.
 *
 * @module
 */

import { wordText } from '../../../src/contract/calls/word-text.ts';
import { groupBy, memoized } from '../search/grouping.ts';
import { nameOf, pairsOf, withoutDatabase } from './findings/change.ts';
import { valueText } from './findings/describe.ts';
import { operationsIn } from './findings/operation.ts';
import { type KeptKey, storeAfter } from './findings/operation-effects.ts';
import { formOf, keyFormOf } from './findings/text-form.ts';
import { settleUnknown } from './findings/unknown-outcomes.ts';
import type { ObservedRun } from './run.ts';

/** The property of a run that a fact describes. A form is a text with its numbers and ids replaced by `#`. */
type Subject =
  | { readonly kind: 'line'; readonly line: string }
  | { readonly kind: 'line-count' | 'key-count'; readonly form: string }
  /** `key` includes its database, as in `0:jobs`. `member` is a field of a hash or a member of a sorted set. */
  | { readonly kind: 'text' | 'size' | 'content' | 'member'; readonly key: string; readonly member?: string };

export interface Fact {
  readonly subject: Subject;
  readonly value: string;
  /** Describes the difference. `is` is the value in the other run; null if that run has no such fact. */
  readonly text: (is: string | null) => string;
}

export interface RunResult {
  /** By `idOf`. */
  readonly facts: ReadonlyMap<string, Fact>;
  /** Lines that the program printed. */
  readonly lines: readonly string[];
}

/** Runs with more events are not replayed, because the replay would take too long. */
const MAX_EVENTS = 200_000;
/** Output above this length is compared only by its last lines: only the end of it was kept, and the place of the cut is random. */
const LONG_OUTPUT = 30_000;
const LAST_LINES = 20;
const MAX_PARTS = 200;
const LONGEST_LINE = 120;
const MIN_START = 5;
/** Test runners print a duration after a passed test and after their total. Mocha does so only for slow tests. */
const DURATION = /^( *(?:[✔✓√] .*|\d+ passing)) \(\d+(\.\d+)? ?(ms|s|m)\)$/gm;

/** Equal for the facts of different runs that describe the same property. */
const idOf = ({ subject }: Pick<Fact, 'subject'>): string => JSON.stringify(subject);

export const valueIn = ({ facts }: RunResult, fact: Pick<Fact, 'subject'>): string | null =>
  facts.get(idOf(fact))?.value ?? null;

/** Returns null if the fact concerns no key, or many keys. */
export const keyOf = ({ subject }: Fact): string | null => ('key' in subject ? subject.key : null);

export const isOutput = ({ subject: { kind } }: Fact): boolean => kind === 'line' || kind === 'line-count';

/** Returns the form of the keys that the fact concerns; null for output. */
export function keyFormIn({ subject }: Fact): string | null {
  if (subject.kind === 'key-count') return subject.form;
  return 'key' in subject ? keyFormOf(subject.key) : null;
}

export const outcomeOf = memoized(({ end, events }: Pick<ObservedRun, 'end' | 'events'>): RunResult => {
  const isLong = end.output.length > LONG_OUTPUT;
  const all = end.output
    .replace(DURATION, '$1')
    .split(/\r?\n/)
    .filter(line => line.trim() !== '');
  const lines = isLong ? all.slice(-LAST_LINES) : all;
  const kept = events.length > MAX_EVENTS ? [] : storeAfter(operationsIn(settleUnknown(events))).keys();
  const facts = [
    ...lineFacts(lines),
    ...(isLong ? [] : lineCountFacts(lines)),
    ...kept.flatMap(keyFacts),
    ...keyCountFacts(kept),
  ];
  return { facts: new Map(facts.map(fact => [idOf(fact), fact])), lines };
});

export const quoted = (line: string): string =>
  `“${line.length > LONGEST_LINE ? `${line.slice(0, LONGEST_LINE)}…` : line.trim()}”`;

const lineFacts = (lines: readonly string[]): readonly Fact[] =>
  [...groupBy(lines, String)].map(([line, { length: count }]) => ({
    subject: { kind: 'line', line },
    value: String(count),
    text: is =>
      is === null
        ? `the program did not print ${quoted(line)}`
        : `the program printed ${quoted(line)} ${is} times instead of ${count}`,
  }));

const lineCountFacts = (lines: readonly string[]): readonly Fact[] =>
  [...groupBy(lines, formOf)]
    .filter(([form]) => form.includes('#'))
    .map(([form, same]) => ({
      subject: { kind: 'line-count', form },
      value: String(same.length),
      text: is =>
        `the program printed ${is ?? 0} lines like ${quoted(same.at(-1) ?? '')} instead of ${same.length}`,
    }));

const keyCountFacts = (kept: readonly KeptKey[]): readonly Fact[] =>
  [...groupBy(kept, each => keyFormOf(nameOf(each)))]
    .filter(([, [{ key }]]) => keyFormOf(key) !== key)
    .map(([form, same]) => ({
      subject: { kind: 'key-count', form },
      value: String(same.length),
      text: is =>
        `at the end there are ${is ?? 0} keys like ${wordText(same.at(-1)?.key ?? '')} instead of ${same.length}`,
    }));

/** A string, a field of a hash, or the score of a member. */
const valueFact = (subject: Subject, value: string, name: string, missing = `${name} is missing`): Fact => ({
  subject,
  value,
  text: is =>
    is === null
      ? `${missing} at the end`
      : `${name} is ${valueText(is)} at the end instead of ${valueText(value)}`,
});

function keyFacts(kept: KeptKey): readonly Fact[] {
  const [key, shown, { value }] = [nameOf(kept), wordText(kept.key), kept];
  if (typeof value === 'string') return [valueFact({ kind: 'text', key }, value, shown)];
  return [
    {
      subject: { kind: 'size', key },
      value: String(value.size),
      text: is => `${shown} has ${is ?? 0} elements at the end instead of ${value.size}`,
    },
    ...[...pairsOf(value.size > MAX_PARTS ? null : value)].map(([member, was]) =>
      valueFact(
        { kind: 'member', key, member },
        was,
        `${wordText(member)} in ${shown}`,
        `${wordText(member)} is missing in ${shown}`,
      ),
    ),
    {
      subject: { kind: 'content', key },
      value: String(value.contentHash),
      text: () => `${shown} has other contents at the end`,
    },
  ];
}

/** Returns the facts that are the same in all other runs, and different in this run. */
export function differencesOf(outcome: RunResult, [first, ...rest]: readonly RunResult[]): readonly Fact[] {
  return [...(first?.facts.values() ?? [])].filter(
    fact => valueIn(outcome, fact) !== fact.value && rest.every(other => valueIn(other, fact) === fact.value),
  );
}

/** Returns a fact for each key of a form that none of the other runs has left. */
export function additionsOf(outcome: RunResult, others: readonly RunResult[]): readonly Fact[] {
  const forms = new Set(others.flatMap(other => [...other.facts.values()].map(keyFormIn)));
  return [...outcome.facts.values()].flatMap(fact => {
    const key = keyOf(fact);
    if (key === null || forms.has(keyFormIn(fact))) return [];
    const shown = wordText(withoutDatabase(key));
    return [{ ...fact, text: () => `${shown} exists at the end, and without faults it does not` }];
  });
}

/** Describes one of the differences. The program's own output comes first, because users understand it best. */
export function differenceText(facts: readonly Fact[], outcome: RunResult, usual: RunResult): string {
  const kinds = ['line', 'member', 'text', 'size'];
  const [fact = facts[0]] = kinds.flatMap(kind => facts.filter(({ subject }) => subject.kind === kind));
  if (fact === undefined) return '';
  const { subject } = fact;
  const is = valueIn(outcome, fact);
  if (subject.kind === 'line' && is === null)
    return insteadText(subject.line, outcome, usual.lines) ?? fact.text(is);
  const added = [...outcome.facts.values()].flatMap(other =>
    other.subject.kind === 'member' && keyOf(other) === keyOf(fact) && valueIn(usual, other) === null
      ? [`${wordText(other.subject.member ?? '')} = ${valueText(other.value)}`]
      : [],
  );
  return `${fact.text(is)}${subject.kind === 'size' && added.length === 1 ? ` (new: ${added[0]})` : ''}`;
}

/** Whether the program has printed only lines like its usual ones: fewer, more, or with other numbers. */
export function hasUsualLines(outcome: RunResult, usual: readonly RunResult[]): boolean {
  const forms = new Set(usual.flatMap(({ lines }) => lines.map(formOf)));
  return outcome.lines.every(line => forms.has(formOf(line)));
}

/**
 * Whether a run has the result of the runs without faults. False if these show no result: a program that prints and stores nothing may
 * have done anything.
 */
export function endsAsUsual(outcome: RunResult, usual: readonly RunResult[]): boolean {
  const facts = [...outcome.facts.values()];
  const isUsual = (fact: Fact): boolean => usual.every(other => valueIn(other, fact) === fact.value);
  return (
    facts.some(isUsual) && additionsOf(outcome, usual).length + differencesOf(outcome, usual).length === 0
  );
}

/** Describes a line that was replaced by another line with the same form, beginning or position. Returns null if there is no such line. */
function insteadText(line: string, outcome: RunResult, usualLines: readonly string[]): string | null {
  const known = new Set(usualLines);
  const unknown = outcome.lines.filter(each => !known.has(each));
  const start = line.slice(0, Math.max(MIN_START, Math.ceil(line.length / 3)));
  const inPlace =
    outcome.lines.length === usualLines.length ? outcome.lines[usualLines.indexOf(line)] : undefined;
  const instead =
    unknown.find(each => formOf(each) === formOf(line)) ??
    unknown.find(each => each.startsWith(start)) ??
    unknown.find(each => each === inPlace);
  return instead === undefined ? null : `the program printed ${quoted(instead)} instead of ${quoted(line)}`;
}
