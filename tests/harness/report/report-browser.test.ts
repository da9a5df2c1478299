/**
 * Tests the report in a real browser. It must cause no requests or errors, be readable in light and dark mode and on paper, and be usable
 * without a mouse.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { checkLinearizable } from '../../../src/harness/check.ts';
import { reportPage } from '../../../src/harness/report/page.ts';
import { scriptPage, scriptsPage } from '../../../src/harness/report/script-page.ts';
import { hasBrowser, openBrowser } from '../../helpers/browser.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import {
  BACKGROUND,
  CHOSEN_THEME,
  CURSOR_PLACE,
  FIND_FAINT_TEXT,
  FIND_OBSTACLES,
  FOCUSED,
  type Focused,
  IS_CLIPPED,
  leftToRight,
  PIXELS_TOO_WIDE,
  SCROLL_EVENTS_TO_END,
  SMALL_LABELS,
} from './page-probes.ts';
import { description, result, scripts } from './sample-report.ts';

const test = suite('report in a browser');

const EMPTY_TIMELINE = scripts[0].timeline;

const matrixAt = (atMs: number, drop: number) => ({
  atMs,
  rows: [
    [0, drop],
    [0, 0],
  ],
});

/** Changes of the matrix at times between the steps of the slider. Each has its own loss. */
const MATRICES = [0.2, 2.1, 2.1, 403.4, 407.9, 1_234.5, 2_002.49].map((atMs, at) =>
  matrixAt(atMs, (at + 1) / 10),
);

const CODER = '👩🏽‍💻';
const stepOf = (command: string, answer: string) => ({
  line: 1,
  command,
  atMs: 0,
  elapsedMs: 1,
  ok: true,
  answer,
});
const windowOf = (ok: number) => ({ ok, failed: 0, unknown: 0, p50Ms: 1, p99Ms: 2 });
const PROOF = checkLinearizable([
  { client: 1, op: 'put', key: 'k', value: CODER.repeat(30), ok: true, callNs: 0, returnNs: 1e6 },
  { client: 2, op: 'get', key: 'k', output: null, ok: true, callNs: 2e6, returnNs: 3e6 },
]);

const PAGES = {
  // The clients make 600 calls a second, and pause from 2.5 s to 4.1 s.
  steady: reportPage(description, {
    ...result,
    check: PROOF,
    measurements: {
      ...result.measurements,
      fromMs: 600,
      toMs: 6_010,
      idle: [{ fromMs: 2_500, toMs: 4_100 }],
      windows: [240, 600, 300, 0, 540, 600, 6].map(windowOf),
    },
  }),
  lesson: scriptPage({
    ...scripts[0],
    expectations: 1,
    faults: result.faults.slice(0, 1),
    timeline: { ...EMPTY_TIMELINE, roles: [[{ atMs: 0, role: 'leader', term: 1 }]] },
    steps: [stepOf(`say "${'A long caption. '.repeat(30)}"`, 'A long caption.'), stepOf('put نام 123', 'OK')],
  }),
  // The repair of a fault replies after the matrix has changed.
  healed: reportPage(description, {
    ...result,
    faults: [
      { kind: 'drop', line: 'edit * * 0.3', fromMs: 100, toMs: 720 },
      { kind: 'drop', line: 'filter * * PreVote', fromMs: 100, toMs: 900 },
      { kind: 'pause', line: 'pause 1', fromMs: 100, toMs: 900 },
    ],
    timeline: {
      ...EMPTY_TIMELINE,
      roles: [],
      matrices: [matrixAt(0, 0), matrixAt(150, 0.3), matrixAt(700, 0)],
    },
  }),
  source: scriptPage({
    ...scripts[0],
    text: `put a ${'x'.repeat(150)}\nput "# نام" 123 # the text "a" says that سفارش شما was stored`,
  }),
  matrices: reportPage(description, { ...result, timeline: { ...EMPTY_TIMELINE, matrices: MATRICES } }),
  test: reportPage(description, result),
  script: scriptPage(scripts[0]),
  wrong: scriptPage(scripts[1]),
  long: reportPage(description, {
    ...result,
    timeline: {
      ...EMPTY_TIMELINE,
      events: Array.from({ length: 1_234 }, (_, atMs) => ({ atMs, kind: 'vote', node: 0, text: 'x' })),
    },
  }),
  scripts: scriptsPage(scripts.map((script, at) => ({ result: script, href: `${at}/report.html` }))),
};
type Name = keyof typeof PAGES;

