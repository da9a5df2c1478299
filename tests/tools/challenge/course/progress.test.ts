/** Tests the lines that tell how far a failed test of the course got. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { progressOf } from '../../../../tools/challenge/course-tests/progress/progress.ts';
import { TestTranscript } from '../../../../tools/challenge/course-tests/test-transcript.ts';
import { FIRST_VALUE } from '../../../../tools/challenge/traffic/values.ts';

type Fate = 'agreed' | 'refused' | 'lost' | 'open' | 'running';

/** Writes the events of `course/go/0tests` for three nodes. */
class Run {
  readonly lines: string[] = [];
  #atMs = 0;

  constructor() {
    for (const from of [0, 1, 2]) this.add({ kind: 'started', from, persisted: [] });
    this.add({ kind: 'listens' });
  }

  add(event: object): this {
    this.lines.push(JSON.stringify({ ...event, atMs: this.#atMs }));
    return this;
  }

  wait(ms: number): this {
    this.#atMs += ms;
    return this.add({ kind: 'listens' });
  }

  vote(from: number, to: number, term: number, fate: Fate): this {
    return this.#call({ from, to, method: 'RequestVote' }, { term }, fate);
  }

  start(index: number, isLeader = true): this {
    return this.wait(10).add({ kind: 'start', command: '100', index, term: 1, isLeader });
  }

  append(to: number, hasEntry: boolean, fate: Fate, leaderCommit = 0): this {
    const value = FIRST_VALUE + 1;
    if (hasEntry) this.add({ kind: 'entry', from: 0, value, index: 1, command: '100' });
    const body = { term: 1, leaderCommit, entries: hasEntry ? [{ term: 1, command: value }] : [] };
    return this.#call({ from: 0, to, method: 'AppendEntries' }, body, fate);
  }

  apply(from: number, index = 1, isIgnored = false): this {
    return this.wait(5).add({ kind: 'applied', from, index, command: '100', isIgnored });
  }

  #call(link: object, body: object, fate: Fate): this {
    const call = { ...link, id: this.lines.length, sender: 'raft.go:7' };
    this.add({ ...call, kind: 'request', body });
    if (fate === 'open') return this;
    if (fate === 'lost') return this.add({ ...call, kind: 'lost' });
    this.add({ ...call, kind: 'delivered' });
    if (fate === 'running') return this;
    return this.add({ ...call, kind: 'reply', body: { term: 1, ok: fate === 'agreed' } }).add({
      ...call,
      kind: 'returned',
    });
  }
}

const elected = (): Run => new Run().vote(0, 1, 1, 'agreed').append(1, false, 'agreed');
const replicated = (): Run => elected().start(1).append(1, true, 'agreed').append(2, true, 'agreed');
const told = ({ lines }: Run): readonly string[] =>
  progressOf('one(100) failed to reach agreement', lines).map(line => line.trim());

test('a command that no request contains was started, but not sent', () => {
  assert.equal(told(elected().start(1).append(1, false, 'refused').append(1, false, 'agreed')), [
    'How far command 100 got:',
    'started: on n0, at index 1 in term 1.',
    'sent: to no node. The command was in none of the 2 requests to n1, and n1 refused 1 of them. No request was sent to n2. The requests come from raft.go:7.',
    'accepted: by no follower.',
    'committed: not seen. The highest commit index that n0 sent is 0.',
    'applied: on no node. No ApplyMsg with the command arrived on applyCh.',
  ]);
});

test('each follower that did not accept the command gets its reason', () => {
  const acceptedAfter = (fate: Fate) =>
    told(elected().start(1).append(1, true, 'agreed').append(2, true, fate))[3];
  assert.equal((['refused', 'lost', 'running', 'agreed'] as const).map(acceptedAfter), [
    'accepted: by n1. n2 refused 1 request with the command.',
    'accepted: by n1. The network did not deliver the command to n2.',
    'accepted: by n1. The handler of n2 did not return.',
    'accepted: by n1, n2.',
  ]);
});

test('a committed command names the nodes that did not apply it, and a wrong index', () => {
  assert.equal(
    told(replicated().apply(0).append(1, false, 'agreed', 1).append(2, false, 'lost', 1)).slice(4),
    [
      'committed: on n0. n1 accepted a request with that commit index.',
      'applied: on n0, but not on n1, n2. The last of them applied it 5 ms after Start.',
    ],
  );
  assert.is(
    told(replicated().apply(0, 0))[5],
    'applied: on n0, but not on n1, n2. Its CommandIndex is 0, but Start returned index 1.',
  );
});

test('an ApplyMsg whose CommandValid is false does not count as applied', () => {
  assert.is(
    told(replicated().apply(0, 1, true).apply(1, 1, true))[5],
    'applied: on no node. The tester ignored the ApplyMsg of n0, n1, because CommandValid was false.',
  );
  assert.is(
    told(replicated().apply(0).apply(1, 1, true))[5],
    'applied: on n0, but not on n1, n2. The last of them applied it 5 ms after Start. The tester ignored the ApplyMsg of n1, because CommandValid was false.',
  );
});

test('a repeated Start counts from its first copy, and an earlier use of the same command does not count', () => {
  assert.is(told(replicated().start(2))[1], 'started: on n0, at index 1 in term 1.');
  assert.match(
    told(replicated().apply(0).wait(20_000).start(2)).join('\n'),
    /index 2 .*sent: to no node.*applied: on no node/s,
  );
});

test('a failed election says who asked whom, and which call was still open', () => {
  const run = elected().wait(6_000).append(1, false, 'open').vote(1, 0, 2, 'lost').vote(1, 0, 3, 'open');
  run.vote(2, 0, 3, 'lost').vote(2, 1, 3, 'refused').wait(250);
  const lines = [
    'The elections of the last 5 s:',
    '  n0 asked for no vote. It sent AppendEntries in term 1, which reached no node.',
    '  n1 asked for votes in 2 terms. In term 3 it asked n0, but not n2: the request did not reach n0, and the call at raft.go:7 was still open after 250 ms. It sent no heartbeat.',
    '  n2 asked for votes in 1 term. In term 3 it asked n0, n1: the request did not reach n0; n1 refused. It sent no heartbeat.',
  ];
  assert.equal(progressOf('expected one leader, got none', run.lines), lines);
  assert.equal(told(run.start(-1, false)).slice(1, 3), [
    'started: on no node. Start returned false in 1 call.',
    lines[0],
  ]);
});

test('a vote request from before the last 5 s belongs to its campaign, and tells how long it has blocked', () => {
  const run = elected().wait(1_000);
  const id = run.lines.length;
  run.vote(2, 0, 3, 'open').wait(6_500).add({ kind: 'lost', from: 2, id }).vote(2, 1, 3, 'refused');
  assert.is(
    progressOf('expected one leader, got none', run.lines)[3],
    '  n2 asked for votes in 1 term. In term 3 it asked n0, n1: the request did not reach n0, and the call at raft.go:7 blocked for 6500 ms; n1 refused. It sent no heartbeat.',
  );
});

test('another complaint, or a recording that ends early, tells nothing', () => {
  assert.equal(progressOf('too many RPCs', replicated().lines), []);
  assert.equal(told(replicated().add({ kind: 'full' })), []);
});

test('the transcript keeps the warnings of the tester, a long command short, and tells a timeout from a complaint', () => {
  const transcriptOf = (...lines: readonly string[]): TestTranscript => {
    const transcript = new TestTranscript('TestA', {} as never);
    for (const line of lines) transcript.addLine(line);
    return transcript;
  };
  const warned = transcriptOf(
    'warning: term changed even though there were no failures  ... Passed --   3.0',
    'n1: labgob warning: Decoding into a non-default variable/field Term may not work',
    '12:00:00 n1 warning: my own log',
  );
  assert.equal(
    [...warned.testerWarnings],
    [
      'warning: term changed even though there were no failures',
      'labgob warning: Decoding into a non-default variable/field Term may not work',
    ],
  );
  const long = transcriptOf(`Fatal: one(${'x'.repeat(5_000)}) failed to reach agreement`).failure(
    'exit code 1',
    null,
  );
  assert.equal([long.message, long.isTimeout], [`one(${'x'.repeat(24)}…) failed to reach agreement`, false]);
  assert.ok(transcriptOf('panic: test timed out after 3m0s').failure('exit code 2', null).isTimeout);
});

test.run();
