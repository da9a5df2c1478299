/**
 * Tests the explanations of recorded states against these states, and checks that the tests cover every text.
 *
 * @module
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { explainNode } from '../../../src/explain/texts/explain-node.ts';
import { explain, selectedSubject } from '../../../tui/explain/explain.ts';
import { explainEntry } from '../../../tui/explain/explain-entry.ts';
import type { State } from '../../../tui/state/state.ts';
import { unsaidPieces } from '../../helpers/text-pieces.ts';
import { stateWith, statusOf } from '../fixtures.ts';
// These tests run first, because they cover most of the texts.
import './node-texts.ts';
import './entry-texts.ts';
import './message-texts.ts';
import './event-texts.ts';
import './write-texts.ts';
import './program-texts.ts';
import './client-texts.ts';
import { has, said, say, withNode } from './said.ts';
import { SITUATIONS } from './situations.ts';

test('each panel explains what it has selected', () => {
  const select = (change: Partial<State>, status = statusOf()): string => {
    const state = { ...stateWith([status]), ...change };
    const subject = selectedSubject(state);
    return say(subject && explain(subject, state));
  };
  has(select({ focus: 'load' }), 'n2 leads in term 7', 'A leader can reach 5 of 5 voters, including itself');
  has(
    select({ focus: 'load' }, statusOf({ leader: null, down: [0, 1, 2] })),
    'There is no leader',
    'No leader can be elected',
  );
  has(select({ focus: 'links' }), 'Link 0 to 1');
  has(select({ focus: 'nodes' }), 'Node 0');
  has(select({ focus: 'log' }), 'reading its commands');
  has(
    select({ focus: 'log', entry: 1284 }, statusOf({ raft: { 0: { lastIndex: 1200 } } })),
    'ends at entry 1200',
  );
  has(
    select({ focus: 'log', entry: 1190 }, statusOf({ raft: { 0: { firstIndex: 1195, tailTerms: [7] } } })),
    'has deleted it from its log',
  );
  has(
    select({ focus: 'log', entry: 1190 }, statusOf({ raft: { 0: { tailTerms: [7] } } })),
    'does not report it',
  );
  const only = { ...withNode(statusOf({ nodes: 1, leader: 0 }), 0, { state: 'down' }), leader: null };
  has(select({ focus: 'log' }, only), 'no running node has it');
  has(select({ focus: 'log', entry: 1284 }, withNode(statusOf(), 0, { raft: null })), 'has not reported');
  const replay = { atMs: 0, endMs: 1, isPlaying: false, speed: 1 };
  has(select({ focus: 'log', cursor: replay as State['cursor'] }), 'does not contain the commands');
});

test('every text of the folder has been said', () => {
  for (const { arrange } of SITUATIONS) {
    const status = arrange().status();
    for (const found of status.nodes) {
      const { node, raft } = found;
      say(explainNode(found, status));
      for (let index = 1; index <= (raft?.lastIndex ?? 0); index++)
        say(explainEntry({ node, index }, status, { kind: 'asking' }));
    }
  }
  const folder = join(import.meta.dirname, '../../../tui/explain');
  const unsaid = readdirSync(folder).flatMap(file =>
    unsaidPieces(readFileSync(join(folder, file), 'utf8'), said).map(piece => `${file}: ${piece}`),
  );
  assert.equal(unsaid, []);
});

test.run();
