/**
 * Chooses the followers that an experiment kills, and keeps the clients away from them. A client of a dead node would move, perhaps to the
 * leader. Its calls would then be faster, and dead nodes would seem to speed the cluster up.
 *
 * @module
 */

/** Returns followers in the order in which they die: the highest number first. */
export const victimsAmong = (nodes: readonly number[], leader: number, count: number): readonly number[] =>
  nodes
    .filter(node => node !== leader)
    .toSorted((one, other) => other - one)
    .slice(0, count);

/** Returns the places without the victims. If that leaves none, it returns the place whose node dies last. */
export function placesWithout(places: readonly number[], victims: readonly number[]): readonly number[] {
  const safe = places.filter(node => !victims.includes(node));
  return safe.length > 0 ? safe : places.toSorted((one, other) => one - other).slice(0, 1);
}
