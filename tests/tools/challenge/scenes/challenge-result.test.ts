/** Tests how the results of scenes become findings and verdicts. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { scenesOf } from '../../../../tools/challenge/commands/scene-options.ts';
import { scenesPage } from '../../../../tools/challenge/report/scenes-page.ts';
import { challengeResultOf, type SceneResult } from '../../../../tools/challenge/scenes/challenge-result.ts';
import type { Diagnosis } from '../../../../tools/challenge/scenes/diagnosis/diagnose.ts';
import { RULES } from '../../../../tools/challenge/scenes/diagnosis/rules.ts';
import type { SceneRecording } from '../../../../tools/challenge/scenes/diagnosis/scene-recording.ts';
import { scenesSummary, scenesText } from '../../../../tools/challenge/scenes/scenes-report.ts';
import { StateChecks } from '../../../../tools/challenge/scenes/state-checks.ts';
import { CHAPTERS } from '../../../../tools/lab/essay/chapters.ts';

const passed = (name: string, changes: Partial<SceneResult> = {}): SceneResult => ({
  ...{ name, level: 'network', tests: 'one-vote', status: 'passed', isApplicable: true, isPlayed: true },
  ...{ reason: null, variation: null, missedVariations: [], story: [], log: [], failure: null, ...changes },
});

const missed = (name: string, changes: Partial<SceneResult> = {}): SceneResult =>
  passed(name, { status: 'not reached', reason: 'no luck', ...changes });

function failed(name: string, found: Partial<Diagnosis>, changes: Partial<SceneResult> = {}): SceneResult {
  const diagnosis = {
    rule: null,
    alsoFits: [],
    step: null,
    proof: name,
    evidence: '',
    exit: null,
    isMalformed: false,
    isProven: false,
    messages: [],
    ...found,
  };
  return passed(name, {
    status: 'failed',
    failure: { diagnosis, recording: {} as SceneRecording },
    ...changes,
  });
}

const runOf = (...results: readonly SceneResult[]) => ({
  program: 'raft',
  results,
  commandOf: (names: string) => `--scene ${names}`,
});
const causesOf = (...results: readonly SceneResult[]) =>
  challengeResultOf(results).findings.map(({ cause, level, scenes }) => [cause, level, ...scenes]);

test('a scene that was not reached does not count as passed, in text, JSON or page', () => {
  const run = runOf(passed('a'), missed('b'), passed('c', { level: 'restart' }));
  const { ok, outcome, levels, open } = scenesSummary(run);
  assert.equal([ok, outcome, open], [false, 'UNDECIDED', ['b']]);
  assert.equal(levels, { network: 'UNDECIDED: not reached: b', restart: 'PASS' });
  assert.match(scenesText(run), /repeat the open scenes with: --scene b\n.*\nUNDECIDED: not reached: b$/s);
  assert.match(scenesPage(run), /<\/svg>UNDECIDED<\/span>/);
});

test('a level whose feature is missing is named as not tested, and is no PASS by itself', () => {
  const snapshot = missed('s', { level: 'snapshot', isApplicable: false, reason: 'no snapshot was seen' });
  assert.match(
    scenesText(runOf(passed('a'), snapshot)),
    /snapshot: NOT TESTED: no snapshot was seen\nPASS \(not tested: snapshot\)$/,
  );
  assert.is(challengeResultOf([snapshot]).outcome, 'UNDECIDED');
});

test('scenes with one cause are one finding, in the first level that shows it', () => {
  const inRestart = failed('a', { rule: 'keep-entries' }, { level: 'restart' });
  const own = failed('c', { rule: 'keep-entries' }, { tests: 'keep-entries' });
  assert.equal(causesOf(inRestart, failed('b', {}), own), [
    ['keep-entries', 'network', 'c', 'a'],
    ['unknown', 'network', 'b'],
  ]);
});

test('a failure that fits several rules gets one only if another scene has shown it', () => {
  const unclear = failed('a', { alsoFits: ['up-to-date', 'keep-entries'] });
  assert.equal(causesOf(unclear), [['unknown', 'network', 'a']]);
  assert.equal(causesOf(unclear, failed('b', { rule: 'keep-entries' })), [
    ['keep-entries', 'network', 'b', 'a'],
  ]);
});

test('a failure of unknown cause does not name the rule that its scene tests', () => {
  const run = runOf(failed('a', {}));
  assert.is(scenesSummary(run).scenes[0]?.rule, null);
  assert.not.match(scenesText(run), RULES['one-vote'].text);
});

test('exits are one finding if they differ only in their numbers, but not in their source line', () => {
  const exits = ['index 7 at raft.go:12', 'index 31 at raft.go:12', 'index 7 at raft.go:80'];
  assert.equal(causesOf(...exits.map((exit, at) => failed(`s${at}`, { exit }))), [
    ['exit', 'network', 's0', 's1'],
    ['exit', 'network', 's2'],
  ]);
});

test('tests of a lab with an unknown cause are one finding only if they have the same complaint', () => {
  const reasons = ['too many RPCs (80)', 'no agreement', 'too many RPCs (91)'];
  const runs = { count: 1, failed: 1, seeds: [] };
  assert.equal(causesOf(...reasons.map((reason, at) => failed(`t${at}`, {}, { reason, runs }))), [
    ['unknown', 'network', 't0', 't2'],
    ['unknown', 'network', 't1'],
  ]);
});

test('--skip leaves out scenes, levels, and the scenes that build on them', () => {
  const namesOf = (...skip: readonly string[]) => scenesOf({ skip }).map(({ name }) => name);
  assert.equal(
    namesOf('duplicates').filter(name => name.startsWith('forwarded')),
    [],
  );
  assert.equal(
    namesOf('restart').filter(name => name.includes('restart')),
    [],
  );
  assert.is(namesOf('figure-8').length, namesOf().length - 1);
  assert.throws(() => scenesOf({ level: ['snapshot'], skip: ['snapshot'] }), /no scene is left/);
});

test('each rule links to a chapter that the essay has', () => {
  const anchors = CHAPTERS.map(({ name }) => `rule=${name}`);
  const linked = Object.values(RULES).flatMap(({ chapter }) =>
    chapter?.startsWith('rule=') ? [chapter] : [],
  );
  assert.equal(
    linked.filter(anchor => !anchors.includes(anchor)),
    [],
  );
});

test('applied entries must be equal on all nodes, in order, and never behind a snapshot', () => {
  const checks = new StateChecks();
  const apply = (node: string, index: number, command = 'x') =>
    checks.observe({ kind: 'applied', node, index, command });
  assert.equal([apply('n0', 1), apply('n0', 2), apply('n1', 1)], [null, null, null]);
  assert.match(apply('n1', 2, 'y')?.text ?? '', 'n0 and n1 applied different commands at index 2');
  assert.is(apply('n0', 4)?.rule, 'apply-in-order');
  assert.is(checks.observe({ kind: 'installed', node: 'n0', index: 3 })?.rule, 'late-snapshot');
  checks.started('n0');
  assert.is(apply('n0', 1), null);
});

test.run();
