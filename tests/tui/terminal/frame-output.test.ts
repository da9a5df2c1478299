/**
 * Compares the parts that the bundle uses in place of Ink's with Ink's own.
 *
 * @module
 */
import { readdirSync, readFileSync } from 'node:fs';
import { Chalk } from 'chalk';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { FrameOutput } from '../../../tui/ink-workarounds/frame-output.ts';
import { stringWidth } from '../../../tui/ink-workarounds/string-width.ts';
import { fc } from '../../helpers/properties.ts';

const test = suite('frame output');

const inkModule = (name: string) => import(new URL(name, import.meta.resolve('ink')).href);
const InkOutput = ((await inkModule('output.js')) as { readonly default: typeof FrameOutput }).default;
const inkMeasure = ((await inkModule('measure-text.js')) as { default: (text: string) => { width: number } })
  .default;

const chalk = new Chalk({ level: 3 });
const SIZE = { width: 40, height: 4 };
const PAINTS = [
  chalk.bold,
  chalk.dim,
  chalk.inverse,
  chalk.underline,
  chalk.red,
  chalk.cyanBright,
  chalk.ansi256(39),
  chalk.hex('#162700'),
  chalk.bgHex('#041839'),
  chalk.bgAnsi256(22),
];

const word = fc.constantFrom('a', ' ', 'n1', '━┓', '⠁⠂', '★', '東', 'e\u0301', '😀');
const paints = fc.array(fc.constantFrom(...PAINTS), { maxLength: 2 });
const painted = (text: fc.Arbitrary<string>) =>
  fc.tuple(text, paints).map(([plain, all]) => all.reduce((done, paint) => paint(done), plain));
const line = painted(fc.array(painted(word), { maxLength: 5 }).map(parts => parts.join('')));
const write = fc.record({
  x: fc.nat(20),
  y: fc.nat(SIZE.height),
  lines: fc.array(line, { minLength: 1, maxLength: 3 }),
  clips: fc.array(fc.record({ y1: fc.nat(2), y2: fc.integer({ min: 2, max: SIZE.height }) }), {
    maxLength: 2,
  }),
});

/** Returns each character with the styles that a terminal gives it. */
function cellsOf(output: string): readonly string[] {
  const on = new Map<string, string>();
  const ends: Readonly<Record<string, string>> = { 22: '1 2', 24: '4', 27: '7', 39: 'color', 49: 'ground' };
  // biome-ignore lint/suspicious/noControlCharactersInRegex: sequences begin with Escape
  return [...output.matchAll(/\x1b\[([\d;]*)m|./gsu)].flatMap(([text, codes]) => {
    if (codes === undefined) return [`${text} ${[...on.values()].sort().join()}`];
    for (const [code] of codes.matchAll(/[34]8;5;\d+|[34]8;2(?:;\d+){3}|\d+/g)) {
      if (code === '0') on.clear();
      else if (code in ends) for (const ended of ends[code]?.split(' ') ?? []) on.delete(ended);
      else on.set(/^[39]\d/.test(code) ? 'color' : /^4\d/.test(code) ? 'ground' : code, code);
    }
    return [];
  });
}

test('each frame of a series has the characters and styles of Ink’s frame', async () => {
  await fc.assert(
    fc.property(fc.array(write, { maxLength: 8 }), writes => {
      // Each frame has one more text, so that most rows stay the same.
      for (let length = 0; length <= writes.length; length++) {
        const [own, inks] = [FrameOutput, InkOutput].map(Output => {
          const output = new Output(SIZE);
          for (const { x, y, lines, clips } of writes.slice(0, length)) {
            for (const clip of clips) output.clip(clip);
            output.write(x, y, lines.join('\n'), { transformers: [text => text.replace('a', 'b')] });
            for (const _ of clips) output.unclip();
          }
          return cellsOf(output.get().output);
        });
        assert.equal(own, inks);
      }
    }),
  );
});

test('a horizontal clip fails, instead of showing what Ink would hide', () => {
  assert.throws(() => new FrameOutput({ width: 4, height: 1 }).clip({ x1: 0 }), /overflowX/);
});

test('a text is as wide as Ink measures it', async () => {
  await fc.assert(fc.property(line, text => stringWidth(text) === inkMeasure(text).width));
});

test('the bundle has the replacements and not Ink’s parts', () => {
  const folder = new URL('../../../dist/program/', import.meta.url);
  const bundle = readdirSync(folder)
    .filter(name => name.startsWith('mount-'))
    .map(name => readFileSync(new URL(name, folder), 'utf8'))
    .join('');
  assert.equal(
    ['FrameOutput', 'OutputCaches', 'RGI_Emoji'].filter(name => bundle.includes(name)),
    ['FrameOutput'],
  );
});

test.run();
