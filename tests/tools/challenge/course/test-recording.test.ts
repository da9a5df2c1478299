/** Tests that the recording of a course's test explains mistakes in the log, as that of a scene does. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { failureOf } from '../../../../tools/challenge/course-tests/test-recording.ts';
import { framesOf } from '../../../../tools/challenge/report/scene-frames.ts';
import { FIRST_VALUE } from '../../../../tools/challenge/traffic/values.ts';

type Entry = readonly [term: number, command: number];

/** Writes the events of `course/go/0tests` for five nodes. */
class Run {
  readonly lines: string[] = [];
  readonly #known = new Set<number>();

  /** n0 wins term 1, and commits the commands 101 and 102. */
  constructor() {
    for (const from of [0, 1, 2, 3, 4]) this.start(from, []);
    this.elect(0, 1, [1, 2, 3, 4], [0, 0]);
    for (let beats = 0; beats < 4; beats++) this.append(0, 1, [1, 2, 3, 4], [0, 0], []);
    this.append(
      0,
      1,
      [1, 2, 3, 4],
      [0, 0],
      [
        [1, 101],
        [1, 102],
      ],
    );
    this.apply(0, 1, 101);
    this.apply(0, 2, 102);
  }

  start(from: number, persisted: readonly string[]): void {
    this.#add({ kind: 'started', from, persisted });
  }

  crash(from: number): void {
    this.#add({ kind: 'crashed', from });
  }

  elect(from: number, term: number, voters: readonly number[], [lastLogIndex, lastLogTerm]: Entry): void {
    for (const to of voters)
      this.#call(from, to, 'RequestVote', { term, lastLogIndex, lastLogTerm }, { term, voteGranted: true });
  }

  append(
    from: number,
    term: number,
    followers: readonly number[],
    previous: Entry,
    log: readonly Entry[],
  ): void {
    const [prevLogIndex, prevLogTerm] = previous;
    const entries = log.map(([ofEntry, command], at) => {
      const [value, index] = [FIRST_VALUE + command, prevLogIndex + 1 + at];
      if (!this.#known.has(command))
        this.#add({ kind: 'entry', from, value, index, command: String(command) });
      this.#known.add(command);
      return { term: ofEntry, command: value };
    });
    const body = { term, prevLogIndex, prevLogTerm, leaderCommit: 0, entries };
    for (const to of followers) this.#call(from, to, 'AppendEntries', body, { term, success: true });
  }

  apply(from: number, index: number, command: number): void {
    this.#add({ kind: 'applied', from, index, command: String(command) });
  }

  #call(from: number, to: number, method: string, args: object, reply: object): void {
    const call = { from, to, method, id: this.lines.length, sender: 'raft.go:7' };
    this.#add({ ...call, kind: 'request', body: args });
    this.#add({ ...call, kind: 'delivered' });
    this.#add({ ...call, kind: 'reply', body: reply });
    this.#add({ ...call, kind: 'returned' });
  }

  #add(event: object): void {
    this.lines.push(JSON.stringify({ ...event, atMs: this.lines.length }));
  }
}

const failureIn = ({ lines }: Run) => failureOf({ text: 'apply error' }, lines);

test('a run without a forbidden step names no rule and proves nothing', () => {
  const run = new Run();
  run.append(0, 1, [1, 2], [2, 1], [[1, 103]]);
  run.apply(1, 3, 103);
  run.apply(0, 3, 103);
  const { rule, isProven } = failureIn(run).diagnosis;
  assert.equal([rule, isProven], [null, false]);
});

test('a leader that applies an entry of a minority is explained with the command of the test, and the figure has the logs', () => {
  const run = new Run();
  run.append(0, 1, [1], [2, 1], [[1, 103]]);
  run.apply(0, 3, 103);
  const failure = failureIn(run);
  const { rule, isProven, step, messages } = failure.diagnosis;
  assert.equal([rule, isProven], ['commit-majority', true]);
  assert.match(step ?? '', 'command 103');
  assert.match(messages[0]?.text ?? '', 'command=103');
  assert.equal(
    framesOf(failure)
      .at(-1)
      ?.view.nodes.map(({ last }) => last),
    [3, 3, 2, 2, 2],
  );
});

test('a follower that applies an entry of a minority is not blamed as a leader, nor for a timeout', () => {
  const run = new Run();
  run.append(0, 1, [1], [2, 1], [[1, 103]]);
  run.apply(1, 3, 103);
  assert.is(failureIn(run).diagnosis.rule, 'apply-committed');
  assert.is(failureOf({ text: 'no agreement', canBeTiming: true }, run.lines).diagnosis.rule, null);
});

test('figure 8 is not blamed on the voters, also if the entry was first sent in a later term', () => {
  const run = new Run();
  run.elect(4, 2, [2, 3], [2, 1]);
  run.append(4, 2, [], [2, 1], [[2, 104]]);
  run.elect(0, 3, [1, 2], [3, 1]);
  run.append(0, 3, [1, 2], [2, 1], [[1, 103]]);
  run.apply(0, 3, 103);
  run.elect(4, 4, [2, 3], [3, 2]);
  run.append(4, 4, [2, 3], [2, 1], [[2, 104]]);
  assert.is(failureIn(run).diagnosis.rule, 'commit-own-term');
});

test('the persisted bytes tell a voter that lost an entry at a restart from one that ignores its log', () => {
  const ruleWith = (persisted: readonly string[]): unknown => {
    const run = new Run();
    run.append(0, 1, [1, 2], [2, 1], [[1, 103]]);
    run.apply(0, 3, 103);
    run.start(2, persisted);
    run.elect(4, 2, [2, 3], [2, 1]);
    return failureIn(run).diagnosis.rule;
  };
  assert.equal([['101', '102'], ['101', '102', '103'], []].map(ruleWith), ['store-log', 'up-to-date', null]);
});

test('the figure shows a crashed leader as down, but not the nodes that the tester stops at the end', () => {
  const run = new Run();
  run.crash(0);
  run.elect(1, 2, [2, 3], [2, 1]);
  run.append(1, 2, [2, 3], [2, 1], []);
  run.crash(1);
  assert.equal(
    framesOf(failureIn(run))
      .at(-1)
      ?.view.nodes.map(({ role }) => role),
    ['down', 'leader', 'follower', 'follower', 'follower'],
  );
});

test.run();
