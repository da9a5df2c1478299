/**
 * Finds the cells of a matrix: plain rows, CSV in any language, JSON, YAML or printed output, with or without labels. Source code is refused,
 * because only its own language knows whether it lists rows or columns.
 *
 * Some texts are ambiguous: a comma can be a separator or a decimal point, and the first line can be a header. A notation is accepted only if it is
 * the only one that gives a square matrix.
 *
 * @module
 */

export interface Cell {
  readonly text: string;
  /** Position in the file. */
  readonly at: number;
}

export type CellRows = readonly (readonly Cell[])[];

/** Replaces text that does not belong to the matrix with spaces, so that all other positions stay the same. */
const blank = (part: string): string => part.replace(/[^\n]/g, ' ');

/** Spreadsheet errors such as `#DIV/0!` are cells, not comments. */
const COMMENT = /(#(?!(DIV\/0|REF|VALUE|NAME|NULL|NUM)[!?]|N\/A)|\/\/).*$/gm;
const MATLAB_COMMENT = /^\s*%.*$/gm;

export const withoutComments = (text: string): string =>
  text.replace(COMMENT, blank).replace(MATLAB_COMMENT, blank);

const NOISE: readonly RegExp[] = [
  // Row and column numbers in the output of R.
  /\[(\d+,|,\d+)\]/g,
  /^\s*sep=.$/gm,
  COMMENT,
  MATLAB_COMMENT,
  /^\s*```.*$/gm,
  // The line below the header of a Markdown table.
  /^[\s|:+=-]*--[\s|:+=-]*$/gm,
  // The first line of the output of Julia, such as `3×3 Matrix{Float64}:`.
  /^\s*\d+\s*[×x]\s*\d+ .*:\s*$/gm,
  // What numpy and PyTorch print around an array.
  /^\s*(array|matrix|tensor)(?=\(\[\[)|,\s*(dtype|shape)=[^)\]]*/gm,
  // A remark in a title or label, such as `n0 (Ohio)`.
  /(?<=[\p{L}\d] ?)[([][^()[\]\n]*[)\]]|\(\p{L}[^()[\]\n]*\)/gu,
];

/** Matches a bracket that belongs to a call, an assignment or an operator. In data, a list touches only a name's colon, a comma or another list. */
const SOURCE_CODE = /([^\s[\],:-]|<-)[ \t]*\[|\][ \t]*[^\s[\],;]/;

/** Puts each row of a YAML list of lists on one line, if each value has a line of its own. */
const withYamlRows = (text: string): string =>
  /^\s*- - [^\n]*\n\s+- /.test(text)
    ? text.replace(/\n\s+- /g, gap => ' '.repeat(gap.length)).replace(/^- - /gm, '    ')
    : text;

/** The label of a row and the space after it, in a line such as `n0 [0, 0.1]`. */
const LABEL_OF_LIST =
  /^([ \t]*[\p{L}\d][\p{L}\d_.-]*(?: \d+)?)[ \t](?=[ \t]*[[(][-+\d.,;%e \t]+[)\]][ \t,;]*(?:$|#|\/\/))/gmu;

/** Writes such rows as `n0:[0, 0.1]`, so that their values do not count as a remark. A single such line is a title. */
const withNamedLists = (text: string): string =>
  (text.match(LABEL_OF_LIST)?.length ?? 0) > 1 ? text.replace(LABEL_OF_LIST, '$1:') : text;

function visible(text: string): string {
  const clean = NOISE.reduce((rest, noise) => rest.replace(noise, blank), withNamedLists(withYamlRows(text)));
  return (
    clean
      .replace(/[({]/g, '[')
      .replace(/[)}]/g, ']')
      // In quotes, a comma is a decimal point, and spaces are part of a name.
      .replace(/"[^"\n]*"|'[^'\n]*'/g, quoted =>
        ` ${quoted
          .slice(1, -1)
          .trim()
          .replace(/,/g, '.')
          .replace(/[\s[\]]/g, '_')}`.padEnd(quoted.length),
      )
      .replace(/(\d)([ \u00a0\u202f]+)%/g, (_, digit: string, gap: string) => `${digit}%${gap}`)
  );
}

interface Piece {
  readonly text: string;
  readonly at: number;
}

/** Returns the content of each innermost pair of brackets. */
const listsIn = (text: string): readonly Piece[] =>
  Array.from(text.matchAll(/\[([^[\]]*)\]/g), match => ({ text: match[1] ?? '', at: match.index + 1 }));

/** Returns one piece per row: the lines, or the parts between the semicolons of a single line. */
function rowsIn(whole: Piece): readonly Piece[] {
  const lines = parted(whole, '\n').filter(line => /[^\s,;|]/.test(line.text));
  const [line] = lines;
  if (lines.length !== 1 || line === undefined) return lines;
  return parted(line, ';').filter(part => part.text.trim() !== '');
}

function parted({ text, at }: Piece, mark: string): readonly Piece[] {
  let start = at;
  return text.split(mark).map(part => {
    const piece = { text: part, at: start };
    start += part.length + 1;
    return piece;
  });
}

const cellsOf = (piece: Piece, separators: RegExp): readonly Cell[] =>
  Array.from(piece.text.matchAll(separators), match => ({ text: match[0], at: piece.at + match.index }));

export interface Layout {
  readonly rows: CellRows;
  /** The decimal separator of the numbers. */
  readonly decimalMark: '.' | ',';
  /** The first label that does not match the position of its node. */
  readonly misplaced?: Cell | undefined;
}

/** Sorts named rows, such as `"n2": [1, 0, 0]`, by the number in the name, because many programs sort names alphabetically. */
function inOrderOfNames(
  rows: CellRows,
  pieces: readonly Piece[],
  text: string,
): Pick<Layout, 'rows' | 'misplaced'> {
  const names = pieces.map(({ at }, index) => nameBefore(text.slice(pieces[index - 1]?.at ?? 0, at - 1)));
  const numbers = names.map(name => Number(/^\D*(\d+)$/.exec(name ?? '')?.[1] ?? Number.NaN));
  const first = Math.min(...numbers);
  const sorted = numbers.map((_, node) => rows[numbers.indexOf(first + node)]);
  const isComplete = first <= 1 && sorted.every(row => row !== undefined);
  if (isComplete) return { rows: sorted.filter(row => row !== undefined) };
  const isOfNodes = names.every(name => NODE_NAME.test(name ?? ''));
  const strange = names.findIndex((_, index) => numbers[index] !== index);
  const at = (pieces[strange]?.at ?? 1) - 1;
  return isOfNodes ? { rows, misplaced: { text: names[strange] ?? '', at } } : { rows };
}

const NODE_NAME = /^n(ode)?[ _-]?\d+$/i;

/** Returns the name before a bracket, or null if there is none. */
const nameBefore = (text: string): string | null => /([^\s,:[\]]+)\s*:\s*$/.exec(text)?.[1] ?? null;

const isSquare = (rows: CellRows): boolean =>
  rows.length > 0 && rows.every(row => row.length === rows.length);
const isSquareOfNumbers = (rows: CellRows): boolean =>
  isSquare(rows) &&
  rows.every((row, at) => row.every((cell, to) => isNumber(cell) || (at === to && isBlank(cell))));

/** Returns whether the cell is empty or crossed out. People write this for the link from a node to itself. */
export const isBlank = ({ text }: Cell): boolean => /^[-\u2013\u2014\u2212xX\u00d7*/\\\u2572]?$/.test(text);

/** Splits the rows at a separator. Empty cells are kept. */
const withEmptyCells = (pieces: readonly Piece[], mark: string): Layout => ({
  rows: pieces.map(piece =>
    parted(piece, mark).map(({ text, at }) => ({
      text: text.trim(),
      at: at + text.length - text.trimStart().length,
    })),
  ),
  decimalMark: mark === ',' ? '.' : ',',
});

/**
 * Returns the only layout that gives a square matrix. If there is none, returns the most probable one, for the error message.
 * Returns null for source code.
 */
export function layoutOf(text: string): Layout | null {
  const seen = visible(text);
  const ofLines = layoutOfRows(seen, rowsIn({ text: seen, at: 0 }));
  const lists = listsIn(seen);
  const [first] = lists;
  // If the lines give a matrix, any brackets belong to its title or labels.
  if (first === undefined || (ofLines.rows.length > 1 && isSquareOfNumbers(ofLines.rows))) return ofLines;
  if (SOURCE_CODE.test(seen)) return null;
  if (lists.length === 1) return layoutOfRows(seen, rowsIn(first));
  const layout = layoutOfRows(seen, lists);
  const isPlain = isSquareOfNumbers(layout.rows) && layout.rows.length === lists.length;
  return isPlain ? { ...layout, ...inOrderOfNames(layout.rows, lists, seen) } : layout;
}

function layoutOfRows(seen: string, pieces: readonly Piece[]): Layout {
  const commasPart: Layout = { rows: pieces.map(piece => cellsOf(piece, /[^\s,;|]+/g)), decimalMark: '.' };
  const commasPoint: Layout = { rows: pieces.map(piece => cellsOf(piece, /[^\s;|]+/g)), decimalMark: ',' };
  const layouts = seen.includes(',') ? [commasPart, commasPoint] : [commasPart];
  const [plain] = layouts.filter(({ rows }) => isSquareOfNumbers(rows));
  if (plain !== undefined) return plain;
  for (const layout of layouts) {
    const labelled = withoutLabels(layout.rows);
    if (labelled !== null) return { ...layout, ...labelled };
  }
  for (const mark of [';', '\t', '|', ','].filter(each => seen.includes(each))) {
    const layout = withEmptyCells(pieces, mark);
    if (isSquareOfNumbers(layout.rows)) return layout;
    const labelled = withoutLabels(layout.rows);
    if (labelled !== null) return { ...layout, ...labelled };
  }
  const [square] = layouts.filter(({ rows }) => isSquare(rows));
  const likely = square ?? (/[;\t]/.test(seen) && /\d,\d/.test(seen) ? commasPoint : commasPart);
  return { ...likely, rows: withoutTitles(likely.rows) };
}

/** Removes headers, so that the error message names a wrong value instead of a header. */
function withoutTitles(rows: CellRows): CellRows {
  const first = rows.findIndex(row => row.some(isNumber));
  const body = first > 0 && first <= MAX_TITLE_LINES ? rows.slice(first) : rows;
  const isLabelled = body.length > 1 && body.every(([label]) => label !== undefined && !isNumber(label));
  return isLabelled ? body.map(row => row.slice(1)) : body;
}

const NUMBER = /^[+-]?(\d+([.,]\d*)?|[.,]\d+)(e[+-]?\d+)?%?$/i;
const isNumber = ({ text }: Cell): boolean =>
  NUMBER.test(text) || /^[+-]?(nan|inf|infinity|null|none|na)$/i.test(text);
const isWord = (cell: Cell): boolean => /\p{L}{2}/u.test(cell.text) && !isNumber(cell);

/** Returns whether the cells count up: `0 1 2 …` or `1 2 3 …`. */
const counts = (cells: readonly Cell[]): boolean =>
  [0, 1].some(first =>
    cells.every((cell, index) => /^\d+$/.test(cell.text) && Number(cell.text) === first + index),
  );

const MAX_TITLE_LINES = 4;

/** Returns the first label that is out of place if the labels number all nodes in another order, such as `n2 n0 n1`. */
function misplacedIn(labels: readonly Cell[]): Cell | undefined {
  const numbers = labels.map(({ text }) => Number(/^\D*(\d+)$/.exec(text)?.[1]));
  const first = Math.min(...numbers);
  if (
    first > 1 ||
    new Set(numbers).size !== labels.length ||
    Math.max(...numbers) !== first + labels.length - 1
  )
    return undefined;
  return labels.find((_, index) => numbers[index] !== first + index);
}

/** Returns the first label that differs from the header, if both have the same names in another order. */
function otherName(header: readonly Cell[], labels: readonly Cell[]): Cell | undefined {
  const names = new Set(header.map(({ text }) => text));
  const areSame = names.size === labels.length && labels.every(({ text }) => names.has(text));
  return areSame ? labels.find(({ text }, index) => text !== header[index]?.text) : undefined;
}

/** Removes title lines, a header and a column of labels. Returns the remaining square, or null if the removed cells could be values. */
function withoutLabels(rows: CellRows): Pick<Layout, 'rows' | 'misplaced'> | null {
  for (let above = 0; above <= Math.min(MAX_TITLE_LINES, rows.length - 1); above += 1) {
    for (const beside of [0, 1]) {
      if (above + beside === 0) continue;
      const body = rows.slice(above).map(row => row.slice(beside));
      // A single number below several lines is probably the rest of a damaged table, not a matrix.
      if (!isSquareOfNumbers(body) || (body.length === 1 && rows.length > 2)) continue;
      const labels = rows.slice(above).flatMap(row => row.slice(0, beside));
      const isBesideLabel =
        labels.every(cell => !isNumber(cell)) || (counts(labels) && (above > 0 || labels.length > 2));
      const areTitles = rows.slice(0, above).every(row => isTitle(row, body.length, beside));
      if (!isBesideLabel || !areTitles) continue;
      const header = rows[above - 1]?.slice(-body.length) ?? [];
      return {
        rows: body,
        misplaced: misplacedIn(header) ?? misplacedIn(labels) ?? otherName(header, labels),
      };
    }
  }
  return null;
}

/** Returns whether a row is a title: words, or node numbers that cannot be probabilities. */
function isTitle(row: readonly Cell[], nodes: number, beside: number): boolean {
  if (row.every(cell => !isNumber(cell)) || row.slice(1).some(isWord)) return true;
  const numbers = row.length === nodes + 1 ? row.slice(1) : row;
  return (
    numbers.length === nodes &&
    counts(numbers) &&
    (beside === 1 || numbers.some(({ text }) => Number(text) > 1))
  );
}
