/**
 * Histories whose keys have a value at the start, such as those of Jepsen's `(model/cas-register 0)`. A history does not record this value, so
 * the user has to name it.
 *
 * @module
 */
import { clientNamed, type Operation } from './history.ts';

const READS: ReadonlySet<string> = new Set(['get', 'read']);
const WRITES: ReadonlySet<string> = new Set(['put', 'set', 'write']);
const ON_TEXT: ReadonlySet<string> = new Set([...READS, ...WRITES, 'cas', 'append', 'incr', 'incrby']);

/** Adds a write of `value` before the first call, for each key that holds a text or a number. */
export function withInitialValue(history: readonly Operation[], value: string): readonly Operation[] {
  const firstNs = history.reduce((first, { callNs }) => Math.min(first, callNs), 0);
  const keys = new Set(history.filter(({ op }) => ON_TEXT.has(op)).map(({ key }) => key));
  const write = { ...clientNamed('initial'), op: 'put', value, ok: true } as const;
  return [
    ...Array.from(keys, key => ({ ...write, key, callNs: firstNs - 2, returnNs: firstNs - 1 })),
    ...history,
  ];
}

/** Returns whether a call found the value 0, although none of the operations can have written 0 by then. */
export function findsUnwrittenZero(operations: readonly Operation[]): boolean {
  const writes = operations.filter(operation => operation.ok !== false && isZero(writtenBy(operation)));
  return operations.some(
    operation =>
      operation.ok === true &&
      isZero(foundBy(operation)) &&
      !writes.some(write => write !== operation && write.callNs <= (operation.returnNs ?? 0)),
  );
}

const isZero = (value: unknown): boolean => value === 0 || value === '0';

function writtenBy({ op, value, output }: Operation): unknown {
  if (op === 'cas') return Array.isArray(value) ? value[1] : null;
  return WRITES.has(op) ? value : op.startsWith('incr') ? output : null;
}

function foundBy({ op, value, output }: Operation): unknown {
  if (op === 'cas') return Array.isArray(value) && output !== false ? value[0] : null;
  return READS.has(op) ? output : null;
}
