/**
 * Tests that the matrix file is either applied completely or refused.
 *
 * @module
 */

import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseMatrix } from '../../../src/base/config/matrix-file.ts';
import { fc } from '../../helpers/properties.ts';

const test = suite('matrix file');

test('one row a line, blank lines and comments skipped', () => {
  const rows = parseMatrix('# from 0\n0 0.5 1\n\n.25 0 1e-3\r\n1, 1, 0 # last\n', 'm', 3);
  assert.equal(rows, [
    [0, 0.5, 1],
    [0.25, 0, 0.001],
    [1, 1, 0],
  ]);
});

const ERRORS: readonly (readonly [text: string, nodes: number | undefined, message: string])[] = [
  ['', undefined, 'm: expected at least one row'],
  ['0 0\n0', undefined, 'm:2: row 1: expected 2 values, found 1'],
  ['0 0\n0 0 0', undefined, 'm:2: row 1: expected 2 values, found 3'],
  ['0 0\n0 0', 3, 'm: the matrix is 2×2, the cluster has 3 nodes'],
  ['0 0\n0 0', 1, 'm: the matrix is 2×2, the cluster has 1 node'],
  ['0 0 0\n0 0\n0 0 0', 3, 'm:2: row 1: expected 3 values, found 2'],
  ['0 25\n0 0', 2, 'm:1:3: row 0, column 1: expected a number 0–1, found 25 (percent is written 25%)'],
  ['0 25%\n0.5 0', 2, 'm:2:1: row 1, column 0: expected a percent sign, as in the other values, found 0.5'],
  [
    '[[0. 0.1 ... 0.2]\n ...\n [0. 0. ... 0.]]',
    undefined,
    'm:1:10: the printed matrix is incomplete (…): write it with numpy.savetxt',
  ],
  ['n2,n1,n0\n0,0,1\n0,0,0\n0,0,0\n', 3, 'm:1:1: expected the nodes in order, found n2 here'],
  ['n0,n1\n0,n/a\n0,0\n', 2, 'm:2:3: row 0, column 1: expected a number 0–1, found n/a'],
  ['n0,n1\n#DIV/0!,0\n0,0\n', 2, 'm:2:1: row 0, column 0: expected a number 0–1, found #DIV/0!'],
  ['n0,n1,note\n0,0,x\n0,0,y\n', 2, 'm:2:5: row 0, column 2: expected a number 0–1, found x'],
  ['0 0 0\n0 0 0', 3, 'm: expected 3 rows, found 2'],
  ['0 0\n\n0 1.5', 2, 'm:3:3: row 1, column 1: expected a number 0–1, found 1.5'],
  ['0 -0.1\n0 0', 2, 'm:1:3: row 0, column 1: expected a number 0–1, found -0.1'],
  [',0\n0,,', 2, 'm:1: row 0: expected 2 values, found 1'],
  ['0;;0\n0;0;0\n0;0;0', 3, 'm:1: row 0: expected 3 values, found 2'],
  ['0 x\n0 0', 2, 'm:1:3: row 0, column 1: expected a number 0–1, found x'],
  ['0 NaN\n0 0', 2, 'm:1:3: row 0, column 1: expected a number 0–1, found NaN'],
  ['0 0x1\n0 0', 2, 'm:1:3: row 0, column 1: expected a number 0–1, found 0x1'],
];

for (const [text, nodes, message] of ERRORS) {
  test(`refuses ${JSON.stringify(text)} for ${nodes ?? 'any number of'} nodes`, () => {
    try {
      parseMatrix(text, 'm', nodes);
    } catch (error) {
      assert.is((error as Error).message, message);
      assert.is((error as { code: string }).code, 'bad-matrix');
      return;
    }
    assert.unreachable('accepted');
  });
}

const FORMS: Readonly<Record<string, string>> = {
  'a spreadsheet in English': 'n0,n1,n2\n0,0.1,0.25\n0.5,0,1\n0,0.75,0\n',
  'a spreadsheet in German': 'sep=;\n0;0,1;0,25\n0,5;0;1\n0;0,75;0\n;;\n',
  'cells copied from a spreadsheet': '0\t0,1\t0,25\n0,5\t0\t1\n0\t0,75\t0',
  'decimal commas and blanks': '0 0,1 0,25\n0,5 0 1\n0 0,75 0',
  'quoted numbers': '"0","0,1","0,25"\n"0,5","0","1"\n"0","0,75","0"\n',
  'pandas with index and header': ',0,1,2\n0,0.0,0.1,0.25\n1,0.5,0.0,1.0\n2,0.0,0.75,0.0\n',
  'a header of numbers': '1 2 3\n0 .1 .25\n.5 0 1\n0 .75 0\n',
  'a title and labelled rows':
    'Loss between nodes\n\nfrom/to n0 n1 n2\nn0: 0 0.1 0.25\nn1: 0.5 0 1\nn2: 0 0.75 0',
  'what numpy prints': '[[0.   0.1  0.25]\n [0.5  0.   1.  ]\n [0.   0.75 0.  ]]',
  'what numpy prints of a long row': '[[0.   0.1\n  0.25]\n [0.5  0.\n  1.  ]\n [0.   0.75\n  0.  ]]',
  'the representation of an array':
    'array([[0.  , 0.1 , 0.25],\n       [0.5 , 0.  , 1.  ],\n       [0.  , 0.75, 0.  ]], dtype=float32)',
  'numpy.savetxt':
    '# loss\n0.000000000000000000e+00 1.000000000000000056e-01 2.500000000000000000e-01\n5.0e-01 0.0e+00 1.0e+00\n0e0 7.5E-01 0e0',
  'tuples that Python prints': '((0, 0.1, 0.25), (0.5, 0, 1), (0, 0.75, 0))',
  'JSON in one line': '[[0,0.1,0.25],[0.5,0,1],[0,0.75,0]]',
  'JSON in many lines': '[\n  [\n    0,\n    0.1,\n    0.25\n  ],\n  [0.5, 0, 1],\n  [0, 0.75, 0]\n]\n',
  'what mat2str prints': '% loss\n[0 0.1 0.25; 0.5 0 1; 0 0.75 0]',
  'rows that end with a semicolon': '0 0.1 0.25;\n0.5 0 1;\n0 0.75 0;\n',
  'a table of Markdown':
    '| n0 | n1 | n2 |\n|---|---|---|\n| 0 | 0.1 | 0.25 |\n| 0.5 | 0 | 1 |\n| 0 | 0.75 | 0 |',
  percent: '0% 10% 25%\n50 % 0 % 100 %\n0 75% 0\n',
  'an empty diagonal': ',0.1,0.25\n0.5,,1\n0,0.75,\n',
  'an empty diagonal with labels, in German': ';n0;n1;n2\r\nn0;;0,1;0,25\r\nn1;0,5;;1\r\nn2;0;0,75;\r\n',
  'an empty diagonal in copied cells': '\t0,1\t0,25\n0,5\t\t1\n0\t0,75\t',
  'a diagonal that is crossed out': '- .1 .25\n.5 - 1\n0 .75 -\n',
  'a crossed diagonal with labels': 'from/to n0 n1 n2\nn0 x 0.1 0.25\nn1 0.5 x 1\nn2 0 0.75 x\n',
  'percent with decimal commas': '0%;10,0%;25%\n50%;0%;100%\n0%;75%;0%\n',
};

