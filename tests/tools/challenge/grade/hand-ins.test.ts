/** Tests which entries of a class folder are hand-ins, how they are unpacked, and how their grades stand in the table. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { candidatesIn } from '../../../../tools/challenge/grade/candidates.ts';
import { studentFilesOf } from '../../../../tools/challenge/grade/class-layout.ts';
import { type Grade, notTested } from '../../../../tools/challenge/grade/grade.ts';
import { GradeBook } from '../../../../tools/challenge/grade/grade-book.ts';
import { gradesCsv } from '../../../../tools/challenge/grade/grades-csv.ts';
import { readClassFolder } from '../../../../tools/challenge/grade/hand-ins.ts';
import { judgeScenes } from '../../../../tools/challenge/grade/judge-scenes.ts';
import { filesIn, prepareFolder } from '../../../../tools/challenge/grade/prepare-folder.ts';
import { Budget, UNPACKED, unpack } from '../../../../tools/challenge/grade/unpack.ts';
import type { ScenesSummary } from '../../../../tools/challenge/scenes/scenes-report.ts';
import { runOnPosix } from '../../../helpers/needs-posix.ts';
import { writeFiles } from '../course/lab-folder.ts';
import { tarOf, zipOf } from './archives.ts';

const test = suite('hand-ins');
const root = mkdtempSync(join(tmpdir(), 'raftkv-hand-ins-'));
const newFolder = (): string => mkdtempSync(join(root, 'f-'));
test.after(() => rmSync(root, { recursive: true, force: true }));

/** Returns the files that a hand-in with these bytes is unpacked to, or the reason why it is not. */
async function unpacked(name: string, bytes: Buffer): Promise<readonly string[] | string> {
  const path = Buffer.from(join(writeFiles(newFolder(), { [name]: bytes }), name));
  try {
    const folder = await prepareFolder(
      { name, path, report: name },
      newFolder(),
      one => candidatesIn(one).length > 0,
    );
    return filesIn(folder).map(file => `${file.name}: ${readFileSync(file.path)}`);
  } catch (error) {
    return (error as Error).message;
  }
}

test('every entry is a hand-in or skipped, and no report overwrites the table or another report', async () => {
  const folder = writeFiles(newFolder(), {
    'index.html': '',
    'b10/x': '',
    'b9.zip': '',
    '.DS_Store': '',
    '__MACOSX/x': '',
    'grades/x': '',
  });
  symlinkSync('nowhere', join(folder, 'c'));
  const { handIns, skipped } = await readClassFolder(folder, join(folder, 'grades'), newFolder());
  assert.equal(
    handIns.map(({ report }) => report),
    ['b9.zip', 'b10', 'c', 'index.html (2)'],
  );
  assert.equal(skipped.toSorted(), ['.DS_Store', '__MACOSX', 'grades']);
});

(process.platform === 'linux' ? test : test.skip)(
  'a subfolder whose name is not UTF-8 is copied to a readable name',
  async () => {
    const folder = newFolder();
    const odd = Buffer.concat([Buffer.from(`${folder}/M`), Buffer.from([0x81])]);
    mkdirSync(odd);
    writeFileSync(Buffer.concat([odd, Buffer.from('/node.py')]), '');
    const prepared = await prepareFolder(
      { name: 'a', path: Buffer.from(folder), report: 'a' },
      newFolder(),
      () => true,
    );
    assert.ok(existsSync(join(prepared, 'M%81/node.py')));
  },
);

test('zip and tar are unpacked by their content, also with the slashes of Windows and inside each other', async () => {
  const files = [{ name: 'a\\node.py', text: 'x' }];
  const tar = tarOf(files);
  const zstdFrames = [tar.subarray(0, 700), tar.subarray(700)].map(part => zstdCompressSync(part));
  for (const bytes of [zipOf(files), tar, gzipSync(tar), zstdCompressSync(tar), Buffer.concat(zstdFrames)])
    assert.equal(await unpacked('ada.zip', bytes), ['a/node.py: x']);
  assert.equal(await unpacked('ada.tar', tarOf([{ name: 'in.zip', text: zipOf(files) }])), [
    'in.zip/a/node.py: x',
  ]);
});

