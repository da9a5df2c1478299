/**
 * Measures the page of the lab in a browser: the time from opening the file to the first picture of the cluster, and the pictures per second
 * while clients read and write.
 *
 * @module
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { firstPictureMs, hasLabBrowser, LabBrowser, until } from '../../tests/tools/lab/page.ts';
import type { BenchFlags } from '../flags.ts';
import { keepResult, say } from '../results.ts';
import { spreadOf } from '../statistics/spread.ts';

const MAX_TO_PICTURE_MS = 1_000;
/** Browsers draw at most 60 pictures a second. A few may be late. */
const MIN_RATES: ReadonlyMap<number, number> = new Map([
  [5, 57],
  [10, 30],
]);

const picturesOf = (page: Page): Promise<number> => page.evaluate<number>('lab.pictures()');

async function rateOf(page: Page, nodes: number, durationMs: number): Promise<number> {
  await page.selectOption('#size', String(nodes));
  await until(page, `/^★.*of ${nodes} up/.test(document.getElementById('state').textContent)`);
  const [before, begunMs] = [await picturesOf(page), performance.now()];
  await delay(durationMs);
  return (1_000 * ((await picturesOf(page)) - before)) / (performance.now() - begunMs);
}

export async function benchLab(flags: BenchFlags): Promise<void> {
  if (!hasLabBrowser()) {
    say('no browser: the page of the lab is not measured');
    return;
  }
  const firstMs: number[] = [];
  const rates = new Map([...MIN_RATES.keys()].map(nodes => [nodes, [] as number[]]));
  const browser = await LabBrowser.open();
  try {
    for (let round = 1; round <= flags.rounds; round++) {
      const page = await browser.page();
      firstMs.push(await firstPictureMs(page));
      for (const [nodes, measured] of rates) measured.push(await rateOf(page, nodes, flags.durationMs));
      await page.close();
      const shown = [...rates].map(
        ([nodes, all]) => `${Math.round(all.at(-1) ?? 0)} a second with ${nodes} nodes`,
      );
      say(`round ${round}: first picture ${Math.round(firstMs.at(-1) ?? 0)} ms, ${shown.join(', ')}`);
    }
  } finally {
    await browser.close();
  }
  report(firstMs, rates, flags);
}

function report(
  firstMs: readonly number[],
  rates: ReadonlyMap<number, readonly number[]>,
  flags: BenchFlags,
): void {
  const first = spreadOf(firstMs).median;
  const medians = [...rates].map(([nodes, all]) => ({ nodes, rate: spreadOf(all).median }));
  const lines = [
    '| page of the lab | measured | wanted |',
    '|---|---|---|',
    `| first picture | ${Math.round(first)} ms | ≤ ${MAX_TO_PICTURE_MS} ms |`,
    ...medians.map(
      ({ nodes, rate }) =>
        `| pictures a second, ${nodes} nodes | ${rate.toFixed(0)} | ≥ ${MIN_RATES.get(nodes)} |`,
    ),
  ];
  const result = { firstMs, rates: Object.fromEntries(rates) };
  process.stdout.write(flags.json ? `${JSON.stringify(result)}\n` : `${lines.join('\n')}\n`);
  say(`kept in ${keepResult('lab', result)}`);
  const isSlow = medians.some(({ nodes, rate }) => rate < (MIN_RATES.get(nodes) ?? 0));
  flags.targets.check('time to the first frame', first <= MAX_TO_PICTURE_MS);
  flags.targets.check('frames per second', !isSlow);
}
