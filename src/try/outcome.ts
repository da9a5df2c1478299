/**
 * The outcome of a run as facts that can be compared between runs: how the program ended, what it printed, and which
 * data it left in the store.
 *
 * @module
 */

import { wordText } from '../check/findings/describe.js';
import { operationsIn } from '../check/findings/operation.js';
import { dataAfter, type KeptKey } from '../check/findings/replay.js';
import { formOf } from '../check/findings/text-form.js';
import { settleUnknown } from '../check/findings/unknown-outcomes.js';
import type { Value } from '../store/kv/values/value-types.js';
import { exitText } from './exit-text.js';
import type { Trial } from './trial.js';

export interface Fact {
  /** Identifies the compared property. The name is the same in all runs. */
  readonly name: string;
  readonly value: string;
  /**
   * Describes the difference: `is` is the value in this run, `was` the value in the other runs. Null means that the run
   * has no such fact.
   */
  readonly text: (is: string | null, was: string | null) => string;
  /** Key with its database, as in `0:jobs`; null: the fact concerns no key, or many keys. */
  readonly key: string | null;
}

export interface Outcome {
  readonly facts: ReadonlyMap<string, Fact>;
  /** Lines that the program printed. */
  readonly lines: readonly string[];
  /** Describes how the program ended. */
  readonly end: string;
}

/** Runs with more events are not replayed, because the replay would take too long. */
const MAX_EVENTS = 200_000;
/** Output above this length is compared only by its last lines: only the end of it was kept, and the place of the cut is random. */
const LONG_OUTPUT = 30_000;
const LAST_LINES = 20;
const MAX_PARTS = 200;
const LONGEST_LINE = 120;
const MIN_START = 5;
/** A duration or a time of day. */
const TIME = /\d ?(?:ms|s|seconds)\b|\d:\d\d:\d\d|duration/i;

export function outcomeOf({ end, events }: Pick<Trial, 'end' | 'events'>): Outcome {
  const isLong = end.output.length > LONG_OUTPUT;
  const all = end.output.split(/\r?\n/).filter(line => line.trim() !== '');
  const lines = isLong ? all.slice(-LAST_LINES) : all;
  const kept = events.length > MAX_EVENTS ? [] : dataAfter(operationsIn(settleUnknown(events)));
  const facts = [
    {
      name: 'exit',
      value: `${end.how} ${end.exitCode}`,
      key: null,
      text: () => 'the program ended otherwise',
    },
    ...lineFacts(lines),
    ...(isLong ? [] : countFacts('lines', lines)),
    ...kept.flatMap(keyFacts),
    ...countFacts(
      'keys',
      kept.map(({ key }) => key),
    ),
  ];
  const isLate = end.how === 'limit';
  return {
    facts: new Map(facts.map(fact => [fact.name, fact])),
    lines,
    end: isLate ? 'the program did not finish within its time limit' : exitText(end),
  };
}

const quoted = (line: string): string =>
  `“${line.length > LONGEST_LINE ? `${line.slice(0, LONGEST_LINE)}…` : line.trim()}”`;

const lineFacts = (lines: readonly string[]): readonly Fact[] =>
  [...countsOf(lines)].map(([line, count]) => ({
    name: `line ${line}`,
    value: String(count),
    key: null,
    text: is =>
      is === null
        ? `the program did not print ${quoted(line)}`
        : `the program printed ${quoted(line)} ${is} times instead of ${count}`,
  }));

/** Counts the texts of each form. A form is the text with its numbers and ids replaced by `#`. */
function countFacts(what: 'lines' | 'keys', texts: readonly string[]): readonly Fact[] {
  const examples = new Map(texts.map(text => [formOf(text), text]));
  return [...countsOf(texts.map(formOf))]
    .filter(([form]) => form.includes('#'))
    .map(([form, count]) => ({
      name: `${what} ${form}`,
      value: String(count),
      key: null,
      text: (is, was) => {
        const example = examples.get(form) ?? form;
        return what === 'lines'
          ? `the program printed ${is ?? 0} lines like ${quoted(example)} instead of ${was}`
          : `at the end there are ${is ?? 0} keys like ${wordText(example)} instead of ${was}`;
      },
    }));
}

/**
 * Whether a key is ignored: counters and collections with a TTL usually belong to a rate limiter, and a limiter that
 * counts too much does no harm.
 */
const isBrief = ({ value, isTemporary }: KeptKey): boolean =>
  isTemporary && (typeof value !== 'string' || /^-?\d+$/.test(value));