for (const [format, pack] of [
  ['zip', zipOf],
  ['tar', tarOf],
] as const)
  test(`a ${format} archive writes nothing outside its folder`, async () => {
    const outside = newFolder();
    assert.match(
      String(await unpacked('a.zip', pack([{ name: '../x.py', text: 'x' }]))),
      'leaves its folder',
    );
    const throughLink = [
      { name: 'out', link: outside },
      { name: 'out/x.py', text: 'x' },
      { name: `${outside}/y.txt`, text: '' },
    ];
    assert.is((await unpacked('a.zip', pack(throughLink)))[0], 'out/x.py: x');
    assert.equal(filesIn(outside), []);
  });

test('an archive that is too large, cut off or of another format is refused with the reason', async () => {
  const whole = [{ name: 'node.py', text: 'x'.repeat(5_000) }];
  assert.match(
    String(await unpacked('a.zip', zipOf([{ name: 'x', text: '', size: 2 ** 29 }]))),
    'more than 256 MiB',
  );
  const zeros = gzipSync(Buffer.alloc(2 ** 23));
  assert.match(
    String(
      await unpacked(
        'a.tgz',
        Buffer.concat([gzipSync(tarOf([{ name: 'x', size: 2 ** 29 }]).subarray(0, 512)), zeros]),
      ),
    ),
    'more than 256 MiB',
  );
  assert.is(
    (await unpacked('a.tgz', Buffer.concat([gzipSync(tarOf(whole)), ...Array(33).fill(zeros)]))).length,
    1,
  );
  for (const pack of [zipOf, tarOf])
    assert.match(String(await unpacked('a.zip', pack(whole).subarray(0, 900))), 'cannot be unpacked');
  assert.match(String(await unpacked('a.rar', Buffer.from('Rar!\x1a\x07'))), 'unpack this rar archive first');
});

test('only two zero blocks between entries end a tar archive', async () => {
  // The first file is larger than a chunk of the stream, and consists of zero blocks itself.
  const first = tarOf([{ name: 'data.bin', text: Buffer.alloc(100_000) }]);
  const second = tarOf([{ name: 'node.py', text: 'x' }]);
  const sizesIn = async (bytes: Buffer): Promise<readonly string[]> => {
    const target = newFolder();
    await unpack(join(writeFiles(newFolder(), { 'a.tar': bytes }), 'a.tar'), target, new Budget());
    return filesIn(target).map(({ name, path }) => `${name}: ${readFileSync(path).length}`);
  };
  for (const pack of [(bytes: Buffer) => bytes, gzipSync]) {
    const withGaps = [first, tarOf([{ name: 'empty' }]), second].map(part => part.subarray(0, -512));
    assert.equal(await sizesIn(pack(Buffer.concat(withGaps))), [
      'data.bin: 100000',
      'empty: 0',
      'node.py: 1',
    ]);
    assert.equal(await sizesIn(pack(Buffer.concat([first, second]))), ['data.bin: 100000']);
    assert.equal(await sizesIn(pack(second.subarray(0, -512))), ['node.py: 1']);
  }
});

test('a tar archive that is cut in a header is refused, and one without an end marker is reported', async () => {
  const whole = tarOf([
    { name: 'node.py', text: 'import helper' },
    { name: 'helper.py', text: 'x' },
  ]);
  assert.match(String(await unpacked('a.tar', whole.subarray(0, 1100))), 'it is cut off');
  const hasEnd = (bytes: Buffer): Promise<boolean> =>
    unpack(join(writeFiles(newFolder(), { 'a.tar': bytes }), 'a.tar'), newFolder(), new Budget());
  assert.equal([await hasEnd(whole), await hasEnd(whole.subarray(0, 1024))], [true, false]);
  const download = join(writeFiles(newFolder(), { 'class.tar': whole.subarray(0, 1024) }), 'class.tar');
  assert.match(
    await readClassFolder(download, newFolder(), newFolder()).then(String, String),
    'no end marker',
  );
});

