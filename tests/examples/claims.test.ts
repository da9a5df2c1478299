/** Each example of a claim of the Raft paper passes, and fails at one of its own lines without the rule or the cause that it shows. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { runOnNewCluster } from '../../src/cli/run/script-run.ts';
import { scriptOfText } from '../../src/cluster/chaos/script/script-of-text.ts';
import { LOCAL_CONFIG } from '../../src/cluster/library/local-config.ts';
import { withMutant } from '../../src/sim/mutants/mutant.ts';
import { mutantNamed } from '../../src/sim/mutants/mutants.ts';
import { readProjectText } from '../helpers/project-text.ts';

const CLAIMS = [
  { name: 'read-at-new-leader', mutant: 'read-at-once-after-election', fails: /is pending.*Lisbon/ },
  { name: 'restart-after-vote', mutant: 'vote-not-stored', fails: /vote of 2 is none/ },
  { name: 'leader-dies-during-snapshot', mutant: 'no-snapshot-for-the-slow', fails: /InstallSnapshot/ },
  { name: 'leader-dies-during-snapshot', without: /^kill 0\nisolate 2$/m, fails: /snapshot of 2 = 0/ },
  { name: 'large-entry-slow-link', without: /^bandwidth.*/m, fails: /elections > / },
  {
    name: 'large-entry-slow-link',
    without: /(?<=set note )\$large/,
    instead: 'small',
    fails: /elections > /,
  },
];

const simulate = (text: string) =>
  runOnNewCluster(scriptOfText('-', text, { config: LOCAL_CONFIG }), { seed: 1, simulated: true });

for (const { name, mutant, without, instead = '', fails } of CLAIMS) {
  test(`${name} fails ${mutant === undefined ? `without ${without}` : `with ${mutant}`}`, async () => {
    const text = readProjectText(shippedFile(`examples/${name}.chaos`));
    const { outcome, notes } = await simulate(text);
    assert.equal([outcome.verdict, notes], ['PASS', []], outcome.failure?.result.text);
    const changed = without === undefined ? text : text.replace(without, instead);
    const { failure } = (await withMutant(mutantNamed(mutant ?? '') ?? null, () => simulate(changed)))
      .outcome;
    const seen = `${failure?.command}: ${failure?.result.text}`;
    assert.match(seen, fails, seen);
  });
}

test.run();
