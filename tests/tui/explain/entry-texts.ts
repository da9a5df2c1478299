/**
 * Tests the explanations of log entries against the recorded states that they describe.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { CommandResult } from '../../../src/cluster/control/handle.ts';
import { entryHolders, explainEntry } from '../../../tui/explain/explain-entry.ts';
import { readEntry } from '../../../tui/explain/read-entry.ts';
import type { EntryContent } from '../../../tui/state/entry-content.ts';
import { NOW_MS, type StatusOptions, statusOf } from '../fixtures.ts';
import { has, said, say } from './said.ts';

const CONTENT: EntryContent = {
  index: 1284,
  term: 7,
  type: 'normal',
  bytes: 90,
  origin: 1,
  timeMs: NOW_MS,
  commands: [
    ['set', 'user:42', 'ada lovelace'],
    ['incr', 'n'],
  ],
  more: 3,
};

function entryText(node: number, index: number, options: StatusOptions, content: Partial<EntryContent> = {}) {
  const told = { kind: 'told', by: 1, content: { ...CONTENT, ...content } } as const;
  return say(explainEntry({ node, index }, statusOf(options), told));
}

test('an entry that only a learner has is on no majority, and on no minority of voters', () => {
  const members = { voters: [0, 1, 2], learners: [3] };
  const raft = { 0: members, 1: members, 2: members, 3: { ...members, lastIndex: 1290 } };
  has(
    entryText(3, 1290, { nodes: 4, leader: null, raft }),
    'no voter has it, and only voters can become the leader',
  );
});

test('no leader replaces an entry that its node has committed', () => {
  const raft = { 0: { lastIndex: 1284, commit: 1284, lastTerm: 6, tailTerms: [6, 6] } };
  const text = entryText(0, 1284, { raft }, { term: 6 });
  has(text, 'no leader can replace a committed entry');
  assert.not.match(text, /replaces|never acknowledged/);
});

test('an entry says what it asks for', () => {
  has(
    entryText(1, 1284, {}),
    'It contains 5 commands from clients of n1',
    '\n  SET user:42 "ada lovelace"\n  INCR n\n  … and 3 more\n',
  );
  const commands = [
    ['evalsha', 'c0ffee', '0'],
    ['evalsha', 'f00d', '0'],
  ];
  has(
    entryText(1, 1284, {}, { commands, more: 0, scripts: { c0ffee: 'Takes a job' } }),
    '\n  EVALSHA c0ffee 0\n    the script: Takes a job\n  EVALSHA f00d 0\n',
  );
  has(entryText(1, 1284, {}, { commands: [] }), 'advances the time of the store');
  has(entryText(1, 1284, {}, { commands: [], isPart: true }), 'part of a large batch');
  const change = { type: 'conf-change-v2' };
  const kinds = ['add-voter', 'add-learner', 'remove', 'update'];
  const operations = kinds.map((kind, node) => ({ kind, node }));
  has(
    entryText(1, 1284, {}, { ...change, operations }),
    'n0 becomes a voter, n1 becomes a learner',
    'n2 is removed',
  );
  has(entryText(1, 1284, {}, change), 'completes a membership change');
  has(entryText(1, 1284, {}, { term: 8 }), 'n1 now has another entry at this index');
});

test('an empty entry begins a term, or stands for a change that was refused', () => {
  const empty = { bytes: 0, term: 7 };
  has(entryText(1, 1275, {}, empty), 'The leader of term 7 began');
  has(entryText(1, 1284, {}, empty), 'replaces a membership change');
  has(
    entryText(1, 1284, { raft: { 1: { tailTerms: [7] } } }, empty),
    'A leader begins its term with such an entry',
  );
});

test('a committed entry that is not known to be, or not applied, says so', () => {
  has(entryText(1, 1284, { raft: { 1: { commit: 1283 } } }), 'n1 does not know that yet; n0, n2, n3, n4 do.');
  has(entryText(1, 1284, { raft: { 1: { applied: 1283 } } }), 'has not applied it');
});

test('what the reports do not reach back to is not claimed', () => {
  const raft = { 3: { lastIndex: 900, lastTerm: 5, commit: 800, tailTerms: [5, 5] } };
  has(entryText(3, 900, { raft }, { term: 5 }), 'It is unknown whether this entry was committed');
});

test('on a majority in the leader’s term: how many have acknowledged it, by the leader', () => {
  const older = { commit: 1283 };
  const progress = [0, 1, 2].map(node => ({
    ...{ node, state: 'replicate' as const, next: 1285, inflight: 0, active: true, learner: false },
    match: node === 0 ? 1283 : 1284,
  }));
  const raft = { 0: older, 1: older, 2: { ...older, progress }, 3: older, 4: older };
  has(
    entryText(2, 1284, { raft }),
    'on a majority (n0, n1, n2, n3, n4)',
    'according to its last report, 2 of 3 have',
  );
  has(
    entryText(2, 1284, { raft: { ...raft, 2: { ...older, joint: true, term: 8 } } }),
    'the next elected leader decides',
  );
});

test('what an entry holds is asked of nodes that have this very entry', () => {
  const raft = { 3: { term: 5, lastIndex: 1284, lastTerm: 5, commit: 1281, tailTerms: [7, 5, 5, 5] } };
  assert.equal(entryHolders({ node: 3, index: 1283 }, statusOf({ raft })), [3]);
  assert.equal(entryHolders({ node: 1, index: 1283 }, statusOf({ raft, down: [4] })), [1, 0, 2]);
  assert.is(explainEntry({ node: 3, index: 2000 }, statusOf(), { kind: 'asking' }), null);
});

test('an entry is read from the first node that has it, and otherwise it says why not', async () => {
  const ask = async (nodes: readonly number[], answer: string): Promise<unknown> => {
    const execute = async (line: string): Promise<CommandResult> => {
      said.add(line);
      return { kind: 'done', text: answer };
    };
    const knowledge = await readEntry({ execute }, { node: 0, index: 3 }, nodes);
    if (knowledge.kind === 'unknown') said.add(knowledge.why);
    return knowledge;
  };
  assert.equal(await ask([1], JSON.stringify(CONTENT)), { kind: 'told', by: 1, content: CONTENT });
  assert.equal(await ask([1], 'null'), { kind: 'unknown', why: 'n1 has replaced it by a snapshot' });
  assert.equal(await ask([], ''), { kind: 'unknown', why: 'no running node has it' });
});
