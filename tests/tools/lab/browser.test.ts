/**
 * Tests the page with a simulated cluster. Users can break the cluster by hand and go back in time, and the page plays the same events as
 * Node.js.
 */
import type { Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Act } from '../../../tools/lab/experiment/experiment.ts';
import { inLongForm } from '../../helpers/long-form.ts';
import { skipFile } from '../../helpers/skip-file.ts';
import { atRest, hasLabBrowser, LabBrowser, secondsOf, textOf, until } from './page.ts';
import { play } from './sessions.ts';

const test = suite('lab page');
let browser: LabBrowser;

test.before(async () => {
  browser = await LabBrowser.open();
});
test.after(() => browser.close());

const LEADS = `/leads in term/.test(document.getElementById('state').textContent)`;

/** Counts the changes of the page's clock during five frames. */
const WRITES_OF_THE_CLOCK = `(async () => {
  let writes = 0;
  new MutationObserver(() => writes++).observe(document.getElementById('clock'), { childList: true });
  for (let frame = 0; frame < 5; frame++) await new Promise(requestAnimationFrame);
  return writes;
})()`;

/** Opens the lab and pauses it. A running cluster could pass through a state before the test has looked at it. */
async function pausedWithLeader(): Promise<Page> {
  const page = await browser.page();
  await until(page, LEADS);
  await page.click('#play');
  await atRest(page);
  return page;
}

async function clickAndRest(page: Page, selector: string): Promise<void> {
  await page.click(selector);
  await atRest(page);
}

test('a killed leader is replaced; one step back it leads again; the events are those of Node.js', async () => {
  const page = await pausedWithLeader();
  // The click on the pause button may still cause one picture.
  assert.ok((await page.evaluate<number>(WRITES_OF_THE_CLOCK)) <= 1, 'a paused run is not drawn again');
  const [, old = ''] = /★ (n\d)/.exec(await textOf(page, 'state')) ?? [];
  await page.click(`[data-node="${old.slice(1)}"]`);
  await clickAndRest(page, '#inspector button:text-is("Kill")');
  assert.match(await textOf(page, 'state'), 'no leader');
  const killedAt = await secondsOf(page);
  await clickAndRest(page, '#next-election');
  assert.match(await textOf(page, 'state'), 'leads in term');
  assert.not.match(await textOf(page, 'state'), `★ ${old} `);
  const [, hash = ''] = /: (\w+-\d+)/.exec(await textOf(page, 'trace')) ?? [];

  const { atMs, acts } = await page.evaluate<{ readonly atMs: number; readonly acts: readonly Act[] }>(
    'globalThis.lab.moment()',
  );
  const session = await play({ acts }, atMs);
  assert.is(session.simulation.traceHash, hash);

  await clickAndRest(page, '#back-election');
  assert.match(await textOf(page, 'state'), `★ ${old} `);
  assert.ok((await secondsOf(page)) <= killedAt);
  assert.equal(browser.noises, []);
  await page.close();
});

inLongForm(test)('a shared link opens the same moment, and what follows is the same', async () => {
  const page = await pausedWithLeader();
  await page.keyboard.press('K');
  await atRest(page);
  await page.click('#share');
  await until(page, `document.querySelector('dialog.share textarea')?.value.includes('#')`);
  const address = await page.inputValue('dialog.share textarea');
  const trace = await textOf(page, 'trace');
  const other = await browser.page(new URL(address).hash);
  await until(other, `document.getElementById('trace').textContent === ${JSON.stringify(trace)}`);
  await page.click('dialog.share .close');
  await atRest(other);
  for (const tab of [page, other]) await clickAndRest(tab, '#next-election');
  assert.match(await textOf(page, 'state'), 'leads in term');
  assert.is(await textOf(other, 'trace'), await textOf(page, 'trace'));
  assert.equal(browser.noises, []);
  await page.close();
  await other.close();
});

