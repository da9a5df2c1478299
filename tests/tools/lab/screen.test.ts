/** Tests in a browser that the lab fits one screen, that the essay works, and that links and embedded pages behave. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ALL_CHAPTERS } from '../../../tools/lab/essay/chapters.ts';
import { EXERCISES } from '../../../tools/lab/exercises/exercises.ts';
import { codeOf } from '../../../tools/lab/experiment/link.ts';
import { inLongForm } from '../../helpers/long-form.ts';
import { skipFile } from '../../helpers/skip-file.ts';
import { atRest, hasLabBrowser, LabBrowser, textOf, until } from './page.ts';
import { experimentOf } from './sessions.ts';

const test = suite('lab screen');
let browser: LabBrowser;

test.before(async () => {
  browser = await LabBrowser.open();
});
test.after(() => browser.close());

const LEADS = `/leads in term/.test(document.getElementById('state').textContent)`;
const CONTROLS =
  'header a, header button, #tries button, #size, #line, #play, #back-message, #next-message, #speed, #lanes canvas, #lanes input, #verdict, #ring .disc, #logs tbody tr, #stop h2, #stop .go-on';

/** Returns the controls that are outside of the window or covered. */
const hiddenControls = (page: Page): Promise<string[]> =>
  page.evaluate(`[...document.querySelectorAll('${CONTROLS}')].filter(control => {
    const { left, top, right, bottom } = control.getBoundingClientRect();
    const found = document.elementFromPoint((left + right) / 2, (top + bottom) / 2);
    const isOwn = (control.closest('.node') ?? control).contains(found);
    return left < 0 || top < 0 || right > innerWidth || bottom > innerHeight || !isOwn;
  }).map(control => control.outerHTML.slice(0, 80))`);

/** Returns the visible texts whose font is smaller on the screen than this number of pixels. */
const textsBelow = (page: Page, pixels: number): Promise<string[]> =>
  page.evaluate(`[...document.querySelectorAll('header *, main *')].filter(element => {
    const hasText = [...element.childNodes].some(node => node.nodeType === 3 && node.textContent.trim());
    if (!hasText || element.getBoundingClientRect().width <= 1) return false;
    return parseFloat(getComputedStyle(element).fontSize) * (element.getScreenCTM?.().a ?? 1) < ${pixels};
  }).map(element => element.outerHTML.slice(0, 80))`);

const placesOf = (page: Page): Promise<string> =>
  page.evaluate(
    `JSON.stringify(['ring', 'tries', 'line', 'play'].map(id => document.getElementById(id).getBoundingClientRect()))`,
  );

test('all controls are visible and uncovered, nothing scrolls, and a card moves nothing', async () => {
  const page = await browser.page('#essay');
  for (const [width, height, smallest] of [
    [1_280, 720, 15],
    [1_366, 650, 15],
    [1_920, 1_080, 22],
    [400, 760, 8],
  ] as const) {
    await page.setViewportSize({ width, height });
    await page.evaluate(`location.hash = 'rule=commit-on-append&lab=200'`);
    await until(page, `document.getElementById('clock').textContent.startsWith('0.20')`);
    await atRest(page);
    assert.equal(await hiddenControls(page), [], `${width}×${height}`);
    const before = await placesOf(page);
    await page.evaluate(`location.hash = 'rule=commit-on-append&lab=1100'`);
    await until(page, `document.querySelector('#stop .blamed') && document.querySelector('#logs .guilty')`);
    await atRest(page);
    assert.equal(await hiddenControls(page), [], `${width}×${height} with a card`);
    assert.equal(await textsBelow(page, smallest), [], `${width}×${height}`);
    assert.is(await placesOf(page), before);
    const root = 'document.documentElement';
    assert.is(
      await page.evaluate(`${root}.scrollHeight > innerHeight || ${root}.scrollWidth > innerWidth`),
      false,
    );
  }
  assert.equal(browser.noises, []);
  await page.close();
});

