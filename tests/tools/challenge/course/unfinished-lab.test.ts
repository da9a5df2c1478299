/** Damages a correct lab as a student does on the way, at places that a seed chooses. Each answer must name the damaged line. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { deriveSeed, Random } from '../../../../src/base/random.ts';
import { isLong } from '../../../helpers/long-form.ts';
import type { Edit } from './lab-folder.ts';
import { hasGo, raftkvIn, smallLab } from './small-lab.ts';

const test = suite('an unfinished lab (needs go)');
const run = hasGo ? test : test.skip;
const root = mkdtempSync(join(tmpdir(), 'raftkv-unfinished-'));
test.after(() => rmSync(root, { recursive: true, force: true }));

const SEEDS = isLong ? [1, 2, 3, 4, 5, 6] : [1];
const MARK = '/* damage */';

/** Lines that run under the lock, in a call of the test, in an RPC handler, in a reply's goroutine and in the ticker. */
const UNDER_LOCK = [
  '\treturn rf.term, rf.leads\n',
  '\tif rf.isCurrent(args.Term) && rf.vote',
  '\tif reply.Success =',
  '\t\t*votes++\n',
  '\t\trf.term, rf.vote = rf.term+1',
];
const WITHOUT_LOCK = ['\tgo func() {\n'];

const pick = <Item>(random: Random, items: readonly Item[]): Item =>
  items[random.below(items.length)] as Item;

/** Inserts one of the statements before one of the lines. */
const insert =
  (lines: readonly string[], ...statements: readonly string[]) =>
  (random: Random): Edit => {
    const line = pick(random, lines);
    return [line, `\t${pick(random, statements)} ${MARK}\n${line}`];
  };

function damagedLineIn(folder: string): number {
  const lines = readFileSync(join(folder, 'src/raft/raft.go'), 'utf8').split('\n');
  return 1 + lines.findIndex(text => text.includes(MARK));
}

interface Damage {
  readonly edit: (random: Random) => Edit;
  readonly says: RegExp;
  /** The exit code. A habit that only slows the Raft down gets a warning. */
  readonly status: 0 | 1;
}

const DEADLOCK = /The rule: a running node keeps answering/;

const DAMAGES: Readonly<Record<string, Damage>> = {
  'a compile error': {
    edit: insert(
      UNDER_LOCK,
      'rf.trem++',
      'unused := 1',
      'rf.term = "1"',
      'for rf.leads { time.Sleep(later) }',
    ),
    says: /^raftkv: the Raft does not compile:$/m,
    status: 1,
  },
  'an empty skeleton': {
    edit: () => ['func (rf *Raft) tick() {', `func (rf *Raft) tick() {}\nfunc (rf *Raft) ticker() { ${MARK}`],
    says: /holds no elections yet/,
    status: 1,
  },
  'a panic': {
    edit: insert(UNDER_LOCK, '_ = rf.peers[len(rf.peers)]', '(*Raft)(nil).term++', 'map[int]int(nil)[0]++'),
    says: /The proof: .*panic: /,
    status: 1,
  },
  'a second Lock': {
    edit: insert(UNDER_LOCK.slice(1), 'rf.mu.Lock()', 'rf.GetState()'),
    says: DEADLOCK,
    status: 1,
  },
  'a wait on a channel under the lock': {
    edit: insert(UNDER_LOCK, 'make(chan bool) <- true', '<-make(chan bool)'),
    says: DEADLOCK,
    status: 1,
  },
  'a missing Unlock': {
    edit(random) {
      const rest = pick(random, [
        '\treturn rf.term',
        '\tif reply.Success',
        '\tif rf.isCurrent(reply',
        '\tcampaigns',
      ]);
      return [`\trf.mu.Lock()\n\tdefer rf.mu.Unlock()\n${rest}`, `\trf.mu.Lock() ${MARK}\n${rest}`];
    },
    says: DEADLOCK,
    status: 1,
  },
  'a call that never returns, without a lock': {
    edit: random => {
      const start = pick(random, [
        'func (rf *Raft) GetState() (int, bool) {',
        'applyCh chan ApplyMsg) *Raft {',
      ]);
      return [start, `${start}\n\t<-make(chan bool) ${MARK}`];
    },
    says: /a call of the test does not return/,
    status: 1,
  },
  'an endless loop under the lock': {
    edit: insert(UNDER_LOCK, 'for rf.me >= 0 {}', 'for at := 0; at < len(rf.peers); at += 0 {}'),
    says: /loops without end/,
    status: 1,
  },
  'a busy loop': {
    edit: insert(WITHOUT_LOCK, 'go func() { for { rf.GetState() } }()', 'go func() { for rf.me >= 0 {} }()'),
    says: /^Busy loop: /m,
    status: 0,
  },
  'a sleep without its unit': {
    edit: insert(WITHOUT_LOCK, 'go func() { for { time.Sleep(100) } }()'),
    says: /^Short sleep: /m,
    status: 0,
  },
  'a sleep under the lock': {
    edit: insert(UNDER_LOCK, 'time.Sleep(10 * time.Millisecond)', '<-time.After(10 * time.Millisecond)'),
    says: /^Sleep under the lock: /m,
    status: 0,
  },
};

