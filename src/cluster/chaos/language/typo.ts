/**
 * Detects typing errors.
 *
 * @module
 */

/** Returns whether the two words differ by one typing error: one letter added, missing, wrong, or swapped with its neighbour. */
export const isOneTypoAway = (typed: string, name: string): boolean => {
  let same = 0;
  while (same < typed.length && typed[same] === name[same]) same++;
  const rest = typed.slice(same);
  const due = name.slice(same);
  const swapped = (due[1] ?? '') + (due[0] ?? '') + due.slice(2);
  return rest.slice(1) === due || rest === due.slice(1) || rest.slice(1) === due.slice(1) || rest === swapped;
};
