/**
 * Creates an animated SVG from a session that `raftkv-tui --cast FILE` has recorded: `node scripts/picture.js FILE [OUT] [FROM] [TO]`, with
 * times in seconds.
 *
 * The SVG contains no script, so the animation also runs where the file is embedded as an image, for example in a README. Each row of the
 * screen contains all its states side by side, and moves to the next state at the right time. A row that does not change needs no
 * animation.
 *
 * @module
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { clustersOf, textWidth } from '../src/base/display/clusters.ts';

const CELL = { width: 8, height: 17 };
const MARGIN = 12;
/** Changes within this time are shown as one frame. */
const FRAME_SECONDS = 0.4;
/** Time for which the last frame stays before the animation starts again. */
const REST_SECONDS = 3;
const GROUND = '#15181e';
const INK = '#d6dae2';
const ANSI = {
  30: '#15181e',
  31: '#ec8556',
  32: '#2fc79a',
  33: '#e69f00',
  34: '#7f9cf5',
  35: '#d791b7',
  36: '#56b4e9',
  37: INK,
  90: '#9aa0aa',
  91: '#ec8556',
  92: '#2fc79a',
  93: '#f0e442',
  94: '#7f9cf5',
  95: '#d791b7',
  96: '#56b4e9',
  97: '#ffffff',
};

const PIECES =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: terminal codes begin with Escape
  /\x1b\[([?<>=]?)([\d;]*)([A-Za-z])|\x1b[\]PX^_][^\x07\x1b]*(?:\x07|\x1b\\)|\x1b.|[\r\n]|[^\x1b\r\n]+/g;

const BLANK = { text: ' ', look: '' };

/** Emulates the terminal functions that this program uses. */
class Screen {
  constructor(columns, rows) {
    this.columns = columns;
    this.rows = rows;
    this.look = {};
    this.clear();
  }

  clear() {
    this.cells = Array.from({ length: this.rows }, () => Array(this.columns).fill(BLANK));
    this.at = { row: 0, column: 0 };
  }

  write(output) {
    for (const [piece, mark, numbers, code] of output.matchAll(PIECES)) {
      if (code !== undefined) {
        if (mark === '') this.control(code, numbers.split(';').map(Number));
      } else if (piece === '\r') this.at.column = 0;
      else if (piece === '\n') this.at.row++;
      else if (!piece.startsWith('\x1b')) this.print(piece);
    }
  }

  control(code, numbers) {
    const [first = 0, second = 0] = numbers;
    const { at, cells } = this;
    if (code === 'H') this.at = { row: Math.max(1, first) - 1, column: Math.max(1, second) - 1 };
    else if (code === 'G') at.column = Math.max(1, first) - 1;
    else if (code === 'A') at.row = Math.max(0, at.row - Math.max(1, first));
    else if (code === 'E') this.at = { row: Math.min(this.rows - 1, at.row + 1), column: 0 };
    else if (code === 'K') cells[at.row]?.fill(BLANK, first === 2 ? 0 : at.column);
    else if (code === 'J' && first === 2) {
      this.clear();
    } else if (code === 'J') {
      cells[at.row]?.fill(BLANK, at.column);
      for (const row of cells.slice(at.row + 1)) row.fill(BLANK);
    } else if (code === 'm') this.paint(numbers);
  }

  paint(codes) {
    for (let at = 0; at < codes.length; at++) {
      const code = codes[at];
      const ground = code === 38 ? 'color' : code === 48 ? 'background' : null;
      if (ground !== null) {
        const isTrue = codes[at + 1] === 2;
        this.look = {
          ...this.look,
          [ground]: isTrue ? hex(codes.slice(at + 2, at + 5)) : paletteColor(codes[at + 2]),
        };
        at += isTrue ? 4 : 2;
      } else if (code === 0) this.look = {};
      else if (code === 1) this.look = { ...this.look, bold: true };
      else if (code === 4) this.look = { ...this.look, underline: true };
      else if (code === 7) this.look = { ...this.look, inverse: true };
      else if (code === 22) this.look = { ...this.look, bold: false };
      else if (code === 24) this.look = { ...this.look, underline: false };
      else if (code === 27) this.look = { ...this.look, inverse: false };
      else if (code === 39) this.look = { ...this.look, color: undefined };
      else if (code === 49) this.look = { ...this.look, background: undefined };
      else if (ANSI[code] !== undefined) this.look = { ...this.look, color: ANSI[code] };
    }
  }

  print(text) {
    const look = lookOf(this.look);
    for (const { text: character } of clustersOf(text)) {
      const row = this.cells[this.at.row];
      const width = textWidth(character);
      if (row === undefined || this.at.column + width > this.columns) return;
      row[this.at.column] = { text: character, look };
      for (let more = 1; more < width; more++) row[this.at.column + more] = { text: '', look };
      this.at.column += width;
    }
  }
}

const hex = parts => `#${parts.map(part => part.toString(16).padStart(2, '0')).join('')}`;

function paletteColor(number) {
  if (number < 16) return ANSI[number < 8 ? 30 + number : 82 + number];
  if (number >= 232) return hex(Array(3).fill(8 + 10 * (number - 232)));
  const step = value => (value === 0 ? 0 : 55 + 40 * value);
  const at = number - 16;
  return hex([step(Math.floor(at / 36)), step(Math.floor(at / 6) % 6), step(at % 6)]);
}

/** Returns the style of a cell as one text: background, text colour, bold and underline. */
function lookOf({ color = INK, background = '', bold = false, underline = false, inverse = false }) {
  const [ink, ground] = inverse ? [background || GROUND, color] : [color, background];
  return [ground, ink, bold ? 'b' : '', underline ? 'u' : ''].join(' ');
}

