/**
 * The conditions that `wait until` and `expect` can check.
 *
 * @module
 */

import { type ArgumentReader, printDuration } from './argument-reader.ts';
import { MEASURES, type Measured, printMeasured, readMeasured } from './measure.ts';
import { MIRRORED, OPERATORS, type Operator } from './operator.ts';
import {
  isAtLimit,
  printReplyCondition,
  type ReplyCondition,
  readOwner,
  readReplyCondition,
} from './reply-condition.ts';
import { type NodePick, printPick, readPick, variableIn } from './selector.ts';
import { printWord, readNameOrText, type Word } from './word.ts';

export const ROLE_WORDS = ['leader', 'follower', 'candidate', 'pre-candidate', 'voter', 'learner'] as const;
export const STATE_WORDS = ['up', 'down', 'paused', 'faulty', 'starting', 'removed'] as const;

export type RoleWord = (typeof ROLE_WORDS)[number];
export type StateWord = (typeof STATE_WORDS)[number];

/** A number, or the name of a number stored with `let`. */
export type Operand = number | { readonly name: string };

export interface LatencyCondition {
  readonly kind: 'latency';
  readonly percent: number;
  readonly operator: Operator;
  readonly ms: number;
}

export interface ThroughputCondition {
  readonly kind: 'throughput';
  readonly operator: Operator;
  /** Acknowledged calls of the workload per second. */
  readonly operand: Operand;
}

export const FATE_WORDS = ['committed', 'replaced', 'unknown'] as const;

export interface FateCondition {
  readonly kind: 'fate';
  /** Null: the last write of any client. */
  readonly client: string | null;
  readonly fate: (typeof FATE_WORDS)[number];
  readonly negated: boolean;
}

export type Condition =
  | ReplyCondition
  | LatencyCondition
  | ThroughputCondition
  | FateCondition
  | {
      readonly kind: 'same-log';
      readonly node: NodePick;
      readonly other: NodePick;
      readonly negated: boolean;
    }
  | { readonly kind: 'leader-exists' | 'no-leader' | 'converged' | 'hashes-equal' }
  | { readonly kind: 'leader-is'; readonly node: NodePick; readonly negated: boolean }
  | {
      readonly kind: 'node-is';
      readonly node: NodePick;
      readonly word: RoleWord | StateWord;
      readonly negated: boolean;
    }
  | (Measured & {
      readonly kind: 'compare';
      readonly operator: Operator;
      readonly operand: Operand | Measured;
    })
  /** `terms` has the term of each entry that the log still has. */
  | {
      readonly kind: 'log';
      readonly node: NodePick;
      readonly terms: readonly Operand[];
      readonly negated: boolean;
    }
  /** `votedFor` is null if the node has not voted in its current term. */
  | {
      readonly kind: 'vote';
      readonly node: NodePick;
      readonly votedFor: NodePick | null;
      readonly negated: boolean;
    }
  /** Verdicts over all calls of the workload and of the script. */
  | { readonly kind: 'linearizable' | 'not-linearizable' | 'nothing-lost' | 'write-lost' }
  /** `available`: a write that is sent now is acknowledged within the request timeout, by any node unless `via` names one. */
  | { readonly kind: 'available' | 'unavailable'; readonly via: NodePick | null }
  /** `value` is null if the key is expected to be missing. */
  | {
      readonly kind: 'value';
      readonly key: Word;
      /** Reads the node's own copy, which may be stale. If absent, the value comes from a linearizable read. */
      readonly at?: NodePick;
      readonly value: Word | null;
      readonly negated: boolean;
    };

const EXPECTED_CONDITION =
  'a condition: leader, no leader, leader is, node, value of, reply, messages of, $NAME, converged, state hashes equal, ' +
  'available, unavailable, log of, vote of, fate of, latency, throughput, elections, term, commit, applied, lag, last, snapshot, keys or up';

/** Returns whether the condition judges the whole history. Such a condition is checked once instead of polled. */
export const isOfHistory = ({ kind }: Condition): boolean =>
  kind === 'linearizable' || kind === 'not-linearizable' || kind === 'nothing-lost' || kind === 'write-lost';

/** Returns whether the condition says that something has not arrived. Such a condition also holds while that thing is on its way. */
export function isOfAbsence(condition: Condition): boolean {
  if (condition.kind === 'value') return (condition.value === null) !== condition.negated;
  if (condition.kind !== 'reply' && condition.kind !== 'messages') return false;
  const { test } = condition;
  if (test.kind === 'state') return test.state === 'pending' && !test.negated;
  return (
    condition.kind === 'messages' && test.kind !== 'compare' && test.negated !== (test.items.length === 0)
  );
}

