/** Tests that a matrix has the same meaning in every accepted form. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { type MatrixRows, parseMatrix } from '../../../src/base/config/matrix-file.ts';
import { decodeText } from '../../../src/base/text/decode-text.ts';
import { fc } from '../../helpers/properties.ts';

const test = suite('forms of a matrix');

/** The values are hundredths, which every form can represent exactly. */
const matrix = fc
  .integer({ min: 2, max: 12 })
  .chain(size =>
    fc.array(fc.array(fc.integer({ min: 0, max: 100 }), { minLength: size, maxLength: size }), {
      minLength: size,
      maxLength: size,
    }),
  )
  .map(rows => rows.map((row, from) => row.map((hundredths, to) => (from === to ? 0 : hundredths / 100))));

const named = (rows: MatrixRows): readonly (readonly [string, readonly number[]])[] =>
  rows.map((row, node) => [`n${node}`, row] as const);
/** Sorts names like most tools do, with n10 before n2. */
const sorted = <T>(entries: readonly (readonly [string, T])[]): readonly (readonly [string, T])[] =>
  [...entries].sort(([a], [b]) => (a < b ? -1 : 1));
const percent = (value: number): string => `${Math.round(value * 100)}%`;
const lines = (rows: MatrixRows, mark: string, cell: (value: number) => string = String): string =>
  rows.map(row => row.map(cell).join(mark)).join('\n');
const header = (rows: MatrixRows, mark: string): string =>
  ['', ...rows.map((_, node) => `n${node}`)].join(mark);

const FORMS: Readonly<Record<string, (rows: MatrixRows) => string>> = {
  'our own': rows => rows.map(row => row.join(' ')).join('\n'),
  CSV: rows => lines(rows, ','),
  'CSV with names': rows =>
    `${header(rows, ',')}\n${named(rows)
      .map(([name, row]) => `${name},${row.join(',')}`)
      .join('\n')}`,
  'a spreadsheet with decimal commas': rows => lines(rows, ';', value => value.toFixed(2).replace('.', ',')),
  percent: rows => lines(rows, '\t', percent),
  'percent, as a German spreadsheet writes it': rows =>
    lines(rows, ';', value => `${(value * 100).toFixed(1).replace('.', ',')} %`),
  'TSV with names': rows =>
    [header(rows, '\t'), ...named(rows).map(([name, row]) => `${name}\t${row.join('\t')}`)].join('\n'),
  'a Markdown table': rows => {
    const line = (cells: readonly unknown[]): string => `| ${cells.join(' | ')} |`;
    const names = named(rows).map(([name]) => name);
    const body = named(rows).map(([name, row]) => line([name, ...row]));
    return [line(['', ...names]), line(['', ...names].map(() => '---')), ...body].join('\n');
  },
  JSON: rows => JSON.stringify(rows),
  'JSON over many lines': rows => JSON.stringify(rows, null, 2),
  'JSON with sorted names': rows => JSON.stringify(Object.fromEntries(sorted(named(rows)))),
  'YAML with sorted names': rows =>
    sorted(named(rows))
      .map(([name, row]) => `${name}: [${row.join(', ')}]`)
      .join('\n'),
  'YAML with a line for each value': rows =>
    rows.map(row => row.map((value, to) => `${to === 0 ? '-' : ' '} - ${value}\n`).join('')).join(''),
  'lists with labels': rows => rows.map((row, node) => `n${node} [${row.join(', ')}]`).join('\n'),
  'tuples with labels': rows => rows.map((row, node) => `node ${node}  (${row.join(', ')})`).join('\n'),
  'printed by numpy': rows =>
    `[${rows.map(row => `[${row.map(value => String(value).padEnd(5)).join('')}]`).join('\n ')}]`,
  'printed by Julia': rows =>
    `${rows.length}×${rows.length} Matrix{Float64}:\n${rows.map(row => ` ${row.join('  ')}`).join('\n')}`,
  'written by write.csv': rows =>
    `"",${rows.map((_, node) => `"V${node + 1}"`)}\n${rows.map((row, node) => `"${node + 1}",${row}`).join('\n')}`,
  'printed by MATLAB': rows => `A =\n\n${lines(rows, '    ', value => value.toFixed(4))}\n`,
  ...Object.fromEntries(
    [',', ';', '\t', ' '].map(mark => [
      `labels with parentheses, separated by ${JSON.stringify(mark)}`,
      (rows: MatrixRows) =>
        [
          ['from/to', ...rows.map((_, node) => `n${node} (zone ${9 - node})`)].join(mark),
          ...rows.map((row, node) => [`n${node} (zone ${9 - node})`, ...row].join(mark)),
        ].join('\n'),
    ]),
  ),
};

const PRELUDES = [
  '# saved with savetxt(f, np.array(columns).T)',
  '# written from data.frame(a, b, c)',
  "% A = reshape(v, 3, 3)'",
  '// t(matrix(c(0, 1, 0, 0), nrow = 2))',
  'Packet loss (of each link)',
  '# node 2 loses 30 % of its messages',
  'Loss [0, 1]',
  'P(drop) of the lab (2024)',
];

