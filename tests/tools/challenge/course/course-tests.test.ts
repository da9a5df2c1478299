/** Tests how `raftkv challenge raft` and `grade` run a lab's own tests, on a small lab with only part A. */
import { spawnSync } from 'node:child_process';
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Grade } from '../../../../tools/challenge/grade/grade.ts';
import type { ScenesSummary } from '../../../../tools/challenge/scenes/scenes-report.ts';
import { inLongForm } from '../../../helpers/long-form.ts';
import type { Edit } from './lab-folder.ts';
import { hasGo, processLab, jsonOf as raftkv, raftkvIn, smallLab } from './small-lab.ts';

const test = suite('the tests of a lab (needs go)');
const run = hasGo ? test : test.skip;
const root = mkdtempSync(join(tmpdir(), 'raftkv-course-tests-'));
test.after(() => rmSync(root, { recursive: true, force: true }));

const labWith = (edits: readonly Edit[] = [], parent = root): string => smallLab(parent, edits);

/** The race detector needs cgo, and so a C compiler. */
function canDetectRaces(): boolean {
  if (!hasGo) return false;
  const compiler = spawnSync('go', ['env', 'CC'], { encoding: 'utf8' }).stdout.trim();
  const isThere = spawnSync(compiler, ['--version']).status === 0;
  if (!isThere) process.stdout.write('skipped: go test -race needs a C compiler\n');
  return isThere;
}

const ONE_TEST = 'challenge raft --test TestReElection3A';
const KEEPS_LEADING: Edit = ['= term, -1, false', '= term, -1, rf.leads'];

run('a correct part A passes, and fails when part B is due', () => {
  const folder = labWith();
  const outcomesOf = ({ parts }: ScenesSummary): string[] => parts.map(({ outcome }) => outcome);
  const begun = raftkv(folder, 'challenge raft');
  assert.equal([begun.ok, outcomesOf(begun)], [true, ['PASS', 'NOT TESTED', 'NOT TESTED', 'NOT TESTED']]);
  assert.is(begun.tests[0]?.name, 'TestReElection3A');
  const due = raftkv(folder, 'challenge raft --parts a,b --no-tests');
  assert.equal([due.ok, outcomesOf(due)], [false, ['PASS', 'FAIL']]);
  assert.equal(
    due.findings.map(({ cause, title }) => [cause, title]),
    [['not-begun', 'Start() does not use its command yet (part B of the lab)']],
  );
});

run('rounds find a rare panic, and its seed repeats it', () => {
  const folder = labWith([
    ['\trf.wait()\n\tgo func', '\trf.wait(); _ = []int{0}[rand.Intn(60)/59]\n\tgo func'],
  ]);
  const { tests, findings } = raftkv(folder, `${ONE_TEST} --rounds 100`);
  const { count = 0, failed = 0, seeds = [] } = tests[0]?.runs ?? {};
  assert.ok(count === 100 && failed > 0 && failed < 20, `${failed} of ${count}`);
  assert.match(findings[0]?.proof ?? '', /index out of range.* at src\/raft\/raft\.go:\d+/);
  assert.is(raftkv(folder, `${ONE_TEST} --seed ${seeds[0]}`).tests[0]?.runs?.seeds[0], seeds[0]);
});

run('a failed test gets the rule, and the line that sent the forbidden message', () => {
  const { outcome, findings } = raftkv(labWith([KEEPS_LEADING]), ONE_TEST);
  assert.equal([outcome, findings[0]?.cause], ['FAIL', 'step-down']);
  assert.match(findings[0]?.messages[0]?.remark ?? '', /raft\.go:\d+/);
});

run(
  'a test that fails after a Save has erased the snapshot names that Save; a test that passes still passes',
  () => {
    const persister = `package raft
type Persister struct{ snapshot []byte }
func (ps *Persister) Save(raftstate []byte, snapshot []byte) { ps.snapshot = snapshot }
func (ps *Persister) SnapshotSize() int { return len(ps.snapshot) }
`;
    const summaryWith = (check: string): ScenesSummary => {
      const saves = 'saved := &Persister{}; saved.Save(nil, []byte{1}); saved.Save(nil, nil)';
      const folder = labWith([['\trf.wait()\n\tgo func', `\trf.wait(); ${saves}\n\tgo func`]]);
      writeFileSync(join(folder, 'src/raft/persister.go'), persister);
      const file = join(folder, 'src/raft/test_test.go');
      writeFileSync(file, readFileSync(file, 'utf8').replace('atomic.StoreInt32(&isolated, -1)', check));
      return raftkv(folder, ONE_TEST);
    };
    assert.is(summaryWith('').outcome, 'PASS');
    const [finding] = summaryWith('t.Fatalf("apply error: server 1 apply out of order 12")').findings;
    assert.is(finding?.cause, 'keep-snapshot');
    assert.match(finding?.proof ?? '', /the Save at src\/raft\/raft\.go:\d+ .*had erased/);
  },
);

