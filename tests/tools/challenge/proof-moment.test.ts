/** Tests that the page of a failed run opens at the last call of the proof, and that both use one clock. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hasBrowser, openBrowser } from '../../helpers/browser.ts';
import { RAFTKV } from '../../helpers/serve.ts';

const folder = mkdtempSync(join(tmpdir(), 'raftkv-moment-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

/** A correct store, except that after a second each read returns a value that nobody wrote. */
const PROGRAM = `import { createInterface } from 'node:readline';
const values = new Map();
let firstMs = null;
createInterface({ input: process.stdin }).on('line', line => {
  const { src, dest, body } = JSON.parse(line);
  const answer = fields => console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + '_ok', in_reply_to: body.msg_id, ...fields } }));
  if (body.type === 'init') return answer({});
  firstMs ??= Date.now();
  if (body.type === 'write') return answer(values.set(body.key, body.value) && {});
  if (body.type === 'read' && Date.now() > firstMs + 1000) return answer({ value: 424242 });
  if (!values.has(body.key)) return answer({ type: 'error', code: 20 });
  if (body.type === 'read') return answer({ value: values.get(body.key) });
  answer(values.get(body.key) === body.from ? values.set(body.key, body.to) && {} : { type: 'error', code: 22 });
});
`;

(hasBrowser() ? test : test.skip)(
  'the slider and the diagram of messages open at the wrong read',
  async () => {
    writeFileSync(join(folder, 'node.mjs'), PROGRAM);
    const line =
      'test -w lin-kv --bin node node.mjs --node-count 1 --concurrency 2 --rate 50 --time-limit 3 --start-timeout 60 --report out';
    const { stdout } = spawnSync('node', [RAFTKV, ...line.split(' ')], { cwd: folder, encoding: 'utf8' });
    assert.match(stdout, /client \d+ at n0 called read at [\d.]+ ms and was told "424242"/);
    const callsMs = [...stdout.matchAll(/at n0 called .*?at ([\d.]+) ms/g)].map(([, ms]) => Number(ms));
    const proofMs = Math.max(...callsMs);
    const browser = await openBrowser();
    try {
      const page = await browser.newPage();
      page.setDefaultTimeout(60_000);
      await page.goto(pathToFileURL(join(folder, 'out', 'report.html')).href);
      const slider = page.locator('#moment-at');
      const [sliderMs, stepMs] = [
        Number(await slider.inputValue()),
        Number(await slider.getAttribute('step')),
      ];
      assert.ok(
        Math.abs(sliderMs - proofMs) <= stepMs + 1,
        `the slider is at ${sliderMs} ms, the proof at ${proofMs} ms`,
      );
      assert.is(await page.locator('#moment-time').textContent(), `${(sliderMs / 1_000).toFixed(2)} s`);
      await page.waitForFunction("Number(document.getElementById('lamport-from').value) > 0");
      const fromMs = Number(await page.locator('#lamport-from').inputValue());
      const lengthMs = Number(await page.locator('#lamport-length').inputValue());
      assert.ok(
        fromMs <= proofMs && proofMs <= fromMs + lengthMs,
        `the diagram shows ${lengthMs} ms from ${fromMs} ms`,
      );
    } finally {
      await browser.close();
    }
  },
);

test.run();
