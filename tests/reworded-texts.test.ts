/**
 * Rewords every text that a real cluster reports, and checks that panels, pages, reports and verdicts stay the same.
 *
 * Each comparison is made again without the data beside the texts. It must then fail, which shows that it covers what the data decides.
 *
 * @module
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { controlAnswer } from '../src/cluster/chaos/harness-controls.ts';
import { AttachedControls } from '../src/cluster/chaos/remote/attached-controls.ts';
import { runScript, type ScriptStep } from '../src/cluster/chaos/script/run-script.ts';
import { parseScript } from '../src/cluster/chaos/script/script.ts';
import { eventOf } from '../src/cluster/common/events/event-text.ts';
import { parseTrace } from '../src/explain/replay/trace-events.ts';
import { TraceProjector } from '../src/explain/replay/trace-projector.ts';
import { splitTerms } from '../src/explain/tour/split-vote.ts';
import { Nemesis } from '../src/harness/nemesis.ts';
import {
  type Cluster,
  type ClusterEvent,
  type ClusterStatus,
  type CommandResult,
  type EventCode,
  type Notice,
  startCluster,
} from '../src/index.ts';
import { isCertain, type Summary } from '../tools/challenge/grade/judge-workload.ts';
import { TIMED_OUT } from '../tools/challenge/own-node-error.ts';
import { findingsIn } from '../tools/try/verdict/findings/find.ts';
import { userCommand } from '../tui/activities/live/user-command.ts';
import { explainEvent } from '../tui/explain/explain-event.ts';
import { Recording } from './tools/try/verdict/findings/recording.ts';
import { stateWith } from './tui/fixtures.ts';

const test = suite('reworded texts');

/** Keeps no word, number or sign of a text. */
const reworded = (text: string): string => Buffer.from(text).toString('hex').replace(/\d/g, 'x');

/** `wording`: the texts are reworded. `blind`: the data is missing too. */
type Version = 'original' | 'wording' | 'blind';

/** Returns a copy with reworded `texts`, and without the field `data` for the blind version. */
function inVersion<T extends object>(
  version: Version,
  item: T,
  data: string,
  ...texts: readonly string[]
): T {
  if (version === 'original') return item;
  const fields = Object.entries(item).flatMap(([name, value]: [string, unknown]) => {
    if (name === data && version === 'blind') return [];
    return [[name, texts.includes(name) && typeof value === 'string' ? reworded(value) : value]];
  });
  return Object.fromEntries(fields) as T;
}

async function assertIndependent<T>(view: (version: Version) => T | Promise<T>): Promise<T> {
  const original = await view('original');
  assert.equal(await view('wording'), original);
  assert.not.equal(await view('blind'), original, 'the comparison does not notice missing data');
  return original;
}

const SCRIPT = `
try put a 1
filter 0 1 SnapshotChunk
try transfer follower
wait until leader within 60s
kill random 1
revive all
pause random 1
resume all
partition random
wait 100ms
try heal
wait until leader within 60s
`;

let folder: string;
let cluster: Cluster;
let status: ClusterStatus;
let trace: string;
const steps: ScriptStep[] = [];
const notices: Notice[] = [];
const noticeTexts: string[] = [];
/** A status contains only the newest events. */
const events = new Map<number, ClusterEvent>();

async function collectEvents(): Promise<void> {
  for (const event of (await cluster.status()).events) events.set(event.sequence, event);
}

/** Runs the line again and again until an event with this code has occurred. */
async function provoke(code: EventCode, line: string): Promise<void> {
  for (;;) {
    await collectEvents();
    if ([...events.values()].some(({ detail }) => detail?.code === code)) return;
    await cluster.execute(line, 'tui');
    await sleep(20);
  }
}

test.before(async () => {
  folder = mkdtempSync(join(tmpdir(), 'raftkv-reworded-'));
  const traceFile = join(folder, 'trace.jsonl');
  cluster = await startCluster({
    nodes: 3,
    seed: 53,
    traceFile,
    dataDirectory: join(folder, 'data'),
    onNotice: text => noticeTexts.push(text),
    onNoticeData: notice => notices.push(notice),
  });
  await provoke('leader', 'status');
  await runScript(parseScript(SCRIPT), {
    execute: line => cluster.execute(line, 'script'),
    sleep: ms => sleep(ms),
    now: () => performance.now(),
    onStep: step => {
      steps.push(step);
      return collectEvents();
    },
  });
  await provoke('message-lost', 'isolate random');
  await cluster.execute('heal', 'tui');
  await provoke('snapshot-made', 'snapshot leader');
  await provoke('voters', 'add 3');
  status = { ...(await cluster.status()), events: [...events.values()] };
  trace = readFileSync(traceFile, 'utf8');
});

test.after(async () => {
  await cluster.stop();
  rmSync(folder, { recursive: true, force: true });
});

const statusIn = (version: Version, all = status.events): ClusterStatus => ({
  ...status,
  events: all.map(event => inVersion(version, event, 'detail', 'text')),
});

test('every event has a detail, from which its kind and its text are made', () => {
  for (const { kind, node, text, detail } of status.events) {
    assert.ok(detail, text);
    assert.equal(eventOf(node, detail), { kind, node, text, detail });
  }
});

