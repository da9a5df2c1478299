/**
 * Lets the judge see the calls of one object. The store itself has no code for the judge, so a real cluster pays nothing.
 *
 * @module
 */

/** Replaces a method of this object only. `replace` receives a function that calls the original, or the mutant that stands in its place. */
export function intercept<Name extends string, Target extends Record<Name, (...given: never[]) => unknown>>(
  target: Target,
  name: Name,
  replace: (original: Target[Name]) => Target[Name],
): void {
  const holder: Target = Object.hasOwn(target, name) ? { ...target } : Object.getPrototypeOf(target);
  const original = (...given: never[]): unknown => holder[name].apply(target, given);
  target[name] = replace(original as Target[Name]);
}
