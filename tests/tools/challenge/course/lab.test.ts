/** Tests how a folder of MIT's course is recognised and put together for the compiler. No test here needs Go. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, posix } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { BugWatch } from '../../../../src/base/text/bug-log.ts';
import { GoModule } from '../../../../tools/challenge/course/go-module.ts';
import { importsOf, withImports } from '../../../../tools/challenge/course/go-source.ts';
import { findLab, type Lab, partsOf, usesCondInstall } from '../../../../tools/challenge/course/lab.ts';
import { notesOnPersister } from '../../../../tools/challenge/course-hosts/play-lab.ts';
import { ServiceReports } from '../../../../tools/challenge/course-hosts/service-reports.ts';
import { missedByTester } from '../../../../tools/challenge/course-tests/check-lab.ts';
import { checkResult } from '../../../../tools/challenge/course-tests/test-results.ts';
import { findProgram } from '../../../../tools/challenge/program/program.ts';
import { readReportedState } from '../../../../tools/challenge/state/reported-state.ts';
import { planted } from '../../../helpers/planted.ts';
import { writeFiles } from './lab-folder.ts';

const test = suite('a folder of the course');
const root = mkdtempSync(join(tmpdir(), 'raftkv-labs-'));
test.after(() => rmSync(root, { recursive: true, force: true }));

const raft = (imports = '"6.5840/labrpc"', rest = ''): string =>
  `package raft\nimport (\n${imports}\n)\nfunc Make(peers []*labrpc.ClientEnd, me int,\n\tp *Persister, ch chan ApplyMsg) *Raft { return nil }\n${rest}\n`;
const start = (body: string): string =>
  `func (r *Raft) Start(cmd interface{}) (int, int, bool) {\n${body}\n}`;
const folderOf = (files: Readonly<Record<string, string>>): string =>
  writeFiles(mkdtempSync(join(root, 'lab-')), files);
const labOf = (files: Readonly<Record<string, string>>): Lab =>
  findLab(folderOf(files)) ?? (assert.unreachable() as never);

test('the Raft is found from the top of the repository, from src, from its package and from one of its files', () => {
  const folder = folderOf({
    'labs/src/raft1/raft.go': raft(),
    'labs/src/kvraft/server.go': 'package kvraft',
  });
  for (const path of ['', 'labs/src', 'labs/src/raft1', 'labs/src/raft1/raft.go'])
    assert.is(findLab(join(folder, path))?.folder, join(folder, 'labs/src/raft1'), path);
  assert.is(findLab(join(folder, 'labs/src/kvraft')), null);
  assert.is(findLab('python3 raft.py'), null);
});

test('a started lab wins over an empty skeleton, the new layout over the old, and the usual name over a copy', () => {
  const [started, empty] = [raft(undefined, start('r.add(cmd)')), raft(undefined, start('// r.add(cmd)'))];
  const chosen = (files: Readonly<Record<string, string>>): string => basename(labOf(files).folder);
  assert.is(chosen({ 'raft/raft.go': started, 'raft1/raft.go': empty }), 'raft');
  assert.is(chosen({ 'raft/raft.go': started, 'raft1/raft.go': started }), 'raft1');
  assert.is(chosen({ 'backup/raft.go': started, 'src/raft/raft.go': started }), 'raft');
});

test('of the hand-ins of several parts, the one with the most parts wins, but not over raft1 beside it or a lab higher up', () => {
  const withLog = raft(undefined, start('r.add(cmd)'));
  const withPersistence = raft(undefined, start('r.persister.Save(cmd, nil)'));
  const chosen = (files: Readonly<Record<string, string>>): string => labOf(files).folder;
  assert.match(chosen({ '3b/raft1/raft.go': withLog, '3c/raft1/raft.go': withPersistence }), /3c.raft1$/);
  assert.match(chosen({ 'raft/raft.go': withPersistence, 'raft1/raft.go': withLog }), /raft1$/);
  assert.not.match(chosen({ '2021/raft/raft.go': withPersistence, 'raft/raft.go': withLog }), /2021.raft$/);
});

test('code in comments does not count as a begun part', () => {
  const unfinished = `${start('/* cmd */')}\nfunc (r *Raft) Snapshot(i int, s []byte) {\n// r.persister.Save(a, b) }\n}`;
  assert.equal(partsOf(labOf({ 'raft.go': raft(undefined, unfinished) })), {
    log: false,
    persistence: false,
    snapshots: false,
  });
  const finished = `${start('r.add(cmd)')}\nfunc (r *Raft) Snapshot(i int, s []byte) { r.persister.Save(nil, s) }`;
  assert.equal(partsOf(labOf({ 'raft.go': raft(undefined, finished) })), {
    log: true,
    persistence: true,
    snapshots: true,
  });
});

test('snapshots are not tested in a lab that sends them to the service in a way of its own', () => {
  const hasSnapshots = (field: string): boolean => {
    const code = `type ApplyMsg struct { ${field} }\nfunc (r *Raft) Snapshot(i int, s []byte) { r.trim(i) }`;
    return partsOf(labOf({ 'raft.go': raft(undefined, code) })).snapshots;
  };
  assert.equal(['SnapshotValid bool', 'SnapshotData []byte'].map(hasSnapshots), [true, false]);
});

test('CondInstallSnapshot is called only in the years whose tester calls it', () => {
  const tester = (code: string): string =>
    `package raft\nvar n *labrpc.Network\nfunc applierSnap() { ${code} }`;
  assert.ok(usesCondInstall(labOf({ 'raft.go': raft(), 'config.go': tester('rf.CondInstallSnapshot()') })));
  assert.not.ok(usesCondInstall(labOf({ 'raft.go': raft(), 'config.go': tester('') })));
});

