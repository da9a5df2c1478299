import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { RaftRules } from '../../../../tools/challenge/checkers/raft-rules.ts';
import { LogTerms } from '../../../../tools/challenge/state/log-terms.ts';
import type { ReportedState } from '../../../../tools/challenge/state/reported-state.ts';

const test = suite('rules of Raft');

const state = (more: Partial<ReportedState>): ReportedState => ({
  role: 'follower',
  term: 1,
  vote: null,
  leader: null,
  terms: LogTerms.of([1, 1, 1]),
  commit: 2,
  applied: 2,
  ...more,
});

const broken = (...told: readonly (readonly [string, Partial<ReportedState>])[]): readonly string[] => {
  const rules = new RaftRules();
  return told.flatMap(([node, more]) => rules.observe(node, state(more)));
};

test('a log may lose what was not committed, and a node may lead again and again', () => {
  assert.equal(
    broken(
      ['n0', { role: 'leader' }],
      ['n0', { terms: LogTerms.of([1, 1]), term: 2, vote: 'n1' }],
      ['n1', { role: 'leader', term: 2 }],
      ['n0', { role: 'leader', term: 3, commit: 0 }],
    ),
    [],
  );
});

test('each term has one leader, and each node one vote in it, also after a restart', () => {
  const leaders = broken(['n0', { role: 'leader' }], ['n1', { role: 'leader' }]);
  assert.equal(leaders, ['n0 and n1 both lead in term 1']);
  const votes = broken(['n0', { vote: 'n1' }], ['n0', { vote: null }], ['n0', { vote: 'n2' }]);
  assert.equal(votes, ['n0 voted for n1 and for n2 in term 1']);
});

test('a term and committed entries are never forgotten', () => {
  assert.match(broken(['n0', { term: 5 }], ['n0', { term: 4 }])[0] ?? '', 'went back from term 5 to 4');
  assert.match(
    broken(['n0', {}], ['n0', { terms: LogTerms.of([1]) }])[0] ?? '',
    'ends at 1, though entry 2 was committed',
  );
});

test.run();