test('every notice has a code', () => {
  assert.equal(
    notices.map(({ text }) => text),
    noticeTexts,
  );
  assert.ok(notices.some(({ code }) => code === 'directory-empty'));
});

test('the events panel combines, hides and explains the same lines', async () => {
  const panel = await assertIndependent(version => {
    const shown = statusIn(version);
    return stateWith([shown]).events.lines.map(line => ({
      kind: line.kind,
      node: line.node,
      votes: line.campaign,
      meaning: explainEvent(line, shown).lines.at(-1),
    }));
  });
  for (const words of ['was ended at once', 'is paused', 'did not reach', 'majority of these voters']) {
    assert.ok(
      panel.some(({ meaning }) => meaning?.includes(words)),
      words,
    );
  }
});

/** Returns events that a cluster cannot be made to report on demand. */
const planted = (...all: readonly Parameters<typeof eventOf>[]): readonly ClusterEvent[] =>
  all.map((event, at) => ({ sequence: at + 1, atMs: status.atMs, ...eventOf(...event) }));

test('killed leaders are counted, and the tour recognises a split vote', async () => {
  const split = planted(
    [0, { code: 'leader', term: 1 }],
    [0, { code: 'killed' }],
    [1, { code: 'campaign', term: 2, isTransfer: false }],
    [2, { code: 'campaign', term: 2, isTransfer: false }],
  );
  assert.is(await assertIndependent(version => stateWith([statusIn(version, split)]).leadersKilled), 1);
  assert.equal(await assertIndependent(version => splitTerms(statusIn(version, split), 0)), [2]);
});

test('the replay page lists the same commands', async () => {
  const commands = await assertIndependent(version => {
    // The cluster may have been writing the last line.
    const lines = trace
      .split('\n')
      .slice(0, -1)
      .map(line => JSON.parse(line) as { readonly ev: string });
    const text = lines.map(line =>
      JSON.stringify(line.ev === 'told' ? inVersion(version, line, 'detail', 'text') : line),
    );
    const projector = new TraceProjector();
    for (const event of parseTrace(text.join('\n'))) projector.show(event);
    const notes = projector
      .end()
      .recording()
      .recording.moments.flatMap(([, , all = []]) => all);
    return notes.filter(([kind, node]) => node === -1 && kind === 'fault').map(([, , line]) => line);
  });
  assert.ok(commands.includes('kill random 1') && commands.includes('heal'), commands.join('; '));
  assert.ok(commands.some(line => line.startsWith('filter')));
});

test('the nemesis records the nodes that the cluster chose', async () => {
  const result = steps.find(({ action }) => action.kind === 'partition')?.result;
  assert.ok(result);
  const line = await assertIndependent(async version => {
    const answer = controlAnswer(inVersion(version, result, 'data', 'text'));
    const controls = { execute: async () => answer, status: async () => null };
    const options = { nodes: 3, seed: 1, intervalMs: 1, convergeMs: 1, kinds: [], nowMs: () => 0 };
    const nemesis = new Nemesis({ controls, ...options });
    await nemesis.during('partition', 'partition random', async () => {});
    return nemesis.periods[0]?.line ?? '';
  });
  assert.match(line, /^partition [\d,]+ \| [\d,]+$/);
});

test('the chosen nodes also arrive over a connection', async () => {
  const controls = new AttachedControls(status.nodes.slice(0, 3), {});
  let answer = await controls.execute('isolate random');
  // A busy machine can let the request time out.
  while (!answer.ok) answer = await controls.execute('isolate random');
  controls.close();
  await cluster.execute('heal');
  assert.match(answer.resolvedLine ?? '', /^isolate \d$/);
});

test('the live check gets the same number from a typed command', async () => {
  let result: CommandResult;
  do result = await cluster.execute('incr counter', 'tui');
  while (result.kind !== 'done');
  // The check gets the call as data, and no text of the result.
  assert.ok(result.call);
  assert.is(
    `(integer) ${userCommand({ ...result.call, callNs: 0, returnNs: 1 })?.operation.output}`,
    result.text,
  );
});

test('a record of calls leads to the same findings', async () => {
  const recording = new Recording()
    .call(0, 'set lock a NX PX 10')
    .call(20, 'set lock b NX PX 100', { connection: 2 })
    .call(30, 'del lock', { told: '(integer) 1' })
    .call(40, 'set k v', { outcome: 'refused', told: '(error) LOADING the data' });
  const kinds = await assertIndependent(version => {
    const calls = recording.events.map(event => ({
      reply: null,
      ...inVersion(version, event, 'reply', 'told'),
    }));
    return findingsIn(calls).map(({ kind, level }) => `${kind} ${level}`);
  });
  assert.equal(kinds, ['lock-overtime wrong', 'given-up risk']);
});

test('a grade is doubtful because of the code of an exit, whatever its text says', () => {
  const ended = (text: string, code: string): Summary => ({
    ...{ ok: false, verdict: 'FAIL', broken: [], mistakes: [], undecided: null, longWaitMs: 0, figures: [] },
    ended: [text],
    endedCodes: [code],
  });
  assert.not.ok(isCertain(ended(reworded('it needs longer to start'), TIMED_OUT)));
  assert.ok(isCertain(ended('it ended by itself, see --start-timeout', 'node-ended')));
});

test.run();
