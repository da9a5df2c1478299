/**
 * The conditions that `wait until` and `expect` can check.
 *
 * @module
 */

import type { ArgumentReader } from './argument-reader.ts';
import { OPERATORS, type Operator } from './operator.ts';
import { printReplyCondition, type ReplyCondition, readReplyCondition } from './reply-condition.ts';
import { type NodePick, printPick, readPick, variableIn } from './selector.ts';
import { printWord, readNameOrText, type Word } from './word.ts';

export const ROLE_WORDS = ['leader', 'follower', 'candidate', 'pre-candidate', 'voter', 'learner'] as const;
export const STATE_WORDS = ['up', 'down', 'paused', 'faulty', 'starting', 'removed'] as const;
export const MEASURES = ['term', 'commit', 'applied', 'last', 'snapshot', 'keys', 'up'] as const;

export type RoleWord = (typeof ROLE_WORDS)[number];
export type StateWord = (typeof STATE_WORDS)[number];
/** `last` is the index of the last log entry. `up` is the number of nodes that are up; it exists for the whole cluster only. */
export type Measure = (typeof MEASURES)[number];

/** A number, or the name of a number stored with `let`. */
export type Operand = number | { readonly name: string };

export type Condition =
  | ReplyCondition
  | { readonly kind: 'leader-exists' | 'no-leader' | 'converged' | 'hashes-equal' }
  | { readonly kind: 'leader-is'; readonly node: NodePick; readonly negated: boolean }
  | {
      readonly kind: 'node-is';
      readonly node: NodePick;
      readonly word: RoleWord | StateWord;
      readonly negated: boolean;
    }
  | {
      readonly kind: 'compare';
      readonly measure: Measure;
      /** The node to measure. Null: the whole cluster. */
      readonly node: NodePick | null;
      readonly operator: Operator;
      readonly operand: Operand;
    }
  /** Verdicts over all calls of the workload and of the script. */
  | { readonly kind: 'linearizable' | 'not-linearizable' | 'nothing-lost' }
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
  'available, unavailable, term, commit, applied, last, snapshot, keys or up';

/** Returns whether the condition judges the whole history. Such a condition is checked once instead of polled. */
export const isOfHistory = ({ kind }: Condition): boolean =>
  kind === 'linearizable' || kind === 'not-linearizable' || kind === 'nothing-lost';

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
  if (!reader.peekIs('no')) return readCondition(reader);
  reader.expectKeyword('no');
  if (reader.keyword('leader')) return { kind: 'no-leader' };
  if (!reader.keyword('acknowledged')) reader.failHere('leader or acknowledged write lost');
  reader.expectKeyword('write');
  reader.expectKeyword('lost');
  return { kind: 'nothing-lost' };
};

export const readCondition = (reader: ArgumentReader): Condition => {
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
  const ofClient = readReplyCondition(reader);
  if (ofClient !== null) return ofClient;
  const measure = MEASURES.find(word => reader.peekIs(word));
  if (measure === undefined) reader.failHere(EXPECTED_CONDITION);
  return readComparison(reader, measure);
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

const readComparison = (reader: ArgumentReader, measure: Measure): Condition => {
  reader.expectKeyword(measure);
  const node = measure !== 'up' && reader.keyword('of') ? readPick(reader) : null;
  const operator = reader.choice(OPERATORS, 'one of >= <= = != > <');
  return { kind: 'compare', measure, node, operator, operand: readOperand(reader) };
};

const readOperand = (reader: ArgumentReader): Operand => {
  const token = reader.next('a number');
  const name = variableIn(token.text);
  if (name !== null) return { name: reader.knownName(name, token.start) };
  if (!/^\d{1,15}$/.test(token.text)) reader.fail(token.start, 'a number', token.text || '""');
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
    case 'compare': {
      const of = condition.node === null ? '' : ` of ${printPick(condition.node)}`;
      const { measure, operator, operand } = condition;
      return `${measure}${of} ${operator} ${typeof operand === 'number' ? operand : `$${operand.name}`}`;
    }
  }
};

const not = (negated: boolean): string => (negated ? 'not ' : '');

/** Quotes the values `missing` and `not`, because they are keywords here. */
const printValue = (value: Word | null): string => {
  if (value === null) return 'missing';
  return value === 'missing' || value === 'not' ? `"${value}"` : printWord(value);
};