test('an archive without entries has no files, and is not damaged', async () => {
  for (const bytes of [zipOf([]), tarOf([]), gzipSync(tarOf([]))])
    assert.equal(await unpacked('a.tgz', bytes), []);
});

test('many small files and several archives share one limit', async () => {
  const budget = new Budget();
  budget.spend(UNPACKED.mib * 2 ** 20 - 3_000, 0);
  const archive = join(writeFiles(newFolder(), { 'a.tar': tarOf([{ name: 'x', text: 'x' }]) }), 'a.tar');
  await unpack(archive, newFolder(), budget);
  assert.match(String(await unpack(archive, newFolder(), budget).catch(String)), 'more than 256 MiB');
});

test('a hand-in with too many files is refused, even if they are empty', async () => {
  const budget = new Budget();
  budget.spend(0, UNPACKED.files - 1);
  const archive = join(writeFiles(newFolder(), { 'a.zip': zipOf([{ name: 'x', text: '' }]) }), 'a.zip');
  await unpack(archive, newFolder(), budget);
  assert.match(String(await unpack(archive, newFolder(), budget).catch(String)), 'more than 20000 files');
});

test('an archive that is compressed twice is refused with that reason', async () => {
  const twice = gzipSync(gzipSync(tarOf([{ name: 'node.py', text: 'x' }])));
  assert.is(await unpacked('a.tgz', twice), 'the archive is compressed twice');
});

test('documents, tests and build scripts are no candidates, and the usual name comes first in any case', () => {
  const folder = writeFiles(newFolder(), {
    ...{
      'README.md': '# x',
      'report.pdf': '%PDF',
      'test.sh': '#!/bin/sh',
      'build.sh': '',
      'tests/node.py': '',
    },
    ...{ 'util.py': '', 'src/Main.py': '', 'raft.py': '', 'test_raft.py': '', 'latest.py': '' },
  });
  assert.equal(
    candidatesIn(folder, ['raft']).map(({ name }) => name),
    ['src/Main.py', 'raft.py', 'latest.py', 'util.py'],
  );
});

const summaryOf = (fields: object): ScenesSummary =>
  ({
    ok: false,
    verdict: '',
    notes: [],
    findings: [],
    open: [],
    ...{ scenes: [], tests: [], parts: [], notRun: [] },
    ...fields,
  }) as unknown as ScenesSummary;
const gradeOf = (name: string, judgement = notTested('no program')): Grade => ({
  name,
  file: null,
  page: null,
  ...judgement,
});

test('one mistake has one column and fails one level, and an untested program has no failing cell', () => {
  const failed = summaryOf({
    findings: [{ cause: 'one-vote', title: 'votes twice', level: 'network' }],
    levelResults: [
      { level: 'network', outcome: 'FAIL' },
      { level: 'restart', outcome: 'FAIL' },
    ],
  });
  assert.equal(
    gradesCsv([gradeOf('a', judgeScenes(failed)), gradeOf('b')])
      .slice(1)
      .replaceAll('"', '')
      .split('\r\n'),
    [
      'program,met,result,test again,file,network,restart,votes twice',
      'a,no,FAIL: votes twice,no,,failed,same cause,found',
      'b,not tested,no program,yes,,not tested,not tested,',
      '',
    ],
  );
});

test('a second test of the open scenes keeps the levels of the first', () => {
  const first = judgeScenes(
    summaryOf({
      levelResults: [
        { level: 'network', outcome: 'PASS' },
        { level: 'restart', outcome: 'UNDECIDED' },
      ],
    }),
  );
  const second = judgeScenes(
    summaryOf({ ok: true, levelResults: [{ level: 'restart', outcome: 'PASS' }] }),
    first,
  );
  assert.equal(
    [first.outcome, second.outcome, second.levels],
    ['not tested', 'passed', { network: 'passed', restart: 'passed' }],
  );
});