test('the lab leads to the essay; a figure shows the harm, its switch removes it, and the lab opens that moment', async () => {
  const page = await browser.page();
  await page.click('#to-essay');
  await page.click('.contents a[href="#rule=commit-old-term"]');
  await until(page, `document.querySelector('.chosen .ready')`);
  await page.press('.chosen input', 'End');
  const harm = await page.textContent('.chosen .outcome.fail');
  assert.match(harm ?? '', 'Client C read 5');
  await page.click('.chosen .switch');
  assert.match((await page.textContent('.chosen .outcome.pass')) ?? '', 'never got an OK');
  await page.click('.chosen .switch');
  await page.click('.chosen .links button');
  assert.match(
    await page.inputValue('[aria-label="Snippet"]'),
    /^<iframe src=".*\?embed#rule=commit-old-term"/,
  );
  await page.click('dialog.share .close');
  await page.click('.chosen .to-lab');
  assert.is(await page.textContent('#stop h2'), harm);
  assert.is(await textOf(page, 'verdict'), 'not linearizable');
  assert.equal(browser.noises, []);
  await page.close();
});

test('the first screen has a figure that moves by itself, and a link of the contents moves the keyboard focus', async () => {
  const page = await browser.page('#essay');
  await page.setViewportSize({ width: 1_280, height: 720 });
  await until(page, `document.querySelector('.opening input').value > 1.01`);
  assert.ok(
    await page.evaluate(
      `document.querySelector('.opening .figure').getBoundingClientRect().bottom <= innerHeight`,
    ),
  );
  assert.is(await page.title(), 'Why each rule of Raft exists');
  assert.is(page.workers().length, 1, 'the thread of the lab has not started');
  await page.press('.contents a[href="#rule=members-change-at-once"]', 'Enter');
  await until(page, `document.querySelector('.chosen .ready')`);
  await page.keyboard.press('Tab');
  assert.ok(await page.evaluate(`document.querySelector('.chosen').contains(document.activeElement)`));
  assert.equal(browser.noises, []);
  await page.close();
});

inLongForm(test)(
  'on a phone, every figure runs to its end, and its entries are large enough and fit into their cells',
  async () => {
    const page = await browser.page('#essay', 390, 'dark');
    for (const { name, rule } of ALL_CHAPTERS.slice(1)) {
      await page.evaluate(`location.hash = 'chapter=${name}'`);
      await until(page, `document.querySelector('[data-chapter="${name}"].chosen .ready')`);
      await page.press('.chosen input', 'End');
      assert.is(await page.isVisible('.chosen .outcome.fail'), rule !== undefined, name);
      const overflowing = await page.evaluate(
        `[...document.querySelectorAll('.chosen .figure-logs, .chosen [role=cell], html')].filter(one => one.scrollWidth > one.clientWidth + 1).map(one => one.textContent.slice(0, 40))`,
      );
      assert.equal(overflowing, [], name);
      const font = `parseFloat(getComputedStyle(document.querySelector('.chosen [role=table]')).fontSize)`;
      assert.ok((await page.evaluate<number>(font)) >= 12, name);
    }
    const rows = await page.locator('.chosen [role=row]').allTextContents();
    assert.match(rows[0] ?? '', /1–89101112$/);
    assert.match(rows[1] ?? '', /drop n3.*drop n4.*price=9$/);
    assert.equal(browser.noises, []);
    await page.close();
  },
);

/** Moves the chosen figure through its story, and returns the different values that an expression has on the way. */
const whilePlaying = (page: Page, expression: string): Promise<unknown[]> =>
  page.evaluate(`{
    const slider = document.querySelector('.chosen input');
    const all = selector => [...document.querySelectorAll('.chosen ' + selector)].filter(one => one.getClientRects().length > 0);
    [...new Set(Array.from({ length: slider.max * 30 }, (_, at) => {
      slider.value = at / 30;
      slider.dispatchEvent(new Event('input'));
      return ${expression};
    }).flat())].sort();
  }`);