for (const form of ['our own', 'CSV', 'CSV with names', 'percent', 'JSON', 'printed by numpy']) {
  test(`a comment or a title changes nothing: ${form}`, () =>
    fc.assert(
      fc.property(matrix, fc.constantFrom(...PRELUDES), (rows, prelude) => {
        const text = `${prelude}\n${FORMS[form]?.(rows)}`;
        assert.equal(parseMatrix(text, 'm', rows.length), rows, text);
      }),
      { numRuns: 60 },
    ));
}

for (const title of [
  'Packet loss (%)',
  'Loss [%]',
  'Loss in Percent',
  '# unit: per cent',
  'Loss (0-100 %)',
  'Loss, at most 1%',
  '% in %',
])
  test(`below "${title}", each value needs its percent sign`, () => {
    assert.throws(() => parseMatrix(`${title}\n0 0.5\n1 0\n`, 'm'), /^m:1:\d+: this text says percent/);
    assert.equal(parseMatrix(`${title}\n0 0.5%\n1% 0\n`), [
      [0, 0.005],
      [0.01, 0],
    ]);
    assert.equal(parseMatrix(`${title}\n0 0\n0 0\n`), [
      [0, 0],
      [0, 0],
    ]);
  });

for (const comment of [
  '99th percentile of the loss',
  'from https://example.org/a%20b',
  'fractions, not percent',
])
  test(`the comment "${comment}" gives no unit`, () => {
    assert.equal(parseMatrix(`# ${comment}\n0 0.5\n1 0\n`)[0], [0, 0.5]);
  });

test('percent in a label is refused, and an amount that equals a value is no unit', () => {
  assert.throws(() => parseMatrix('loss_pct,n0,n1\nn0,0,0.5\nn1,1,0\n'), /says percent/);
  assert.throws(() => parseMatrix('n0 (%) 0 0.5\nn1 (%) 1 0\n'), /says percent/);
  assert.equal(parseMatrix('Links with 10% loss\n0 0.1\n0.1 0\n'), [
    [0, 0.1],
    [0.1, 0],
  ]);
});

const PROGRAMS: Readonly<Record<string, (rows: MatrixRows) => string>> = {
  Python: rows => `matrix = np.array(${JSON.stringify(rows)})`,
  'Python, transposed': rows => `array(${JSON.stringify(rows)}).T`,
  'Python, reshaped': rows => `np.array([${rows.flat()}]).reshape((${rows.length}, ${rows.length}))`,
  pandas: rows => `pd.DataFrame(${JSON.stringify(Object.fromEntries(named(rows)))})`,
  C: rows => `double loss[${rows.length}][${rows.length}] = {${rows.map(row => `{${row}}`).join(',\n  ')}};`,
  MATLAB: rows => `A = [${lines(rows, ' ').replaceAll('\n', '; ...\n     ')}];`,
  'MATLAB, transposed': rows => `[\n${lines(rows, ' ')}\n]'`,
  'MATLAB, scaled': rows => `0.5 * [${lines(rows, ' ')}]`,
  R: rows => `m <- matrix(c(${rows.flat().join(', ')}), nrow = ${rows.length})`,
  'R, with a line for each column': rows => `matrix(c(\n${rows.join(',\n')}\n), nrow = ${rows.length})`,
  'R, bound': rows => `cbind(${rows.map(row => `c(${row})`).join(', ')})`,
  'R, a data frame': rows => `data.frame(${named(rows).map(([name, row]) => `${name} = c(${row})`)})`,
};

for (const [language, write] of Object.entries(PROGRAMS)) {
  test(`source code is refused with the way to a CSV file: ${language}`, () =>
    fc.assert(
      fc.property(matrix, rows =>
        assert.throws(() => parseMatrix(write(rows), 'm'), /found source code: .* as CSV/, write(rows)),
      ),
      { numRuns: 20 },
    ));
}

for (const [form, write] of Object.entries(FORMS)) {
  test(`what is written is read: ${form}`, () =>
    fc.assert(
      fc.property(matrix, fc.boolean(), (rows, isWindows) => {
        const text = write(rows);
        const saved = Buffer.from(isWindows ? `\ufeff${text.replaceAll('\n', '\r\n')}` : text);
        assert.equal(parseMatrix(decodeText(saved, 'm'), 'm', rows.length), rows, text);
      }),
      { numRuns: 40 },
    ));
}

test('rows under other names than the columns, and objects, are refused by name', () => {
  const refusals = {
    ',"n1 (Ohio, US)","n0 (Bern)"\nx,0,0.5\ny,1,0': /expected the nodes in order, found n1/,
    ',a,b\nb,0.5,0\na,0,1': /m:2:1: expected the nodes in order, found b/,
    '{"n0": {"n1": 0.5}, "n1": {"n0": 1}}':
      /m:1:\d+: expected the values of each row as a list .* found names with values/,
    '[{"from": 0, "to": 1, "drop": 0.5}]': /expected the values of each row as a list/,
  };
  for (const [text, message] of Object.entries(refusals))
    assert.throws(() => parseMatrix(text, 'm', 2), message);
});

test.run();
