import { mkdtempSync, readFileSync, rmdirSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { writeHeapSnapshot } from 'node:v8';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterEvent } from '../../src/contract/status/status.ts';
import { NOTHING_CHECKED } from '../../src/explain/view/activity-views.ts';
import { update } from '../../tui/session/update.ts';
import type { State } from '../../tui/state/state.ts';
import { createTheme } from '../../tui/theme/theme.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { inLongForm } from '../helpers/long-form.ts';
import { eventually } from '../helpers/serve.ts';
import { NOW_MS, SMALL_LANGUAGE, stateWith, statusOf } from './fixtures.ts';
import { soak } from './live-soak.ts';
import { runApp } from './screen-lines.ts';
import { hasTmux } from './tmux-terminal.ts';

const test = suite('hours of frames');

/** Number of reports that fill all limited histories: two minutes of samples and a thousand events. */
const FILLING_REPORTS = 400;
const EVENTS_A_FRAME = 4;
/** The widths of all texts repeat after this many frames, but the texts do not. */
const PERIOD = 20;
const MEASURED_FRAMES = 12 * PERIOD;

/** Lets a busy cluster report: every figure is new, and there are new events. */
function afterReport(state: State, frame: number): State {
  const atMs = NOW_MS + frame * 500;
  const events = Array.from({ length: EVENTS_A_FRAME }, (_, at): ClusterEvent => {
    const sequence = frame * EVENTS_A_FRAME + at + 1;
    return { sequence, atMs, kind: 'kv', node: sequence % 5, text: `gateway: put key:${sequence} "value"` };
  });
  const commit = 2_000 + frame;
  const log = { lastIndex: commit, commit };
  const status = {
    ...statusOf({
      atMs,
      events,
      leader: frame % PERIOD === 0 ? null : 2,
      drops: [[0, 1, 0.1 + frame / 10_000]],
      raft: [log, log, log, log, log],
    }),
    commit,
    writesPerSecond: 100 + frame,
  };
  const check = { ...NOTHING_CHECKED, checked: commit, windows: frame, rate: 4, isApart: true, problem: '' };
  return { ...update(state, { kind: 'status', status }, SMALL_LANGUAGE).state, check };
}

function filledState(): State {
  let state = stateWith([], { columns: 120, rows: 35 });
  for (let frame = 0; frame < FILLING_REPORTS; frame++) state = afterReport(state, frame);
  return state;
}

interface HeapSnapshot {
  readonly snapshot: { readonly meta: { readonly node_fields: string[]; readonly node_types: [string[]] } };
  readonly nodes: readonly number[];
}

/** Counts the objects, functions and strings that are reachable. Unlike the size of the heap, this count does not depend on V8's compiler. */
function liveValues(): number {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-heap-'));
  const file = writeHeapSnapshot(join(folder, 'heap'));
  const { snapshot, nodes } = JSON.parse(readFileSync(file, 'utf8')) as HeapSnapshot;
  unlinkSync(file);
  rmdirSync(folder);
  const { node_fields: fields, node_types: types } = snapshot.meta;
  const isValue = types[0].map(type => /^(object|closure)$|string$/.test(type));
  let values = 0;
  for (let at = fields.indexOf('type'); at < nodes.length; at += fields.length)
    if (isValue[nodes[at] ?? 0] === true) values++;
  return values;
}

/** Counts the handles after the timers of the last frame have fired. They are due earlier than these, and one may set another. */
async function handleCount(): Promise<number> {
  for (let timer = 0; timer < 3; timer++) await delay(10);
  return process.getActiveResourcesInfo().length;
}

// Ink keeps thousands of the texts that it measures, so this test fails if a component shows changing text without `Spans`.
test('frames leave no objects, texts or handles behind', async () => {
  let frame = FILLING_REPORTS;
  const { store, terminal, unmount } = runApp(filledState(), {
    now: () => frame * 1_000,
    theme: createTheme('dark', 2, false),
  });
  const valuesAfter = async (frames: number): Promise<{ values: number; handles: number }> => {
    for (const end = frame + frames; frame < end; frame++) {
      store.set(afterReport(store.state, frame), 'status');
      const text = `commit ${2_000 + frame}`;
      await eventually(text, async () => terminal.take().includes(text) || undefined);
    }
    // The runner ends a file that prints nothing for a long time.
    process.stdout.write('.');
    return { handles: await handleCount(), values: liveValues() };
  };
  const before = await valuesAfter(2 * PERIOD);
  const after = await valuesAfter(MEASURED_FRAMES);
  // A frame in progress has a timer. A leaked handle stays.
  await eventually(
    'the handles of the start',
    async () => (await handleCount()) <= before.handles || undefined,
  );
  unmount();
  const added = after.values - before.values;
  process.stdout.write(`  ${MEASURED_FRAMES} frames leave ${added} more values\n`);
  // V8 adds about a hundred values once. A leak adds at least one for each frame, whether it grows evenly or in bursts.
  assert.ok(added < MEASURED_FRAMES, `${added} values`);
});

const isPossible = process.platform === 'linux' && hasTmux();
const check = isPossible ? test : test.skip;
if (!isPossible) process.stdout.write('no tmux here: the short soak of the real program is skipped\n');

/**
 * Maximum heap growth in the live test. In that time Ink's code is compiled, and samples and events begin to fill up. The rest of the
 * limit detects only leaks that are visible within seconds. The test above and the long form detect slow leaks.
 */
const MAX_LIVE_GROWTH = 8 * 2 ** 20;

inLongForm(check)(
  'the real program under load keeps its handles and about its heap for some seconds',
  async () => {
    const { first, last, measured, frames, header } = await soak({
      port: await freePorts(10),
      nodes: 3,
      load: 200,
      warmUpSteps: 0,
      stepMs: 1_000,
      steps: 4,
      tell: () => {},
    });
    const grown = last.heapBytes - first.heapBytes;
    process.stdout.write(`  ${frames} frames live; heap ${(grown / 2 ** 20).toFixed(2)} MB more\n`);
    assert.ok(frames > 0, 'frames were drawn');
    assert.ok(grown < MAX_LIVE_GROWTH, `${grown} bytes`);
    assert.match(header, /0 lost|linearizable/);
    // Clients of the load reconnect all the time, so one measurement can be too low or too high. A leak raises all later ones.
    for (const kind of Object.keys(last.handles)) {
      if (kind === 'Timeout' || kind === 'Immediate') continue;
      const counts = measured.map(({ handles }) => handles[kind] ?? 0);
      assert.ok(Math.min(...counts.slice(-2)) <= Math.max(...counts.slice(0, 2)) + 1, `${kind}: ${counts}`);
    }
  },
);

test.run();
