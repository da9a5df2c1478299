/**
 * Tests the editor of the lab: a program is written in the page, judged there, downloaded, and judged the same way on the bench.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { CHALLENGES } from '../../../tools/challenge/challenge/challenges.ts';
import { TASKS } from '../../../tools/lab/editor/tasks.ts';
import { inLongForm } from '../../helpers/long-form.ts';
import { RAFTKV } from '../../helpers/serve.ts';
import { skipFile } from '../../helpers/skip-file.ts';
import { hasLabBrowser, LabBrowser, until } from './page.ts';

const test = suite('editor of the lab');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-editor-'));
let browser: LabBrowser;
let page: Page;

test.before(async () => {
  browser = await LabBrowser.open();
  page = await browser.page('#editor');
});
test.after(async () => {
  await browser.close();
  rmSync(folder, { recursive: true });
});

const VERDICT = 'dialog.editor .verdict';
const FIELD = 'dialog.editor textarea';

/** Runs the program that the editor currently contains. Returns the verdict. */
async function verdict(): Promise<string> {
  await page.click('#run-program');
  await until(page, `!document.querySelector('${VERDICT}').className.includes('runs')`);
  return (await page.textContent(VERDICT)) ?? '';
}

async function choose(task: string): Promise<string> {
  await page.click(`[data-task="${task}"]`);
  return page.inputValue(FIELD);
}

/** Replaces a part of the program. Fails if the program does not contain it. */
async function change(part: string, other: string): Promise<void> {
  const text = await page.inputValue(FIELD);
  assert.ok(text.includes(part), `no ${part} in ${text}`);
  await page.fill(
    FIELD,
    text.replace(part, () => other),
  );
}

async function saved(): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent('download'), page.click('#download-program')]);
  const path = join(folder, download.suggestedFilename());
  await download.saveAs(path);
  return path;
}

/** Judges a file on the bench with the command that the page shows. */
async function onBench(path: string, ...options: readonly string[]): Promise<string> {
  const command = (await page.textContent('dialog.editor p > code')) ?? '';
  const [, challenge = '', name] = /^raftkv challenge (\w+) --node \.\/(\S+)$/.exec(command) ?? [];
  assert.is(join(folder, name ?? ''), path);
  const words = ['challenge', challenge, '--node', path, '--time-limit', '4', ...options];
  const { stdout, stderr } = spawnSync('node', [RAFTKV, ...words], { encoding: 'utf8' });
  return `${stdout}${stderr}`;
}