test('a missing level makes a pass partial, except the level of repeated requests', () => {
  const outcomeWithout = (level: string): string => {
    const levelResults = [
      { level: 'network', outcome: 'PASS' },
      { level, outcome: 'NOT TESTED' },
    ];
    return judgeScenes(summaryOf({ ok: true, levelResults })).outcome;
  };
  assert.equal(['snapshot', 'duplicates'].map(outcomeWithout), ['partly', 'passed']);
});

test('names in the CSV file stay text', () => {
  const cells = gradesCsv(['=1+1', '007', 'Ada, "A"', 'Zoë', 'a\x1bb'].map(name => gradeOf(name)))
    .split('\r\n')
    .slice(1, -1);
  assert.equal(
    cells.slice(0, 4).map(row => row.split(',"not tested"')[0]),
    [`"'=1+1"`, `"'007"`, '"Ada, ""A"""', '"Zoë"'],
  );
  assert.not.match(cells.join(), '\x1b');
  assert.match(gradesCsv([gradeOf('a\u200cb')]), '"a\u200cb"');
});

/** The files of a download, and the rows that it must give. */
const DOWNLOADS: Readonly<Record<string, readonly [files: readonly string[], rows: readonly string[]]>> = {
  'Moodle with folders': [
    ['Ada L_1_assignsubmission_file_/node.py', 'Bob_2_assignsubmission_file/a.zip'],
    ['Ada L_1_assignsubmission_file_', 'Bob_2_assignsubmission_file'],
  ],
  'Moodle without folders': [
    [
      'Ada_1_assignsubmission_file_node.py',
      'Ada_1_assignsubmission_file_lib.py',
      'Bob_2_assignsubmission_file_a.py',
    ],
    ['Ada_1', 'Bob_2_assignsubmission_file_a.py'],
  ],
  Canvas: [
    ['ada_4711_90210_node.py', 'ada_LATE_4711_90211_lib.py', 'bob_4712_90212_node.py'],
    ['ada_4711', 'bob_4712_90212_node.py'],
  ],
  'Moodle with an online text': [
    [
      'A_1_assignsubmission_file/a.py',
      'A_1_assignsubmission_onlinetext/t.html',
      'B_2_assignsubmission_onlinetext/t.html',
    ],
    ['A_1_assignsubmission_file', 'B_2_assignsubmission_onlinetext'],
  ],
  'Canvas with anonymous grading': [
    [
      'anon_4fGh2_501_a.py',
      'anon_4fGh2_502_b.py',
      'anon_4fgh2_503_a.py',
      'LATE_anon_77777_504_a.py',
      'anon_Zz1yX_link.html',
    ],
    ['anon_4fGh2', 'anon_4fgh2_503_a.py', 'anon_Zz1yX_link.html', 'LATE_anon_77777_504_a.py'],
  ],
  'Canvas with groups': [
    [
      'red_fox_7_5001_a.py',
      'red_fox_7_5002_b.py',
      'team_1_LATE_8_5003_a.py',
      'team_1_LATE_8_5004_b.py',
      'zoë_9_text.html',
    ],
    ['red_fox_7', 'team_1_8', 'zoë_9_text.html'],
  ],
  'GitHub Classroom': [
    ['lab-submissions/lab-ada/node.py', 'lab-submissions/lab-bob/src/node.py'],
    ['lab-ada', 'lab-bob'],
  ],
  repositories: [
    ['lab/ada/.git/HEAD', 'lab/ada/node.py', 'lab/bob/.git/HEAD', 'lab/bob/node.py'],
    ['ada', 'bob'],
  ],
};

for (const [platform, [files, rows]] of Object.entries(DOWNLOADS)) {
  test(`each student of a download gets a row, whether it is packed or not: ${platform}`, async () => {
    const packed = files.map(name => ({ name, text: 'x' }));
    const zipped = writeFiles(newFolder(), { 'class.zip': zipOf(packed) });
    const places = [
      zipped,
      join(zipped, 'class.zip'),
      writeFiles(newFolder(), { 'class.tar': tarOf(packed) }),
      writeFiles(newFolder(), Object.fromEntries(files.map(name => [`class/${name}`, 'x']))),
    ];
    for (const place of places) {
      const { handIns } = await readClassFolder(place, 'grades', newFolder());
      assert.equal(
        handIns.map(({ name }) => name),
        rows,
        place,
      );
    }
  });
}

