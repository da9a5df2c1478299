/** Tests `raftkv challenge raft`, chaos scripts and `grade` on folders of MIT's course, with faults planted in a wrapper around etcd's Raft. */
import { spawnSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { inSearchPath } from '../../../../src/base/system/search-path.ts';
import type { Grade } from '../../../../tools/challenge/grade/grade.ts';
import type { ScenesSummary } from '../../../../tools/challenge/scenes/scenes-report.ts';
import { casesOf, inLongForm } from '../../../helpers/long-form.ts';
import { RAFTKV } from '../../../helpers/serve.ts';
import { canBuildLabs, type Edit, writeFiles, writeLab, writeLibrary } from './lab-folder.ts';

const test = suite('a Raft of the course (needs go and golang-etcd-server-dev)');
const run = canBuildLabs ? test : test.skip;
const root = mkdtempSync(join(tmpdir(), 'raftkv-course-'));
const library = join(root, 'library');
const scratch = join(root, 'tmp');
const NEW_GO = inSearchPath('go-26', process.env.PATH ?? '');
test.before(() => {
  mkdirSync(scratch);
  if (canBuildLabs) writeLibrary(library);
});
test.after(() => rmSync(root, { recursive: true, force: true }));

const labWith = (edits: readonly Edit[] = [], layout: 'raft' | 'raft1' = 'raft1', go = '1.15'): string =>
  writeLab(mkdtempSync(join(root, 'lab-')), { layout, library, edits, go });

const raftkv = (cwd: string, line: string, path = process.env.PATH) =>
  spawnSync(process.execPath, [RAFTKV, ...line.split(' ')], {
    ...{ cwd, encoding: 'utf8', maxBuffer: 2 ** 26 },
    env: { ...process.env, PATH: path, TMPDIR: scratch },
  });

function challenge(folder: string, options = '', path = process.env.PATH): ScenesSummary {
  const { stdout, stderr } = raftkv(folder, `challenge raft --json ${options}`.trim(), path);
  assert.ok(stdout.startsWith('{'), stderr);
  return JSON.parse(stdout) as ScenesSummary;
}

const contentOf = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true }).map(entry =>
    entry.isFile() ? readFileSync(join(entry.parentPath, entry.name), 'utf8') : entry.name,
  );

const lineOf = (folder: string, code: string): number =>
  1 +
  readFileSync(join(folder, 'src/raft1/raft.go'), 'utf8')
    .split('\n')
    .findIndex(line => line.includes(code));

const textOf = ({ findings }: ScenesSummary): string =>
  findings.map(({ step, proof }) => `${step} ${proof}`).join('\n');

