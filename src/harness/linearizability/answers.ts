/**
 * Normalises the output of operations for the models. Programs record the same reply in several ways: `1`, `"1"` and `true` for a DEL, and null or
 * `OK` if there was no number or if it was not kept.
 *
 * Ambiguous output is rejected. If such output were treated as missing, a violation could stay hidden or a false one could be reported.
 *
 * @module
 */
import { found } from '../../base/text/found.ts';
import type { Operation, OperationOutput } from '../history/history.ts';
import { ModelError } from './effect.ts';

type Answer = OperationOutput | undefined;

interface Kind {
  readonly expected: string;
  /**
   * Normalises an output. Returns null if the operation cannot have this output. The inner `output` is undefined if the reply contains no
   * information.
   */
  readonly read: (output: OperationOutput) => { readonly output: Answer } | null;
}

const WHOLE = /^-?\d+$/;

const number: Kind['read'] = output => {
  if (typeof output === 'number') return Number.isInteger(output) ? { output } : null;
  // Many stores reply only `OK`.
  if (output === null || (typeof output === 'string' && /^ok$/i.test(output))) return { output: undefined };
  // Above 2^53, a number is exact only as text.
  if (typeof output !== 'string' || !WHOLE.test(output)) return null;
  return { output: Number.isSafeInteger(Number(output)) ? Number(output) : output };
};

const TRUTHS: ReadonlyMap<OperationOutput, boolean> = new Map<OperationOutput, boolean>([
  [true, true],
  [1, true],
  ['1', true],
  ['true', true],
  ['OK', true],
  [false, false],
  [0, false],
  ['0', false],
  ['false', false],
]);

const COUNT: Kind = { expected: 'an integer', read: number };
const TRUTH: Kind = {
  expected: 'true or false',
  read: output => {
    const truth = TRUTHS.get(output);
    return truth === undefined ? null : { output: truth };
  },
};

const KINDS: Readonly<Record<string, Kind>> = {
  append: COUNT,
  incr: COUNT,
  incrby: COUNT,
  sadd: COUNT,
  zadd: COUNT,
  xadd: {
    expected: 'the id',
    read: output => (typeof output === 'string' && /^\d+-\d+$/.test(output) ? { output } : null),
  },
  xack: COUNT,
  xdel: COUNT,
  xtrim: COUNT,
  del: {
    expected: '1 or 0',
    read: output => (typeof output === 'boolean' ? { output: Number(output) } : number(output)),
  },
  rpush: {
    expected: 'an integer, or the list',
    read: output => (Array.isArray(output) ? { output } : number(output)),
  },
  cas: TRUTH,
  open: TRUTH,
  transfer: TRUTH,
};

/** @throws ModelError if the operation cannot have this output */
export function withAnswerRead(operation: Operation): Operation {
  const { op, key, ok, output } = operation;
  if (output === undefined) return operation;
  // A program that writes every field also records an output, such as "" or 0, for a call without a reply.
  if (ok !== true) return withoutOutput(operation);
  const kind = Object.hasOwn(KINDS, op) ? KINDS[op] : undefined;
  if (kind === undefined) return operation;
  const answer = kind.read(output);
  if (answer === null) {
    throw new ModelError(
      `${op} of key ${key} must return ${kind.expected}, found ${found(JSON.stringify(output))}`,
    );
  }
  if (answer.output === output) return operation;
  return answer.output === undefined ? withoutOutput(operation) : { ...operation, output: answer.output };
}

const withoutOutput = ({ output: _, ...rest }: Operation): Operation => rest;