test('the files of a Canvas download get the names that their student gave them', async () => {
  const folder = writeFiles(newFolder(), {
    'ada_4711_90210_main.py': '',
    'bob_4712_90211_main-1.py': 'import helper',
    'bob_4712_90212_helper-2.py': '',
    'cy_4713_90213_main.js': "require('./part-1')",
    'cy_4713_90214_part-1.js': '',
    'di_4714_90215_step-1.py': '',
    'di_4714_90216_step-2.py': '',
    'ed_4715_90217_lab-3.py': '',
  });
  const { handIns } = await readClassFolder(folder, 'grades', newFolder(), 'python3 lab-3.py');
  assert.equal(
    handIns.map(({ path }) => readdirSync(path).sort()),
    [
      ['main.py'],
      ['helper.py', 'main.py'],
      ['main.js', 'part-1.js'],
      ['step-1.py', 'step-2.py'],
      ['lab-3.py'],
    ],
  );
  assert.equal(
    handIns.map(({ renamed }) => renamed?.map(({ from }) => from)),
    [[], ['main-1.py', 'helper-2.py'], [], [], []],
  );
});

test('a number belongs to the name of a Canvas group or to the name of a file, as the other ids suggest', () => {
  const read = (...names: string[]): string[] =>
    [...studentFilesOf(names).values()].map(({ student, file }) => `${student} ${file}`);
  assert.equal(read('g_1_801_70001_a.py', 'g_1_801_70002_b.py', 'g_1_802_70003_a.py', 'g_2_803_text.html'), [
    'g_1_801 a.py',
    'g_1_801 b.py',
    'g_1_802 a.py',
    'g_2_803 text.html',
  ]);
  assert.equal(read('ada_11_70001_20260105_a.py', 'bob_12_70002_a.py'), [
    'ada_11 20260105_a.py',
    'bob_12 a.py',
  ]);
  assert.equal(read('lab_2026_001_ada.py', 'lab_2026_002_bob.py'), []);
});

test('an unfinished run is resumed, except for a changed hand-in or with other settings', async () => {
  const programs = writeFiles(newFolder(), { 'a.py': '1', 'b/node.py': '1', 'c.py': '1' });
  const folder = newFolder();
  const handIns = await readClassFolder(programs, folder, newFolder());
  const open = (settings: string): GradeBook =>
    new GradeBook({ ...handIns, folder, settings, challenge: { id: '1', title: 'Echo', line: '' } });
  const first = open('seed 1');
  for (const handIn of handIns.handIns.slice(0, 2))
    first.add(handIn, gradeOf(handIn.name, notTested('graded')));
  assert.match(
    readFileSync(join(folder, 'grades.csv'), 'utf8'),
    /a\.py.*graded.*"b".*graded.*c\.py.*to resume/s,
  );
  assert.equal(open('seed 1').rows(), first.rows());
  assert.is(open('seed 2').gradedCount, 0);
  writeFiles(programs, { 'b/node.py': '2' });
  assert.is(open('seed 1').gradedCount, 1);
  first.finish();
  assert.is(open('seed 1').gradedCount, 0);
});

test('the folders and repositories of one student are no class', async () => {
  const files = [
    'ada/.git/HEAD',
    'ada/a/.git/HEAD',
    'ada/b/.git/HEAD',
    'ada/log_2024_001_a.txt',
    'ada/run_2025_001_a.txt',
    'ada/node.py',
  ];
  const folder = writeFiles(newFolder(), Object.fromEntries(files.map(name => [name, 'x'])));
  const { handIns } = await readClassFolder(folder, 'grades', newFolder());
  assert.equal(
    handIns.map(({ name }) => name),
    ['ada'],
  );
});

runOnPosix(test, 'grade needs the links and file names of POSIX');