/** Reads a condition, including those that only `expect` supports. */
export const readExpectation = (reader: ArgumentReader): Condition => {
  if (reader.keyword('linearizable')) return { kind: 'linearizable' };
  if (reader.keyword('not')) {
    reader.expectKeyword('linearizable');
    return { kind: 'not-linearizable' };
  }
  if (reader.keyword('acknowledged')) {
    reader.expectKeyword('write');
    reader.expectKeyword('lost');
    return { kind: 'write-lost' };
  }
  if (!reader.peekIs('no')) return readCondition(reader);
  reader.expectKeyword('no');
  if (reader.keyword('leader')) return { kind: 'no-leader' };
  if (!reader.keyword('acknowledged')) reader.failHere('leader or acknowledged write lost');
  reader.expectKeyword('write');
  reader.expectKeyword('lost');
  return { kind: 'nothing-lost' };
};

/** After these words, `<` and `=` are parts of the user's keys and values. */
const BEFORE_VALUES = /^(?:value|is|are|contains?|lacks?)$/i;

export const readCondition = (reader: ArgumentReader): Condition => {
  reader.splitOperator(word => BEFORE_VALUES.test(word));
  if (reader.keyword('no')) {
    reader.expectKeyword('leader');
    return { kind: 'no-leader' };
  }
  if (reader.keyword('leader')) {
    if (/^==?$/.test(reader.peekText() ?? '')) reader.failHere('is');
    if (!reader.keyword('is')) return { kind: 'leader-exists' };
    const negated = reader.keyword('not');
    return { kind: 'leader-is', node: readPick(reader), negated };
  }
  if (reader.keyword('converged')) return { kind: 'converged' };
  if (reader.keyword('state')) {
    reader.expectKeyword('hashes');
    reader.expectKeyword('equal');
    return { kind: 'hashes-equal' };
  }
  if (reader.keyword('available')) return { kind: 'available', via: readVia(reader) };
  if (reader.keyword('unavailable')) return { kind: 'unavailable', via: readVia(reader) };
  if (reader.keyword('node')) return readNodeIs(reader);
  if (reader.keyword('value')) return readValue(reader);
  if (reader.keyword('log')) return readLog(reader);
  if (reader.keyword('vote'))
    return {
      kind: 'vote',
      ...readOfNodeIs(reader),
      votedFor: reader.keyword('none') ? null : readPick(reader),
    };
  if (reader.keyword('latency')) return readLatency(reader);
  if (reader.keyword('throughput')) return readThroughput(reader);
  if (reader.keyword('fate')) return readFate(reader);
  return readComparison(reader) ?? readReplyCondition(reader) ?? reader.failHere(EXPECTED_CONDITION);
};

const readVia = (reader: ArgumentReader): NodePick | null =>
  reader.keyword('via') ? readPick(reader) : null;

const readNodeIs = (reader: ArgumentReader): Condition => {
  const node = readPick(reader);
  reader.expectKeyword('is');
  const negated = reader.keyword('not');
  return { kind: 'node-is', node, word: reader.choice([...ROLE_WORDS, ...STATE_WORDS]), negated };
};

const readValue = (reader: ArgumentReader): Condition => {
  reader.expectKeyword('of');
  const key = readNameOrText(reader, 'a key');
  const at = reader.keyword('at') ? { at: readPick(reader) } : {};
  reader.expectKeyword('is');
  const negated = reader.exactKeyword('not');
  const value = reader.exactKeyword('missing') ? null : readNameOrText(reader, 'a value or missing');
  return { kind: 'value', key, ...at, value, negated };
};

/** Reads `of NODE is [not]`. */
function readOfNodeIs(reader: ArgumentReader): { readonly node: NodePick; readonly negated: boolean } {
  reader.expectKeyword('of');
  const node = readPick(reader);
  reader.expectKeyword('is');
  return { node, negated: reader.keyword('not') };
}

function readLog(reader: ArgumentReader): Condition {
  const own = readOfNodeIs(reader);
  if (!reader.keyword('log')) return { kind: 'log', ...own, terms: readTerms(reader) };
  reader.expectKeyword('of');
  return { kind: 'same-log', ...own, other: readPick(reader) };
}

function readFate(reader: ArgumentReader): Condition {
  const client = readOwner(reader);
  reader.expectKeyword('is');
  const negated = reader.keyword('not');
  return { kind: 'fate', client, negated, fate: reader.choice(FATE_WORDS) };
}

const RATE = /^(\d{1,15}(?:\.\d+)?)(?:(?:ops?|calls)?\/s)?$/;

function readThroughput(reader: ArgumentReader): Condition {
  const operator = readOperator(reader);
  const expected = 'a number of calls per second';
  if (reader.peekText()?.startsWith('$'))
    return { kind: 'throughput', operator, operand: readOperand(reader) };
  const { text, start } = reader.quantity(expected, rate => RATE.test(rate));
  return {
    kind: 'throughput',
    operator,
    operand: Number(RATE.exec(text)?.[1] ?? reader.fail(start, expected, text || '""')),
  };
}

