/** Tests `record FILE` of the library on a real cluster. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { quoteText } from '../../../src/cluster/chaos/language/quote.ts';
import { startCluster } from '../../../src/index.ts';

test('the file has the recorded lines, and judges no key that a method has written', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-record-'));
  const file = join(folder, 'session.chaos');
  await using cluster = await startCluster({ nodes: 1, threads: 'one' });
  try {
    for (const line of [`record ${quoteText(file)}`, 'put a 1', 'put b 1']) await cluster.execute(line);
    await cluster.put('b', '2');
    assert.match((await cluster.execute('record stop')).text, `written to ${file}`);
    assert.match(
      readFileSync(file, 'utf8'),
      /^put a 1\nput b 1\n# Another client .*: b\nexpect value of a is 1\n/m,
    );
    assert.is(
      (await cluster.execute(`record ${quoteText(join(folder, 'missing', 'a', 'b'))}/`)).kind,
      'failed',
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test.run();
