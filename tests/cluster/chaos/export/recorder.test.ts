/** Tests that a recording repeats its session under any seed. */
import '../../../helpers/virtual/clock.ts';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { recordingOf } from '../../../../src/cluster/chaos/export/recorded-script.ts';
import { createInterpreter, type InterpreterOptions } from '../../../../src/cluster/chaos/interpreter.ts';
import type {
  Draft,
  LineTrial,
  Recording,
  Trial,
} from '../../../../src/cluster/chaos/language/session-recording.ts';
import { runOnCluster } from '../../../../src/cluster/chaos/script/run-on-cluster.ts';
import { parseScript } from '../../../../src/cluster/chaos/script/script.ts';
import { activeFaultsOf } from '../../../../src/contract/faults/active-faults.ts';
import type { ClusterStatus } from '../../../../src/contract/status/status.ts';
import { withVirtualCluster } from '../../../helpers/virtual/cluster.ts';
import { FakeControl } from '../fake-control.ts';

const SESSION = [
  'delay 0 1 2ms',
  'let old = leader',
  'record session.chaos',
  'expect leader is $old',
  'kill leader',
  'wait 2s',
  'as ann via follower incr n',
  'random pause every 200ms for 400ms',
  'wait 2s',
  'clock follower 5s',
  'pause follower',
  'expect reply of ann is 1',
];

const stateOf = (status: ClusterStatus) => [status.leader, [...activeFaultsOf(status).keys()]];

test('the same nodes lead, and the same nodes have the faults', async () => {
  const { text, state } = await withVirtualCluster({ nodes: 5 }, async cluster => {
    for (const line of SESSION) assert.is((await cluster.execute(line, 'tui')).kind, 'done', line);
    const stopped = await cluster.execute('record stop', 'tui');
    assert.ok(stopped.kind === 'done');
    return { text: (stopped.data as Recording).script, state: stateOf(await cluster.status()) };
  });
  assert.not.match(text, /random|follower/);
  for (const seed of [1, 2, 3, 4]) {
    const { failure, status } = await withVirtualCluster({ nodes: 5, seed }, cluster =>
      runOnCluster(cluster, { path: '', script: parseScript(text) }, { seed }),
    );
    assert.equal([failure, stateOf(status)], [null, state], text);
  }
});

/** Records the steps on a cluster that only notes its calls. A step is a line, or a change of the cluster. */
async function recorded(
  steps: readonly (string | ((control: FakeControl) => void))[],
  options: InterpreterOptions = {},
): Promise<Recording> {
  let nowMs = 0;
  const sleep = async (ms: number): Promise<void> => {
    nowMs += ms;
  };
  const control = new FakeControl(3);
  const interpreter = createInterpreter(control, { now: () => nowMs, sleep, ...options });
  for (const step of ['record session.chaos', ...steps]) {
    if (typeof step === 'string') assert.is.not((await interpreter.execute(step)).kind, 'invalid', step);
    else step(control);
  }
  const stopped = await interpreter.execute('record stop');
  assert.ok(stopped.kind === 'done', stopped.text);
  return stopped.data as Recording;
}

test('the script of a user’s program goes on after each refused transfer', async () => {
  const elect = (control: FakeControl): void => {
    control.leader = 1;
  };
  const { script } = await recorded(['put a 1', elect, 'get a'], { anyMessage: true });
  assert.equal(script.match(/^.*transfer.*/gm), ['try transfer 0', 'try transfer 1']);
});

const draftOf = (...lines: Draft['lines']): Draft => ({
  seed: 1,
  lines,
  written: [],
  hadKeys: false,
  sharedKeys: new Set(),
  openWrites: [],
  unchecked: [],
  missing: null,
  hasChance: false,
});

const trialOf = ({ lines }: Draft, each: Partial<LineTrial>): Trial => ({
  runs: 8,
  lines: lines.map(() => ({ failed: 0, undecided: 0, ...each })),
});

test('the simulator does not judge the script of a user’s program', async () => {
  const { script, summary } = await recorded(['filter 0 1 append_entries'], {
    anyMessage: true,
    tryDraft: async draft => trialOf(draft, { isInvalid: true }),
  });
  assert.match(script, /^filter 0 1 append_entries$/m);
  assert.match(summary ?? '', 'not checked in the simulator: it does not run your program');
});

test('a user’s check of the history stays without a simulation', () => {
  const draft = draftOf({ text: 'expect linearizable', role: 'history' });
  assert.match(recordingOf('', draft, 'no simulator').script, /^expect linearizable$/m);
});

test('the summary counts a command that has become a comment', () => {
  const draft = draftOf({ text: 'kill $old', role: 'command' });
  assert.match(
    recordingOf('', draft, trialOf(draft, { isInvalid: true })).summary ?? '',
    '1 left as a comment',
  );
});

test('a check that has failed in the session stays, whatever the simulator says', () => {
  const draft = draftOf({ text: 'expect available', role: 'check', hasFailed: true });
  for (const failed of [0, 3, 8]) {
    const { script, summary } = recordingOf('', draft, trialOf(draft, { failed }));
    assert.is(
      script,
      `# The next line has failed in the session, and in ${failed} of 8 simulated runs.\nexpect available\n`,
    );
    assert.match(summary ?? '', '(1 failing)');
  }
});

test('a pause keeps its length after each command whose effect depends on elapsed time', async () => {
  const hasPause = async (command: string): Promise<boolean> =>
    (await recorded([`redis ${command}`, 'wait 500ms', 'get a'])).script.includes('wait 500ms');
  for (const command of [
    'SET a 1 PX 300',
    'SET a 1 EXAT 4102444800',
    'GETEX a PXAT 4102444800000',
    'EXPIREAT a 4102444800',
    'PEXPIREAT a 4102444800000',
    'HPEXPIREAT h 4102444800000 FIELDS 1 f',
    'RESTORE a 300 payload',
    'EVAL "return redis.call(\\"pexpire\\",KEYS[1],300)" 1 a',
    'EVALSHA abc 1 a',
    'EVAL_RO "return 1" 0',
    'FCALL lock 1 a',
    'CLIENT PAUSE 300',
    'XREADGROUP GROUP g c STREAMS s >',
    'XCLAIM s g c 300 1-1',
    'XAUTOCLAIM s g c 300 0',
  ])
    assert.ok(await hasPause(command), command);
  assert.not.ok(await hasPause('SET a 1'));
});

test.run();
