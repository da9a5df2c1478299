/** Tests that the file of a recording exists while the simulator still checks it. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BugWatch } from '../../../src/base/text/bug-log.ts';
import { createInterpreter } from '../../../src/cluster/chaos/interpreter.ts';
import { quoteText } from '../../../src/cluster/chaos/language/quote.ts';
import type { Execute } from '../../../src/cluster/chaos/local-files.ts';
import { withRemoteRecordings } from '../../../src/cluster/chaos/remote-recordings.ts';
import { scriptExecutor } from '../../../src/cluster/chaos/script/script-executor.ts';
import { planted } from '../../helpers/planted.ts';
import { FakeControl } from './fake-control.ts';

const local = (execute: Execute): Execute => scriptExecutor({ execute });

/**
 * Records `kill 1` to `a.chaos`. Returns the texts of the files by their names, during the simulation and after it.
 *
 * @param meanwhile runs during the recording
 */
async function record(withWriter: (execute: Execute) => Execute, meanwhile = (_file: string): void => {}) {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-recorded-'));
  // On a slow machine, the session lasts long enough for a line with `wait`.
  const textOf = (name: string): string =>
    readFileSync(join(folder, name), 'utf8').replace(/^wait .*\n/gm, '');
  const read = (): Record<string, string> =>
    Object.fromEntries(readdirSync(folder).map(name => [name, textOf(name)]));
  let during: Record<string, string> = {};
  const interpreter = createInterpreter(new FakeControl(3), {
    tryDraft: async () => {
      during = read();
      return { runs: 8, lines: [] };
    },
  });
  const execute = withWriter(line => interpreter.execute(line));
  try {
    const file = join(folder, 'a.chaos');
    await execute(`record ${quoteText(file)}`);
    await execute('kill 1');
    meanwhile(file);
    assert.is((await execute('record stop')).kind, 'done');
    return { during, after: read() };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

for (const [cluster, withWriter] of Object.entries({
  'a local cluster': local,
  'a remote cluster': withRemoteRecordings,
  'an attached cluster': (execute: Execute) => local(withRemoteRecordings(execute)),
}))
  test(`the checked script of ${cluster} replaces the unchecked one`, async () => {
    const { during, after } = await record(withWriter);
    assert.match(during['a.chaos'] ?? '', /^kill 1\n# not checked/m);
    assert.equal(Object.keys(after), ['a.chaos']);
    assert.match(after['a.chaos'] ?? '', /^kill 1\nexpect linearizable\nexpect converged within 10s\n$/m);
  });

test('neither script replaces a file that has appeared during the recording', async () => {
  const { during, after } = await record(local, file => writeFileSync(file, 'mine'));
  assert.match(during['a-2.chaos'] ?? '', 'kill 1');
  assert.equal(Object.keys(after).toSorted(), ['a-2.chaos', 'a.chaos']);
  assert.is(after['a.chaos'], 'mine');
});

test(
  'a bug in the simulation is recorded, and the script is written without its check',
  planted(async () => {
    const watch = new BugWatch();
    const tryDraft = () => Promise.reject(new TypeError('planted'));
    const interpreter = createInterpreter(new FakeControl(3), { tryDraft });
    for (const line of ['record a.chaos', 'kill 1']) await interpreter.execute(line);
    const result = await interpreter.execute('record stop');
    assert.match(JSON.stringify(result), /not checked.*planted/);
    assert.is(watch.bugs?.first.message, 'TypeError: planted');
  }),
);

test.run();