/** Unwanted activity of each page: requests, console messages and errors. */
const noises: string[] = [];
const folder = mkdtempSync(join(tmpdir(), 'raftkv-browser-'));
let browser: Browser | null = null;

const urlOf = (name: string): string => `file://${join(folder, `${name}.html`)}`;

async function open(name: Name, colorScheme: 'light' | 'dark' = 'light', width = 1_280): Promise<Page> {
  if (browser === null) throw new Error('no browser');
  const page = await browser.newPage({ viewport: { width, height: 900 }, colorScheme });
  page.setDefaultTimeout(HANG_MS);
  page.on('request', request => {
    if (request.url() !== urlOf(name) && !request.url().startsWith('data:')) noises.push(request.url());
  });
  page.on('console', message => noises.push(message.text()));
  page.on('pageerror', error => noises.push(error.message));
  await page.goto(urlOf(name));
  return page;
}

if (!hasBrowser()) {
  test.skip('the report in a browser', () => undefined);
} else {
  test.before(async () => {
    for (const [name, html] of Object.entries(PAGES)) writeFileSync(join(folder, `${name}.html`), html);
    browser = await openBrowser();
  });
  test.after(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true, force: true });
  });

  for (const name of Object.keys(PAGES) as Name[]) {
    test(`${name}: nothing is fetched, nothing complained of, everything has a name, all text stands out`, async () => {
      const page = await open(name);
      assert.equal(await page.evaluate(FIND_OBSTACLES), []);
      for (const colorScheme of ['light', 'dark'] as const) {
        await page.emulateMedia({ colorScheme });
        assert.equal(await page.evaluate(FIND_FAINT_TEXT), [], colorScheme);
      }
      await page.close();
      assert.equal(noises, []);
    });
  }

  test('light, dark and paper, as the reader has it or chooses', async () => {
    const page = await open('test', 'dark');
    const background = () => page.evaluate<string>(BACKGROUND);
    const dark = await background();
    await page.emulateMedia({ colorScheme: 'light' });
    const light = await background();
    assert.is.not(dark, light);
    await page.click('#theme');
    assert.is(await background(), dark, 'chosen');
    await page.emulateMedia({ media: 'print' });
    assert.is(await background(), 'rgb(255, 255, 255)', 'paper is white');
    const shown = (selector: string) => page.locator(selector).first().isVisible();
    assert.equal([await shown('.bar'), await shown('.moment'), await shown('h1')], [false, false, true]);
    assert.ok(await shown('rect.bar'), 'calls a second are printed');
    const clipped = await page.evaluate<boolean>(IS_CLIPPED);
    assert.is(clipped, false, 'long tables are printed whole');
    assert.ok((await page.pdf()).length > 10_000);
    await page.close();
  });

  test('Tab goes through everything once, in order, and shows where it is', async () => {
    const page = await open('test');
    const seen: Focused[] = [];
    for (;;) {
      await page.keyboard.press('Tab');
      const now = await page.evaluate<Focused | null>(FOCUSED);
      if (now === null || seen.length > 100) break;
      seen.push(now);
    }
    assert.equal(
      seen.filter(({ isVisible }) => !isVisible),
      [],
    );
    assert.is(seen[0]?.what, 'skip');
    assert.equal(
      seen.map(({ place }) => place),
      seen.map(({ place }) => place).toSorted((a, b) => a - b),
    );
    for (const what of ['theme', 'moment-at', 'thumb', 'event-filter', 'scroll']) {
      assert.ok(
        seen.some(focus => focus.what === what),
        what,
      );
    }
    await page.close();
  });

  test('keys move the moment, hide outcomes, choose a matrix, filter events and change the theme', async () => {
    const page = await open('test');
    const text = (id: string) => page.locator(`#${id}`).textContent();
    await page.focus('#moment-at');
    assert.is(await text('moment-time'), '0.00 s');
    for (let i = 0; i < 60; i++) await page.keyboard.press('ArrowRight');
    assert.is(await text('moment-time'), '0.48 s');
    assert.is(await text('moment-text'), 'leader n0, term 1 · kill leader');
    assert.match((await page.getAttribute('#moment-at', 'aria-valuetext')) ?? '', /^0\.48 s, leader n0/);
    assert.is(await page.evaluate(CURSOR_PLACE), '16%');
    await page.focus('.thumb');
    await page.keyboard.press('Enter');
    assert.is(await text('moment-time'), '0.01 s');
    assert.is(await page.locator('#matrix tr:nth-of-type(3) td').first().textContent(), '0.5');

    await page.focus('[data-choose=ok]');
    await page.keyboard.press('Space');
    assert.is(await page.locator('#points path.ok').isVisible(), false);
    await page.keyboard.press('Space');
    assert.is(await page.locator('#points path.ok').getAttribute('style'), '');

    await page.focus('#event-filter');
    await page.keyboard.type('nothing like it');
    assert.is(await page.locator('#events tbody tr:visible').count(), 0);
    await page.fill('#event-filter', 'KILL');
    assert.is(await page.locator('#events tbody tr:visible').count(), 1);

    await page.focus('#theme');
    await page.keyboard.press('Enter');
    assert.is(await page.evaluate(CHOSEN_THEME), 'dark');
    assert.equal(noises, []);
    await page.close();
  });

  test('each thumbnail opens its own matrix', async () => {
    const page = await open('matrices');
    for (const [at, { rows }] of MATRICES.entries()) {
      const thumb = page.locator('.thumb').nth(at);
      await thumb.click();
      assert.is(
        await page.locator('#matrix tr:nth-of-type(2) td').last().textContent(),
        String(rows[0]?.[1]),
      );
      assert.is(await thumb.getAttribute('aria-current'), 'true');
    }
    assert.is(new Set(await page.locator('.thumb').allTextContents()).size, MATRICES.length);
    await page.close();
  });

  test('the moment of a healed matrix names only the faults that the matrix does not show', async () => {
    const page = await open('healed');
    await page.locator('.thumb').nth(1).click();
    assert.is(await page.textContent('#moment-text'), 'edit * * 0.3 · filter * * PreVote · pause 1');
    await page.locator('.thumb').nth(2).click();
    assert.is(await page.textContent('#moment-text'), 'filter * * PreVote · pause 1');
    await page.close();
  });

  test('the script wraps a long value, and a comment keeps the order of a Persian phrase', async () => {
    const page = await open('source', 'light', 800);
    const source = `document.querySelector('#script pre')`;
    assert.is(await page.evaluate(`${source}.scrollWidth - ${source}.clientWidth`), 0);
    const words = ['نام', '123', 'says', 'شما', 'سفارش', 'stored'];
    assert.equal(await page.evaluate(leftToRight('#script pre', words)), words);
    await page.close();
  });

  test('a steady load has no dip at its beginning, at its end, or around a pause', async () => {
    const page = await open('steady');
    const bars = await page.locator('g:has(> .bar) > title').allTextContents();
    assert.equal(
      bars.map(title => /: (\d+) ok/.exec(title)?.[1]),
      Array<string>(5).fill('600'),
    );
    await page.close();
  });

  test('a proof shortens a value between its characters', async () => {
    const page = await open('steady');
    const proof = (await page.textContent('#verdict')) ?? '';
    assert.match(proof, `${CODER}…`);
    assert.not.match(proof.replaceAll(CODER, ''), /\\u|\u200d|\p{Extended_Pictographic}/u);
    await page.close();
  });

  test('each step has its answer in view and its words in order, and a tile of one thing has the singular', async () => {
    const page = await open('lesson');
    const area = `document.querySelector('#steps .scroll')`;
    assert.is(await page.evaluate(`${area}.scrollWidth - ${area}.clientWidth`), 0);
    const words = ['put', 'نام', '123', 'OK'];
    assert.equal(await page.evaluate(leftToRight('#steps tr', words)), words);
    const tiles = await page.locator('.tile').allTextContents();
    for (const tile of ['1expectation held', '2steps', '1fault', '1leader seen'])
      assert.ok(tiles.includes(tile), tiles.join());
    await page.close();
  });

  test('a telephone shows the whole plot of a series', async () => {
    const plot = '<svg class="series-plot" viewBox="0 0 640 360" width="640" height="360"></svg>';
    writeFileSync(join(folder, 'test.html'), reportPage(description, result, [plot]));
    const page = await open('test', 'light', 390);
    const box = await page.locator('.series-plot').boundingBox();
    assert.equal([box?.x, box?.width, await page.evaluate(PIXELS_TOO_WIDE)], [0, 390, 0]);
    await page.close();
    writeFileSync(join(folder, 'test.html'), PAGES.test);
  });

  test('charts can be read on a telephone: every name and value is as large as elsewhere, none lies on another', async () => {
    for (const width of [400, 1_400]) {
      const page = await open('test', 'light', width);
      assert.equal(await page.evaluate(SMALL_LABELS), [], `${width} pixels`);
      await page.close();
    }
  });

  test('a table that goes on beyond its frame shows a shadow there, and says how long it is', async () => {
    const page = await open('long');
    const table = page.locator('#events .scroll');
    assert.match((await table.textContent()) ?? '', /^1,234 events of the cluster/);
    const shadowAt = async (edge: 'top' | 'bottom'): Promise<boolean> => {
      const { x = 0, y = 0, width = 0, height = 0 } = (await table.boundingBox()) ?? {};
      const at = edge === 'top' ? y + 1 : y + height - 2;
      // Captures a row of pixels next to the texts, one inside the frame and one outside.
      const clip = { x: x + width * 0.8, width: 8, height: 1 };
      const [inside, outside] = [
        await page.screenshot({ clip: { ...clip, y: at } }),
        await page.screenshot({ clip: { ...clip, y: y - 8 } }),
      ];
      return !inside.equals(outside);
    };
    await table.scrollIntoViewIfNeeded();
    assert.equal([await shadowAt('top'), await shadowAt('bottom')], [false, true]);
    await page.evaluate(SCROLL_EVENTS_TO_END);
    assert.is(await shadowAt('bottom'), false);
    await page.close();
  });

  test('the words of a narrow band stay whole, and no page break cuts a chart', async () => {
    const page = await open('steady', 'light', 375);
    const isWhole = `[...document.querySelectorAll('.unmeasured')].map(band => {
      const [outer, inner] = [band, band.firstChild].map(element => element.getBoundingClientRect());
      return outer.width < 90 && inner.width > 0 && inner.width <= outer.width && inner.height <= outer.height;
    })`;
    assert.equal(await page.evaluate(isWhole), [true, true]);
    await page.emulateMedia({ media: 'print' });
    assert.is(await page.evaluate(`getComputedStyle(document.querySelector('.chart')).breakInside`), 'avoid');
    await page.close();
  });

  test('on a narrow screen nothing sticks out, and a chart that is touched shows that moment', async () => {
    const page = await open('wrong', 'light', 375);
    const wide = await page.evaluate<number>(PIXELS_TOO_WIDE);
    assert.ok(wide <= 0, `${wide} pixels too wide`);
    const chart = page.locator('.plot').last();
    const box = await chart.boundingBox();
    await chart.click({ position: { x: (box?.width ?? 0) * 0.9, y: 10 } });
    const at = Number.parseFloat((await page.locator('#moment-time').textContent()) ?? '');
    assert.ok(at > 1.5 && at < 2, `the moment is ${at}`);
    await page.close();
  });
}

test.run();
