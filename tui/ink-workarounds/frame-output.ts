/**
 * Joins the texts of one frame into rows. The bundle uses this class in place of Ink's `Output`.
 *
 * Reason: Ink 8 segments every text and creates an object for every cell in every frame, which takes a large part of a
 * frame. This class keeps the rows that have not changed, and copies simple text without segmenting it.
 * Ends with: no version is known to. Profile a frame at each upgrade.
 *
 * @module
 */
import { clustersOf, isSimple } from '../../src/base/display/clusters.ts';

/** `y2` is the first hidden row. */
interface Clip {
  readonly x1?: number | undefined;
  readonly y1?: number | undefined;
  readonly y2?: number | undefined;
}

interface WriteOptions {
  readonly transformers: readonly ((line: string, index: number) => string)[];
}

interface Piece {
  readonly x: number;
  readonly text: string;
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: sequences begin with Escape
const STYLE_CODE = /\x1b\[([\d;]*)m/;
/** The codes that end a style, with the codes that they end. chalk writes one code in each sequence. */
const ENDS: Readonly<Record<string, RegExp>> = {
  22: /^[12]$/,
  24: /^4$/,
  27: /^7$/,
  39: /^[39]\d/,
  49: /^(4|10)\d/,
  55: /^53$/,
};

/** Styles as their codes with spaces between them. The themes have few styles, so this table stays small. */
const nextStyles = new Map<string, string>();

function styleAfter(style: string, code: string): string {
  const key = `${style}/${code}`;
  let next = nextStyles.get(key);
  if (next === undefined) {
    const ended = ENDS[code] ?? [ENDS[39], ENDS[49]].find(colors => colors?.test(code));
    const kept = style.split(' ').filter(one => one !== '' && one !== code && ended?.test(one) !== true);
    next = (code in ENDS ? kept : [...kept, code]).join(' ');
    nextStyles.set(key, next);
  }
  return next;
}

/** Later pieces cover earlier ones. The further cells of a wide character are empty. If a part of it is covered, the rest becomes spaces. */
function joinRow(pieces: readonly Piece[], width: number): string {
  const cells = new Array<string>(width).fill(' ');
  const styles = new Array<string>(width).fill('');
  for (const piece of pieces) {
    let { x } = piece;
    let style = '';
    const put = (cell: string): void => {
      cells[x] = cell;
      styles[x++] = style;
    };
    if (piece.text === '') continue;
    if (cells[x] === '')
      cells.fill(
        ' ',
        cells.findLastIndex((cell, at) => at < x && cell !== ''),
        x,
      );
    for (const [at, part] of piece.text.split(STYLE_CODE).entries()) {
      if (at % 2 === 1) style = styleAfter(style, part);
      else if (isSimple(part)) for (let unit = 0; unit < part.length; unit++) put(part.charAt(unit));
      else {
        for (const cluster of clustersOf(part)) {
          put(cluster.text);
          for (let cell = 1; cell < cluster.width; cell++) put('');
        }
      }
    }
    while (cells[x] === '') cells[x++] = ' ';
  }
  let end = width;
  while (end > 0 && cells[end - 1] === ' ' && styles[end - 1] === '') end--;
  let row = '';
  for (let from = 0, to = 1; from < end; to++) {
    if (to < end && styles[to] === styles[from]) continue;
    const text = cells.slice(from, to).join('');
    row += styles[from] === '' ? text : `\x1b[${styles[from]?.replaceAll(' ', ';')}m${text}\x1b[0m`;
    from = to;
  }
  return row;
}

const isSameRow = (one: readonly Piece[], other: readonly Piece[] = []): boolean =>
  one.length === other.length &&
  one.every(({ x, text }, at) => x === other[at]?.x && text === other[at].text);

/** Ink creates a new `Output` for each frame. */
let last = { width: 0, pieces: [] as readonly Piece[][], rows: [] as readonly string[] };

export class FrameOutput {
  readonly #width: number;
  readonly #pieces: Piece[][];
  readonly #clips: Clip[] = [];

  constructor({ width, height }: { readonly width: number; readonly height: number }) {
    this.#width = width;
    this.#pieces = Array.from({ length: height }, () => []);
  }

  write(x: number, y: number, text: string, { transformers }: WriteOptions): void {
    if (text === '') return;
    const { y1 = 0, y2 = this.#pieces.length } = this.#clips.at(-1) ?? {};
    for (const [at, line] of text.split('\n').entries()) {
      if (y + at < y1 || y + at >= y2) continue;
      this.#pieces[y + at]?.push({ x, text: transformers.reduce((done, change) => change(done, at), line) });
    }
  }

  /** A clip also hides what the clips around it hide. */
  clip({ x1, y1 = 0, y2 = this.#pieces.length }: Clip): void {
    if (x1 !== undefined)
      throw new TypeError('FrameOutput clips only rows, so no component may set overflowX');
    const outer = this.#clips.at(-1);
    this.#clips.push({ y1: Math.max(y1, outer?.y1 ?? y1), y2: Math.min(y2, outer?.y2 ?? y2) });
  }

  unclip(): void {
    this.#clips.pop();
  }

  get(): { readonly output: string; readonly height: number } {
    const [width, pieces] = [this.#width, this.#pieces];
    const rows = pieces.map((row, y) =>
      width === last.width && isSameRow(row, last.pieces[y]) ? (last.rows[y] ?? '') : joinRow(row, width),
    );
    last = { width, pieces, rows };
    return { output: rows.join('\n'), height: rows.length };
  }
}
