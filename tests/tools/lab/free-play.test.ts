/** Tests in a browser that free play gives true verdicts and hints, and loses no work. */

import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { leftToRight } from '../../harness/report/page-probes.ts';
import { skipFile } from '../../helpers/skip-file.ts';
import { atRest, hasLabBrowser, LabBrowser, secondsOf, textOf, until } from './page.ts';

const test = suite('free play in the lab');
let browser: LabBrowser;

test.before(async () => {
  browser = await LabBrowser.open();
});
test.after(() => browser.close());

const SCRIPT = '[aria-label="Your own script"]';
const PROGRAM = 'dialog.editor textarea';

const shows = (page: Page, id: string, pattern: RegExp): Promise<void> =>
  until(page, `${pattern}.test(document.getElementById('${id}').textContent)`);

async function type(page: Page, ...lines: readonly string[]): Promise<void> {
  for (const line of lines) {
    await page.fill('#line', line);
    await page.press('#line', 'Enter');
  }
}

async function press(page: Page, selector: string): Promise<void> {
  await page.click(selector);
  await atRest(page);
}

/** Moves the paused run by a virtual time. */
async function pass(page: Page, ms: number): Promise<void> {
  await atRest(page);
  await page.evaluate(`{
    const slider = document.getElementById('slider');
    slider.value = slider.max = lab.moment().atMs + ${ms};
    slider.dispatchEvent(new Event('input'));
  }`);
  await atRest(page);
}

/** Opens the lab, and pauses it at its first second, when it has a leader. So every run of a test has the same events. */
async function paused(): Promise<{ readonly page: Page; readonly leader: string }> {
  const page = await browser.page();
  await shows(page, 'state', /leads/);
  await press(page, '#play');
  await pass(page, 1_000 - (await page.evaluate<number>('lab.moment().atMs')));
  return { page, leader: /n(\d)/.exec(await textOf(page, 'state'))?.[1] ?? '' };
}

async function playScript(page: Page, text: string): Promise<void> {
  await page.click('#scenes');
  await page.fill(SCRIPT, text);
  await page.click('text=Play this script');
}

/** Returns whether the whole element is in the window, and nothing covers it. */
const isInView = (page: Page, selector: string): Promise<boolean> =>
  page.evaluate(`{
    const element = document.querySelector(${JSON.stringify(selector)});
    const { left, width, top, bottom } = element.getBoundingClientRect();
    [top + 2, bottom - 2].every(y => [0.2, 0.5].every(x => element.contains(document.elementFromPoint(left + x * width, y))));
  }`);

test('a node that is killed twice breaks no rule, also after going back and in a link, which have all replies', async () => {
  const { page, leader } = await paused();
  for (const line of ['put a 1', `kill ${leader}`, `revive ${leader}`, `kill ${leader}`, 'get a', 'status']) {
    await type(page, line);
    await pass(page, 1_200);
  }
  await press(page, '#back-message');
  await page.click('#share');
  const reader = await browser.page(new URL(await page.inputValue('dialog.share textarea')).hash);
  await shows(reader, 'story', /status → leader/);
  await atRest(reader);
  for (const tab of [page, reader]) {
    assert.match(await textOf(tab, 'verdict'), '✓');
    assert.is(await textOf(tab, 'notice'), '');
    assert.match(await textOf(tab, 'story'), /status → leader.*get a → "1".*put a 1 → OK/s);
  }
  assert.is(await textOf(reader, 'trace'), await textOf(page, 'trace'));
  await Promise.all([page.close(), reader.close()]);
});

