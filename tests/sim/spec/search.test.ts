/** Tests within the smallest bounds that the rules of the specification suffice, and that each is needed. `npm run search -- specification` goes further. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { RULE_NAMES } from '../../../src/sim/spec/rules.ts';
import { casesOf } from '../../helpers/long-form.ts';
import { NEEDED_WITHIN, SMALL } from './configurations.ts';
import { search } from './search.ts';

for (const [name, bounds] of casesOf(Object.entries(SMALL), 2)) {
  test(`${name}: no state has any harm`, () => {
    const { states, counterexample } = search(bounds);
    assert.is(counterexample, null);
    assert.ok(states > 1000, `only ${states} states`);
  });
}

for (const name of casesOf(RULE_NAMES, 4)) {
  test(`without ${name}, numbered steps lead to harm`, () => {
    const { counterexample } = search(NEEDED_WITHIN[name], name);
    assert.match(counterexample ?? '', new RegExp(`^ +\\d+\\. .* <- breaks ${name}$`, 'm'));
  });
}

test.run();
