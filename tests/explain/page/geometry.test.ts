/**
 * Measures the pages of real runs in a browser: islands, labels, the first screen, the lines of clients, and the keys of a tour.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { pageOfTrace } from '../../../src/explain/trace-page/trace-page.ts';
import { hasBrowser, openBrowser } from '../../helpers/browser.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { isLong } from '../../helpers/long-form.ts';

const test = suite('geometry of the replay page');

const RAFTKV = fileURLToPath(new URL('../../../scripts/raftkv.js', import.meta.url));
const PROJECTOR = { width: 1_280, height: 720 };
const PHONE = { width: 375, height: 667 };

const PARTITIONS = [
  [3, ['0,2 | 1', '0 | 1 | 2']],
  [5, ['0,2,4 | 1,3', '0,3 | 1,4 | 2']],
  [10, ['3,5,6,7,8,9 | 0,1,2,4', '0,2,4,6 | 1,3,5 | 7,8 | 9']],
] as const;

const scriptOf = (nodes: number, partitions: readonly string[]): string => `# A leader loses its majority.
nodes ${nodes}
put city Lisbon
isolate leader
try put city Porto
${partitions.map(sides => `heal\nwait until converged\npartition ${sides}\nwait 600ms`).join('\n')}
heal
wait until converged
get city
kill leader
wait until leader
`;

/** Steps through the whole recording. Returns what overlaps or is off the screen, and all islands and calls that were drawn. */
const WALK = `(() => {
  const all = selector => [...document.querySelectorAll(selector)];
  const box = element => element.getBoundingClientRect();
  const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom - 0.5 && b.top < a.bottom - 0.5;
  const covers = (a, disc) => {
    const [x, y] = [disc.x + disc.width / 2, disc.y + disc.height / 2];
    return Math.hypot(Math.max(a.left - x, 0, x - a.right), Math.max(a.top - y, 0, y - a.bottom)) < disc.width / 2;
  };
  const [problems, islands, calls, labels] = [new Set(), new Set(), new Set(), new Set()];
  for (const _ of JSON.parse(document.getElementById('film').textContent).moments) {
    const discs = all('#ring .disc');
    const texts = all('#ring :is(.label, .below, .island text)').filter(text => text.textContent !== '');
    for (const text of texts) {
      labels.add(text.textContent);
      if (texts.some(other => other !== text && overlap(box(text), box(other)))) problems.add(text.textContent + ' covers a label');
      if (discs.some(disc => covers(box(text), box(disc)))) problems.add(text.textContent + ' covers a node');
    }
    const isWide = innerWidth > 860;
    const player = box(all(isWide ? '.time' : '.controls')[0]);
    for (const part of all(isWide ? '#ring svg, #links, #calls, #logs table, #story' : '#ring svg, #links, .words'))
      if (overlap(box(part), player)) problems.add('the player covers ' + (part.id || part.tagName));
    if (player.bottom > innerHeight + 1) problems.add('the player is off the screen');
    if (document.documentElement.scrollWidth > innerWidth) problems.add('the page is too wide');
    const nodesIn = island => discs.filter(disc => overlap(box(disc), box(island))).map(disc => disc.parentNode.dataset.node);
    islands.add(all('#ring .island rect').map(nodesIn).join(' | ') + ': ' + all('#ring .island text').map(text => text.textContent).join());
    for (const line of all('#calls li')) calls.add(line.textContent.replace(/n\\d/, 'nX'));
    document.getElementById('on').click();
  }
  return { problems: [...problems], islands: [...islands], calls: [...calls], labels: [...labels] };
})()`;

type Walked = Readonly<Record<'problems' | 'islands' | 'calls' | 'labels', readonly string[]>>;

let folder = '';
let browser: Browser;

async function open(file: string, viewport = PROJECTOR): Promise<Page> {
  const page = await browser.newPage({ viewport, reducedMotion: 'reduce' });
  page.setDefaultTimeout(HANG_MS);
  await page.goto(pathToFileURL(file).href);
  return page;
}

function pageOfScript(script: string): string {
  const [file, page] = [join(folder, 'run.chaos'), join(folder, 'run.html')];
  writeFileSync(file, script);
  execFileSync(process.execPath, [RAFTKV, 'run', file, '--simulated', '--seed', '1', '--html', page], {
    stdio: 'pipe',
  });
  return page;
}