for (const [form, text] of Object.entries(FORMS)) {
  test(`reads ${form}`, () => {
    const rows = [
      [0, 0.1, 0.25],
      [0.5, 0, 1],
      [0, 0.75, 0],
    ];
    assert.equal(parseMatrix(text, 'm', 3), rows);
    assert.equal(parseMatrix(text), rows);
  });
}

test('a first row that may be probabilities is no header, a first column none of labels', () => {
  for (const text of ['0 1\n0 0.1\n0.5 0', '0 0 0.1\n1 0.5 0']) {
    assert.throws(() => parseMatrix(text, 'm', 2), /expected 2 (rows|values)/);
  }
});

const WRITERS: Readonly<Record<string, (rows: readonly (readonly number[])[]) => string>> = {
  lines: rows => rows.map(row => row.join(' ')).join('\n'),
  json: rows => JSON.stringify(rows),
  'json in lines': rows => JSON.stringify(rows, null, 2),
  'comma-separated': rows => rows.map(row => row.join(',')).join('\n'),
  'semicolons and decimal commas': rows =>
    rows.map(row => row.map(cell => String(cell).replace('.', ',')).join(';')).join('\n'),
  'tabs, decimal commas and labels': rows =>
    rows
      .map((row, index) => [`n${index}`, ...row].map(cell => String(cell).replace('.', ',')).join('\t'))
      .join('\n'),
  MATLAB: rows => `[${rows.map(row => row.join(' ')).join('; ')}]`,
};

test('what is written is read back, in every form', async () => {
  const cell = fc.double({ min: 0, max: 1, noNaN: true }).map(Math.abs);
  const matrix = fc
    .integer({ min: 1, max: 8 })
    .chain(n => fc.array(fc.array(cell, { minLength: n, maxLength: n }), { minLength: n, maxLength: n }));
  await fc.assert(
    fc.property(matrix, rows => {
      for (const [form, write] of Object.entries(WRITERS)) {
        assert.equal(parseMatrix(write(rows), 'm', rows.length), rows, form);
      }
    }),
    { numRuns: 200 },
  );
});

const SQUARE = [
  [0, 0.5, 0],
  [0, 0, 1],
  [0.25, 1, 0],
];

/** The same matrix in the notation of other languages and tools. */
const OTHER_FORMS: Readonly<Record<string, string>> = {
  'JSON with named rows in any order': '{"n2": [0.25, 1, 0], "n0": [0, 0.5, 0], "n1": [0, 0, 1]}',
  'JSON over many lines': JSON.stringify({ node3: SQUARE[2], node1: SQUARE[0], node2: SQUARE[1] }, null, 2),
  'YAML with named rows': 'n1: [0, 0, 1]\nn2: [0.25, 1, 0]\nn0: [0, 0.5, 0]\n',
  'names that are no numbers keep their order':
    '{"oslo": [0, 0.5, 0], "bern": [0, 0, 1], "rom": [0.25, 1, 0]}',
  'what R prints': '     [,1] [,2] [,3]\n[1,] 0.00  0.5    0\n[2,] 0.00  0.0    1\n[3,] 0.25  1.0    0\n',
};

for (const [form, text] of Object.entries(OTHER_FORMS)) {
  test(`other forms: ${form}`, () => assert.equal(parseMatrix(text, 'm', 3), SQUARE));
}

test('eleven nodes whose names a tool has sorted keep their rows', () => {
  const rows = Array.from({ length: 11 }, (_, from) =>
    Array.from({ length: 11 }, (__, to) => (from * 11 + to) / 200),
  );
  const sorted = Object.fromEntries(rows.map((row, node) => [`n${node}`, row] as const).sort());
  assert.is(Object.keys(sorted)[2], 'n10');
  assert.equal(parseMatrix(JSON.stringify(sorted)), rows);
});

test('a row of a node that the cluster cannot have is refused', () => {
  const text = '{"n0": [0, 0, 0], "n1": [0, 0, 0], "n3": [0, 0, 0]}';
  assert.throws(() => parseMatrix(text, 'm', 3), /expected the nodes in order, found n3/);
});

test.run();
