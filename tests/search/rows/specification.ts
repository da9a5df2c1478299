/**
 * Searches all states of each configuration of the specification, and then drops each rule in turn. No case uses the seed.
 *
 * @module
 */
import { print } from '../../../src/base/console/terminal.ts';
import { RULE_NAMES, RULES, type RuleName } from '../../../src/sim/spec/rules.ts';
import { LARGE, NEEDED_WITHIN, SMALL } from '../../sim/spec/configurations.ts';
import type { Bounds } from '../../sim/spec/moves.ts';
import { search } from '../../sim/spec/search.ts';
import { sweepOf } from '../search.ts';

const boundsText = (bounds: Bounds): string =>
  Object.entries(bounds)
    .map(([name, value]) => (value === true ? name : `${name} ${value}`))
    .join(', ');

function assertSafe(bounds: Bounds): void {
  const { states, counterexample } = search(bounds);
  if (counterexample !== null) throw new Error(`unsafe:\n${counterexample}`);
  print(`${states} safe states: ${boundsText(bounds)}`);
}

function assertNeeded(name: RuleName): void {
  const { counterexample } = search(NEEDED_WITHIN[name], name);
  if (counterexample === null) throw new Error(`no harm within ${boundsText(NEEDED_WITHIN[name])}`);
  print(`without ${name}: ${RULES[name].says}\n${counterexample}`);
}

export const { cases, run } = sweepOf<Bounds | RuleName>(
  [...Object.values(SMALL), ...LARGE, ...RULE_NAMES],
  one => (typeof one === 'string' ? `without ${one}` : boundsText(one)),
  one => (typeof one === 'string' ? assertNeeded(one) : assertSafe(one)),
);