inLongForm(test)(
  'a scene stops at each caption, asks what will happen, and says whether that was right',
  async () => {
    const page = await browser.page('#scene=longest-log');
    const text = `document.getElementById('scene').textContent`;
    const isWaiting = `document.querySelector('#scene button') && !document.getElementById('play').classList.contains('playing')`;
    for (const step of [1, 2]) {
      await until(page, `${isWaiting} && /${step} of 4/.test(${text})`);
      await page.click('#scene button:text-is("Watch")');
    }
    await until(page, `${isWaiting} && /Will they vote for n\\d/.test(${text})`);
    await page.keyboard.press('1');
    await until(page, `${isWaiting} && /restarts and asks for pre-votes/.test(${text})`);
    await page.keyboard.press(' ');
    await until(page, `/The answer is no.*the longest log wins.*The others refused/.test(${text})`);
    const askedAt = await secondsOf(page);
    await page.locator('.story .caption button').last().click();
    await until(page, `/1 of 4/.test(${text})`);
    assert.ok((await secondsOf(page)) < askedAt);
    assert.equal(browser.noises, []);
    await page.close();
  },
);

test('a rule that is turned off misleads clients, and the page shows which answers contradict each other', async () => {
  const page = await browser.page();
  await page.click('#rules');
  await page.click('[data-rule="commit-without-quorum"]');
  await page.press('#speed', 'End');
  await until(page, `document.querySelector('#stop .history li') !== null`);
  assert.is(await textOf(page, 'verdict'), 'not linearizable');
  assert.match(await textOf(page, 'lesson'), 'an entry of its own term when a majority has stored it');
  assert.match(await textOf(page, 'lesson'), 'Client B reads the price');
  assert.equal(browser.noises, []);
  await page.close();
});

inLongForm(test)(
  'under load, the misled clients stand beside their nodes, and their entries are marked',
  async () => {
    const page = await browser.page('#rule=vote-ignores-log-length&lab=100');
    await page.click('text=Rule off under load');
    await page.press('#speed', 'End');
    const sentence = (await page.textContent('#stop h2')) ?? '';
    await atRest(page);
    // The seed decides whether one client or two got the same count.
    const [, one, other = one, count] = /^Clients? (\w)(?: and (\w) both)? got (\d+)/.exec(sentence) ?? [];
    const drawn = await page.locator('#ring .client.blamed').allTextContents();
    const misled = [one, other].map(client => `client ${client}INCR _count${count}`);
    assert.ok(drawn.length > 0 && drawn.every(text => misled.includes(text)), `${sentence} ${drawn.join()}`);
    const cells = await page.locator('#logs .guilty bdi').allTextContents();
    assert.equal([...new Set(cells)], ['count+1']);
    assert.equal(browser.noises, []);
    await page.close();
  },
);

test('a history is judged, whatever stands in it', async () => {
  const page = await browser.page('#check');
  const hostile = '<img src=x onerror=alert(1)>';
  const lines = [
    { client: 1, op: 'put', key: hostile, value: hostile, ok: true, call_ns: 0, return_ns: 1 },
    { client: 2, op: 'get', key: hostile, output: null, ok: true, call_ns: 2, return_ns: 3 },
  ];
  await page.fill('dialog.check textarea', lines.map(line => JSON.stringify(line)).join('\n'));
  await page.click('text=Judge it');
  await until(page, `document.querySelector('dialog.check .calls .marked') !== null`);
  assert.match((await page.textContent('dialog.check')) ?? '', hostile);
  await page.fill('dialog.check textarea', JSON.stringify({ ...lines[1], output: '0' }));
  await page.click('text=Judge it');
  await page.click('text=Judge with keys that start at 0');
  await until(page, `document.querySelector('dialog.check .verdict.pass') !== null`);
  await page.fill('dialog.check textarea', '{"client":1,"op":"put"}');
  await page.click('text=Judge it');
  await until(page, `/line 1/.test(document.querySelector('dialog.check .verdict')?.textContent ?? '')`);
  assert.equal(browser.noises, []);
  await page.close();
});

test('it fits a phone, and says what a node does', async () => {
  const page = await browser.page('', 400, 'dark');
  await until(page, LEADS);
  const isWide = await page.evaluate('document.documentElement.scrollWidth > innerWidth');
  assert.is(isWide, false);
  await page.focus('[data-node="2"]');
  await page.keyboard.press('Enter');
  await until(page, `/n2/.test(document.querySelector('#inspector .why')?.textContent ?? '')`);
  await page.keyboard.press('Escape');
  assert.is(await page.isVisible('#inspector'), false);
  assert.equal(browser.noises, []);
  await page.close();
});

if (hasLabBrowser()) test.run();
else skipFile('the page of the lab');