/** A lab has only `Start`, commands and `applyCh`. */
function assertWordsOfLab({ findings, scenes }: ScenesSummary): void {
  const texts = [
    ...findings.flatMap(({ step, proof, messages }) => [
      step,
      proof,
      ...messages.map(one => `${one.to} ${one.text}`),
    ]),
    ...scenes.flatMap(({ story, reason }) => [reason, ...story.map(({ text }) => text)]),
  ];
  assert.equal(
    texts.filter(text => /\b(?:keys?|clients?|acknowledge\w*|writes?|reads?)\b|#n\d/.test(text ?? '')),
    [],
  );
}

const NO_SNAPSHOTS: Edit = ['rf.with(func() { rf.compact(uint64(index), data) })', '// later'];
const NO_PERSISTENCE: Edit = ['rf.persister.Save(buffer.Bytes(), snapshot.Data)', '// rf.persister.Save()'];
const PANIC: Edit = ['term, _ = rf.GetState()', 'term = []int{}[last]'];

run('a correct Raft passes every level in virtual time, and its folder stays as it was', () => {
  const folder = labWith();
  const before = contentOf(folder);
  const summary = challenge(folder);
  const { outcome, levels, parts, notRun, notes, isVirtual } = summary;
  assertWordsOfLab(summary);
  assert.equal([outcome, levels], ['PASS', { network: 'PASS', restart: 'PASS', snapshot: 'PASS' }]);
  assert.equal(
    parts.map(one => one.outcome),
    ['PASS', 'PASS', 'PASS', 'PASS'],
  );
  assert.equal(notRun, ['the course’s tests', '-race']);
  assert.match(notes.join(), 'src/raft1 ran in virtual time');
  assert.is(isVirtual, true);
  assert.equal(contentOf(folder), before);
  assert.equal(readdirSync(scratch), []);
});

run(
  'the old layout runs, with a helper from the replaced config.go; a seed repeats, and another differs',
  () => {
    const folder = labWith([['Call("Raft."+method', 'Call(shout("Raft.")+method']], 'raft');
    const [first, again, other] = [5, 5, 6].map(seed =>
      challenge(folder, `--scene new-term,restart-after-ack --seed ${seed}`),
    );
    assert.is(first?.verdict, 'PASS');
    assert.equal(again?.scenes, first?.scenes);
    assert.not.equal(other?.scenes[0]?.story, first?.scenes[0]?.story);
  },
);

inLongForm(canBuildLabs && NEW_GO !== undefined ? test : test.skip)(
  'a new Go builds a lab whose go.mod asks for one (needs go-26)',
  () => {
    const bin = mkdtempSync(join(root, 'bin-'));
    symlinkSync(NEW_GO ?? '', join(bin, 'go'));
    const folder = labWith([['for at := range peers', 'for at := range len(peers)']], 'raft1', '1.24');
    assert.is(challenge(folder, '--scene new-term', `${bin}${delimiter}${process.env.PATH}`).verdict, 'PASS');
  },
);

run('a Raft without persistence or snapshots is tested as far as it goes', () => {
  const { verdict, levels } = challenge(
    labWith([NO_PERSISTENCE, NO_SNAPSHOTS]),
    '--scene no-faults,restart-after-ack',
  );
  assert.is(verdict, 'PASS (not tested: restart)');
  assert.match(levels.restart ?? '', 'persists nothing yet');
});

run('a Raft without a log gets a test of its elections, and a verdict for part A', () => {
  const noLog: Edit = ['isLeader = rf.node.Propose([]byte(command.(string))) == nil', ''];
  const { parts, notes } = challenge(labWith([noLog]));
  assert.equal(
    parts.map(one => one.outcome),
    ['PASS', 'NOT TESTED', 'NOT TESTED', 'NOT TESTED'],
  );
  assert.match(notes.join(), 'Its elections work');
  const twoLeaders: Edit = ['status.RaftState == etcd.StateLeader', 'status.Term > 0'];
  const noLeader = labWith([noLog, ['status.RaftState == etcd.StateLeader', 'false']]);
  assert.match(challenge(noLeader).notes.join(), /elections fail: .* agreed on no leader/);
  assert.match(challenge(noLeader, '--real-time').notes.join(), 'elections are undecided');
  assert.match(challenge(labWith([noLog, twoLeaders])).notes.join(), /elections fail: n\d and n\d both lead/);
});

run('a panic names the line of the student', () => {
  const folder = labWith([PANIC]);
  const place = `at src/raft1/raft.go:${lineOf(folder, PANIC[1])} (\`${PANIC[1]}\`)`;
  const summary = challenge(folder);
  assert.match(textOf(summary), 'index out of range');
  assert.match(textOf(summary), place);
});

run('a deadlock names the line that holds the lock, and fails only the level with snapshots', () => {
  const send = 'rf.applies <- raftapi.ApplyMsg{CommandValid';
  const folder = labWith([
    ['applies: make(chan raftapi.ApplyMsg, 10000)', 'applies: applyCh'],
    ['range rf.applies', 'range make(chan raftapi.ApplyMsg)'],
    // The service ignores an empty message. With it, a send under the lock follows each entry that starts a snapshot.
    ['CommandIndex: int(entry.Index)}', `CommandIndex: int(entry.Index)}; ${send}: false}`],
  ]);
  const summary = challenge(folder, '--level snapshot');
  assert.equal(
    summary.findings.map(({ cause }) => cause),
    ['no-deadlock'],
  );
  assert.match(textOf(summary), `to send at src/raft1/raft.go:${lineOf(folder, send)}`);
  assert.is(challenge(folder, '--scene far-behind').verdict, 'PASS');
});

const MISTAKES = [
  [
    'applies entries before they are committed',
    ['range ready.CommittedEntries', 'range ready.Entries'],
    '--scene conflicting-log',
    /n\d and n\d applied different commands at index \d+/,
  ],
  [
    'skips an index',
    ['CommandIndex: int(entry.Index)', 'CommandIndex: int(entry.Index + entry.Index/3)'],
    '--scene no-faults',
    /sent index 4 on applyCh after index 2/,
  ],
  [
    'returns a wrong index from Start',
    ['return int(last) + 1, term', 'return int(last), term'],
    '--scene no-faults',
    /Start\(\) returned index \d+/,
  ],
  [
    'applies on the leader only',
    [
      'range ready.CommittedEntries {',
      'range ready.CommittedEntries { if rf.node.Status().RaftState != etcd.StateLeader { break }',
    ],
    '--scene no-faults',
    /had applied only up to index 0/,
  ],
  [
    'applies each entry twice',
    [
      'range ready.CommittedEntries',
      'range append(append([]pb.Entry{}, ready.CommittedEntries...), ready.CommittedEntries...)',
    ],
    '--scene no-faults',
    /on applyCh again/,
  ],
  [
    'persists only when its term changes',
    ['if ready.MustSync ||', 'if len(ready.Entries) == 0 && ready.MustSync ||'],
    '--scene restart-after-ack',
    /not in its persisted bytes/,
  ],
  [
    'sends on applyCh in Make, before the service reads it',
    ['\treturn rf\n', '\tif state.Hard.Term > 0 { applyCh <- raftapi.ApplyMsg{} }\n\treturn rf\n'],
    '--scene restart-after-ack',
    /Make\(\) does not return. Goroutines wait to send at src\/raft1\/raft.go:\d+/,
  ],
  [
    'persists no snapshot',
    ['Save(buffer.Bytes(), snapshot.Data)', 'Save(buffer.Bytes(), nil)'],
    '--scene restart-after-snapshot',
    /after its restart, but had persisted no snapshot/,
  ],
] as const;

for (const [mistake, edit, options, evidence] of casesOf(MISTAKES, 4))
  run(`a Raft that ${mistake} fails with the exact event`, () => {
    const summary = challenge(labWith([edit]), options);
    assert.is(summary.outcome, 'FAIL');
    assert.match(textOf(summary), evidence);
    assertWordsOfLab(summary);
  });

run('a Save that erases the stored snapshot is the cause, with its line', () => {
  const save = 'Save(buffer.Bytes(), snapshot.Data)';
  const folder = labWith([[save, `${save}; rf.persister.Save(buffer.Bytes(), nil)`]]);
  const summary = challenge(folder, '--scene restart-after-snapshot');
  assert.equal(
    summary.findings.map(({ cause }) => cause),
    ['keep-snapshot'],
  );
  assert.match(textOf(summary), `the Save at src/raft1/raft.go:${lineOf(folder, save)}`);
});

inLongForm(run)('a Raft that applies its own snapshot is not blamed for one that it never received', () => {
  const send = 'rf.applies <- raftapi.ApplyMsg{SnapshotValid: true, Snapshot: data, SnapshotIndex: index}';
  const folder = labWith([
    [NO_SNAPSHOTS[0], `${NO_SNAPSHOTS[0]}; time.AfterFunc(50*time.Millisecond, func() { ${send} })`],
  ]);
  assert.equal(
    challenge(folder, '--scene snapshot-catch-up').findings.map(({ cause }) => cause),
    ['apply-in-order'],
  );
});

inLongForm(run)('a failure gets a note on the size of the cluster only if it needs an even size', () => {
  const notesIf = (condition: string): readonly string[] => {
    const folder = labWith([[PANIC[0], `${PANIC[0]}; if isLeader && ${condition} { panic("planted") }`]]);
    const { outcome, notes } = challenge(folder, '--scene even-split,new-term');
    assert.is(outcome, 'FAIL');
    return notes.filter(note => note.startsWith('even-split has 4 nodes'));
  };
  assert.is(notesIf('len(rf.peers) == 4 && last > 2').length, 1);
  assert.equal(notesIf('last > 2'), []);
});

inLongForm(run)(
  'a restart keeps the persisted bytes after a garbage collection, and a Raft of 2020 may apply in Make and expect nil',
  () => {
    const edits: readonly Edit[] = [
      ['"sync"', '"sync"; "runtime"'],
      [
        '\treturn rf\n',
        '\truntime.GC(); applyCh <- raftapi.ApplyMsg{}; if persister.ReadSnapshot() != nil { panic(1) }\n\treturn rf\n',
      ],
      ['SnapshotValid: true, ', ''],
    ];
    const folder = labWith(edits, 'raft');
    const file = join(folder, 'src/raft/apply.go');
    writeFileSync(file, readFileSync(file, 'utf8').replace(', SnapshotValid', ''));
    assert.is(challenge(folder, '--scene restart-after-ack').verdict, 'PASS');
  },
);

/** After a leader has stepped down, this many calls of GetState still say that it leads. */
const staysLeader = (calls: number): readonly Edit[] => [
  ['type Raft struct {', 'type Raft struct { stale int'],
  [
    'return int(status.Term), status.RaftState == etcd.StateLeader',
    `if rf.stale--; status.RaftState == etcd.StateLeader { rf.stale = ${calls + 1} }; return int(status.Term), rf.stale > 0`,
  ],
];

run('a leader that takes over a higher term without stepping down fails with both terms', () => {
  const { scenes } = challenge(labWith(staysLeader(1_000)), '--scene new-term');
  assert.match(
    scenes[0]?.reason ?? '',
    /leads in term \d+ according to GetState\(\), but last asked for votes in term 1/,
  );
});

inLongForm(run)('a leader that steps down late is not accused of going back to an earlier term', () => {
  const { scenes } = challenge(labWith(staysLeader(1)), '--scene duplicate-votes');
  assert.not.match(scenes[0]?.reason ?? '', /went back|according to GetState/);
  assert.is.not(scenes[0]?.status, 'not reached');
});

inLongForm(run)(
  'a lab may use go-deadlock and read the fields of the older persister, but not add methods to it',
  () => {
    const edits: readonly Edit[] = [
      ['"sync"', 'sync "github.com/sasha-s/go-deadlock"'],
      ['persister.ReadRaftState()', 'persister.raftstate'],
      ['persister.ReadSnapshot()', 'persister.snapshot'],
    ];
    assert.is(challenge(labWith(edits, 'raft'), '--scene restart-after-ack').verdict, 'PASS');
    const { stderr } = raftkv(
      labWith([['persister.ReadSnapshot()', 'persister.Mine()']], 'raft'),
      'challenge raft',
    );
    assert.match(stderr, /needs more than the original persister.go offers.*\n.*raft.go:\d+.*Mine/);
  },
);

run(
  'a Raft that spins or sleeps for nanoseconds stays in virtual time, with a warning that names each line',
  () => {
    const spin = 'for !time.Now().IsZero() {}';
    const poll = 'for { time.Sleep(70) }';
    const folder = labWith([
      ['\treturn rf\n', `\tgo func() { ${spin} }()\n\tgo func() { ${poll} }()\n\treturn rf\n`],
    ]);
    const { notes, verdict, isVirtual } = challenge(folder, '--scene no-faults');
    assert.equal([verdict, isVirtual], ['PASS', true]);
    assert.match(notes.join(), `Busy loop: the loop at src/raft1/raft.go:${lineOf(folder, spin)}`);
    assert.match(notes.join(), `Short sleep: src/raft1/raft.go:${lineOf(folder, poll)}`);
  },
);

run('a Raft that spins with goto runs in real time, with a notice that names the line', () => {
  const spin = 'again: if time.Now().Year() < 2020 { goto again }';
  const folder = labWith([['\treturn rf\n', `\tgo func() { if me == 0 { ${spin} } }()\n\treturn rf\n`]]);
  const { notes, scenes, isVirtual } = challenge(folder, '--scene no-faults');
  assert.is(isVirtual, false);
  assert.match(notes.join(), `loops without waiting near src/raft1/raft.go:${lineOf(folder, spin)}`);
  assert.ok(scenes[0]?.story.some(({ text }) => text.endsWith('leads')));
});

inLongForm(run)(
  'what the course’s tester accepts or ignores is no mistake: an optional parameter, and messages that are not valid',
  () => {
    const invalid = 'rf.applies <- raftapi.ApplyMsg{CommandIndex: int(entry.Index)}';
    const snapshot = 'rf.applies <- raftapi.ApplyMsg{SnapshotValid: true, SnapshotIndex: 99}';
    const valid = 'rf.applies <- raftapi.ApplyMsg{CommandValid';
    const folder = labWith([
      ['applyCh chan raftapi.ApplyMsg)', 'applyCh chan raftapi.ApplyMsg, group ...int)'],
      [valid, `${invalid}; ${snapshot}; ${valid}`],
    ]);
    assert.is(challenge(folder, '--scene no-faults,conflicting-log').verdict, 'PASS');
  },
);

test('a folder without a lab gets a message that says where a lab is expected', () => {
  const { status, stderr } = raftkv(mkdtempSync(join(root, 'empty-')), 'challenge raft');
  assert.is(status, 2);
  assert.match(stderr, 'This folder has no Raft of MIT’s course, such as src/raft1/raft.go');
});

run('a compile error, a missing Go and an old Go each get a short message', () => {
  const folder = labWith([['last, _ = rf.storage.LastIndex()\n', 'last, _ = rf.storag.LastIndex()\n']]);
  const messageWith = (path?: string, cwd = folder): string => raftkv(cwd, 'challenge raft', path).stderr;
  assert.match(
    messageWith(),
    new RegExp(
      `(?:^|\n)raftkv: the Raft does not compile:\nsrc/raft1/raft.go:${lineOf(folder, 'storag.')}:\\d+: .*\n$`,
    ),
  );
  const bin = mkdtempSync(join(root, 'bin-'));
  assert.match(messageWith(bin), /^raftkv: this Raft is written in Go, but go is not on the PATH: .*\n$/);
  writeFiles(bin, { go: '#!/bin/sh\necho go version go1.21.3 linux/amd64\n' });
  spawnSync('chmod', ['+x', join(bin, 'go')]);
  assert.match(
    messageWith(bin, labWith([], 'raft1', '1.22')),
    /^raftkv: this Raft needs Go 1.22 or later, found Go 1.21: .*\n$/,
  );
});

run('a chaos script kills the leader and all nodes of the folder, and finds its key again', () => {
  const script = [
    'wait until converged',
    'put x 1',
    'let old = leader',
    'kill leader',
    'expect leader is not $old within 60s',
    'kill all',
    'revive all',
    'expect value of x is 1 within 60s',
  ];
  const folder = writeFiles(labWith(), { 'kill.chaos': script.join('\n') });
  const { status, stdout, stderr } = raftkv(folder, 'run kill.chaos --node . --nodes 3');
  assert.is(status, 0, stdout + stderr);
});

run('grade takes a lab as an archive, and a lab that does not compile is not failed', () => {
  const folder = mkdtempSync(join(root, 'class-'));
  spawnSync('tar', ['-czf', join(folder, 'a.tar.gz'), '-C', labWith([NO_PERSISTENCE]), 'src']);
  symlinkSync(labWith([PANIC], 'raft'), join(folder, 'b'));
  symlinkSync(labWith([['return rf', 'return fr']]), join(folder, 'c'));
  const { stdout } = raftkv(folder, 'grade . --challenge raft --scene no-faults,restart-after-ack --json');
  assert.equal(
    (JSON.parse(stdout) as { grades: Grade[] }).grades.map(({ file, outcome, levels }) => [
      file,
      outcome,
      levels,
    ]),
    [
      ['src/raft1', 'partly', { network: 'passed', restart: 'not implemented' }],
      ['src/raft', 'failed', { network: 'failed', restart: 'not tested' }],
      ['src/raft1', 'not tested', undefined],
    ],
  );
});

test.run();