test('a message’s label stays clear of the nodes, and an entry is dashed until it is applied', async () => {
  const page = await browser.page('#rule=fixed-timeouts');
  await until(page, `document.querySelector('.chosen .ready')`);
  const labels = `all('.flight.labelled text').map(label => {
    const { left, right, top, bottom } = label.getBoundingClientRect();
    const touches = disc => {
      const { x, y, width } = disc.getBoundingClientRect();
      const [middleX, middleY] = [x + width / 2, y + width / 2];
      return Math.hypot(Math.max(0, left - middleX, middleX - right), Math.max(0, top - middleY, middleY - bottom)) < width / 2;
    };
    return label.textContent + (all('.disc').some(touches) ? ' on a node' : '');
  })`;
  assert.equal(await whilePlaying(page, labels), ['no', 'vote?']);
  await page.evaluate(`location.hash = 'chapter=replication'`);
  await until(page, `document.querySelector('[data-chapter=replication].chosen .ready')`);
  const borders = `all('[role=cell]:is(.is-open, .is-committed)').map(cell => {
    const { borderTopStyle, borderTopColor } = getComputedStyle(cell);
    return borderTopColor === 'rgba(0, 0, 0, 0)' ? 'none' : borderTopStyle;
  })`;
  assert.equal(await whilePlaying(page, borders), ['dashed', 'none']);
  await page.close();
});

test('the page that lab --open opens is the essay, and one click leads to the full lab', async () => {
  const page = await browser.page();
  await page.goto(new URL('essay.html', page.url()).href);
  await page.waitForSelector('#essay h1');
  await page.click('#essay nav a[href="#lab"]');
  await page.waitForSelector('#ring [data-node="0"]');
  assert.not.ok(await page.isVisible('#essay h1'));
  await page.close();
});

test('a student solves an exercise with clicks, takes a move back, and hands in a link that is solved for its reader', async () => {
  const page = await browser.page('#exercises');
  await page.click('dialog a[href="#exercise=two-leaders"]');
  await until(page, `/0 of 2 moves/.test(document.getElementById('exercise').textContent) && ${LEADS}`);
  const move = async (node: number, name: string): Promise<void> => {
    await page.click(`#ring [data-node="${node}"]`);
    await page.click(`#inspector button:text-is("${name}")`);
  };
  await move(2, 'Kill');
  await page.waitForSelector('#exercise :text("1 of 2 moves")');
  await page.click('#exercise button:text-is("Undo")');
  await page.waitForSelector('#exercise :text("0 of 2 moves")');
  await move(0, 'Isolate');
  await move(1, 'Time out');
  await page.waitForSelector('#exercise.solved');
  await page.reload();
  await page.waitForSelector('#exercise.solved');
  await page.click('#exercises');
  const marks = await page.locator('dialog li:has(.solved-mark:visible) a').all();
  assert.equal(await Promise.all(marks.map(mark => mark.getAttribute('href'))), ['#exercise=two-leaders']);
  await page.keyboard.press('Escape');
  await page.click('text=Link to hand in');
  const link = new URL(await page.inputValue('dialog.share textarea')).hash;
  await page.close();
  const reader = await browser.page(`${link}.`);
  assert.match(
    (await reader.textContent('#exercise.solved')) ?? '',
    /Solved in 2 moves.*isolate 0 · timeout 1/,
  );
  assert.equal(browser.noises, []);
  await reader.close();
});

inLongForm(test)('logs that have grown apart keep their ends in view', async () => {
  const acts = [{ atMs: 1_000, line: 'partition minority' }];
  const origin = { version: '0', fingerprint: '' };
  const page = await browser.page(
    `#${await codeOf({ experiment: experimentOf({ acts }), atMs: 20_000, origin })}`,
  );
  await page.click('#notice button');
  await until(page, `document.getElementById('clock').textContent.startsWith('20')`);
  await atRest(page);
  const logs = await page.evaluate<readonly (readonly [string, string])[]>(
    `[...document.querySelectorAll('#logs tbody .entries')].map(log => [log.ariaLabel, [...log.querySelectorAll('[title]')].at(-1)?.title])`,
  );
  const ends = logs.map(([label]) => Number(/up to (\d+)/.exec(label)?.[1]));
  assert.ok(
    Math.max(...ends) - Math.min(...ends) > 12,
    `more entries between the ends than fit: ${ends.join()}`,
  );
  assert.equal(
    logs.map(([, title]) => Number(/entry (\d+)/.exec(title)?.[1])),
    ends,
  );
  await page.close();
});