run('a test that fails only in virtual time accuses nobody', () => {
  const folder = labWith([['rf.term, rf.leads\n', 'rf.term, rf.leads && time.Now().Year() > 2020\n']]);
  const { outcome, tests } = raftkv(folder, ONE_TEST);
  assert.is(outcome, 'PASS');
  assert.ok((tests[0]?.runs?.failed ?? 0) > 0);
});

run('each kind of wait ends after its deadline, and the clock moves between two readings', () => {
  const waits = `timer, ticker := time.NewTimer(time.Hour), time.NewTicker(10 * time.Millisecond)
	for round := 0; round < 20; round++ {
		for at, wait := range []func(time.Duration){
			time.Sleep,
			func(d time.Duration) { select { case <-time.After(d): } },
			func(d time.Duration) { timer.Reset(d); <-timer.C },
			func(d time.Duration) { done := make(chan bool); time.AfterFunc(d, func() { close(done) }); <-done },
		} {
			first, second := time.Now().UnixNano(), time.Now()
			wait(7 * time.Millisecond)
			if late := time.Since(second) - 7*time.Millisecond; late < 50*time.Microsecond || late > 2*time.Millisecond { panic(at) }
			if second.UnixNano() <= first { panic("the clock stood still") }
		}
	}
	short, long := 0, 0
	for last := time.Now(); short < 3 || long < 3; last = time.Now() {
		<-ticker.C
		if time.Since(last) > 10*time.Millisecond+20*time.Microsecond { long++ } else { short++ }
		if short+long > 100 { panic("the ticker is exact") }
	}
	println("warning: term changed even though there were no failures")
	rf := &Raft{`;
  const { tests, findings, notes } = raftkv(labWith([['rf := &Raft{', waits]]), ONE_TEST);
  assert.equal([findings[0]?.proof, tests[0]?.runs?.failed], [undefined, 0]);
  assert.ok(
    notes.includes('TestReElection3A printed: warning: term changed even though there were no failures'),
  );
});

run('a failed agreement tells that the command was started, but never sent', () => {
  const folder = labWith([['return -1, -1, false', 'term, leads := rf.GetState(); return 1, term, leads']]);
  const file = join(folder, 'src/raft/test_test.go');
  const start = `rf := nodes[leader()].Load().(*Raft)
	index, _, _ := rf.Start(42)
	time.Sleep(time.Duration(index) * 100 * time.Millisecond)
	t.Fatalf("one(42) failed to reach agreement")`;
  writeFileSync(file, readFileSync(file, 'utf8').replace('atomic.StoreInt32(&isolated, leader())', start));
  const { stdout, stderr } = raftkvIn(folder, ONE_TEST);
  assert.match(stderr, 'failed in virtual time with seed 1 (one(42) failed to reach agreement)');
  assert.match(
    stdout,
    /started: on n\d, at index 1 in term \d+\.\n {2}sent: to no node\. .* come from raft\.go:\d+/,
  );
});

inLongForm(run)('rounds pause a goroutine between two locks, as a real machine can', () => {
  const twoSteps = `rf.mu.Lock(); rf.isBetween = true; rf.mu.Unlock()
	rf.mu.Lock(); rf.isBetween = false; rf.mu.Unlock()
	var ready <-chan int = filled(make(chan int, 1))
	select {
	case <-ready:
	}
`;
  const folder = labWith([
    ['\tleads          bool', '\tleads, isBetween bool'],
    ['\t\t\trf.tick()\n', `\t\t\trf.tick()\n${twoSteps}`],
    [
      'func Make(',
      'func filled(\n\tfull chan int,\n) <-chan int {\n\tfull <- 1\n\treturn full\n}\n\nfunc Make(',
    ],
    ['\tif reply.Success =', '\tif rf.isBetween { panic("between") }\n\tif reply.Success ='],
  ]);
  const { findings } = raftkv(folder, `${ONE_TEST} --rounds 100`);
  assert.match(findings[0]?.proof ?? '', /panic: between/);
});

