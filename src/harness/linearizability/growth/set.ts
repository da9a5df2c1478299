/**
 * Models sets to which each member is added once.
 *
 * The sets that reads returned contain each other like the rings of a tree. A state consists of the innermost ring that contains all present members,
 * and the number of these members.
 *
 * @module
 */
import { type Operation, READS } from '../../history/history.ts';
import { seeing } from '../effect.ts';
import { ANY, ILLEGAL } from '../problem.ts';
import { type Growth, isNothing } from './growth.ts';

const itemsOf = (value: unknown): readonly string[] =>
  Array.isArray(value) ? value.map(String) : value === undefined || value === null ? [] : [String(value)];

export function setGrowth(history: readonly Operation[]): Growth | null {
  const added = new Set<string>();
  const seen: ReadonlySet<string>[] = [];
  for (const { op, ok, value, output } of history) {
    if (ok === false) continue;
    if (READS.has(op)) {
      if (!isNothing(output) && !Array.isArray(output)) return null;
      if (ok === true) seen.push(new Set(itemsOf(output)));
      continue;
    }
    const items = itemsOf(value);
    if (items.length === 0 || (typeof output !== 'number' && ok === true && output !== undefined))
      return null;
    for (const item of items) {
      if (added.has(item)) return null;
      added.add(item);
    }
  }
  const rings = ringsOf(seen);
  const ringOf = new Map<string, number>();
  for (const [ring, members] of rings.entries()) {
    for (const member of members) if (!ringOf.has(member)) ringOf.set(member, ring);
  }
  /** Larger than any number of members, so that ring and size fit into one number. */
  const unit = added.size + 1;
  return {
    effectOf: ({ op, ok, value, output }) => {
      if (READS.has(op)) {
        const members = itemsOf(output);
        const { size } = new Set(members);
        const at = rings.findIndex(ring => ring.size >= size);
        const ring = rings[at];
        const hasDuplicate = size < members.length;
        const isRing = !hasDuplicate && ring?.size === size && members.every(item => ring.has(item));
        return seeing(isRing ? at * unit + size : null, Math.max(0, at));
      }
      const items = itemsOf(value);
      const outermost = Math.max(...items.map(item => ringOf.get(item) ?? rings.length));
      const isPossible = ok !== true || typeof output !== 'number' || output === items.length;
      return {
        pure: false,
        needs: ANY,
        produces: ANY,
        signature: '',
        step: state => {
          const ring = Math.max(Math.floor(state / unit), outermost);
          return isPossible ? ring * unit + (state % unit) + items.length : ILLEGAL;
        },
      };
    },
    seenBefore: state => Math.floor(state / unit),
    seenValues: rings.length,
    repliedLength: ({ op, output }) => (READS.has(op) ? itemsOf(output).length : null),
  };
}

/** Returns the distinct sets, smallest first. A set that is not a subset of the next larger one is left out: the two reads cannot both be correct. */
function ringsOf(seen: readonly ReadonlySet<string>[]): readonly ReadonlySet<string>[] {
  const rings: ReadonlySet<string>[] = [];
  for (const members of [...seen].sort((a, b) => b.size - a.size)) {
    const around = rings[0];
    const fits =
      around === undefined || (members.size < around.size && [...members].every(item => around.has(item)));
    if (fits) rings.unshift(members);
  }
  return rings;
}
