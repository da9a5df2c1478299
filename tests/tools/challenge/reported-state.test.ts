/** Tests that a program may report only a part of its Raft state, in the words of its own language, without being accused of anything. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { RaftRules } from '../../../tools/challenge/checkers/raft-rules.ts';
import { ProgramNode } from '../../../tools/challenge/nodes/program-node.ts';

const test = suite('reported state');

/** Returns the rules that one node breaks with these lines on standard error. `restart` starts a new process. */
function brokenBy(...lines: readonly string[]): readonly string[] {
  const node = new ProgramNode({ node: 0, trace: null, logFile: null, onProtocolError: () => undefined });
  const rules = new RaftRules();
  return lines.flatMap(line => {
    if (line === 'restart') node.restart();
    return node.log(line) && node.state !== null ? rules.observe('n0', node.state) : [];
  });
}

test('no vote has many names', () => {
  for (const none of ['""', '"None"', '"nil"', '-1', 'null']) {
    const term = `"role": "follower", "term": 2`;
    assert.equal(brokenBy(`raft {${term}, "vote": ${none}}`, `raft {${term}, "vote": "n2"}`), [], none);
  }
  assert.equal(brokenBy('raft {"role": "follower", "vote": 1}', 'raft {"role": "follower", "vote": "2"}'), [
    'n0 voted for n1 and for n2 in term 0',
  ]);
});

test('a program that reports its commit index and not its log has lost nothing', () => {
  const line = (commit: number): string => `raft {"role": "leader", "term": 1, "commit": ${commit}}`;
  assert.equal(brokenBy(line(3), line(5), line(5)), []);
});

test('what a restarted program does not report is as before', () => {
  assert.equal(brokenBy('raft {"role": "leader", "term": 4}', 'restart', 'raft {"role": "follower"}'), []);
  assert.match(
    brokenBy('raft {"role": "leader", "term": 4}', 'restart', 'raft {"role": "follower", "term": 0}')[0] ??
      '',
    'went back from term 4 to 0',
  );
});

test.run();
