/** Runs the example scripts as `raftkv run --simulated` does. They pass as on a real cluster. */
import { basename } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { withSettings } from '../../src/base/config/with-settings.ts';
import { runOnNewCluster } from '../../src/cli/run/script-run.ts';
import { parseScript } from '../../src/cluster/chaos/script/script.ts';
import { LOCAL_CONFIG } from '../../src/cluster/library/local-config.ts';
import { readProjectText } from '../helpers/project-text.ts';
import { EXAMPLES } from './run-example.ts';

for (const file of EXAMPLES) {
  const name = basename(file.path);
  test(name, async () => {
    const { outcome, notes } = await runOnNewCluster(file, { seed: file.script.seed ?? 1, simulated: true });
    assert.is(outcome.verdict, 'PASS', outcome.failure?.result.text ?? notes.join('\n'));
  });
}

test('the scripts of the manual pass, and each of their faults hits', async () => {
  const path = shippedFile('docs/reference/chaos-scripts.md');
  const blocks = [...readProjectText(path).matchAll(/^```text\n(.*?)^```/gms)];
  assert.ok(blocks.length > 0);
  for (const [, text = ''] of blocks) {
    const script = parseScript(text);
    const file = {
      path,
      text,
      script,
      nodes: script.nodes ?? 5,
      config: withSettings(script.settings, path, LOCAL_CONFIG),
    };
    const { outcome, notes } = await runOnNewCluster(file, { seed: 1, simulated: true });
    assert.equal([outcome.verdict, notes], ['PASS', []], text);
  }
});

test.run();
