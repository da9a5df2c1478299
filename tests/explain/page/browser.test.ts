/**
 * Tests the page that plays a recording in a real browser. It must cause no requests or errors, work with mouse, keyboard and touch, and be
 * readable in light and dark mode and on paper.
 */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { programPath } from '../../../src/base/system/entries.ts';
import { PlaybackRecorder } from '../../../src/explain/page/recorder/recorder.ts';
import { replayPage } from '../../../src/explain/page/replay-page.ts';
import { recordTrace } from '../../../src/explain/replay/trace-recording.ts';
import { pageOfTrace } from '../../../src/explain/trace-page/trace-page.ts';
import {
  BACKGROUND,
  FIND_FAINT_TEXT,
  FIND_OBSTACLES,
  FOCUSED,
  type Focused,
  leftToRight,
  PIXELS_TOO_WIDE,
} from '../../harness/report/page-probes.ts';
import { hasBrowser, openBrowser } from '../../helpers/browser.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { statusOf } from '../../tui/fixtures.ts';
import { FIGURE_8 } from './figure-8.ts';

const test = suite('replay page in a browser');

/** Texts that would execute, leave their element, change direction or become invisible if the page did not treat them as text. */
const HOSTILE = [
  '</script><script>alert(1)</script>',
  '<img src=x onerror=alert(2)>',
  '"><svg onload=alert(3)>',
  'a\u2028b\u2029c',
  'bell \u0007 escape \u001b[31m',
  'right to left \u202egnp.exe',
  'family 👩‍👩‍👧 rocket 🚀 東京',
  'half \ud83d of a pair',
  '&lt;b&gt; &amp; <!-- ',
];

const folder = mkdtempSync(join(tmpdir(), 'raftkv-replay-page-'));
const noises: string[] = [];
let browser: Browser | null = null;

const urlOf = (name: string): string => `file://${join(folder, `${name}.html`)}`;

async function writePages(): Promise<void> {
  const trace = join(folder, 'figure-8.jsonl');
  writeFileSync(trace, FIGURE_8);
  const { recorder, verdict } = await recordTrace(trace);
  const facts = { title: 'Figure 8', about: '5 nodes', verdict, leftOut: ['Some are left out.'] };
  writeFileSync(urlOf('figure-8').slice(7), replayPage(recorder.recording().recording, facts));

  const hostile = new PlaybackRecorder();
  for (const [at, text] of HOSTILE.entries()) {
    hostile.add(at * 100, statusOf({ term: at + 1 }), [
      ['caption', -1, text],
      ['command', -1, `put ${text} ${text}`],
      ['leader', 1, text],
    ]);
  }
  const said = HOSTILE.join(' ');
  const about = { title: said, about: said, verdict: { ok: false, text: said }, leftOut: [said] };
  const lines = HOSTILE.map((text, at) => [at * 100, (at % 3) - 1, `${text} term=${at}`] as const);
  writeFileSync(urlOf('hostile').slice(7), replayPage(hostile.recording().recording, { ...about, lines }));

  const many = new PlaybackRecorder();
  many.add(
    0,
    statusOf({
      nodes: 20,
      leader: 3,
      down: [4, 5],
      drops: [
        [0, 1, 1],
        [2, 6, 0.4],
      ],
    }),
  );
  many.add(900, statusOf({ nodes: 20, leader: 7, term: 8, paused: [3] }), [['leader', 7, 'leads in term 8']]);
  writeFileSync(
    urlOf('many').slice(7),
    replayPage(many.recording().recording, { ...about, title: 'Many', verdict: null }),
  );
}