function keyFacts(kept: KeptKey): readonly Fact[] {
  const { database, key, value } = kept;
  if (isBrief(kept)) return [];
  const name = `${database}:${key}`;
  const fact = (part: string, reported: string, text: Fact['text']): Fact => ({
    name: `data ${name} ${part}`,
    value: reported,
    key: name,
    text,
  });
  const shown = wordText(key);
  if (typeof value === 'string') {
    return [
      fact('text', value, (is, was) =>
        is === null
          ? `${shown} is missing at the end`
          : `${shown} is ${valueText(is)} at the end instead of ${valueText(was)}`,
      ),
    ];
  }
  const size = fact(
    'size',
    String(value.size),
    (is, was) => `${shown} has ${is ?? 0} elements at the end instead of ${was}`,
  );
  const hash = fact('content', String(value.contentHash), () => `${shown} has other contents at the end`);
  return [size, ...partFacts(value, shown, fact), hash];
}

function partFacts(
  value: Exclude<Value, string>,
  shown: string,
  fact: (part: string, reported: string, text: Fact['text']) => Fact,
): readonly Fact[] {
  const hasPairs = (value.type === 'hash' || value.type === 'zset') && value.textCount === 2 * value.size;
  if (!hasPairs || value.size > MAX_PARTS) return [];
  const texts = [...value.texts()];
  return texts.flatMap((part, at) =>
    at % 2 === 1
      ? []
      : [
          fact(`part ${part}`, texts[at + 1] ?? '', (is, was) =>
            is === null
              ? `${wordText(part)} is missing in ${shown} at the end`
              : `${wordText(part)} in ${shown} is ${valueText(is)} at the end instead of ${valueText(was)}`,
          ),
        ],
  );
}

const valueText = (text: string | null): string =>
  text === null ? 'nothing' : /^-?\d{1,15}$/.test(text) ? text : wordText(text);

function countsOf(texts: readonly string[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  return counts;
}

/**
 * Describes a fact that is the same in all runs without the fault and different in this run. Returns null if there is
 * no such fact.
 *
 * @param isMeant - selects the facts that count
 */
export function differenceOf(
  outcome: Outcome,
  others: readonly Outcome[],
  isMeant: (fact: Fact) => boolean = () => true,
): string | null {
  const [first, ...rest] = others;
  if (first === undefined) return null;
  const different = [...first.facts.values()].filter(
    ({ name, value }) =>
      outcome.facts.get(name)?.value !== value && rest.every(({ facts }) => facts.get(name)?.value === value),
  );
  const reported = different.filter(isMeant);
  // Prefer the program's own output, because users understand it best.
  const fact =
    reported.find(({ name }) => name === 'exit') ??
    reported.find(({ name }) => name.startsWith('line ')) ??
    reported[0];
  if (fact === undefined) return null;
  if (fact.name === 'exit') return outcome.end;
  return (
    insteadText(fact, outcome, first) ?? fact.text(outcome.facts.get(fact.name)?.value ?? null, fact.value)
  );
}

/**
 * Whether a run has the result of the runs without faults. False if these show no result: a program that prints and stores nothing may
 * have done anything.
 */
export function endsAsUsual(outcome: Outcome, usual: readonly Outcome[]): boolean {
  const isUsual = ({ name, value }: Fact): boolean =>
    usual.every(({ facts }) => facts.get(name)?.value === value);
  const facts = [...outcome.facts.values()];
  const isLeftOver = ({ key, name }: Fact): boolean =>
    key !== null && usual.every(other => !other.facts.has(name));
  // A total that varies without faults may still show a loss, so only lines with times may differ.
  const printsAs = ({ lines }: Outcome): boolean =>
    lines.every(line => outcome.facts.has(`line ${line}`) || TIME.test(line));
  return (
    usual.some(printsAs) &&
    facts.some(fact => fact.name !== 'exit' && isUsual(fact)) &&
    !facts.some(isLeftOver) &&
    differenceOf(outcome, usual) === null
  );
}

/** Describes a line that was replaced by another line with the same form or the same beginning. Returns null if there is no such line. */
function insteadText({ name }: Fact, outcome: Outcome, other: Outcome): string | null {
  if (!name.startsWith('line ') || outcome.facts.has(name)) return null;
  const line = name.slice('line '.length);
  const known = new Set(other.lines);
  const unknown = outcome.lines.filter(each => !known.has(each));
  const start = line.slice(0, Math.max(MIN_START, Math.ceil(line.length / 3)));
  const instead =
    unknown.find(each => formOf(each) === formOf(line)) ?? unknown.find(each => each.startsWith(start));
  return instead === undefined ? null : `the program printed ${quoted(instead)} instead of ${quoted(line)}`;
}