async function openTrace(events: readonly object[]): Promise<Page> {
  const [trace, page] = [join(folder, 'trace.jsonl'), join(folder, 'trace.html')];
  const all = [{ node: 0, ev: 'start' }, { node: 0, ev: 'leader', term: 1 }, ...events];
  writeFileSync(
    trace,
    all.map((event, at) => JSON.stringify({ t: at * 1e7, node: -1, ...event })).join('\n'),
  );
  writeFileSync(page, (await pageOfTrace(trace, 'Trace', 'a test')).html);
  return open(page);
}

const EVENT = { ev: 'told', kind: 'fault', text: 'something happens' };
const tourAt = (step: number, state: string, texts: object) => ({
  ev: 'caption',
  tour: { scene: 1, title: 'Scene', step, state, outcome: '', ...texts },
});

if (!hasBrowser()) {
  test.skip('the geometry of the replay page', () => undefined);
} else {
  test.before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'raftkv-page-geometry-'));
    browser = await openBrowser();
  });
  test.after(async () => {
    await browser.close();
    rmSync(folder, { recursive: true, force: true });
  });

  for (const [nodes, partitions] of isLong ? PARTITIONS : PARTITIONS.slice(-1)) {
    test(`${nodes} nodes: each step fits the screen, with its islands and clients, and causes come first`, async () => {
      const file = pageOfScript(scriptOf(nodes, partitions));
      for (const viewport of [PROJECTOR, PHONE]) {
        const page = await open(file, viewport);
        const { problems, islands, calls, labels } = await page.evaluate<Walked>(WALK);
        assert.equal(problems, [], `${viewport.width} pixels`);
        assert.match(labels.join(), /\d of \d+ votes/);
        assert.match(islands.join('\n'), `${partitions[0]}: majority,no majority`);
        assert.match(islands.join('\n'), `${partitions[1]}: no majority,no majority,no majority`);
        assert.match(
          calls.join(),
          /Porto {2}… waiting for a majority.*Porto {2}\? outcome unknown.*get city {2}✓ "/,
        );
        assert.match(
          (await page.textContent('#story')) ?? '',
          /isolate leader.*put city Porto.*no longer leads.*outcome unknown.*kill leader.*killed/,
        );
        await page.close();
      }
    });
  }

  test('a random fault is listed before its effect, and removed nodes do not count for a majority', async () => {
    const page = await open(
      pageOfScript(
        'nodes 5\nremove 4\nremove 3\nrandom kill every 1s for 3s\nwait until converged\nisolate 0\nwait 1s\n',
      ),
    );
    assert.match((await page.textContent('#story'))?.split('killed')[0] ?? '', 'random: kill');
    await page.keyboard.press('End');
    assert.equal(await page.locator('.island text').allTextContents(), ['majority', 'no majority']);
    await page.close();
  });

  test('the step in which a follower deletes entries crosses them out, also beyond the end of the leader', async () => {
    const writes = [...'abcd'].map(name => `as ${name} start via 0 put ${name} 1\nwait 20ms\n`).join('');
    const page = await open(
      pageOfScript(
        `nodes 3\ntransfer 0\nwait until converged\nisolate 0\n${writes}wait until leader is not 0\nwait 8s\nheal\nwait until converged\n`,
      ),
    );
    const step = page.getByRole('button', { name: /n0 deletes entries/ });
    const [, first, last] = /entries (\d+)–(\d+)/.exec((await step.textContent()) ?? '') ?? [];
    await step.click();
    const crossed = page.locator('#logs tbody tr').first().getByText('✕');
    assert.is(await crossed.count(), Number(last) - Number(first) + 1);
    assert.is(await crossed.first().getAttribute('title'), `entry ${first} is deleted`);
    await page.click('#on');
    assert.is(await page.locator('#logs').getByText('✕').count(), 0);
    await page.close();
  });

  test('a tour goes from text to text, and shows each result below its explanation', async () => {
    const page = await openTrace([
      tourAt(1, 'reading', { caption: 'First.' }),
      EVENT,
      EVENT,
      tourAt(1, 'seen', { caption: 'First.', result: 'One.' }),
      tourAt(2, 'reading', { caption: 'Second.' }),
      EVENT,
      // As 0.12.0 wrote a result.
      tourAt(2, 'seen', { caption: 'Two.' }),
    ]);
    const shown = async () => (await page.locator('#caption, #result').allTextContents()).join('|');
    const seen = [await shown()];
    for (const key of ['Enter', 'ArrowRight', 'PageDown', 'PageUp', 'ArrowLeft', 'PageUp']) {
      await page.keyboard.press(key);
      seen.push(await shown());
    }
    assert.equal(seen, [
      'First.|',
      'First.|One.',
      'Second.|',
      'Second.|Two.',
      'Second.|',
      'First.|One.',
      'First.|',
    ]);
    const listed = async () => (await page.locator('#story li:visible').allTextContents()).join();
    assert.match(await listed(), /First\.$/, 'the list gives no answer away');
    await page.emulateMedia({ reducedMotion: 'no-preference' });
    await page.selectOption('#speed', '16');
    await page.click('#on');
    await page.locator('#play:not(.playing)').waitFor();
    assert.is(await shown(), 'First.|One.');
    assert.match(await listed(), /First\..*something happens.*One\.$/);
    await page.close();
  });

  test('a lesson goes from caption to caption, draws compaction, and its address finds each step', async () => {
    const script =
      'nodes 3\nconfig snapshot_entries 10\nkill follower\nsay "One."\nrepeat 20\nincr a\nend\nwait 200ms\nlet at = commit\nexpect leader\nsay "Two."\nsay "Three."\n';
    const file = pageOfScript(script);
    const page = await open(file, PHONE);
    const packed = page.locator('#logs .packed');
    assert.equal([await page.textContent('#caption'), await packed.count()], ['One.', 0]);
    await page.click('#on');
    assert.is(await page.textContent('#caption'), 'Two.');
    assert.ok((await packed.count()) > 0);
    assert.not.match((await page.textContent('#story')) ?? '', /let at|expect leader/);
    await page.reload();
    assert.is(await page.textContent('#caption'), 'Two.');
    await page.close();
  });

  test('a repeated run follows the first one, and the keys of the list go on from the current step', async () => {
    const [script, trace, html] = [
      join(folder, 'twice.chaos'),
      join(folder, 'twice.jsonl'),
      join(folder, 'twice.html'),
    ];
    writeFileSync(script, 'nodes 3\nfilter 0 1 PreVote\ntransfer follower\nexpect leader\n');
    for (const seed of ['1', '2'])
      execFileSync(process.execPath, [
        RAFTKV,
        'run',
        script,
        '--simulated',
        '--seed',
        seed,
        '--trace',
        trace,
      ]);
    writeFileSync(html, (await pageOfTrace(trace, 'Twice', 'a test')).html);
    const page = await open(html);
    const run = 'leads in term 1.*filter 0 1 PreVote.*transfer follower.*leads in term 2';
    assert.match((await page.textContent('#story')) ?? '', new RegExp(`${run}.*Another run begins.*${run}`));
    await page.locator('#story button', { hasText: 'expect leader' }).first().click();
    assert.is(await page.textContent('#now'), 'expect leader');
    const current = `[...document.querySelectorAll('#story button')].findIndex(one => one.ariaCurrent)`;
    for (let presses = 0; presses < 5; presses++) await page.keyboard.press('ArrowRight');
    const before = await page.evaluate<number>(current);
    await page.keyboard.press('ArrowDown');
    assert.ok((await page.evaluate<number>(current)) > before);
    await page.close();
  });

  test('captions and long replies leave room for the logs of ten nodes', async () => {
    const script = `# Ten nodes.\nnodes 10\nsay "Read."\nput doc ${'x'.repeat(300)}\nget doc\nget doc\nput a 1\n`;
    const page = await open(pageOfScript(script));
    await page.keyboard.press('End');
    assert.is(await page.evaluate('logs.scrollHeight - logs.clientHeight'), 0);
    await page.close();
  });

  test('a long list says that it ends, and Tab still reaches Play soon', async () => {
    const page = await openTrace(Array<object>(3_100).fill(EVENT));
    assert.match((await page.textContent('#unlisted')) ?? '', 'after 3,000 of 3,102 events');
    const browserTools = await page.context().newCDPSession(page);
    await browserTools.send('Performance.enable');
    for (let presses = 0; presses < 6; presses++) await page.keyboard.press('Tab');
    // One layout for each line that Tab passes would freeze the page.
    const { metrics } = await browserTools.send('Performance.getMetrics');
    const layouts = metrics.find(({ name }) => name === 'LayoutCount')?.value ?? Number.NaN;
    assert.ok(layouts < 100, `${layouts} layouts`);
    assert.is(await page.evaluate('document.activeElement.id'), 'play');
    await page.close();
  });
}

test.run();