test('a script waits for the first leader, obeys its config, and begins with no node down', async () => {
  const page = await browser.page();
  const lines = 'let t = term\nisolate follower\nwait 1s\nexpect term > $t';
  for (const [script, verdict] of [
    [`nodes 3\nconfig pre_vote no\n${lines}`, /^The script holds/],
    [`nodes 3\n${lines}`, /^The script failed/],
    ['nodes 3\nworkload register\nwait 300ms\nexpect linearizable', /^The script holds/],
  ] as const) {
    await playScript(page, script);
    await page.waitForSelector('dialog.scenes', { state: 'hidden' });
    await page.press('#speed', 'End');
    assert.match((await page.textContent('#stop h2')) ?? '', verdict);
  }
  assert.is(await page.inputValue('#size'), '3');
  const redPixels = `{
    const canvas = document.querySelector('#lanes canvas');
    const copy = new OffscreenCanvas(canvas.width, canvas.height).getContext('2d');
    copy.drawImage(canvas, 0, 0);
    const { data } = copy.getImageData(0, 0, canvas.width, canvas.height);
    data.filter((red, at) => at % 4 === 0 && red > 200 && data[at + 1] < 100 && data[at + 3] > 200).length;
  }`;
  assert.is(await page.evaluate(redPixels), 0);
  await playScript(page, 'kill leader\nexpect leader within 5s');
  await shows(page, 'state', /of 5 up/);
  await shows(page, 'stop', /holds/);
  assert.ok((await page.evaluate<number>(redPixels)) > 0, 'a killed node is red');
  await page.click('#scenes');
  await page.click('[data-script="slow-election"]');
  await page.waitForSelector('dialog.scenes', { state: 'hidden' });
  await page.press('#speed', 'End');
  assert.match((await page.textContent('#stop h2')) ?? '', /^The script holds: 3/);
  await page.close();
});

test('a script survives a mistake, Esc and a reload, and the cluster goes on', async () => {
  const page = await browser.page();
  for (const [script, mistake] of [
    ['config snapshot_entrys 20\nput a 1', /snapshot_entrys/],
    ['nodes 5\nput a 1\nkil leader', /line 3/],
  ] as const) {
    await playScript(page, script);
    await until(page, `${mistake}.test(document.querySelector('.mistakes').textContent)`);
    await page.keyboard.press('Escape');
  }
  await until(page, `lab.moment().atMs > ${1_000 * (await secondsOf(page)) + 50}`);
  await page.reload();
  await page.click('#scenes');
  assert.is(await page.inputValue(SCRIPT), 'nodes 5\nput a 1\nkil leader');
  await page.close();
});

test('two tabs keep both programs, “Start over” can be undone, and Tab indents a block', async () => {
  const [first, second] = await browser.twoTabs('#editor');
  await first.fill(PROGRAM, '// first');
  await until(second, `document.querySelector('${PROGRAM}').value === '// first'`);
  await second.fill(PROGRAM, '// second');
  await second.selectOption('dialog.editor select', { index: 1 });
  assert.is(await second.inputValue(PROGRAM), '// first', 'the first tab may never return');
  await second.fill(PROGRAM, '// second\n// line');
  await first.reload();
  assert.is(await first.inputValue(PROGRAM), '// first');
  await first.fill(PROGRAM, '// first again');
  assert.is(await second.inputValue(PROGRAM), '// second\n// line');
  await second.close();
  await first.selectOption('dialog.editor select', { index: 1 });
  assert.is(await first.inputValue(PROGRAM), '// second\n// line');

  await first.click('button:text-is("Start over")');
  assert.match(await first.inputValue(PROGRAM), 'createInterface');
  await first.click('button:has-text("Undo")');
  await first.press(PROGRAM, 'Control+a');
  await first.press(PROGRAM, 'Tab');
  assert.is(await first.inputValue(PROGRAM), '  // second\n  // line');
  await first.context().close();
});

test('after Kill, a command goes to a living node unless it names one, and the keys of the card work', async () => {
  const { page, leader } = await paused();
  await page.click(`[data-node="${leader}"]`);
  await press(page, '#inspector button:text-is("Kill")');
  await shows(page, 'inspector', /Choose “Start” to restart/);
  assert.is(await page.evaluate('document.activeElement.textContent'), 'Start');
  await type(page, 'GET price');
  await pass(page, 3_000);
  assert.match(await textOf(page, 'reply'), /^GET price → .*nil/);
  await type(page, `n${leader}> GET price`);
  await shows(page, 'reply', /is down/);
  await page.focus('#ring');
  await page.keyboard.press('r');
  await pass(page, 300);
  await page.keyboard.press('p');
  await shows(page, 'inspector', /Choose “Go on” to resume/);
  await page.keyboard.press('p');
  await shows(page, 'inspector', /· follower/);
  await type(page, 'kill all', 'GET price');
  await shows(page, 'reply', /no node is running/);
  await page.close();
});

