/** Tests `challenge raft` from the command line in real time, and the page that it writes for a failure. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { framesOf } from '../../../../tools/challenge/report/scene-frames.ts';
import { SCENES } from '../../../../tools/challenge/scenes/scenes.ts';
import type { ScenesSummary } from '../../../../tools/challenge/scenes/scenes-report.ts';
import { hasBrowser, openBrowser } from '../../../helpers/browser.ts';
import { hasProgram, RAFTKV } from '../../../helpers/serve.ts';
import { plant, plantedBug, writeRaft } from './planted-bugs.ts';
import { playVirtually } from './virtual-host.ts';

const test = suite('page of challenge raft');
const run = hasProgram('python3') ? test : test.skip;
const runInBrowser = hasBrowser() ? run : test.skip;
const folder = mkdtempSync(join(tmpdir(), 'raftkv-scenes-page-'));
const report = join(folder, 'report');
test.after(() => rmSync(folder, { recursive: true, force: true }));

const HOSTILE = '</script><img src=x onerror=alert(1)>';

run('a failure prints its rule, its messages and its proof, and writes the chapter that it links', () => {
  const marked = ['"voted", term=self.term,', `"voted", note="${HOSTILE}", term=self.term,`] as const;
  const program = writeRaft(folder, 'marked', 'plain', [...plantedBug('compares only terms')[3], marked]);
  const options = ['--scene', 'shorter-log', '--report', report, '--start-timeout', '60'];
  const { status, stdout } = spawnSync(
    process.execPath,
    [RAFTKV, 'challenge', 'raft', '--node', program, ...options],
    { encoding: 'utf8' },
  );
  assert.is(status, 1, stdout);
  assert.match(
    stdout,
    /shorter-log failed\. The rule: a voter refuses.*n\d → n\d {2}request_vote term=\d+ last=\d+ last_term=\d+.*granted=true/s,
  );
  const { findings } = JSON.parse(readFileSync(join(report, 'summary.json'), 'utf8')) as ScenesSummary;
  assert.equal(
    findings.map(({ cause }) => cause),
    ['up-to-date'],
  );
  assert.ok(existsSync(join(report, 'lab.html')));
});

runInBrowser(
  "the figure steps from the decisive messages to the proof, and a program's text stays text",
  async () => {
    const browser = await openBrowser();
    try {
      const page = await browser.newPage();
      const errors: string[] = [];
      page.on('pageerror', error => errors.push(error.message));
      await page.goto(pathToFileURL(join(report, 'report.html')).href);
      assert.match((await page.locator('figure .fields').textContent()) ?? '', /^request_vote /);
      assert.is(await page.locator('figure .logs tbody tr').count(), 5);
      await page.getByLabel('Next step').click();
      assert.ok((await page.locator('figure .fields').textContent())?.includes(HOSTILE));
      await page.getByLabel('Step', { exact: true }).press('End');
      assert.match((await page.locator('figure .said').textContent()) ?? '', /had the committed write/);
      assert.is(
        await page.getByText('Why this rule exists').getAttribute('href'),
        'lab.html#rule=vote-ignores-log-length',
      );
      assert.equal([errors, await page.locator('img').count()], [[], 0]);
    } finally {
      await browser.close();
    }
  },
);

run('the figure shows the vote of a node with a longer log for a candidate with a shorter one', async () => {
  const scenes = SCENES.filter(({ name }) => name === 'shorter-log');
  const [result] = await playVirtually(plant(plantedBug('compares only terms'), folder), scenes);
  const { view, arrows = [] } =
    (result?.failure ? framesOf(result.failure) : []).findLast(({ kind }) => kind === 'message') ?? {};
  const [voter, candidate] = [arrows[0]?.from, arrows[0]?.to].map(node => view?.nodes[node ?? -1]);
  assert.equal(
    [voter?.vote, candidate?.role, voter?.last],
    [candidate?.node, 'candidate', (candidate?.last ?? 0) + 1],
  );
});

test.run();
