/**
 * The other side of a comparison.
 *
 * @module
 */
import type { ArgumentReader } from '../argument-reader.ts';
import type { ExecutionContext } from '../execution/execution-context.ts';
import { MIRRORED, OPERATORS, type Operator } from '../operator.ts';
import { variableIn } from '../selector.ts';

/** A number, or the name of a number stored with `let`. */
export type Operand = number | { readonly name: string };

export const readOperator = (reader: ArgumentReader): Operator =>
  reader.choice(OPERATORS, 'one of >= <= = != > <');

export const readOperand = (reader: ArgumentReader, expected = 'a number'): Operand => {
  const token = reader.next(expected);
  const name = variableIn(token.text);
  if (name !== null) return { name: reader.knownName(name, token.start) };
  if (!/^\d{1,15}$/.test(token.text)) reader.fail(token.start, expected, token.text || '""');
  return Number(token.text);
};

/** Reads `$before <` as `> $before`, if one of `subjects` follows. Returns null otherwise. */
export function readMirrored(
  reader: ArgumentReader,
  subjects: readonly string[],
): { readonly operand: Operand; readonly operator: Operator } | null {
  const [first = '', second, third = ''] = [0, 1, 2].map(
    ahead => reader.peekText(ahead)?.toLowerCase() ?? '',
  );
  const isMirrored =
    /^[$\d]/.test(first) && OPERATORS.some(word => word === second) && subjects.includes(third);
  return isMirrored ? { operand: readOperand(reader), operator: MIRRORED[readOperator(reader)] } : null;
}

export const printOperand = (operand: Operand): string =>
  typeof operand === 'number' ? String(operand) : `$${operand.name}`;

export const numberOf = (operand: Operand, context: ExecutionContext): number =>
  typeof operand === 'number' ? operand : context.valueOf(operand.name);