test('a write of the minority that is sent again says that its first entry was deleted', async () => {
  const { page, leader } = await paused();
  await type(page, `isolate ${leader}`, `n${leader}> SET price 9`);
  await press(page, '#next-election');
  await pass(page, 100);
  await type(page, 'heal');
  await pass(page, 1_000);
  const story = await textOf(page, 'story');
  assert.match(story, 'SET price 9 → OK');
  assert.match(story, /sent SET price 9 again.* \d+ of term 1, was deleted.* entry \d+ of term [2-9]/);
  await page.close();
});

test('joined emoji and Persian text are readable in replies and logs', async () => {
  const { page } = await paused();
  for (const value of ['👩\u200d👧', 'می\u200cرود']) {
    await type(page, `SET a ${value}`, 'GET a');
    await pass(page, 300);
    assert.is(await textOf(page, 'reply'), `GET a → "${value}"`);
    assert.match(await page.innerHTML('#logs'), value);
  }
  await page.close();
});

test('commands that need a hash or random bytes work in a browser', async () => {
  const { page } = await paused();
  await type(page, 'CLUSTER MYID', 'ACL GENPASS');
  await pass(page, 300);
  assert.match(await textOf(page, 'story'), /CLUSTER MYID → "[\da-f]{40}"/);
  assert.match(await textOf(page, 'story'), /ACL GENPASS → "[\da-f]{64}"/);
  assert.not.match(await textOf(page, 'verdict'), 'bug');
  await page.close();
});

test('a key and its value are whole where they fit, and long ones do not reach the text of the next node', async () => {
  const { page } = await paused();
  const boxesOf = async (hasText: RegExp) =>
    Promise.all((await page.locator('#ring .below', { hasText }).all()).map(text => text.boundingBox()));
  await type(page, 'SET city Lisbon');
  await pass(page, 500);
  const values = await boxesOf(/^Lisbon$/);
  const isKeyFirst = (await boxesOf(/^city =$/)).map((key, node) => Number(key?.y) < Number(values[node]?.y));
  assert.equal(isKeyFirst, Array<boolean>(5).fill(true));
  await type(page, 'SET shopping-basket twelve-apples');
  await pass(page, 500);
  const boxes = await boxesOf(/^(?:shop|twelve)/);
  assert.is(boxes.length, 10);
  // Each node has two lines.
  for (const [at, one] of boxes.entries())
    for (const other of boxes.toSpliced(at - (at % 2), 2))
      if (one && other && one.x < other.x && Math.abs(one.y - other.y) < one.height)
        assert.ok(one.x + one.width < other.x);
  await page.close();
});

test('on a short phone, Kill, the reply and every caption of a scene are in view', async () => {
  const { page, leader } = await paused();
  for (const [width, height] of [
    [360, 560],
    [390, 664],
  ] as const) {
    await page.setViewportSize({ width, height });
    await page.click(`[data-node="${leader}"]`);
    await type(page, 'GET price');
    await pass(page, 500);
    for (const selector of ['#inspector .bad', '#reply']) assert.ok(await isInView(page, selector), selector);
    await page.click('#inspector .close');
  }
  await page.evaluate(`location.hash = 'scene=old-term'`);
  await page.waitForSelector('#scene button');
  await page.press('#speed', 'End');
  for (;;) {
    await atRest(page);
    const caption = await textOf(page, 'scene');
    for (const selector of ['#scene p', '#scene p:last-of-type', '#scene button'])
      assert.ok(await isInView(page, selector), `${selector} of ${caption}`);
    if (caption.includes('Next scene')) break;
    await page.click('#scene button');
  }
  await page.close();
});