function readTerms(reader: ArgumentReader): readonly Operand[] {
  if (reader.keyword('empty')) return [];
  const terms = [readOperand(reader, 'the terms of the entries, such as 1 1 2, empty, or log of NODE')];
  while (!isAtLimit(reader)) terms.push(readOperand(reader, 'a term'));
  return terms;
}

function readLatency(reader: ArgumentReader): Condition {
  const expected = 'a percentile from p1 to p100, such as p50 or p99.9';
  const { text, start } = reader.next(expected);
  const percent = Number(/^p(\d+(?:\.\d+)?)$/i.exec(text)?.[1]);
  if (!(percent >= 1 && percent <= 100)) reader.fail(start, expected, text || '""');
  const operator = reader.choice(['<', '<=', '>', '>='], 'one of < <= > >=');
  return { kind: 'latency', percent, operator, ms: reader.durationMs({ positive: true }) };
}

const readOperator = (reader: ArgumentReader): Operator => reader.choice(OPERATORS, 'one of >= <= = != > <');

/** Returns null if neither side is a measure. `$before < term` becomes `term > $before`. */
function readComparison(reader: ArgumentReader): Condition | null {
  const [first, second, third] = [0, 1, 2].map(ahead => reader.peekText(ahead)?.toLowerCase() ?? '');
  const isMirrored =
    /^[$\d]/.test(first ?? '') &&
    OPERATORS.some(word => word === second) &&
    MEASURES.some(word => word === third);
  const mirrored = isMirrored
    ? { operand: readOperand(reader), operator: MIRRORED[readOperator(reader)] }
    : null;
  const measured = readMeasured(reader);
  if (measured === null) return null;
  const rest = mirrored ?? {
    operator: readOperator(reader),
    operand: readMeasured(reader) ?? readOperand(reader),
  };
  return { kind: 'compare', ...measured, ...rest };
}

const readOperand = (reader: ArgumentReader, expected = 'a number'): Operand => {
  const token = reader.next(expected);
  const name = variableIn(token.text);
  if (name !== null) return { name: reader.knownName(name, token.start) };
  if (!/^\d{1,15}$/.test(token.text)) reader.fail(token.start, expected, token.text || '""');
  return Number(token.text);
};

export const printCondition = (condition: Condition): string => {
  switch (condition.kind) {
    case 'reply':
    case 'messages':
    case 'variable':
      return printReplyCondition(condition);
    case 'leader-exists':
      return 'leader';
    case 'no-leader':
      return 'no leader';
    case 'converged':
      return 'converged';
    case 'hashes-equal':
      return 'state hashes equal';
    case 'linearizable':
      return 'linearizable';
    case 'not-linearizable':
      return 'not linearizable';
    case 'nothing-lost':
      return 'no acknowledged write lost';
    case 'write-lost':
      return 'acknowledged write lost';
    case 'leader-is':
      return `leader is ${not(condition.negated)}${printPick(condition.node)}`;
    case 'node-is':
      return `node ${printPick(condition.node)} is ${not(condition.negated)}${condition.word}`;
    case 'available':
    case 'unavailable':
      return condition.kind + (condition.via === null ? '' : ` via ${printPick(condition.via)}`);
    case 'value': {
      const value = not(condition.negated) + printValue(condition.value);
      const at = condition.at === undefined ? '' : ` at ${printPick(condition.at)}`;
      return `value of ${printWord(condition.key)}${at} is ${value}`;
    }
    case 'compare':
      return `${printMeasured(condition)} ${condition.operator} ${printOperand(condition.operand)}`;
    case 'log': {
      const terms = condition.terms.map(printOperand).join(' ') || 'empty';
      return `log of ${printPick(condition.node)} is ${not(condition.negated)}${terms}`;
    }
    case 'same-log':
      return `log of ${printPick(condition.node)} is ${not(condition.negated)}log of ${printPick(condition.other)}`;
    case 'throughput':
      return `throughput ${condition.operator} ${printOperand(condition.operand)}`;
    case 'fate':
      return `fate ${condition.client === null ? '' : `of ${condition.client} `}is ${not(condition.negated)}${condition.fate}`;
    case 'vote': {
      const vote = condition.votedFor === null ? 'none' : printPick(condition.votedFor);
      return `vote of ${printPick(condition.node)} is ${not(condition.negated)}${vote}`;
    }
    case 'latency':
      return `latency p${condition.percent} ${condition.operator} ${printDuration(condition.ms)}`;
  }
};

function printOperand(operand: Operand | Measured): string {
  if (typeof operand === 'number') return String(operand);
  return 'name' in operand ? `$${operand.name}` : printMeasured(operand);
}

const not = (negated: boolean): string => (negated ? 'not ' : '');

/** Quotes the values `missing` and `not`, because they are keywords here. */
const printValue = (value: Word | null): string => {
  if (value === null) return 'missing';
  return value === 'missing' || value === 'not' ? `"${value}"` : printWord(value);
};