for (const [number, [name, { edit, says, status }]] of Object.entries(DAMAGES).entries())
  run(`${name} gets its line, without a run in real time`, () => {
    for (const seed of SEEDS) {
      const change = edit(new Random(deriveSeed(seed, number)));
      const folder = smallLab(root, [change]);
      const line = damagedLineIn(folder);
      const ended = raftkvIn(folder, `challenge raft --tests-only --seed ${seed}`);
      const output = ended.stdout + ended.stderr;
      const context = `seed ${seed}: ${change[1]}\n${output}`;
      assert.match(output, says, context);
      assert.match(output, new RegExp(`src/raft/raft\\.go:${line}\\b`), context);
      assert.not.match(output, /real time|^\s+at /im, context);
      assert.is(ended.status, status, context);
    }
  });

/** Each of these habits keeps the Raft from electing a stable leader. The test's own complaint names no line. */
const HARMFUL_HABITS: Readonly<Record<string, Damage['edit']>> = {
  'Sleep under the lock': insert(
    ['\tif rf.isCurrent(args.Term) && rf.vote'],
    'time.Sleep(700 * time.Millisecond); rf.due = time.Time{}',
  ),
  'Busy loop': insert(WITHOUT_LOCK, 'go func() { for { rf.mu.Lock(); rf.wait(); rf.mu.Unlock() } }()'),
};

for (const [habit, edit] of Object.entries(HARMFUL_HABITS))
  run(`"${habit}" is printed before any run in real time, and the failed test names its line`, () => {
    for (const seed of SEEDS) {
      const change = edit(new Random(seed));
      const folder = smallLab(root, [change]);
      const { stdout, stderr, status } = raftkvIn(folder, `challenge raft --tests-only --seed ${seed}`);
      const context = `seed ${seed}: ${change[1]}\n${stdout}${stderr}`;
      const warning = `${habit}: [^\`]*src/raft/raft\\.go:${damagedLineIn(folder)}\\b`;
      const [beforeRealTime] = stderr.split('real time');
      assert.match(beforeRealTime ?? '', new RegExp(`^${warning}`, 'm'), context);
      assert.match(stdout, new RegExp(`^The proof: .* may be the cause\\. ${warning}`, 'm'), context);
      assert.is(status, 1, context);
    }
  });

run(
  'a correct lab with long loops, labels, a lock that changes hands and a sleep under a private lock gets no warning',
  () => {
    const harmless = `sum := 0
\tfor at := 0; at < 1000000; at++ { sum += at }
outer:
\tfor sum > 0 {
\t\tswitch {
\t\tdefault:
\t\t\tfor left := 20000; left > 0; { if left--; left == 1 { break outer } }
\t\t}
\t}
\tvar gate sync.RWMutex
\tgate.Lock()
\tgo gate.Unlock()
\tgate.RLock(); gate.RUnlock()
\ttime.Sleep(10 * time.Millisecond)
\tgo func() { var own sync.Mutex; own.Lock(); for { time.Sleep(time.Second) } }()
\trf := &Raft{`;
    const { stdout, status } = raftkvIn(
      smallLab(root, [['rf := &Raft{', harmless]]),
      'challenge raft --tests-only',
    );
    assert.is(status, 0, stdout);
    assert.not.match(stdout, /raft\.go|real time/i);
  },
);

test.run();
