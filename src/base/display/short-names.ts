/**
 * Shortens long names where they are equal, so that `app:production:user:17` and `app:production:cart:17` stay distinguishable.
 *
 * @module
 */
import { clustersOf, textWidth } from './clusters.ts';

const ELLIPSIS = '…';
/** Characters after a difference say more than those before it, and more than those at the beginning or end of a name. */
const COST = { after: 1, before: 3, beginning: 3, end: 2 } as const;

function firstDifference(one: readonly string[], other: readonly string[]): number {
  let at = 0;
  while (at < one.length && one[at] === other[at]) at++;
  return Math.min(at, one.length - 1);
}

/** Joins the kept characters. An ellipsis stands for each gap. */
function joined(characters: readonly string[], kept: readonly number[]): string {
  const positions = kept.toSorted((one, other) => one - other);
  const parts = positions.map(
    (position, at) => (position === (positions[at - 1] ?? -1) + 1 ? '' : ELLIPSIS) + characters[position],
  );
  return parts.join('') + (positions.at(-1) === characters.length - 1 ? '' : ELLIPSIS);
}

/** Keeps the characters that are nearest to a difference, as many as fit. */
function shortened(characters: readonly string[], differences: readonly number[], width: number): string {
  const costOf = (position: number): number =>
    Math.min(
      COST.beginning * (position + 1),
      COST.end * (characters.length - position),
      ...differences.map(at =>
        position >= at ? COST.after * (position - at) : COST.before * (at - position),
      ),
    );
  const byCost = characters
    .map((_, position) => ({ position, cost: costOf(position) }))
    .sort((one, other) => one.cost - other.cost);
  const kept: number[] = [];
  for (const { position } of byCost.slice(0, 2 * width)) {
    if (textWidth(joined(characters, [...kept, position])) <= width) kept.push(position);
  }
  return joined(characters, kept);
}

/** The last result, because the screen draws the same names many times a second. */
let last = { input: '', names: [] as readonly string[] };

/** Returns each name in at most `width` cells. */
export function shortNames(names: readonly string[], width: number): readonly string[] {
  if (names.every(name => textWidth(name) <= width)) return names;
  const input = [width, ...names].join('\n');
  if (input === last.input) return last.names;
  const split = names.map(name => [...clustersOf(name)].map(({ text }) => text));
  const short = split.map((characters, at) => {
    if (textWidth(names[at] ?? '') <= width) return names[at] ?? '';
    const differences = split
      .filter(other => other !== characters)
      .map(other => firstDifference(characters, other));
    return shortened(characters, [...new Set(differences)], width);
  });
  last = { input, names: short };
  return short;
}