test('Back returns to the same place in the essay and to the same run, and a reload offers that run', async () => {
  const { page } = await paused();
  await type(page, 'kill leader');
  await pass(page, 1_000);
  const trace = await textOf(page, 'trace');
  const isSameRun = async (): Promise<void> => {
    await until(page, `document.getElementById('trace').textContent === ${JSON.stringify(trace)}`);
    await atRest(page);
    assert.ok(await page.isVisible('#ring'));
  };
  await page.click('#to-essay');
  await page.goBack();
  await isSameRun();

  await page.goForward();
  const link = page.locator('[data-chapter="commit-old-term"] .to-lab');
  await page.locator('[data-chapter="commit-old-term"] .figure').scrollIntoViewIfNeeded();
  await page.waitForSelector('[data-chapter="commit-old-term"] .ready');
  await link.scrollIntoViewIfNeeded();
  const top = await page.evaluate<number>('scrollY');
  assert.ok(top > 3_000);
  await link.click();
  await page.waitForSelector('#lesson h2');
  await page.goBack();
  await until(page, `Math.abs(scrollY - ${top}) < 2`);
  await page.goBack();
  await isSameRun();

  for (const leave of [() => page.selectOption('#size', '3'), () => page.goto('about:blank')]) {
    await leave();
    await page.goBack();
    await isSameRun();
  }
  await page.reload();
  await page.waitForSelector('text=Return to your run');
  await page.reload();
  await page.click('text=Return to your run');
  await isSameRun();
  await page.close();
});

test('an exercise counts no move at a missing node, and Undo takes back one move and stays paused', async () => {
  const page = await browser.page('#exercise=two-leaders');
  await shows(page, 'exercise', /0 of 2 moves/);
  await press(page, '#play');
  await type(page, 'kill 7', 'kill 1', 'kill 2');
  await shows(page, 'exercise', /2 of 2 moves.*kill 1 · kill 2/);
  await press(page, '#exercise button:text-is("Undo")');
  assert.match(await textOf(page, 'exercise'), '1 of 2 moves');
  await page.close();
});

test('after “Heal everything”, the checker still stops time at a stale read', async () => {
  const page = await browser.page('#rule=commit-without-quorum&lab=358');
  await atRest(page);
  await page.click('text=Heal everything');
  await type(page, 'GET price');
  await shows(page, 'stop', /cannot all be true/);
  assert.is(await textOf(page, 'verdict'), 'not linearizable');
  await page.close();
});

test('the page names each read that it does not judge, and the reason', async () => {
  const { page } = await paused();
  for (const line of ['SET price 5', 'n0> READONLY', 'n0> GET price', 'clients delay 1ms', 'n1> GET price']) {
    await type(page, line);
    await pass(page, 100);
  }
  assert.is(await textOf(page, 'verdict'), '✓ except 2 reads (not judged)');
  assert.match(
    await textOf(page, 'story'),
    /not judge this GET\. After a fault of clients.*not judge this GET\. .*READONLY/,
  );
  await page.close();
});

test('the header agrees with the card of a script, and says that a scene is not judged', async () => {
  const page = await browser.page('#scene=stale-read');
  await shows(page, 'verdict', /scenes are not judged/);
  for (const [script, card, header] of [
    ['isolate follower\nworkload register stale\nwait 1s\nexpect linearizable', /failed/, 'not linearizable'],
    ['put a 1\nexpect value of a is 1', /holds/, 'the script holds'],
  ] as const) {
    await playScript(page, `nodes 3\n${script}`);
    await page.waitForSelector('dialog.scenes', { state: 'hidden' });
    await page.press('#speed', 'End');
    await shows(page, 'stop', card);
    assert.is(await textOf(page, 'verdict'), header);
  }
  await page.close();
});

test('a link with a long command opens, and words that run from right to left keep their order', async () => {
  const { page } = await paused();
  for (const line of [`SET big ${'x'.repeat(2_100)}`, 'SET نام 123']) {
    await type(page, line);
    await pass(page, 100);
  }
  await page.click('#share');
  const reader = await browser.page(new URL(await page.inputValue('dialog.share textarea')).hash);
  await shows(reader, 'story', /123 → OK/);
  await atRest(reader);
  assert.equal(
    [await textOf(reader, 'notice'), await textOf(reader, 'trace')],
    ['', await textOf(page, 'trace')],
  );
  const words = ['SET', 'نام', '123', 'OK'];
  await reader.evaluate(`document.querySelector('#story .answer').id = 'newest'`);
  assert.equal(await reader.evaluate(leftToRight('#newest', words)), words);
  await Promise.all([page.close(), reader.close()]);
});