const PLAIN = lookOf({});

const escaped = text => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

/** Groups neighbouring cells of the same style. Each group keeps its position, whatever the width of the font. */
function runsOf(cells) {
  const runs = [];
  for (const [column, { text, look }] of cells.entries()) {
    const last = runs.at(-1);
    // An empty cell has no colour of its own, and fewer groups make the file smaller.
    const isGap = text === ' ' && look === PLAIN && /^ .*[^u]$/.test(last?.look ?? '');
    if (last?.look === look || isGap) {
      last.text += text;
      last.width++;
    } else runs.push({ column, text, look, width: 1 });
  }
  return runs;
}

class Picture {
  classes = new Map();

  className(ink, bold, underline) {
    const rule = `fill:${ink}${bold ? ';font-weight:700' : ''}${underline ? ';text-decoration:underline' : ''}`;
    if (!this.classes.has(rule)) this.classes.set(rule, `c${this.classes.size}`);
    return this.classes.get(rule);
  }

  row(cells) {
    return runsOf(cells)
      .map(({ column, text, look, width }) => {
        const [ground, ink, bold, underline] = look.split(' ');
        const x = column * CELL.width;
        const under =
          ground === ''
            ? ''
            : `<rect x="${x}" width="${width * CELL.width}" height="${CELL.height}" fill="${ground}"/>`;
        const shown = text.trimEnd();
        if (shown === '') return under;
        const lead = shown.length - shown.trimStart().length;
        const left = x + lead * CELL.width;
        const cellCount = textWidth(shown.trimStart());
        const length = cellCount === 1 ? '' : ` textLength="${cellCount * CELL.width}"`;
        const name = this.className(ink, bold !== '', underline !== '');
        return `${under}<text x="${left}"${length} class="${name}">${escaped(shown.trimStart())}</text>`;
      })
      .join('');
  }
}

/** Returns the contents of each row with their start times. */
function stripsOf(events, { columns, rows, from, to }) {
  const screen = new Screen(columns, rows);
  const strips = Array.from({ length: rows }, () => []);
  const keep = seconds => {
    for (const [row, cells] of screen.cells.entries()) {
      const key = cells.map(({ text, look }) => look + text).join('');
      const strip = strips[row];
      if (strip.at(-1)?.key !== key) strip.push({ key, cells: [...cells], seconds });
    }
  };
  /** Start time of the current frame. */
  let since = from;
  for (const [seconds, kind, text] of events) {
    if (seconds > to) break;
    if (seconds - since >= FRAME_SECONDS) {
      keep(since - from);
      since = seconds;
    }
    if (kind === 'o') screen.write(text);
  }
  keep(since - from);
  return { strips, seconds: since - from + REST_SECONDS };
}

function svgOf(events, size) {
  const { strips, seconds } = stripsOf(events, size);
  const width = size.columns * CELL.width;
  const picture = new Picture();
  const rules = [];
  const rows = strips.map((strip, row) => {
    const states = [...new Map(strip.map(({ key, cells }) => [key, cells]))];
    const placeOf = key => states.findIndex(([other]) => other === key);
    const contents = states.map(([, cells], at) => {
      const content = picture.row(cells);
      return at === 0 || content === '' ? content : `<g transform="translate(${at * width})">${content}</g>`;
    });
    if (strip.length > 1) {
      const steps = strip.map(
        ({ seconds: since, key }) =>
          `${Number(((100 * since) / seconds).toFixed(2))}%{transform:translateX(${-placeOf(key) * width}px)}`,
      );
      rules.push(
        `@keyframes r${row}{${steps.join('')}}.r${row}{animation:r${row} ${seconds.toFixed(1)}s step-end infinite}`,
      );
    }
    return `<g transform="translate(0 ${row * CELL.height})"><g class="r${row}">${contents.join('')}</g></g>`;
  });
  const styles = [...picture.classes].map(([rule, name]) => `.${name}{${rule}}`);
  const [outerWidth, outerHeight] = [width + 2 * MARGIN, size.rows * CELL.height + 2 * MARGIN];
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${outerWidth} ${outerHeight}" width="${outerWidth}" height="${outerHeight}" role="img" aria-label="${escaped(size.label)}">
<style>text{font:13px ui-monospace,SFMono-Regular,Menlo,Consolas,"DejaVu Sans Mono",monospace;white-space:pre;dominant-baseline:central;transform:translateY(${CELL.height / 2}px)}${styles.join('')}${rules.join('')}</style>
<rect width="100%" height="100%" rx="8" fill="${GROUND}"/>
<svg x="${MARGIN}" y="${MARGIN}" width="${width}" height="${size.rows * CELL.height}">${rows.join('\n')}</svg>
</svg>
`;
}

const [cast, out = 'docs/picture.svg', from = '0', to = 'Infinity'] = process.argv.slice(2);
if (cast === undefined) {
  process.stderr.write('usage: node scripts/picture.js CAST [OUT] [FROM] [TO]\n');
  process.exit(2);
}
const [head, ...events] = readFileSync(cast, 'utf8')
  .trim()
  .split('\n')
  .map(line => JSON.parse(line));
const label =
  'A terminal with a Raft cluster: a partition leaves two islands, and only the majority accepts writes';
const svg = svgOf(events, {
  columns: head.width,
  rows: head.height,
  from: Number(from),
  to: Number(to),
  label,
});
writeFileSync(out, svg);
process.stdout.write(`${out}: ${Math.ceil(Buffer.byteLength(svg) / 1000)} kB\n`);
