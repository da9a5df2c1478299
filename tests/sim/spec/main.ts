/**
 * `npm run test:spec` searches all configurations, and then drops each rule in turn. `npm run test:spec -- RULE…` only drops these rules.
 *
 * @module
 */
import { print, printError } from '../../../src/base/console/terminal.js';
import { RULE_NAMES, RULES } from '../../../src/sim/spec/rules.js';
import { LARGE, NEEDED_WITHIN, SMALL } from './configurations.js';
import type { Bounds } from './moves.js';
import { search } from './search.js';

const given = process.argv.slice(2);
const dropped = RULE_NAMES.filter(name => given.length === 0 || given.includes(name));
if (dropped.length < given.length) {
  printError(`the rules are: ${RULE_NAMES.join(' ')}`);
  process.exit(2);
}

const boundsText = (bounds: Bounds): string =>
  Object.entries(bounds)
    .map(([name, value]) => (value === true ? name : `${name} ${value}`))
    .join(', ');

let failures = 0;
for (const bounds of given.length === 0 ? [...Object.values(SMALL), ...LARGE] : []) {
  const { states, counterexample } = search(bounds);
  print(
    `${counterexample === null ? 'safe  ' : 'UNSAFE'} ${String(states).padStart(8)} states: ${boundsText(bounds)}`,
  );
  if (counterexample === null) continue;
  print(counterexample);
  failures += 1;
}
for (const name of dropped) {
  const { counterexample } = search(NEEDED_WITHIN[name], name);
  print(`\nwithout ${name}: ${RULES[name].says}`);
  print(counterexample ?? `NO HARM within ${boundsText(NEEDED_WITHIN[name])}`);
  if (counterexample === null) failures += 1;
}
print(
  `\n${failures === 0 ? 'PASS' : 'FAIL'} after ${Math.round(process.cpuUsage().user / 1e6)} s of processor time`,
);
process.exitCode = failures === 0 ? 0 : 1;
