/** @module Tests what each phase of a node allows, and what changes the phase. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type NodePhase, Phases } from '../../../../src/store/node/phase.js';
import { stub } from '../../../helpers/stubs.js';

function setUp(startPhase: NodePhase) {
  const events: unknown[] = [];
  const raft = { mayCampaign: null };
  const host = { event: (event: unknown) => events.push(event) };
  const phases = new Phases(stub({ raft, host, options: { startPhase } }));
  const state = () => [phases.current, raft.mayCampaign];
  const allowed = () => (['reply', 'publish', 'copy'] as const).filter(activity => phases.allows(activity));
  return { phases, events, state, allowed };
}

const SERVING = ['serving', true];
const DIFFERS = ['differs', false];

test('a loading node publishes nothing, and no data leaves a node that differs', () => {
  for (const [phase, activities] of [
    ['serving', ['reply', 'publish', 'copy']],
    ['loading', ['reply', 'copy']],
    ['differs', []],
  ] as const) {
    const { state, allowed } = setUp(phase);
    assert.equal([state(), allowed()], [[phase, phase !== 'differs'], activities]);
  }
});

test('a draining node finishes its work, and wrong data comes before draining', () => {
  const { phases, state, allowed } = setUp('serving');
  phases.isDraining = true;
  assert.equal([state(), allowed().length], [['draining', true], 3]);
  phases.compared({ isDifferent: true });
  assert.equal([state(), allowed()], [DIFFERS, []]);
});

test('each comparison decides whether the node differs, but a tie changes nothing', () => {
  const { phases, state } = setUp('serving');
  phases.compared({ isDifferent: true, isTie: true });
  assert.equal(state(), SERVING);
  phases.compared({ isDifferent: true });
  phases.compared({ isDifferent: true, isTie: true });
  assert.equal(state(), DIFFERS);
  phases.compared({ isDifferent: false });
  assert.equal(state(), SERVING);
});

test('damage is an event, and only a snapshot of the leader ends it', () => {
  const { phases, events, state } = setUp('serving');
  phases.foundDamage(7);
  assert.equal([state(), events], [DIFFERS, [{ code: 'data-damaged', index: 7 }]]);
  phases.compared({ isDifferent: false });
  assert.equal(state(), DIFFERS);
  phases.compared({ isDifferent: true });
  phases.rebuilt();
  assert.equal(state(), SERVING);
});

test.run();
