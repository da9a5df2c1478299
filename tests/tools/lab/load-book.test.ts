/** Tests what the picture knows about the background load: its clients, and the log entries of writes that misled them. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { termIn } from '../../../src/explain/view/log-columns.ts';
import { experimentWithout, ruleNamed } from '../../../tools/lab/rules/rules.ts';
import { type LiveView, Projector } from '../../../tools/lab/session/lab-view.ts';
import type { LabSession } from '../../../tools/lab/session/session.ts';
import { sessionOf } from './sessions.ts';

const test = suite('background load in the picture');

const LIMIT_MS = 10_000;

async function viewAtHarm(
  name: string,
  isHarmed: (session: LabSession) => boolean,
  seed?: number,
): Promise<LiveView> {
  const rule = ruleNamed(name);
  if (rule === undefined) throw new RangeError(name);
  const experiment = experimentWithout(rule);
  const session = sessionOf({ ...experiment, seed: seed ?? experiment.seed });
  try {
    const projector = new Projector(session);
    await session.replay(experiment.acts, LIMIT_MS, () => isHarmed(session));
    return projector.view();
  } finally {
    session.end();
  }
}

/** Returns the commands of each guilty entry, from a node that has this entry. */
const guiltyCommands = ({ guilty, nodes }: LiveView): readonly string[] =>
  guilty.map(({ index, term }) => {
    const holder = nodes.find(node => termIn(node, index) === term);
    return (
      holder?.entries
        .find(entry => entry.index === index)
        ?.commands.join(' ')
        .toLowerCase() ?? ''
    );
  });

test('a client appears with its command, gets its reply, and leaves', async () => {
  const session = sessionOf();
  await session.runUntil(LIMIT_MS, () => session.load.shown([]).some(({ ended }) => ended?.ok === true));
  const answered = session.load.shown([]).find(({ ended }) => ended?.ok === true);
  assert.is(answered?.words[1], answered?.ended?.key ?? 'no reply');
  await session.runUntil(session.nowMs + 500);
  assert.not.ok(session.load.shown([]).some(({ ended }) => ended === answered?.ended));
});

/** With some seeds, a read is the first to expose the lost entry. */
async function viewOfTwoIncrements(): Promise<LiveView> {
  for (let seed = 1; seed <= 100; seed++) {
    const view = await viewAtHarm('vote-ignores-log-length', ({ blame }) => blame !== null, seed);
    if (view.blame?.calls.every(({ op }) => op === 'incr')) return view;
  }
  throw new Error('no seed blames only increments');
}

test('two increments with the same result have different entries, and both are guilty', async () => {
  const view = await viewOfTwoIncrements();
  const blamed = view.load.filter(({ isBlamed }) => isBlamed);
  assert.equal(
    blamed.map(({ client }) => client),
    view.blame?.calls.map(({ client }) => client),
  );
  assert.is(blamed.length, 2);
  assert.is(view.guilty.length, 2);
  assert.not.equal(view.guilty[0], view.guilty[1]);
  for (const commands of guiltyCommands(view)) assert.match(commands, 'incr,_count');
});

test('both entries of a request that was executed twice are guilty', async () => {
  const view = await viewAtHarm('duplicates-executed', ({ violation }) => violation !== null);
  const [first, second] = guiltyCommands(view);
  assert.is.not(view.guilty[0]?.index, view.guilty[1]?.index);
  assert.ok(first);
  assert.is(first, second);
});

test.run();
