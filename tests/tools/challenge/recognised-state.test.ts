/** Tests log lines of well-known libraries. Some clearly contain the role and the term, and others only look similar. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { recogniseState } from '../../../tools/challenge/nodes/program-node.ts';

const seen = (line: string) => {
  const state = recogniseState(line, 'n1', null);
  return state === null ? null : `${state.role} ${state.term}`;
};

test('etcd and hashicorp/raft are understood', () => {
  assert.is(seen('raft2022/09/06 07:21:50 INFO: 8e9e05c52164694d became leader at term 3'), 'leader 3');
  assert.is(seen('{"level":"info","msg":"8e9e05c52164694d became candidate at term 7"}'), 'candidate 7');
  assert.is(
    seen('[INFO]  raft: entering candidate state: node="Node at n1 [Candidate]" term=2'),
    'candidate 2',
  );
  const candidate = recogniseState(
    'raft: entering candidate state: node="Node at n1 [Candidate]" term=2',
    'n1',
    null,
  );
  const leader = recogniseState('raft: entering leader state: leader="Node at n1 [Leader]"', 'n1', candidate);
  assert.is(leader?.term, 2);
});

test('what somebody says of another node, or in other words, is not', () => {
  assert.is(seen('n2 became leader at term 3'), null);
  assert.is(seen('n1 became leader at term 3'), 'leader 3');
  assert.is(seen('who became leader in term three?'), null);
  assert.is(seen('leader: n2, term: 4'), null);
});

test.run();