test('shortcuts work after Esc and on a slider, and the list of events is one stop for Tab', async () => {
  const { page } = await paused();
  const acts = (count: number) => until(page, `lab.moment().acts.length === ${count}`);
  await page.press('#line', 'Escape');
  await page.keyboard.press('H');
  await acts(1);
  await page.press('#slider', 'H');
  await acts(2);
  await atRest(page);
  const place = `[...document.querySelectorAll('#story button')].indexOf(document.activeElement)`;
  await page.focus('#line');
  const places: number[] = [];
  for (const key of ['Shift+Tab', 'ArrowDown', 'ArrowDown', 'ArrowUp', 'Shift+Tab']) {
    await page.keyboard.press(key);
    places.push(await page.evaluate<number>(place));
  }
  assert.equal(places, [0, 1, 2, 1, -1]);
  await page.close();
});

test('a corrected script loses its old error, and a reload keeps the editor open', async () => {
  const page = await browser.page();
  await playScript(page, 'kil 3');
  await page.waitForSelector('.mistakes:not(:empty)');
  await page.fill(SCRIPT, 'kill 3');
  assert.is(await page.textContent('.mistakes'), '');
  await page.keyboard.press('Escape');
  await page.click('#editor');
  await page.reload();
  await page.waitForSelector(PROGRAM);
  await page.click('dialog.editor .close');
  await until(page, `location.hash === ''`);
  await page.close();
});

/** Returns the nodes and the texts of nodes that the box of a client covers, and the roles that leave their column. */
const COVERED = `(() => {
  const all = selector => [...document.querySelectorAll(selector)];
  const box = element => element.getBoundingClientRect();
  const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  const covers = (a, { x, y, width }) =>
    Math.hypot(Math.max(a.left - x - width / 2, 0, x + width / 2 - a.right), Math.max(a.top - y - width / 2, 0, y + width / 2 - a.bottom)) < width / 2;
  const boxes = all('#ring .client:has(.who) rect').map(box);
  return [
    ...all('#ring .below').filter(text => text.textContent !== '' && boxes.some(one => overlap(one, box(text)))),
    ...all('#ring .disc').filter(disc => boxes.some(one => covers(one, box(disc)))).map(disc => disc.parentNode),
    ...all('#logs td.role').filter(cell => cell.scrollWidth > cell.clientWidth),
  ].map(({ textContent }) => textContent);
})()`;

for (const nodes of [5, 10]) {
  test(`with ${nodes} nodes, no client covers a node or its votes, and each role fits its column`, async () => {
    const page = await browser.page();
    await playScript(
      page,
      `nodes ${nodes}\nput price 5\nfilter * * PreVote\nkill leader\nrevive all\nwait 1s`,
    );
    await page.waitForSelector('dialog.scenes', { state: 'hidden' });
    await page.press('#speed', 'End');
    await shows(page, 'stop', /holds/);
    for (let node = 0; node < nodes; node++) {
      await type(page, `n${node}> GET price`);
      await pass(page, 1);
      assert.equal(await page.evaluate(COVERED), [], `after the call to n${node}`);
    }
    assert.match(await textOf(page, 'ring'), `1 of ${nodes} pre-votes`);
    assert.match(await textOf(page, 'logs'), 'pre-candidate');
    assert.ok((await page.locator('#ring .client .who').count()) >= 5);
    await page.close();
  });
}

test('on a phone, an exercise with a selected node shows all logs and all buttons', async () => {
  const page = await browser.page('#exercise=figure-8');
  await page.click('#ring [data-node="1"]');
  await page.waitForSelector('#inspector .buttons');
  for (const [width, height] of [
    [390, 720],
    [360, 640],
    [320, 640],
  ] as const) {
    await page.setViewportSize({ width, height });
    assert.ok(await isInView(page, '#logs tbody tr:last-child'), `${width} pixels`);
    const hidden = `[...document.querySelectorAll('header button, #inspector .buttons button, .controls button')].filter(button => {
      const { x, y, width, height } = button.getBoundingClientRect();
      return width > 0 && (x + width > innerWidth || !button.contains(document.elementFromPoint(x + width / 2, y + height / 2)));
    }).map(button => button.textContent || button.id)`;
    assert.equal(await page.evaluate(hidden), [], `${width} pixels`);
    for (const button of await page.locator('header button').all())
      assert.ok(Number((await button.boundingBox())?.height) >= 44, 'a finger needs 44 pixels');
  }
  await page.close();
});

