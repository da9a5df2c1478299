/**
 * Tests that the page keeps drawing small and large clusters. `npm run bench -- lab` measures how fast it does so.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { casesOf } from '../../helpers/long-form.ts';
import { skipFile } from '../../helpers/skip-file.ts';
import { firstPictureMs, hasLabBrowser, LabBrowser, until } from './page.ts';

const test = suite('the moving picture of the lab');
const PICTURES = 20;

const CROSSED_LABELS = `[...document.querySelectorAll('#ring .below')].filter(label => {
  const box = label.getBoundingClientRect();
  return [...document.querySelectorAll('#ring .link .hit')].some(line => Array.from({ length: 100 }, (_, at) => {
    const { x, y } = line.getPointAtLength(line.getTotalLength() * at / 100).matrixTransform(line.getScreenCTM());
    return x > box.left && x < box.right && y > box.top && y < box.bottom;
  }).includes(true));
}).map(label => label.textContent)`;

let browser: LabBrowser;
test.before(async () => {
  browser = await LabBrowser.open();
});
test.after(() => browser.close());

for (const nodes of casesOf([10, 5], 1)) {
  test(`${nodes} nodes are drawn again and again while clients read and write, and no link crosses a label`, async () => {
    const page = await browser.page();
    await firstPictureMs(page);
    await page.selectOption('#size', String(nodes));
    await until(page, `/^★.*of ${nodes} up/.test(document.getElementById('state').textContent)`);
    const before = await page.evaluate<number>('lab.pictures()');
    await until(page, `lab.pictures() >= ${before + PICTURES}`);
    await until(page, `document.querySelector('#ring .below').textContent !== ''`);
    assert.equal(await page.evaluate(CROSSED_LABELS), []);
    await page.close();
  });
}

if (hasLabBrowser()) test.run();
else skipFile('the moving picture of the lab');