test('only the paths of real imports change', () => {
  const source =
    'package a\r\n// import "x"\r\nimport y "y"\r\nimport (\r\n\t"z" // "w"\r\n)\r\nvar s = `import "v"`\r\n';
  assert.equal(
    importsOf(source).map(({ alias, path }) => [alias, path]),
    [
      ['y', 'y'],
      [null, 'z'],
    ],
  );
  assert.is(
    withImports(source, path => `m/${path}`),
    source.replace('"y"', '"m/y"').replace('"z"', '"m/z"'),
  );
});

for (const [year, prefix, goMod] of [
  ['2018', '', null],
  ['2020', '../', null],
  ['2024', '6.5840/', 'module "6.5840"\ngo 1.22.4\n'],
] as const)
  test(`the imports of ${year} lead to the adapter's network and to the student's own packages`, () => {
    const module = new GoModule(
      labOf({
        ...(goMod !== null && { 'src/go.mod': goMod }),
        'src/raft/raft.go': raft(`"fmt"\n"${prefix}labrpc"\n"${prefix}util"`),
        'src/util/util.go': 'package util',
        'src/labrpc/labrpc.go': 'package labrpc',
      }),
    );
    const [standard, network, own] = importsOf(module.files.get('raft/raft.go') ?? '').map(
      ({ path }) => path,
    );
    assert.equal([standard, network], ['fmt', 'course/labrpc']);
    assert.is(module.files.get(`${posix.relative('course', own ?? '')}/util.go`), 'package util');
    assert.is(module.language, goMod === null ? null : '1.22');
    assert.is(module.dependencies, null);
  });

test('a method of Raft in persister.go is kept at its line, and the persister is not', () => {
  const persister =
    'package raft\nimport "bytes"\ntype Persister struct{}\n\nfunc (r *Raft) persist() { r.p.Save(bytes.Clone(nil), nil) }\n';
  const lab = labOf({ 'raft.go': raft(), 'persister.go': persister });
  const texts = [...new GoModule(lab).files]
    .filter(([path]) => path.startsWith('raft/'))
    .map(([, text]) => text);
  assert.ok(partsOf(lab).persistence);
  assert.ok(
    texts.some(text => text.includes('"bytes"') && text.split('\n')[4]?.startsWith('func (r *Raft) persist')),
  );
  assert.not.ok(texts.some(text => text.includes('Persister struct')));
});

test('an entry that was confirmed before it was persisted counts only if the node is killed in between', () => {
  const reports = new ServiceReports(findProgram(process.execPath, root));
  for (const node of ['n1', 'n2'])
    reports.read(node, 'raft-service {"command":"#n0.1.1","kind":"unpersisted"}');
  reports.read('n1', 'raft-service {"kind":"persisted"}');
  assert.equal(reports.killed('n1'), []);
  assert.match(JSON.stringify(reports.killed('n2')), /"store-log".*command 1 of n0/);
});

test(
  'a report that is cut off is no report, and an error in reading a whole one is a bug',
  planted(() => {
    const reports = new ServiceReports(findProgram(process.execPath, root));
    const watch = new BugWatch();
    assert.is(reports.read('n1', 'raft-service {"kind":"deadl'), null);
    assert.is(watch.bugs, null);
    reports.read('n1', 'raft-service {"kind":"deadlock","stacks":null}');
    assert.match(watch.bugs?.first.stack ?? '', 'service-reports.ts');
  }),
);

test('a scene that no seed reaches is only named, if the tests and most scenes of its part have passed', () => {
  const passed = checkResult('TestPersist13C', 'C');
  const missed = { ...passed, name: 'restart-between-votes', status: 'not reached' } as const;
  const scenes = [missed, passed, passed];
  assert.equal(missedByTester(scenes, [passed]), [missed.name]);
  assert.equal(missedByTester(scenes, []), []);
  assert.equal(missedByTester(scenes, [checkResult('TestBackup3B', 'B')]), []);
  assert.equal(missedByTester(scenes, [{ ...passed, status: 'failed' }]), []);
  assert.equal(missedByTester([missed, passed], [passed]), []);
});

test('a node can report its log as pairs of a term and a count', () => {
  const state = readReportedState('raft {"role":"leader","term":3,"log":[[1,2],[3,1]]}', null);
  assert.equal(state?.terms.tail(5), [1, 1, 3]);
});

test('a note names an edited persister in either layout, but no comment, print or copy in it', () => {
  for (const path of ['raft/persister.go', 'tester1/persister.go']) {
    const notesWith = (statement: string): string => {
      const body = `p.mu.Lock()\ndefer p.mu.Unlock()\np.raftstate = a\n${statement}`;
      const text = `package raft\ntype Persister struct{}\nfunc (p *Persister) Save(a, b []byte) {\n${body}\n}\n`;
      return notesOnPersister(labOf({ 'raft/raft.go': raft(), [path]: text })).join();
    };
    assert.is(notesWith('p.snapshot = b'), '');
    assert.is(notesWith('p.snapshot = clone(b) // if b != nil\r\nDPrintf("saved; %d", len(b))'), '');
    for (const edit of ['if b != nil {\np.snapshot = b\n}', ''])
      assert.match(
        notesWith(edit),
        /persister\.go differs from the course’s persister in Save\. The scenes replace/,
      );
  }
});

test.run();
