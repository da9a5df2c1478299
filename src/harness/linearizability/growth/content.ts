/**
 * Models text with `append` and lists with `rpush`. The longest value that any read returned is the path. A state beyond the path, or different from
 * it, is described by its length only, because no read returned its content.
 *
 * @module
 */
import { type Operation, READS } from '../../history/history.ts';
import { type Effect, seeing } from '../effect.ts';
import { ANY, ILLEGAL } from '../problem.ts';
import { type Growth, isNothing, SeenValues } from './growth.ts';

/** A list, or text as its UTF-8 bytes in latin1, because the store returns lengths in bytes. */
type Content = string | readonly string[];

function textOf(value: unknown): string | null {
  if (typeof value !== 'string' && typeof value !== 'number') return null;
  const bytes = Buffer.from(String(value), 'utf8').toString('latin1');
  return bytes === '' ? null : bytes;
}

function listOf(value: unknown): readonly string[] | null {
  if (typeof value === 'string' || typeof value === 'number') return [String(value)];
  return Array.isArray(value) && value.length > 0 ? value.map(String) : null;
}

/** Returns the length of the common prefix, in bytes or items. */
function commonLength(a: Content, b: Content): number {
  if (typeof a === 'string' && typeof b === 'string' && b.startsWith(a)) return a.length;
  const max = Math.min(a.length, b.length);
  let at = 0;
  while (at < max && a[at] === b[at]) at += 1;
  return at;
}

const goesOn = (whole: Content, at: number, part: Content): boolean =>
  typeof whole === 'string' && typeof part === 'string'
    ? whole.startsWith(part, at)
    : at + part.length <= whole.length && [...part].every((item, index) => whole[at + index] === item);

function contentGrowth(
  history: readonly Operation[],
  contentOf: (value: unknown) => Content | null,
): Growth | null {
  let path: Content = '';
  for (const { op, ok, value, output } of history) {
    const isRead = READS.has(op);
    if (ok === false) continue;
    if (!isRead && contentOf(value) === null) return null;
    if (ok !== true || (!isRead && !Array.isArray(output)) || isNothing(output)) continue;
    const seen = contentOf(output);
    if (seen === null || (op === 'lrange' && !Array.isArray(output))) return null;
    if (seen.length > path.length) path = seen;
  }
  const seenAt = (output: unknown): { readonly at: number; readonly isOnPath: boolean } => {
    if (isNothing(output)) return { at: 0, isOnPath: true };
    const seen = contentOf(output) as Content;
    const at = commonLength(seen, path);
    return { at, isOnPath: at === seen.length };
  };
  const values = new SeenValues(
    history.filter(({ op, ok }) => ok === true && READS.has(op)).map(({ output }) => seenAt(output).at),
  );
  /** Offset of the states that are not on the path: such a state is `off` plus the length. */
  const off = path.length + 1;
  const grow = (operation: Operation): Effect => {
    const part = contentOf(operation.value) as Content;
    const replied = operation.ok === true ? operation.output : undefined;
    const length = typeof replied === 'number' ? replied : null;
    const whole = Array.isArray(replied) ? (replied as readonly string[]) : null;
    const isPossible = whole === null || (seenAt(whole).isOnPath && whole.length > 0);
    return {
      pure: false,
      needs: ANY,
      produces: ANY,
      signature: `${JSON.stringify(part)} ${whole === null ? (length ?? '') : `to ${whole.length}`}`,
      step: state => {
        const before = state < off ? state : state - off;
        const after = before + part.length;
        if (length !== null && length !== after) return ILLEGAL;
        const isOnPath = state < off && goesOn(path, state, part);
        if (whole !== null && (!isPossible || !isOnPath || whole.length !== after)) return ILLEGAL;
        return isOnPath ? after : off + after;
      },
    };
  };
  return {
    effectOf: operation => {
      if (!READS.has(operation.op)) return grow(operation);
      const { at, isOnPath } = seenAt(operation.output);
      return seeing(isOnPath ? at : null, values.before(at));
    },
    seenBefore: state => (state < off ? values.before(state) : values.size),
    seenValues: values.size,
    repliedLength: ({ op, output }) => {
      if (typeof output === 'number' && !READS.has(op)) return output;
      if (READS.has(op) || Array.isArray(output))
        return isNothing(output) ? 0 : (contentOf(output)?.length ?? 0);
      return null;
    },
  };
}

export const textGrowth = (history: readonly Operation[]): Growth | null => contentGrowth(history, textOf);
export const listGrowth = (history: readonly Operation[]): Growth | null => contentGrowth(history, listOf);