inLongForm(test)(
  'a link whose run has changed says so, and "Heal everything" heals disks and clocks',
  async () => {
    const acts = ['disk 0 full', 'clock 1 60s'].map(line => ({ atMs: 900, line }));
    const origin = { version: '0.0.9', fingerprint: 'another run' };
    const page = await browser.page(
      `#${await codeOf({ experiment: experimentOf({ acts }), atMs: 1_000, origin })}`,
    );
    await until(
      page,
      `/Version 0.0.9 .* cannot replay/.test(document.getElementById('notice').textContent) && lab.moment().acts.length === 0`,
    );
    await page.click('#notice button');
    await atRest(page);
    const ring = `document.getElementById('ring').textContent`;
    await until(page, `/disk full/.test(${ring}) && /clock/.test(${ring})`);
    await page.click('text=Heal everything');
    await until(page, `!/disk|clock/.test(${ring}) && ${LEADS}`);
    assert.equal(browser.noises, []);
    await page.close();
  },
);

inLongForm(test)('an embedded scene or chapter does not scroll its host page', async () => {
  const page = await browser.page('#check');
  const lab = page.url().replace(/#.*/, '');
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-lab-host-'));
  try {
    const frames = ['scene=election', 'rule=commit-old-term'].map(
      link => `<iframe src="${lab}?embed#${link}" width="800" height="500"></iframe>`,
    );
    writeFileSync(
      join(folder, 'host.html'),
      `<!doctype html><div style="height:1200px"></div>${frames.join('')}`,
    );
    await page.goto(pathToFileURL(join(folder, 'host.html')).href);
    const [scene, chapter] = page.mainFrame().childFrames();
    await scene?.waitForSelector('#scene button', { state: 'attached' });
    await chapter?.waitForSelector('.chosen .figure', { state: 'attached' });
    assert.is(await page.evaluate('scrollY'), 0);
  } finally {
    await page.close();
    rmSync(folder, { recursive: true });
  }
});

async function type(page: Page, line: string): Promise<void> {
  await page.fill('#line', line);
  await page.press('#line', 'Enter');
  await atRest(page);
}

const heightOf = async (page: Page, selector: string): Promise<number> =>
  (await page.locator(selector).boundingBox())?.height ?? 0;

test('the card of a rule leaves room for the events, and a reply for the card of a node', async () => {
  const page = await browser.page('#rule=commit-without-quorum&lab=412&on');
  await page.setViewportSize({ width: 1_280, height: 800 });
  await atRest(page);
  await type(page, 'heal');
  await page.click('#next-message');
  await atRest(page);
  assert.ok((await heightOf(page, '#story')) >= 125);
  await page.setViewportSize({ width: 390, height: 760 });
  await page.locator('#ring .disc').nth(1).click({ force: true });
  await type(page, 'n1> BLPOP jobs 0');
  await type(page, 'n1> GET price');
  assert.match(await page.innerText('#reply'), 'waits behind BLPOP');
  assert.ok((await heightOf(page, '#panel')) >= (await heightOf(page, '#inspector')));
  assert.is(await page.getAttribute('#play', 'title'), 'Play');
  await page.click('#play');
  assert.is(await page.getAttribute('#play', 'title'), 'Pause');
  await page.close();
});

test('after a step back, a typo keeps the timeline, and the link of an exercise opens that moment', async () => {
  const page = await browser.page(
    `#exercise=${EXERCISES[1]?.name}&lab=1500&move=700+isolate+0&move=900+timeout+1`,
  );
  await atRest(page);
  for (const _ of [1, 2]) await page.click('#back-election');
  await atRest(page);
  const placeOf = (tab: Page) => tab.evaluate('JSON.stringify(lab.moment())');
  const [place, lanes] = [await placeOf(page), await page.innerHTML('#lanes')];
  await type(page, 'kil 2');
  assert.equal([await placeOf(page), await page.innerHTML('#lanes')], [place, lanes]);
  await page.click('#share');
  const link = await page.inputValue('dialog textarea');
  const reader = await browser.page(new URL(link).hash);
  await atRest(reader);
  assert.is(await placeOf(reader), place);
  await Promise.all([page.close(), reader.close()]);
});

test('the editor keeps the program over a reload', async () => {
  const page = await browser.page('#editor');
  await page.fill('dialog.editor textarea', '// mine');
  await page.reload();
  assert.is(await page.inputValue('dialog.editor textarea'), '// mine');
  await page.close();
});

if (hasLabBrowser()) test.run();
else skipFile('the screen of the lab');