inLongForm(run)('a seed repeats the choices of select and the order of a map', () => {
  const choices = `var seen []int
\tready := make(chan bool); close(ready)
\tfor len(seen) < 20 { select { case <-ready: seen = append(seen, 0); case <-ready: seen = append(seen, 1) } }
\tfor len(seen) < 50 { time.Sleep(time.Second); for key := range map[int]int{2: 0, 3: 0, 4: 0, 5: 0, 6: 0} { seen = append(seen, key) } }
\tpanic(fmt.Sprint(seen))
\trf := &Raft{`;
  const folder = labWith([
    ['rf := &Raft{', choices],
    ['"sync"', '"sync"; "fmt"'],
  ]);
  const [first, again, other] = [1, 1, 2].map(
    seed => raftkv(folder, `${ONE_TEST} --seed ${seed}`).findings[0]?.proof,
  );
  assert.match(first ?? '', /panic: \[[01] [01]/);
  assert.is(again, first);
  assert.is.not(other, first);
});

(canDetectRaces() ? test : test.skip)(
  'a read without the lock passes the course’s tests, and fails beyond them',
  () => {
    const folder = labWith([['rf.mu.Lock()\n\tdefer rf.mu.Unlock()\n\treturn rf.term', 'return rf.term']]);
    const { findings, parts } = raftkv(folder, 'challenge raft --parts A');
    assert.equal(
      findings.map(({ cause }) => cause),
      ['no-race'],
    );
    assert.equal(parts[0]?.tests, { outcome: 'PASS', passed: 1, total: 1, rounds: 1 });
    assert.equal([parts[0]?.outcome, parts[0]?.beyond?.verdict], ['FAIL', 'FAIL: race']);
    const { stdout, status } = raftkvIn(folder, 'challenge raft --parts A --tests-only');
    assert.is(status, 0);
    assert.match(stdout, /the course’s tests: PASS: 1 of 1 passed in 1 round\. .*--rounds 100/);
  },
);

run(
  'each failed seed keeps its whole output in order, and the command that repeats it prints that output',
  () => {
    const noise = `for line := 0; line < 6000; line++ { fmt.Printf("out %d %0999d\\n", line, 0); println("err", line) }
\tpanic("planted")
\trf := &Raft{`;
    const folder = labWith([
      ['rf := &Raft{', noise],
      ['"sync"', '"sync"; "fmt"'],
    ]);
    const lines = Array.from(
      { length: 6_000 },
      (_, line) => `out ${line} ${'0'.repeat(999)}\nerr ${line}\n`,
    ).join('');
    const { tests } = raftkv(folder, 'challenge raft --test 3A --rounds 2 --report out');
    assert.equal(readdirSync(join(folder, 'out/logs')), [
      'TestReElection3A-seed-1.log',
      'TestReElection3A-seed-2.log',
    ]);
    assert.ok(readFileSync(join(folder, tests[0]?.logFile ?? ''), 'utf8').includes(lines));
    assert.ok(raftkvIn(folder, (tests[0]?.command ?? '').replace('raftkv ', '')).stdout.includes(lines));
  },
);

run('the layout of 2026 runs in virtual time: a seed repeats it, and a killed node runs no more', () => {
  const timer =
    'var beat func(); beat = func() { println("alive", me); time.AfterFunc(time.Second/3, beat) }; beat()';
  const folder = processLab(root, [
    ['\t\t\trf.tick()\n', '\t\t\trf.tick(); println("alive", me)\n'],
    ['\treturn rf\n', `\t${timer}\n\treturn rf\n`],
  ]);
  const [first = '', again, other] = [1, 1, 2].map(seed => {
    const { logFile = '' } = raftkv(folder, `challenge raft --tests-only --seed ${seed}`).tests[0] ?? {};
    return readFileSync(logFile, 'utf8');
  });
  assert.is(again, first);
  assert.is.not(other, first);
  const kills = [...first.matchAll(/^killed (\d)$/gm)];
  assert.is(kills.length, 2);
  for (const { index, 1: node } of kills) {
    assert.match(first.slice(0, index), `alive ${node}`);
    assert.not.match(first.slice(index), `alive ${node}`);
  }
});

inLongForm(run)(
  'a Raft that passes the tests keeps that verdict if the adapter of the scenes cannot compile it',
  () => {
    const folder = labWith([['\treturn rf\n', '\t_ = peers[0].Target\n\treturn rf\n']]);
    const { parts, notRun } = raftkv(folder, 'challenge raft --parts A');
    assert.is(parts[0]?.tests?.outcome, 'PASS');
    assert.ok(notRun.includes('the scenes'));
  },
);

run('grade runs the tests of the lecturer, not those of the hand-in, and quotes only the compiler', () => {
  const handIns = mkdtempSync(join(root, 'class-'));
  const [cheat, typo] = ['a', 'b'].map(name => join(handIns, name)) as [string, string];
  for (const folder of [cheat, typo]) mkdirSync(folder);
  const passing = 'package raft\nimport "testing"\nfunc TestReElection3A(t *testing.T) {}\n';
  writeFileSync(join(labWith([KEEPS_LEADING], cheat), 'src/raft/test_test.go'), passing);
  labWith([['*votes++', '*vote++']], typo);
  // The hand-ins ask for Go 1.15, which has no generics.
  const lecturer = labWith();
  writeFileSync(join(lecturer, 'src/go.mod'), 'module 6.5840\n\ngo 1.18\n');
  appendFileSync(join(lecturer, 'src/raft/test_test.go'), 'func same[T any](value T) T { return value }\n');
  const line = `grade ${handIns} --challenge raft --parts A --tests ${lecturer} --tests-only`;
  const [failed, broken] = raftkv<{ grades: Grade[] }>(root, line).grades;
  assert.equal([failed?.outcome, failed?.parts], ['failed', { A: 'FAIL' }]);
  assert.match(broken?.result ?? '', /^the Raft does not compile: \S+raft\.go:\d+:\d+: undefined: vote$/);
  const [heads, row] = readFileSync(join(root, 'grades/grades.csv'), 'utf8')
    .replaceAll('"', '')
    .split('\r\n');
  assert.match(heads ?? '', /,part A,tests passed,tests A,tests passed A,beyond A,rounds,failed tests$/);
  assert.not.match(heads ?? '', 'network');
  assert.match(row ?? '', /,FAIL,0 of 1,FAIL,0 of 1,,1,TestReElection3A$/);
});

test.run();