async function open(name: string, width = 1_280, colorScheme: 'light' | 'dark' = 'light'): Promise<Page> {
  if (browser === null) throw new Error('no browser');
  const page = await browser.newPage({
    viewport: { width, height: 850 },
    colorScheme,
    reducedMotion: 'reduce',
  });
  page.setDefaultTimeout(HANG_MS);
  page.on('request', request => {
    if (request.url().split('#')[0] !== urlOf(name) && !request.url().startsWith('data:'))
      noises.push(request.url());
  });
  page.on('console', message => noises.push(message.text()));
  page.on('pageerror', error => noises.push(error.message));
  page.on('dialog', dialog => {
    noises.push(dialog.message());
    void dialog.dismiss();
  });
  await page.goto(urlOf(name));
  return page;
}

const exampleOf = (name: string): string =>
  readFileSync(new URL(`../../../examples/${name}.chaos`, import.meta.url), 'utf8');

/** Runs a script in the simulator, and writes its page. Returns the output. */
function writeRun(name: string, script: string, ...options: readonly string[]): string {
  const file = join(folder, `${name}.chaos`);
  writeFileSync(file, script);
  const args = ['run', file, '--simulated', '--html', join(folder, `${name}.html`), ...options];
  const { stdout, stderr } = spawnSync(process.execPath, [programPath('raftkv'), ...args], {
    encoding: 'utf8',
  });
  return stdout + stderr;
}

interface Step {
  readonly now: string;
  readonly messages: readonly string[];
  readonly labels: readonly string[];
}

/** Goes through all steps, from event to event. */
const STEPS = `(() => {
  const texts = selector => [...document.querySelectorAll(selector)].map(({ textContent }) => textContent);
  const steps = [];
  for (let before = null; before !== location.hash; ) {
    before = location.hash;
    steps.push({ now: texts('#now')[0], messages: texts('#ring .air title'), labels: texts('#ring .below') });
    dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowRight', shiftKey: true }));
  }
  return steps;
})()`;

async function stepsOf(name: string): Promise<readonly Step[]> {
  const page = await open(name);
  const steps = await page.evaluate<readonly Step[]>(STEPS);
  await page.close();
  return steps;
}

/** The time axis begins after the names of the nodes. */
const NAMES_PIXELS = 32;

/** Returns the terms in each log. Uncommitted entries are in brackets, and entries that the leader will replace have a !. */
const LOGS = `[...document.querySelectorAll('#logs tbody tr')].map(row => [...row.querySelectorAll('.entries > span')].map(cell =>
  cell.className.includes('differs') ? '!' + cell.textContent : cell.className.includes('open') ? '(' + cell.textContent + ')' : cell.textContent).join(''))`;

const textOf = async (page: Page, id: string): Promise<string> =>
  (await page.locator(`#${id}`).textContent()) ?? '';

