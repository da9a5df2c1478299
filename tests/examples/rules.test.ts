/** Each rule has a script that states its damage. The script passes with the rule off, and fails at one of its checks with the rule on. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { runOnNewCluster } from '../../src/cli/run/script-run.ts';
import { scriptOfText } from '../../src/cluster/chaos/script/script-of-text.ts';
import { LOCAL_CONFIG } from '../../src/cluster/library/local-config.ts';
import { RAFT_RULES, RULE_NAMES, type RuleName } from '../../src/contract/raft-rules.ts';
import { mutantNamed } from '../../src/sim/mutants/mutants.ts';
import { isLong } from '../helpers/long-form.ts';
import { readProjectText } from '../helpers/project-text.ts';

const textOf = (name: RuleName): string => readProjectText(shippedFile(`examples/rules/${name}.chaos`));

const run = async (text: string, settings: { readonly simulated?: true }) =>
  (await runOnNewCluster(scriptOfText('-', text, { config: LOCAL_CONFIG }), { seed: 1, ...settings }))
    .outcome;

async function assertPasses(name: RuleName, settings: { readonly simulated?: true }): Promise<void> {
  const { verdict, failure, status } = await run(textOf(name), settings);
  assert.is(verdict, 'PASS', `${failure?.command}: ${failure?.result.text}`);
  assert.ok(status.rules?.off.includes(name));
}

for (const name of RULE_NAMES)
  test(`${name} shows its damage in virtual time, and only while it is off`, async () => {
    const { mutant } = RAFT_RULES[name];
    assert.ok(mutant === null || mutantNamed(mutant) !== undefined);
    await assertPasses(name, { simulated: true });
    const restored = textOf(name).replace(`rule ${name} off`, `rule ${name} off\nrule ${name} on`);
    const { verdict, failure } = await run(restored, { simulated: true });
    assert.equal([verdict, failure?.action.kind], ['FAIL', 'expect'], failure?.result.text);
  });

/** The short form takes rules that need the disk of a real thread. */
const OF_DISK: readonly RuleName[] = ['fsync', 'sync-directory', 'sync-before-vote'];

for (const name of isLong ? RULE_NAMES : OF_DISK)
  test(`${name} shows its damage on threads`, () => assertPasses(name, {}));

test.run();