test('the first texts run and have a mistake, which the judge names', async () => {
  for (const [task, reason] of [
    ['echo', /^".*" came back as ".*" \(changed/],
    ['unique-ids', /^Id \d+ was given by n\d and n\d \(given-twice/],
    ['broadcast', /still lacks \d+ after all faults have ended \(not-converged/],
    ['g-counter', /^n\d returned \d+ at the end; expected \d+ \(wrong-sum/],
  ] as const) {
    await choose(task);
    assert.match(await verdict(), reason, task);
  }
});

inLongForm(test)('a broadcast is mended step by step, and passes on the bench unchanged', async () => {
  await choose('broadcast');
  await change('messages.add(message);', `learn(message);`);
  await change(
    '// The reply to each type',
    `function learn(message) {
  if (messages.has(message)) return;
  messages.add(message);
  for (const other of neighbours) send(other, { type: 'spread', message });
}

// The reply to each type`,
  );
  await change('  read() {', '  spread({ message }) {\n    learn(message);\n  },\n  read() {');
  assert.match(await verdict(), /still lacks/, 'the task begins with a partition');
  await page.click('text=Heal all');
  assert.match(await verdict(), /^Not tested yet/);

  // A message that was sent while a link was cut never arrives.
  await page.click('text=Cut the cluster in two');
  assert.match(await verdict(), /still lacks \d+ after all faults have ended \(not-converged/);
  await change(
    '// The reply to each type',
    `setInterval(() => {
  for (const other of neighbours) send(other, { type: 'all', list: [...messages] });
}, 500);

// The reply to each type`,
  );
  await change(
    '  read() {',
    '  all({ list }) {\n    for (const one of list) messages.add(one);\n  },\n  read() {',
  );
  assert.match(await verdict(), /^PASS/);
  await page.click('text=Heal all');

  const path = await saved();
  assert.is(readFileSync(path, 'utf8'), await page.inputValue(FIELD));
  assert.match(await onBench(path), /^PASS$/m);
});

test('a counter that forwards each delta once fails, and passes no run without a partition', async () => {
  await choose('g-counter');
  await change(
    'sum += delta;',
    "sum += delta;\n    for (const other of nodes) if (other !== me) send(other, { type: 'more', delta });",
  );
  await change('  read() {', '  more({ delta }) {\n    sum += delta;\n  },\n  read() {');
  assert.not.match(await verdict(), /^PASS|^Not tested/);
  await page.click('text=Heal all');
  assert.match(await verdict(), /^Not tested yet: challenge 4 has a partition/);
});

test('a broadcast that sends all messages with each request, but never retries, fails', async () => {
  const start = TASKS.find(({ workload }) => workload === 'broadcast')?.start ?? '';
  await choose('broadcast');
  await page.fill(FIELD, start);
  await page.click('text=Cut the cluster in two');
  await change(
    'messages.add(message);',
    "messages.add(message);\n    for (const other of nodes) if (other !== me) send(other, { type: 'all', list: [...messages] });",
  );
  await change(
    '  read() {',
    '  all({ list }) {\n    for (const one of list) messages.add(one);\n  },\n  read() {',
  );
  assert.match(await verdict(), /not-converged/);
});

test('ids get as many requests as in their challenge, so ids that wrap around fail', async () => {
  await choose('unique-ids');
  await change('id: count', 'id: me + (count % 1000)');
  assert.match(await verdict(), /given-twice/);
  await change('(count % 1000)', 'count');
  assert.match(await verdict(), /^PASS/);
});

test('a task has a partition if its challenge has one', () => {
  for (const { challenge, hasPartition } of TASKS)
    assert.is(
      CHALLENGES.find(({ id }) => id === challenge)?.line.includes('--nemesis partition'),
      hasPartition,
    );
});

test('an endless loop, a syntax error and a crash are named with their line, and the page goes on', async () => {
  await choose('echo');
  await change('echo: echo.toUpperCase()', 'echo');
  const right = await page.inputValue(FIELD);
  assert.match(await verdict(), /^PASS/);
  const lineOf = (text: string, part: string): number => text.slice(0, text.indexOf(part)).split('\n').length;
  for (const [mistake, reason] of [
    ['while (echo) echo.length;', /^Line (\d+) did not come to an end/],
    ['for (let i = 0; i < 5; i--) {}', /^Line (\d+) did not come to an end/],
    ['const a = ;', /^Line (\d+): Unexpected token/],
    ['const b = 1; const b = 2;', /^Line (\d+): .*already been declared/],
    ['echo.missing.more;', /^Line (\d+): n\d ended: TypeError: /],
    [
      'return void console.log({ echo });',
      /^n\d, line \d+: expected a message as one line of JSON .*found { echo: /,
    ],
    ['process.exit(3);', /n\d ended: it ended by itself \(exit code 3\)/],
  ] as const) {
    const text = right.replace(
      "    return { type: 'echo_ok'",
      `    ${mistake}\n    return { type: 'echo_ok'`,
    );
    await page.fill(FIELD, text);
    const found = await verdict();
    assert.match(found, reason, mistake);
    const [, line] = reason.exec(found) ?? [];
    if (line !== undefined) assert.is(Number(line), lineOf(text, mistake), mistake);
  }
  await page.fill(FIELD, right);
  assert.match(await verdict(), /^PASS/);
  assert.equal(browser.noises, []);
});

inLongForm(test)(
  'a program with require, the services and standard input runs in the tab and on the bench',
  async () => {
    await choose('g-counter');
    await page.fill(
      FIELD,
      `const KEY = 'sum';
const { randomUUID } = require('crypto');
let me, count = 0, rest = '';
const waiting = new Map();
const say = (dest, body) => process.stdout.write(JSON.stringify({ src: me, dest, body }) + '\\n');
const ask = (dest, body) => new Promise(resolve => { waiting.set(++count, resolve); say(dest, { ...body, msg_id: count }); });
async function add(delta) {
  for (;;) {
    // A write shows the latest state to this node, so the next read is not stale.
    await ask('seq-kv', { type: 'write', key: 'fresh', value: randomUUID() });
    const { value = 0 } = await ask('seq-kv', { type: 'read', key: KEY });
    if (delta === 0) return value;
    const { type } = await ask('seq-kv', { type: 'cas', key: KEY, from: value, to: value + delta, create_if_not_exists: true });
    if (type === 'cas_ok') return value + delta;
  }
}
process.stdin.on('data', async chunk => {
  rest += chunk;
  const lines = rest.split('\\n');
  rest = lines.pop();
  for (const { src, body } of lines.map(line => JSON.parse(line))) {
    if (body.in_reply_to) { waiting.get(body.in_reply_to)(body); continue; }
    const reply = { type: body.type + '_ok', in_reply_to: body.msg_id };
    if (body.type === 'init') { me = body.node_id; say(src, reply); }
    else add(body.delta ?? 0).then(value => say(src, body.type === 'read' ? { ...reply, value } : reply));
  }
});
`,
    );
    assert.match(await verdict(), /^PASS/);
    const path = await saved();
    assert.match(path, /node\.cjs$/);
    assert.match(await onBench(path, '--rate', '20', '--nemesis-interval', '1'), /^PASS$/m);
  },
);

if (hasLabBrowser()) test.run();
else skipFile('the editor of the lab');
