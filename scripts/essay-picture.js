/**
 * Regenerates `docs/essay.png`: the first figure of the essay that has a switch, at its end. The picture is an animated PNG that alternates between
 * rule off and rule on. It needs a build and Chromium.
 *
 * @module
 */
import { writeFileSync } from 'node:fs';
import { crc32 } from 'node:zlib';

const ROOT = new URL('..', import.meta.url);
const OUTPUT = new URL('docs/essay.png', ROOT);
const FRAME_MS = 3_500;
const SIGNATURE_BYTES = 8;

async function screenshots() {
  const { openBrowser } = await import(new URL('tests/helpers/browser.ts', ROOT).href);
  const browser = await openBrowser();
  try {
    const page = await browser.newPage({ viewport: { width: 1_040, height: 720 }, reducedMotion: 'reduce' });
    await page.goto(new URL('dist/page/lab.html#rule=commit-without-quorum', ROOT).href);
    await page.waitForSelector('.chosen .ready');
    await page.press('.chosen input', 'End');
    const frames = [];
    for (const outcome of ['fail', 'pass']) {
      await page.waitForSelector(`.chosen .outcome.${outcome}`);
      await page.evaluate('document.activeElement.blur()');
      frames.push(await page.locator('.chosen .figure').screenshot({ animations: 'disabled' }));
      await page.dispatchEvent('.chosen .switch', 'click');
    }
    return frames;
  } finally {
    await browser.close();
  }
}

function chunksOf(png) {
  const chunks = [];
  for (let at = SIGNATURE_BYTES; at < png.length; at += 12 + png.readUInt32BE(at))
    chunks.push({
      type: png.toString('latin1', at + 4, at + 8),
      data: png.subarray(at + 8, at + 8 + png.readUInt32BE(at)),
    });
  return chunks;
}

const words = (...numbers) => Buffer.from(Uint32Array.from(numbers).buffer).swap32();

function chunk(type, ...parts) {
  const body = Buffer.concat([Buffer.from(type, 'latin1'), ...parts]);
  return Buffer.concat([words(body.length - 4), body, words(crc32(body))]);
}

/** Joins PNG files of one size as the PNG specification describes it for animations. Viewers without animation show the first. */
function animated(pngs) {
  const header = chunksOf(pngs[0])[0].data;
  let sequence = 0;
  const frames = pngs.flatMap((png, at) => {
    const chunks = chunksOf(png);
    if (!chunks[0].data.equals(header)) throw new Error('the figure changes its size with the switch');
    const pixels = chunks.filter(({ type }) => type === 'IDAT').map(({ data }) => data);
    const delay = words(FRAME_MS * 0x10000 + 1_000);
    const control = chunk(
      'fcTL',
      words(sequence++),
      header.subarray(0, 8),
      words(0, 0),
      delay,
      Buffer.alloc(2),
    );
    return [control, at === 0 ? chunk('IDAT', ...pixels) : chunk('fdAT', words(sequence++), ...pixels)];
  });
  return Buffer.concat([
    pngs[0].subarray(0, SIGNATURE_BYTES),
    chunk('IHDR', header),
    chunk('acTL', words(pngs.length, 0)),
    ...frames,
    chunk('IEND'),
  ]);
}

writeFileSync(OUTPUT, animated(await screenshots()));
