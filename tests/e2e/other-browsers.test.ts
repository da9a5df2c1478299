/** Does one job in the lab, a replay page and a report, in the two engines that the other tests of the pages do not use. */
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { FIGURE_8 } from '../explain/page/figure-8.ts';
import { raftkv } from '../helpers/serve.ts';
import { hasPrograms } from '../helpers/system-programs.ts';
import { ENGINES, openWebDriver } from '../helpers/web-driver.ts';

const test = suite('the pages in other browsers');
const folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-browsers-'));
const at = (name: string): string => join(folder.path, name);
const textOf = (selector: string): string => `document.querySelector('${selector}').textContent`;

test.before(() => {
  writeFileSync(at('figure-8.jsonl'), FIGURE_8);
  writeFileSync(
    at('loss.chaos'),
    'nodes 3\nwait 1s\nedit 0 1 0.3\nwait 1s\nedit 0 1 0.7\nwait 1s\nexpect leader\n',
  );
  for (const { code, stdout, stderr } of [
    raftkv('replay', at('figure-8.jsonl'), '--html', at('replay.html')),
    raftkv('run', at('loss.chaos'), '--simulated', '--report', at('report')),
  ])
    assert.is(code, 0, stdout + stderr);
});
test.after(() => folder.remove());

for (const [name, engine] of Object.entries(ENGINES)) {
  const inBrowser = hasPrograms(...engine.programs) ? test : test.skip;

  inBrowser(`${name}: the lab replaces a killed leader`, async () => {
    await using page = await openWebDriver(engine);
    await page.open(pathToFileURL(shippedFile('dist/page/lab.html')).href);
    const leader = `/★ n(\\d) leads in term/.exec(${textOf('#state')})?.[1]`;
    const atRest = 'globalThis.lab.isAtRest()';
    await page.until(leader);
    await page.click('#play');
    await page.until(atRest);
    const old = await page.evaluate(leader);
    await page.press('K');
    await page.until(`${atRest} && /no leader/.test(${textOf('#state')})`);
    await page.click('#next-election');
    assert.is.not(await page.until(leader), old);
  });

  inBrowser(`${name}: a replay page plays to its last caption`, async () => {
    await using page = await openWebDriver(engine);
    await page.open(pathToFileURL(at('replay.html')).href);
    assert.is(await page.evaluate(textOf('#caption')), '');
    await page.click('#play');
    await page.until(`${textOf('#caption')}.startsWith('(d)')`);
  });

  inBrowser(`${name}: a report shows the matrix of a thumbnail`, async () => {
    await using page = await openWebDriver(engine);
    await page.open(pathToFileURL(at('report/report.html')).href);
    for (const [place, loss] of [
      [-2, '0.3'],
      [-1, '0.7'],
    ] as const) {
      await page.click('.thumb', place);
      assert.match(String(await page.evaluate(textOf('#matrix'))), loss);
    }
  });
}

test.run();