if (!hasBrowser()) {
  test.skip('the replay page in a browser', () => undefined);
} else {
  test.before(async () => {
    await writePages();
    browser = await openBrowser();
  });
  test.after(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true, force: true });
  });
  test.before.each(() => {
    noises.length = 0;
  });
  test.after.each(() => assert.equal(noises, [], 'nothing is fetched, nothing complained of'));

  for (const name of ['figure-8', 'hostile', 'many']) {
    test(`${name}: everything has a name, all text stands out, and nothing sticks out on any screen`, async () => {
      for (const width of [360, 1_400]) {
        const page = await open(name, width);
        assert.equal(await page.evaluate(FIND_OBSTACLES), []);
        for (const colorScheme of ['light', 'dark'] as const) {
          await page.emulateMedia({ colorScheme });
          assert.equal(await page.evaluate(FIND_FAINT_TEXT), [], `${colorScheme}, ${width} pixels`);
        }
        assert.ok((await page.evaluate<number>(PIXELS_TOO_WIDE)) <= 0, `${width} pixels`);
        await page.close();
      }
    });
  }

  test('figure 8 is shown, stepped back and shown again, by keys alone', async () => {
    const page = await open('figure-8');
    const shown = async () => [(await textOf(page, 'caption')).slice(0, 3), await page.evaluate(LOGS)];
    const c = ['(c)', ['1(2)(4)', '1(2)', '1(2)', '1', '1!3']];
    const stepTo = async (key: string, isThere: () => Promise<boolean>) => {
      for (let steps = 0; steps < 100; steps++) {
        if (await isThere()) return;
        await page.keyboard.press(key);
      }
      assert.unreachable(`${key} never came there`);
    };
    const isC = async () => JSON.stringify(await shown()) === JSON.stringify(c);
    await stepTo('ArrowRight', isC);
    await stepTo('ArrowRight', async () => (await textOf(page, 'caption')).startsWith('(d)'));
    await stepTo('ArrowLeft', isC);
    await page.keyboard.press('End');
    assert.equal((await shown())[1], ['1!2(4)', '13', '13', '13', '13']);
    await page.keyboard.press('Home');
    assert.is(await textOf(page, 'caption'), '');
    await page.close();
  });

  test('↑ and ↓ move the slider like → and ←', async () => {
    const page = await open('figure-8');
    const placesAfter = async (on: string, back: string): Promise<readonly string[]> => {
      const places: string[] = [];
      for (const key of ['Home', on, on, on, back]) {
        await page.press('#slider', key);
        places.push(await page.evaluate<string>('location.hash'));
      }
      return places;
    };
    const places = await placesAfter('ArrowUp', 'ArrowDown');
    assert.is(new Set(places).size, 4);
    assert.equal(places, await placesAfter('ArrowRight', 'ArrowLeft'));
    await page.close();
  });

  test('it plays to the end by itself and stops there; a touch of the time line goes elsewhere', async () => {
    const page = await open('figure-8', 390);
    await page.selectOption('#speed', '16');
    await page.click('#play');
    await page.locator('#clock', { hasText: '4.30 s of 4.30 s' }).waitFor();
    assert.is(await page.getAttribute('#play', 'aria-label'), 'Play');
    const box = await page.locator('.lanes canvas').boundingBox();
    await page
      .locator('.lanes canvas')
      .click({ position: { x: (NAMES_PIXELS + (box?.width ?? 0)) / 2, y: 10 } });
    assert.match(await textOf(page, 'caption'), /^\(b\)/);
    const address = await page.evaluate<string>('location.hash');
    const other = await open('figure-8');
    await other.goto(`${urlOf('figure-8')}${address}`);
    // The address names the moment. The page gets `hashchange` after the navigation has ended.
    await other.locator('#caption', { hasText: /^\(b\)/ }).waitFor();
    await other.close();
    await page.close();
  });

  test('a node with another entry at the committed index does not count as a copy', async () => {
    const commits = (await stepsOf('figure-8')).flatMap(
      ({ now }) => /entry 2 is committed.*/.exec(now) ?? [],
    );
    assert.equal(commits, ['entry 2 is committed: 4 of 5 have it']);
  });

  test('a step shows no message of a later step, and the votes have the total of the majority', async () => {
    writeRun('pre-vote', exampleOf('why-pre-vote'));
    const steps = await stepsOf('pre-vote');
    const won = steps.findLastIndex(({ now }) => now.includes('has the votes of a majority (2 of 3)'));
    const asked = steps.findLastIndex(({ now }) => now.includes('asks the others for their votes'));
    assert.not.match(steps[asked]?.messages.join() ?? '', 'RequestVoteReply: yes');
    assert.match(steps[asked]?.messages.join() ?? '', 'RequestVote:');
    const messages = steps.map(step => step.messages.join());
    assert.not.match(messages.slice(asked, won + 1).join(), 'AppendEntries');
    assert.match(messages[won + 1] ?? '', 'AppendEntries');
    assert.is(steps[won - 1]?.labels.join(''), '2 of 3 votes');
    assert.match(steps.map(({ now }) => now).join(), /isolate \$alone \(\$alone = \d\)/);
  });

  test('each step has a text, also if only a vote was counted or an entry was applied', async () => {
    const lines = [0, 1, 2].map(node => ({ t: 0, node, ev: 'start' }));
    const applied = [1, 1, 1].map((index, at) => ({ t: (at + 1) * 2e9, node: 0, ev: 'apply', index }));
    const silent = [1, 2, 3].map(term => ({ t: term * 2e9 - 1e6, node: 1, ev: 'term', term }));
    const events = [...lines, { t: 1e9, node: 0, ev: 'append', index: 1, term: 1 }, ...applied, ...silent];
    const trace = join(folder, 'silent.jsonl');
    writeFileSync(trace, events.map(event => JSON.stringify(event)).join('\n'));
    writeFileSync(join(folder, 'silent.html'), (await pageOfTrace(trace, 'Silent', 'a test')).html);
    writeRun('minority', exampleOf('leader-in-minority'));
    for (const name of ['silent', 'minority'])
      assert.equal(
        (await stepsOf(name)).filter(({ now }) => now === ''),
        [],
        name,
      );
  });

  test('words that run from right to left keep their order, and no cut splits a character', async () => {
    const family = '👨‍👩‍👧‍👦';
    const long = `put long "${family.repeat(40)}"\nget long\nsay "${family.repeat(80)}"`;
    writeRun(
      'persian',
      `nodes 3\n${long}\nput نام 123\nput سیب قرمز\nget سیب\nsay "n0 رهبر ۲۰\u200cام است"\n`,
    );
    const page = await open('persian');
    await page.keyboard.press('End');
    const lines = [
      ['#calls li:first-child', 'put', 'نام', '123', 'OK'],
      ['#calls li:nth-child(2)', 'put', 'سیب', 'قرمز', 'OK'],
      ['#story .asked:not([hidden])', 'get', 'سیب', '✓', 'قرمز'],
      ['#caption', 'است', 'رهبر', 'n0'],
    ] as const;
    for (const [selector, ...words] of lines)
      assert.equal(await page.evaluate(leftToRight(selector, words)), words);
    const story = await textOf(page, 'story');
    assert.match(story, '۲۰\u200cام');
    assert.match(story, `${family}…`);
    assert.not.match(story.replaceAll(family, ''), /\\u|\u200d|\p{Extended_Pictographic}/u);
    await page.close();
  });

  test('a proof has the clock of the page, the names of the report, and a line for each call', async () => {
    const output = writeRun(
      'stale',
      'nodes 3\nwait 9s\nisolate follower\nworkload register stale\nwait 2s\nexpect linearizable\n',
      '--seed',
      '1',
    );
    const page = await open('stale');
    const calls = await page.locator('.verdict span').allTextContents();
    assert.is(calls.length, 2);
    assert.match(output, /client 100000\d/);
    assert.not.match((await page.textContent('.verdict')) ?? '', /client \d{7}| ms/);
    const secondsIn = (text: string, pattern: RegExp): number => Number(pattern.exec(text)?.[1]);
    const inTerminal =
      secondsIn(output, /called .*? at ([\d.]+) ms/) / 1_000 - secondsIn(output, /([\d.]+) s +line +4/);
    await page.locator('#story button', { hasText: 'workload register' }).first().click();
    const start = Number.parseFloat(await page.evaluate<string>('location.hash.slice(1)'));
    const onPage = secondsIn(calls[0] ?? '', / at ([\d.]+) s/) - start;
    assert.ok(
      Math.abs(onPage - inTerminal) < 0.003,
      `${onPage} s and ${inTerminal} s after the start of the workload`,
    );
    await page.close();
  });

  test('the lesson of figure 8 fails before its first caption if n0 no longer leads', async () => {
    const script = exampleOf('figure-8').replace('expect leader is 0', 'isolate 0\nwait 1s\n$&');
    writeRun('deposed', script);
    const page = await open('deposed');
    assert.match((await page.textContent('.verdict')) ?? '', /^fail .*expect leader is 0/);
    assert.not.match(await textOf(page, 'story'), '(a)');
    await page.close();
  });

  test('in a lesson, Home goes to the first caption, the list tells nothing ahead, and ← keeps the focus in it', async () => {
    assert.match(writeRun('lesson', exampleOf('figure-8')), 'PASS');
    const page = await open('lesson');
    for (const key of ['End', 'Home']) await page.keyboard.press(key);
    assert.match(await textOf(page, 'caption'), /^\(a\) n0 leads/);
    assert.match(await textOf(page, 'state'), 'n0 leads');
    await page.keyboard.press('ArrowLeft');
    assert.is(await page.locator('#story .caption:visible').count(), 0);
    for (const key of ['Home', 'ArrowRight']) await page.keyboard.press(key);
    await page.focus('#story [aria-current]');
    await page.keyboard.press('ArrowLeft');
    assert.match(
      await page.evaluate<string>('document.activeElement.closest("#story [aria-current]").textContent'),
      '(a)',
    );
    await page.close();
  });

  test('on a phone, each caption of a lesson has all logs in view, and a step keeps the scroll position', async () => {
    const page = await open('lesson');
    await page.setViewportSize({ width: 390, height: 720 });
    await page.locator('#now', { hasText: 'buttons' }).waitFor();
    for (let captions = 0; captions < 5; captions++) {
      await page.click('#on');
      const box = await page.locator('#logs').boundingBox();
      assert.ok(box !== null && box.y > 0 && box.y + box.height <= 720, JSON.stringify(box));
    }
    const before = await page.evaluate<number>('scrollBy(0, 100), scrollY');
    const { x = 0, y = 0 } = (await page.locator('#back').boundingBox()) ?? {};
    await page.evaluate('document.body.style.overflowAnchor = "none"');
    await page.mouse.click(x + 10, y + 10);
    assert.match(await textOf(page, 'caption'), /^\(d\)/);
    assert.is(await page.evaluate('scrollY'), before);
    await page.close();
  });

  test('text of users is text everywhere', async () => {
    const page = await open('hostile');
    await page.keyboard.press('Home');
    const bodies: string[] = [];
    for (const [at] of HOSTILE.entries()) {
      bodies.push((await textOf(page, 'caption')) + (await textOf(page, 'now')));
      if (at < HOSTILE.length - 1) await page.keyboard.press('ArrowRight');
    }
    assert.is(await page.locator('img').count(), 0);
    assert.is(await page.locator('script').count(), 3, 'the film, the logs and the viewer');
    assert.ok(bodies[0]?.includes('</script><script>alert(1)</script>'));
    assert.ok(bodies[1]?.includes('<img src=x onerror=alert(2)>'));
    assert.ok(bodies[6]?.includes('🚀 東京'));
    assert.ok(bodies[8]?.includes('&lt;b&gt; &amp; <!-- '));
    assert.equal(bodies.join('').match(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu), null);
    await page.close();
  });

  test('lines of logs have a column for each node, can be filtered, and lead to their moment', async () => {
    const page = await open('hostile');
    const rows = page.locator('.lines tbody tr');
    assert.is(await rows.count(), HOSTILE.length);
    assert.equal(await page.locator('.lines th').allTextContents(), ['time', 'others', 'n0', 'n1']);
    await page.getByRole('searchbox', { name: 'term' }).fill('6');
    assert.equal(await rows.locator('td').allTextContents(), ['0.600', `${HOSTILE[6]} term=6`, '', '']);
    await rows.getByRole('button').click();
    assert.match(await textOf(page, 'clock'), /^0\.60 s/);
    await page.getByRole('searchbox', { name: 'text' }).fill('(');
    assert.is(await rows.count(), 0);
    await page.close();
  });

  test('Tab goes through everything once, in order, and shows where it is', async () => {
    const page = await open('figure-8');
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
    const places = seen.map(({ place }) => place);
    assert.equal(
      places,
      places.toSorted((a, b) => a - b),
    );
    for (const what of ['theme', 'slider', 'play', 'speed'])
      assert.ok(
        seen.some(focus => focus.what === what),
        what,
      );
    await page.close();
  });

  test('light and dark as the reader has it or chooses; on paper it is a strip of pictures', async () => {
    const page = await open('figure-8', 1_280, 'dark');
    const dark = await page.evaluate<string>(BACKGROUND);
    await page.click('#theme');
    assert.is.not(await page.evaluate<string>(BACKGROUND), dark);
    await page.emulateMedia({ media: 'print', colorScheme: 'dark' });
    assert.is(await page.evaluate<string>(BACKGROUND), 'rgb(255, 255, 255)', 'paper is white');
    await page.evaluate("dispatchEvent(new Event('beforeprint'))");
    const pictures = page.locator('.strip figure');
    assert.is(await pictures.count(), 4, 'one for each caption');
    assert.match((await pictures.nth(2).textContent()) ?? '', /\(c\) S1 is elected again/);
    const isShown = (selector: string) => page.locator(selector).first().isVisible();
    assert.equal(
      [await isShown('.strip svg'), await isShown('.controls'), await isShown('h1')],
      [true, false, true],
    );
    assert.ok((await page.pdf()).length > 10_000);
    await page.close();
  });

  test('a printed lesson has the picture of the screen below each caption, in light colours', async () => {
    const page = await open('lesson');
    const onScreen: (string | null)[][] = [];
    for (let captions = 0; captions < 6; captions++) {
      onScreen.push([await textOf(page, 'caption'), await page.getAttribute('#ring svg', 'aria-label')]);
      await page.keyboard.press('ArrowRight');
    }
    await page.click('#theme');
    await page.emulateMedia({ media: 'print' });
    await page.evaluate("dispatchEvent(new Event('beforeprint'))");
    const onPaper = await page.evaluate(`[...document.querySelectorAll('.strip figure')].map(figure =>
      [figure.querySelector('figcaption bdi').textContent, figure.querySelector('svg').ariaLabel])`);
    assert.equal(onPaper, onScreen);
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme });
      assert.equal(await page.evaluate(FIND_FAINT_TEXT), [], colorScheme);
    }
    await page.close();
  });

  test('a proof leaves the player on the screen, and a phone shows all of it', async () => {
    const page = await open('stale');
    await page.setViewportSize({ width: 1_280, height: 800 });
    const [title, theme, slider, first, second] = await Promise.all(
      ['h1', '#theme', '#slider', '.verdict span >> nth=0', '.verdict span >> nth=1'].map(selector =>
        page.locator(selector).boundingBox(),
      ),
    );
    assert.ok(title && theme && slider && first && second);
    assert.ok(theme.y < title.y + title.height && slider.y + slider.height <= 800);
    assert.ok(second.y - first.y - first.height < 1, 'no blank line');
    await page.setViewportSize({ width: 390, height: 760 });
    const verdict = 'document.querySelector(".verdict")';
    assert.is(await page.evaluate(`${verdict}.scrollHeight - ${verdict}.clientHeight`), 0);
    await page.close();
  });

  test('a step says what it has skipped, and a number stays behind a phrase that runs from right to left', async () => {
    writeRun('loop', 'nodes 3\n# The key نام holds علی رضا 2 times\nrepeat 9\nincr a\nend\n');
    const page = await open('loop');
    const notices: string[] = [];
    for (let steps = 0; steps < 20; steps++) {
      await page.keyboard.press('ArrowRight');
      notices.push(await textOf(page, 'skipped'));
    }
    assert.match(notices.join(), /Skipped: \d+ events of repeated calls/);
    const words = ['holds', 'رضا', 'علی', '2', 'times'];
    for (const selector of ['#caption', '#story .caption span'])
      assert.equal(await page.evaluate(leftToRight(selector, words)), words);
    await page.close();
  });
}

test.run();
