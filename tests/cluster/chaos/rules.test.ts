/** `rule NAME off|on` in virtual time: what it lists, what it refuses, and how its consequences are named. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BugWatch, excuseAssertions, noteBug } from '../../../src/base/text/bug-log.ts';
import { runOnNewCluster } from '../../../src/cli/run/script-run.ts';
import { helpOf } from '../../../src/cluster/chaos/language/help.ts';
import { parse } from '../../../src/cluster/chaos/language/parse.ts';
import { scriptOfText } from '../../../src/cluster/chaos/script/script-of-text.ts';
import { LOCAL_CONFIG } from '../../../src/cluster/library/local-config.ts';
import { RULE_NAMES } from '../../../src/contract/raft-rules.ts';
import { RaftError } from '../../../src/store/raft/types/errors.ts';
import { simulateLines } from '../../cli/run/simulate-lines.ts';
import { planted } from '../../helpers/planted.ts';

async function passing(lines: readonly string[]) {
  const run = await simulateLines(lines);
  const { verdict, failure } = run.outcome;
  assert.is(verdict, 'PASS', `${failure?.command}: ${failure?.result.text} ${run.notes}`);
  return run;
}

test('`rule` lists every rule with its state, and explains one', async () => {
  const { steps } = await passing([
    'rule fsync off',
    'rule',
    'rule vote-once',
    'rule fsync on',
    'expect leader',
  ]);
  const [list = '', one = '', restored = ''] = steps.slice(-4).map(({ result }) => result.text);
  assert.equal(
    list.split('\n').map(line => line.split(' ')[0]),
    RULE_NAMES,
  );
  assert.equal(list.match(/^\S+(?= +OFF)/gm), ['fsync']);
  assert.match(one, /section 5\.2.*Why: Two majorities/s);
  assert.match(restored, 'damage stays');
  for (const name of RULE_NAMES) assert.match(helpOf('rule') ?? '', name);
});

test('the name of a mutant leads to the name of its rule', () => {
  assert.throws(() => parse('rule ack-before-sync off'), /expected sync-before-ack, found/);
});

test('a cluster refuses a rule that it cannot show, and names one that can', async () => {
  for (const [text, why] of [
    ['nodes 1\nrule vote-once off', /3 nodes/],
    ['config reads lease\nrule check-quorum off', /without `reads lease`/],
    ['config pre_vote no\nrule pre-vote on', /setting pre_vote/],
  ] as const) {
    const file = scriptOfText('-', text, { config: LOCAL_CONFIG });
    const { outcome } = await runOnNewCluster(file, { seed: 1, simulated: true });
    assert.match(outcome.failure?.result.text ?? '', why);
    assert.is(outcome.status.rules, undefined);
  }
});

test('without check-quorum, both sides take a write, and the heal replaces one', () =>
  passing([
    'rule check-quorum off',
    'isolate 0',
    'wait 3s',
    'as ann via 0 start set x lost',
    'wait 3s',
    'via 1 set x kept',
    'heal',
    'expect fate of ann is replaced within 5s',
    'rule check-quorum on',
    'let old = leader',
    'isolate $old',
    'expect node $old is not leader within 2s',
  ]).then(() => {}));

test('a failed assertion is a consequence, also after the rule is on again', async () => {
  const { outcome } = await passing([
    'rule fsync off',
    'set x 1',
    'wait 200ms',
    'kill 1',
    'rule fsync on',
    'revive 1',
    'expect node 1 is faulty within 5s',
  ]);
  assert.match(
    outcome.status.nodes[1]?.lastError ?? '',
    /beyond the last entry.*consequence of rule fsync off/,
  );
  assert.is(outcome.status.bugs, undefined);
});

test(
  'any other error is still a bug, and so is an assertion of the next cluster',
  planted(() => {
    const watch = new BugWatch();
    const end = excuseAssertions();
    noteBug(new RaftError('invariant-violated'));
    noteBug(new TypeError('a real bug'));
    end();
    noteBug(new RaftError('invariant-violated', 'a later one'));
    assert.equal([watch.bugs?.count, watch.bugs?.first.message], [2, 'TypeError: a real bug']);
  }),
);

test('a node stops if the leader contradicts its committed entry', async () => {
  const { outcome } = await passing([
    'rule commit-needs-majority off',
    'filter 0 * AppendEntries',
    'set x 1',
    'isolate 0',
    'via 1 set x 2',
    'heal',
    'expect node 0 is faulty within 2s',
  ]);
  assert.match(outcome.status.nodes[0]?.lastError ?? '', /contradicts the committed entry.*consequence of/);
});

test.run();