test('the script of Share revives the node that was killed, leaves refused lines out, and keeps accents', async () => {
  const { page, leader } = await paused();
  for (const line of ['SET name José', 'GET name', 'kil 3']) {
    await type(page, line);
    await pass(page, 200);
  }
  await type(page, 'kill leader', 'kill leader');
  await shows(page, 'reply', /there is no leader/);
  await shows(page, 'state', /4 of 5 up/);
  await page.click('text=Heal everything');
  await shows(page, 'state', /5 of 5 up/);
  await page.click('#share');
  const script = await page.locator('dialog.share textarea').nth(2).inputValue();
  const [killed, revived] = [/\bkill (\S+)/, /\brevive (\S+)/].map(command => command.exec(script)?.[1]);
  const chosen = killed === 'leader' ? /^transfer (\d)$/m.exec(script)?.[1] : killed;
  assert.equal([chosen, revived], [leader, leader], script);
  assert.is(script.match(/\bkil/g)?.length, 1, script);
  assert.match(script, /^expect reply is José$/m);
  await page.close();
});

test('a write at a deposed leader gets its fate, and the node answers the next call', async () => {
  const page = await browser.page('#rule=read-without-quorum&lab=150');
  for (const line of [
    'isolate 0',
    'n0> SET price 9',
    'timeout 1',
    'n1> SET price 10',
    'heal',
    'n0> GET price',
  ]) {
    await atRest(page);
    await type(page, line);
    await pass(page, 300);
  }
  assert.match(await textOf(page, 'story'), /SET price 9 → .*new leader does not have this write/);
  assert.is(await textOf(page, 'reply'), 'n0> GET price → "10"');
  await page.close();
});

test('a run without timers says so, and a run of the essay describes no pre-vote', async () => {
  const page = await browser.page('#rule=read-without-quorum&lab=150');
  await atRest(page);
  assert.match(await page.innerText('#lesson'), 'Timers are off');
  await page.click('text=Kill the leader');
  await shows(page, 'state', /no leader, timers off/);
  await page.click('#ring [data-node="1"]');
  await shows(page, 'inspector', /Timers are off\. When you choose “Time out”, it becomes a candidate/);
  assert.not.match(await textOf(page, 'inspector'), /timer of|ignore candidates|127\.0/);
  await page.evaluate(`location.hash = 'chapter=election&lab=1'`);
  await shows(page, 'state', /^(?!.*timers).*3 of 3/);
  assert.not.match(await page.innerText('#lesson'), 'Timers are off');
  await page.click('#ring [data-node="1"]');
  await shows(page, 'inspector', /timer of \d{3} ms runs out[^.]*, it becomes a candidate/);
  await page.close();
});

test('the built-in clients leave x and y alone, and the checker names the real reason for a skipped key', async () => {
  const { page } = await paused();
  await type(page, 'SET x hello', 'SET y world', 'SET city 東京', 'SET n 1234567890123456');
  await pass(page, 5_000);
  await type(page, 'MGET x y');
  await pass(page, 300);
  const story = await textOf(page, 'story');
  assert.match(story, /MGET x y → 1\) "hello"\s+2\) "world"/);
  assert.match(story, /judges city: [^.]*\. [^.]*ASCII/);
  assert.match(story, /judges n: [^.]*\. [^.]*14 digits/);
  await playScript(page, 'upload links.txt');
  await page.waitForSelector('dialog.scenes', { state: 'hidden' });
  await page.press('#speed', 'End');
  await shows(page, 'stop', /undecided.*The lab cannot run this line/s);
  assert.not.match(await textOf(page, 'stop'), '--simulated');
  await page.close();
});

test('the menu has each rule under the name that the manual gives it', async () => {
  const page = await browser.page();
  await page.click('#rules');
  const manual = readFileSync(new URL('../../../docs/learn/lab.md', import.meta.url), 'utf8');
  const rules = [...manual.matchAll(/^- `#rule=(.*)`: (.*)\.$/gm)];
  assert.is(rules.length, 15);
  for (const [, rule, name] of rules) assert.is(await page.textContent(`[data-rule="${rule}"] b`), name);
  await page.close();
});

test('the page has made no request, and has reported no error', () => assert.equal(browser.noises, []));

if (hasLabBrowser()) test.run();
else skipFile('free play in the lab');
