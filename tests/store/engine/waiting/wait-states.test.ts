/** @module Tests the rules that the table of a wait's states follows. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  type ClientState,
  stateAfter,
  WAIT_STATES,
  type WaitEvent,
  type WaitState,
} from '../../../../src/store/engine/waiting/wait-states.ts';

const STATES = Object.keys(WAIT_STATES) as WaitState[];

const changesBy = (event: WaitEvent): readonly string[] =>
  STATES.filter(state => stateAfter(state, event) !== state).map(
    state => `${state} > ${stateAfter(state, event)}`,
  );

/** Returns the states by their next step. */
function stepsOf(client: ClientState): Record<string, string> {
  const steps: Record<string, string> = {};
  for (const state of STATES) {
    const step = WAIT_STATES[state].step[client];
    steps[step] = `${steps[step] ?? ''} ${state}`.trim();
  }
  return steps;
}

test('an element may be taken exactly if a log may hold a record that claims', () => {
  assert.equal(
    STATES.filter(state => WAIT_STATES[state].mayHaveTaken),
    ['unsure-claiming', 'claiming', 'accepting', 'taken'],
  );
});

test('an unknown outcome of a claim leads to a state that repeats this claim', () => {
  assert.equal(changesBy('claim-unknown'), [
    'new > unsure-claiming',
    'unsure > unsure-claiming',
    'waiting > accepting',
    'admitted > claiming',
    'woken > claiming',
  ]);
});

test('an unknown outcome of another record matters only for the first record', () => {
  assert.equal(changesBy('unknown'), ['new > unsure']);
});

test('news leads to a claim, unless the next record fetches it anyway', () => {
  assert.equal(changesBy('woken'), ['waiting > woken', 'postponed > admitted', 'accepting > claiming']);
});

test('the end of the further time ends only the knowledge of a postponement', () => {
  assert.equal(changesBy('grace-over'), ['postponed > waiting', 'admitted > woken']);
});

test('a blocked client repeats its open record, and fetches its news', () => {
  assert.equal(stepsOf('blocked'), {
    wait: 'new unsure unsure-claiming',
    claim: 'admitted woken claiming',
    accept: 'accepting',
    rest: 'waiting postponed taken over',
  });
});

test('an overdue client lets the log decide, if a log may know it', () => {
  assert.equal(stepsOf('overdue'), {
    end: 'new',
    wait: 'unsure unsure-claiming',
    timeout: 'waiting',
    claim: 'admitted woken claiming',
    accept: 'accepting',
    rest: 'postponed taken over',
  });
});

test('a client that is gone leaves every log that may know it', () => {
  assert.equal(stepsOf('gone'), {
    end: 'new',
    leave: 'unsure unsure-claiming waiting postponed admitted woken claiming accepting taken',
    rest: 'over',
  });
});

test.run();
