/** Each incident passes, and fails without the lines that it marks as its fault. */
import { basename } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { readInputs } from '../../src/cli/run/read-inputs.ts';
import { runOnNewCluster } from '../../src/cli/run/script-run.ts';
import { parseScript } from '../../src/cluster/chaos/script/script.ts';

const SETTINGS = { seed: 1, simulated: true } as const;

for (const file of readInputs([shippedFile('examples/incidents')], {})) {
  test(basename(file.path), async () => {
    assert.ok(file.text.trimEnd().split('\n').length <= 25);
    assert.match(file.text, /Source:.*https:/s);
    const { outcome, notes } = await runOnNewCluster(file, SETTINGS);
    assert.equal([outcome.verdict, notes], ['PASS', []], outcome.failure?.result.text);
    const script = parseScript(file.text.replace(/^.*# the fault.*$/gm, ''));
    const calm = (await runOnNewCluster({ ...file, script }, SETTINGS)).outcome;
    assert.equal([calm.verdict, calm.failure?.action.kind], ['FAIL', 'expect']);
  });
}

test.run();
