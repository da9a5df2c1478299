/** Tests that the proof of a stale read has the clock of the steps, and shows its values: in the terminal, the report and the replay page. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hasBrowser, openBrowser } from '../../helpers/browser.ts';

const orderIs = (status: string): string => `put order '{"order":1042,"note":"a   b","status":"${status}"}'`;

/** The pauses keep the three calls apart. With these timeouts, the first election takes longer than any pause. */
const staleRead = (older: string, newer: string): string =>
  [
    'nodes 3',
    'config election_timeout_start 1 s',
    'config election_timeout_end 2 s',
    'let f = follower',
    older,
    'wait until converged',
    'as ann via $f readonly',
    'isolate $f',
    'wait 200ms',
    newer,
    'wait 200ms',
    'as ann get order',
    'expect linearizable',
  ].join('\n');

const folder = mkdtempSync(join(tmpdir(), 'raftkv-proof-'));
let browser: Browser;

function run(scripts: Readonly<Record<string, string>>, ...flags: readonly string[]) {
  const cwd = mkdtempSync(join(folder, 'run-'));
  for (const [name, text] of Object.entries(scripts)) writeFileSync(join(cwd, name), text);
  const args = [resolve('dist/src/cli/main.js'), 'run', ...Object.keys(scripts), '--report', 'out', ...flags];
  const open = async (file: string): Promise<Page> => {
    const page = await browser.newPage();
    await page.goto(pathToFileURL(join(cwd, file)).href);
    return page;
  };
  return new Promise<{ output: string; open: typeof open }>(done => {
    execFile(process.execPath, args, { cwd }, (_, output) => done({ output, open }));
  });
}

const numbersIn = (text: string, pattern: RegExp, factor = 1): readonly number[] =>
  Array.from(text.matchAll(pattern), ([, digits = '']) => factor * Number(digits.replaceAll(',', '')));

/** Each call must begin after its own step has, and before the next one. @param roundingMs the precision of the steps */
function assertWithinSteps(callsMs: readonly number[], stepsMs: readonly number[], roundingMs: number): void {
  const details = `calls at ${callsMs.join(', ')}, steps at ${stepsMs.join(', ')}`;
  assert.equal([callsMs.length, stepsMs.length], [3, 6], details);
  for (const [at, callMs] of callsMs.entries()) {
    const [fromMs = 0, toMs = 0] = stepsMs.slice(2 * at);
    assert.ok(callMs >= fromMs - roundingMs && callMs <= toMs + roundingMs, details);
  }
}

const testInBrowser = hasBrowser() ? test : test.skip;

test.before(async () => {
  if (testInBrowser === test) browser = await openBrowser();
});

test.after(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true, force: true });
});

for (const flags of [['--simulated'], []]) {
  testInBrowser(`steps, events and proof have one clock ${flags.join('')}`, async () => {
    const { output, open } = await run(
      { 's.chaos': staleRead(orderIs('open'), orderIs('paid')) },
      '--html',
      's.html',
      ...flags,
    );
    const stepsMs = numbersIn(output, /^[✓✗] +([\d.]+) s +line +(?:5|6|10|11|12|13) /gm, 1_000);
    assertWithinSteps(numbersIn(output, /^ +client .*? at ([\d.]+) ms/gm).slice(-3), stepsMs, 1);
    assert.match(output, /would fit if get → ".*open.*" of client ann came before put ".*paid.*"/);

    const report = await open('out/report.html');
    await report.locator('.violation summary').click();
    const rows = (await report.locator('#steps tbody tr').allInnerTexts()).join('\n');
    const calls = await report.locator('.violation td:nth-child(4)').allInnerTexts();
    assertWithinSteps(
      calls.map(Number),
      numbersIn(rows, /^.\t([\d.]+)\t[\d,]+\t(?:5|6|10|11|12|13)\t/gm, 1_000),
      1,
    );
    const bars = await report.locator('.picture div').allInnerTexts();
    assert.equal(
      bars.map(text => /open|paid/.exec(text)?.[0]),
      ['open', 'paid', 'open'],
    );
    assert.match(rows, '"a   b"');
    assert.match(await report.locator('.lead').innerText(), /open.*paid/);
    assert.match(rows, /isolate \$f \(\$f = \d\)/);
    assert.match(await report.locator('#faults').innerText(), /isolate \$f \(\$f = \d\)/);
    assert.match(await report.locator('.fault-bar').innerText(), /isolate \$f \(\$f = \d\)/);
    await report.locator('.thumb').last().click();
    assert.match(await report.locator('#moment-text').innerText(), /isolate \$f \(\$f = \d\)/);

    const replay = await open('s.html');
    const verdict = await replay.locator('.verdict').innerText();
    const events = (await replay.locator('.story li').allInnerTexts())
      .map(text => text.replaceAll('\n', ' '))
      .join('\n');
    // Each call has one event when it is sent, and one for its reply.
    const eventsMs = numbersIn(events, /^([\d.]+) s.*(?:put|get) order/gm, 1_000);
    const callsMs = numbersIn(verdict, /called .*? at ([\d.]+) s/g, 1_000);
    // A real client may connect between the two, but far sooner than the next call.
    assertWithinSteps(callsMs, eventsMs, flags.length === 0 ? 100 : 10);
    assert.match(verdict, 'a   b');
    assert.match(events, 'a   b');
  });
}

testInBrowser('a cut right-to-left value keeps its place in the sentence', async () => {
  const script = staleRead(
    'put order "سفارش شما ثبت شد و در انتظار پرداخت است"',
    'put order "سفارش شما ارسال شد و در راه است"',
  );
  const { open } = await run({ 's.chaos': script }, '--simulated', '--html', 's.html');
  for (const [file, selector] of [
    ['out/report.html', '.lead'],
    ['s.html', '.verdict'],
  ] as const) {
    const isolated = await (await open(file)).locator(`${selector} bdi`).allInnerTexts();
    assert.match(isolated[0] ?? '', /^"[^a-z"]*ثبت[^a-z"]*…"$/);
    assert.match(isolated[1] ?? '', /^"[^a-z"]*ارسال[^a-z"]*…"$/);
  }
});

testInBrowser('the index of several scripts shows UNDECIDED as such', async () => {
  const { open } = await run({ 'a.chaos': 'put a 1', 'b.chaos': 'expect linearizable' }, '--simulated');
  const page = await open('out/report.html');
  assert.equal(await page.locator('#scripts td:first-child').allInnerTexts(), ['✓', 'UNDECIDED']);
  assert.match(await page.locator('.hero').innerText(), /UNDECIDED[\s\S]*1 is undecided[\s\S]*virtual time/);
});

test.run();
