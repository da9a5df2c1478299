/**
 * Judges the terminal's replay, the replay of a trace, the page and the lab against the own state of the nodes in the simulator. The long form
 * runs every example, and more seeds.
 */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runOnCluster } from '../../../src/cluster/chaos/script/run-on-cluster.ts';
import type { ScriptFile } from '../../../src/cluster/chaos/script/script-files.ts';
import { scriptOfText } from '../../../src/cluster/chaos/script/script-of-text.ts';
import type { RecordedElection } from '../../../src/cluster/common/actions/recorded-election.ts';
import { voteCount } from '../../../src/cluster/common/history/history.ts';
import { isRepair } from '../../../src/cluster/common/reasons/fact.ts';
import { LOCAL_CONFIG } from '../../../src/cluster/library/local-config.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { arrowsOf } from '../../../src/explain/page/recording/arrows.ts';
import { Moments } from '../../../src/explain/page/recording/moments.ts';
import { activityAt } from '../../../src/explain/page/recording/words.ts';
import { Past } from '../../../src/explain/replay/past.ts';
import { parseLine, type TracedEvent } from '../../../src/explain/replay/trace-events.ts';
import { TraceProjector } from '../../../src/explain/replay/trace-projector.ts';
import { electionStages } from '../../../src/explain/view/election-stages.ts';
import { statusAtStage } from '../../../src/explain/view/stage-status.ts';
import { scriptPlan } from '../../../src/sim/cluster/script-plan.ts';
import { withSimulatedCluster } from '../../../src/sim/cluster/simulated-cluster.ts';
import { Projector } from '../../../tools/lab/session/lab-view.ts';
import { EXAMPLES } from '../../examples/run-example.ts';
import { isLong } from '../../helpers/long-form.ts';
import { sessionOf } from '../../tools/lab/sessions.ts';
import { judgeCounts } from './page-counts.ts';
import { judgeRepair } from './repairs.ts';
import { nowMs, type TrueState, Truth } from './truth.ts';

const folder = mkdtempSync(join(tmpdir(), 'raftkv-views-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

/** The page rounds times to tenths of a millisecond. */
const ROUNDED_MS = 0.11;
const RECORDING_MS = 900;

interface Recorded {
  readonly record: RecordedElection;
  readonly near: ClusterStatus;
  readonly fromMs: number;
  readonly toMs: number;
}

interface Run {
  readonly truth: Truth;
  /** With the times of the simulator. */
  readonly events: readonly TracedEvent[];
  readonly records: readonly Recorded[];
  /** Whether a message may arrive twice, late, or at a node that never handles it. */
  readonly hasStrayMessages: boolean;
}

/** The kinds of fact that a view has told, and the roles that it has shown. */
const seen = new Set<string>();

async function run(file: ScriptFile, seed: number, recordingMs = RECORDING_MS): Promise<Run> {
  const traceFile = join(folder, 'trace.jsonl');
  rmSync(traceFile, { force: true });
  const truth = new Truth();
  const records: Recorded[] = [];
  await withSimulatedCluster({ plan: scriptPlan(file, seed), traceFile }, async ({ handle, machine }) => {
    machine.listen({ created: (_, driver) => truth.look(driver.inspect().raft.inspect()) });
    const recorder = machine.runtime.narrator?.elections;
    let fromMs = nowMs();
    recorder?.begin('lesson');
    const read = (): void => {
      if (recorder !== undefined)
        records.push({ record: recorder.read(), near: machine.runtime.view.status(), fromMs, toMs: nowMs() });
      recorder?.begin('lesson');
      fromMs = nowMs();
    };
    const timer = setInterval(read, recordingMs);
    await runOnCluster(handle, file, { seed, sleep: machine.time.sleep });
    clearInterval(timer);
    read();
  }).finally(() => truth.stop());
  const events = readFileSync(traceFile, 'utf8')
    .split('\n')
    .flatMap(line => (line === '' ? [] : (parseLine(line, 0, kind => assert.unreachable(kind)) ?? [])))
    .sort((one, other) => one.atMs - other.atMs);
  return {
    truth,
    events,
    records,
    hasStrayMessages: /\b(?:dup|delay|clog|pause|reorder|disk)/.test(file.text),
  };
}

type Shown = Omit<TrueState, 'atMs'>;

/** A turn takes no time, and a view may show each state within it. */
function assertTrue(shown: Shown, states: readonly TrueState[], where: string): void {
  const what = `${where}: shows ${JSON.stringify(shown)}, but the node had ${JSON.stringify(states)}`;
  const isSame = ({ role, term, votes }: Shown): boolean =>
    role === shown.role && term === shown.term && votes === shown.votes;
  assert.ok(states.some(isSame) && states.some(({ first }) => first === shown.first), what);
  const ends = states.map(({ last }) => last);
  if (shown.last === null || ends.includes(null)) return;
  assert.ok(shown.last >= Math.min(...ends.map(Number)) && shown.last <= Math.max(...ends.map(Number)), what);
}

function judgeTraceReplay({ truth, events }: Run): void {
  const past = new Past(Math.max(...events.map(({ node }) => node)) + 1);
  for (const [at, event] of events.entries()) {
    past.apply(event);
    const { atMs, message } = event;
    if (message !== null || (events[at + 1]?.atMs ?? atMs) < atMs + ROUNDED_MS) continue;
    for (const { node, state, raft } of past.status(atMs).nodes) {
      if (state !== 'up' || raft === null) continue;
      const { role, term, votesGranted, firstIndex: first, lastIndex: last } = raft;
      const shown = { role, term, votes: voteCount(node, votesGranted), first, last };
      const states = truth.between(node, atMs + 0.001, atMs);
      assertTrue(shown, states, `trace at ${atMs}, n${node}`);
    }
  }
}

function judgePage({ truth, events, hasStrayMessages }: Run): void {
  const [first] = events;
  if (first === undefined) throw new Error('the trace is empty');
  const projector = new TraceProjector();
  let markMs = first.atMs;
  for (const event of events) {
    // The page would cut out a long quiet period, and so shift its times.
    for (; markMs < event.atMs; markMs += 2_000) {
      const cluster = { kind: 'told', event: 'alarm', detail: null } as const;
      projector.show({ ...first, atMs: markMs, kind: 'told', text: 'mark', cluster });
    }
    projector.show(event);
  }
  const { recording, leftOut } = projector.end().recording();
  const moments = new Moments(recording);
  for (const at of moments.times.keys()) {
    assert.is(moments.find(moments.addressOf(at)), at);
    const view = moments.at(at);
    const atMs = first.atMs + view.atMs;
    for (const kind of judgeCounts(truth, moments, at, atMs - ROUNDED_MS, atMs + ROUNDED_MS)) seen.add(kind);
    // The page has a step between the deletion of entries and their replacement, which the core does at once.
    const deleting = moments.notesAt(at).some(([, , text]) => / deletes? entr/.test(text));
    for (const { node, role, term, voteCount: votes = 0, first, last } of view.nodes) {
      seen.add(role);
      if (['down', 'paused', 'starting', 'faulty'].includes(role)) continue;
      const shown = {
        role: role === 'learner' ? 'follower' : role,
        term,
        votes,
        first,
        last: deleting ? null : last,
      };
      assertTrue(
        shown,
        truth.between(node, atMs - ROUNDED_MS, atMs + ROUNDED_MS),
        `page at ${atMs}, n${node}`,
      );
    }
  }
  if (hasStrayMessages || leftOut.some(text => text.includes('messages'))) return;
  const arrived = recording.flights
    .filter(
      ([atMs, tookMs, , , name]) => tookMs >= 0 && atMs + tookMs <= moments.endMs && name.includes('Vote'),
    )
    .map(([, , from, to, name]) => `${name} ${from} ${to}`);
  assert.equal(arrived.sort(), truth.handled.toSorted(), 'the page draws exactly the other messages as lost');
}

function judgeTerminal({ truth, records, hasStrayMessages }: Run): void {
  for (const { record, near, fromMs, toMs } of records) {
    const rounds = truth.rounds.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs);
    for (const stage of electionStages(record)) {
      const { facts, nodes, parts, text } = stage;
      const where = `terminal from ${fromMs}, "${text}"`;
      for (const { node, role, term, isUp } of nodes.values()) {
        const states = truth
          .between(node, fromMs, toMs)
          .filter(one => one.role === role && one.term === term);
        assert.ok(!isUp || states.length > 0, `${where}: n${node} was no ${role} in term ${term}`);
        const part = parts.get(node);
        if (part?.kind === 'candidate' || part?.kind === 'pre-candidate')
          assert.ok(
            states.some(({ votes }) => votes === part.votes),
            `${where}: n${node} had no ${part.votes} votes`,
          );
      }
      for (const fact of facts) {
        seen.add(fact.kind);
        if (isRepair(fact)) judgeRepair(truth, fact, statusAtStage(near, stage), [fromMs, toMs], where);
        if (fact.kind !== 'leads') continue;
        const won = rounds.find(({ hasWon, term }) => hasWon && term === fact.term);
        assert.equal([won?.candidate, won?.votes], [fact.nodes[0], fact.votes.length], where);
      }
    }
    const campaigns = record.episodes.flatMap(episode => (episode.kind === 'round' ? episode.campaigns : []));
    for (const { candidate, term, preVote, vote, hasWon } of campaigns) {
      for (const ballot of [preVote, vote].filter(({ requests }) => requests.length > 0)) {
        const own = rounds.filter(
          round =>
            round.candidate === candidate && round.term === term && round.isPreVote === (ballot === preVote),
        );
        // The last round may go on after the record.
        const isOpen = own.at(-1) === rounds.findLast(round => round.candidate === candidate);
        if (isOpen && own.length === 1 && !hasWon) continue;
        const lost = ballot.requests.filter(({ fate }) => fate === 'lost').map(({ to }) => to);
        const isIt = ({ votes, reached }: (typeof own)[number]): boolean =>
          votes === voteCount(candidate, ballot.votes) &&
          (hasStrayMessages ||
            (lost.every(node => !reached.has(node)) && ballot.requests.length >= reached.size + lost.length));
        assert.ok(
          own.some(isIt),
          `terminal from ${fromMs}: no round of n${candidate} is ${JSON.stringify(ballot)}`,
        );
      }
    }
  }
}

async function judge(file: ScriptFile, seed: number): Promise<void> {
  const ran = await run(file, seed);
  judgeTraceReplay(ran);
  judgePage(ran);
  judgeTerminal(ran);
  const told = ran.events.flatMap(({ node, cluster }) => {
    const detail = cluster?.kind === 'told' ? cluster.detail : null;
    return detail?.code === 'entries-deleted' && detail.isBySnapshot !== true
      ? `${node} ${detail.first.index} ${detail.last.index}`
      : [];
  });
  assert.equal(told.sort(), ran.truth.deletions.toSorted(), 'each deletion is one event');
}

const SHORT_EXAMPLES = /^(?:split-vote|figure-8|snapshot-catch-up|membership|even-halves|longest-log)\./;

for (const file of EXAMPLES.filter(({ path }) => isLong || SHORT_EXAMPLES.test(basename(path))))
  test(basename(file.path), () => judge(file, file.script.seed ?? 1));

const FAULTS = ['kill,isolate,partition,drop', 'kill,pause,partition,drop,delay,duplicate,transfer'];

for (const nodes of [3, 5, 10]) {
  for (let seed = 1; seed <= (isLong ? 8 : 2); seed++) {
    const text = `nodes ${nodes}
config snapshot_entries 10
config rpc_timeout 1
config pre_vote ${seed % 4 < 2 ? 'yes' : 'no'}
random ${FAULTS[(seed + nodes) % 2]} every 300ms for 5s
repeat 4
  try loss * * 0.${seed + 1}
  try kill leader
  wait 500ms
  try heal
  try revive all
  repeat 6
    try incr a
  end
  wait 300ms
end
`;
    test(`random faults with ${nodes} nodes, seed ${seed}`, () =>
      judge(scriptOfText('random', text, { config: LOCAL_CONFIG }), seed));
  }
}

test('a former leader has other entries at the indexes that the majority commits', () => {
  const text =
    'nodes 3\nlet old = leader\nisolate $old\nas a via $old start put a lost\nas b via $old start put b lost\nwait until leader is not $old\nwait 1500ms\nvia leader put c kept\nwait 1500ms\n';
  return judge(scriptOfText('differs', text, { config: LOCAL_CONFIG }), 1);
});

for (const seed of [1, 2, 3]) {
  test(`several logs are repaired after two elections, seed ${seed}`, () => {
    const text = `nodes 5
transfer 0
wait until converged
partition 0,1 | 2,3,4
repeat ${seed}
  try via 0 incr lost
end
wait until leader is not 0
transfer ${seed + 1}
repeat ${10 * seed}
  incr kept
end
loss * * 0.${seed - 1}
wait until converged within 20s
`;
    return judge(scriptOfText('repairs', text, { config: LOCAL_CONFIG }), seed);
  });
}

test('the page of an interrupted snapshot shows the chunk that arrives, and steps over a loop', async () => {
  const file = EXAMPLES.find(({ path }) => path.endsWith('leader-dies-during-snapshot.chaos'));
  const projector = new TraceProjector();
  for (const event of file === undefined ? [] : (await run(file, 1)).events) projector.show(event);
  const moments = new Moments(projector.end().recording().recording);
  const said = moments.steps.map(at => activityAt(moments, at));
  const part =
    moments.steps[said.findIndex(text => /n2 has received .* of the snapshot of n0/.test(text))] ?? 0;
  assert.ok(
    arrowsOf(moments, part).some(({ from, label, isLost }) => from === 0 && label === 'snapshot' && !isLost),
  );
  assert.ok(said.filter(text => text.includes('incr counter')).length <= 16, said.join('\n'));
  assert.match(said.join('\n'), /killed[\s\S]*n2 installs the snapshot of n1/);
});

test('the lab lists the stages of a repair', async () => {
  const script =
    'transfer 0\nwait 200ms\nisolate 0\nas a via 0 start put a lost\nwait 3s\nput a kept\nheal\nwait 2s';
  const session = sessionOf({ nodes: 3, seed: 1, script });
  try {
    await session.replay([], 8_000, () => false);
    const told = session.factLog.since(0).map(({ fact }) => fact.kind);
    assert.equal(told.slice(told.indexOf('conflict') - 1).slice(0, 4), [
      'offered',
      'conflict',
      'deleted',
      'caught-up',
    ]);
  } finally {
    session.end();
  }
});

test('a round keeps its voters if a node joins before the replay', async () => {
  const text = 'nodes 3\ntransfer follower\nadd 3\nexpect node 3 is follower within 1s\nwait 1s\n';
  const { records } = await run(scriptOfText('grows', text, { config: LOCAL_CONFIG }), 1);
  const record = records[0]?.record;
  if (record === undefined) throw new Error('nothing was recorded');
  const won = electionStages(record).find(stage => stage.text.includes('so it leads in term 2'));
  assert.equal([record.voters, won?.quorum], [4, 2]);
  assert.match(won?.text ?? '', '(2 of 3)');
});

test('a node that leaves loses its vote, and only the new node joins as a learner', async () => {
  const text = 'nodes 3\nremove 2\nadd 3\nexpect node 3 is follower within 5s\n';
  const { records } = await run(scriptOfText('members', text, { config: LOCAL_CONFIG }), 1);
  const told = records.flatMap(({ record }) => electionStages(record).flatMap(({ facts }) => facts));
  assert.equal(
    told.filter(({ kind }) => ['demoted', 'learner-added', 'promoted'].includes(kind)),
    [
      { kind: 'demoted', nodes: [2] },
      { kind: 'learner-added', nodes: [3] },
      { kind: 'promoted', nodes: [3] },
    ],
  );
});

test('a leader that was paused during the election has no part in it after it has resumed', async () => {
  const text = 'nodes 3\npause leader\nwait 2s\nresume all\nwait until converged\n';
  const { records } = await run(scriptOfText('pause', text, { config: LOCAL_CONFIG }), 1, 60_000);
  const stages = records.flatMap(({ record }) => electionStages(record));
  const last = stages.pop();
  assert.match(last?.text ?? '', 'no longer leads');
  const [old = -1] = last?.facts.flatMap(fact => (fact.kind === 'stepped-down' ? fact.nodes : [])) ?? [];
  assert.is(last?.excerpt?.nodes[old]?.state, 'up');
  assert.ok(stages.length > 0);
  for (const { excerpt, facts, text } of stages) {
    assert.is(excerpt?.nodes[old]?.state, 'paused', text);
    assert.not.ok(
      facts.some(fact => 'nodes' in fact && fact.nodes.includes(old)),
      text,
    );
  }
});

test('the lab', async () => {
  const truth = new Truth();
  const script = 'config pre_vote no\nloss * * 0.6\nkill leader\nwait 3s';
  const session = sessionOf({ nodes: 5, seed: 1, script });
  const projector = new Projector(session);
  const counts = new Set<number>();
  try {
    await session.replay([], 3_000, () => {
      for (const { node, role, term, voteCount: votes, last } of projector.view().nodes) {
        const own = truth.states.get(node)?.at(-1);
        if (own === undefined || role === 'down' || role === 'starting') continue;
        assert.equal([role, term, votes, last], [own.role, own.term, own.votes, own.last]);
        counts.add(votes);
      }
      return false;
    });
  } finally {
    truth.stop();
    session.end();
  }
  assert.ok(counts.has(2));
});

test('the runs have had each role, each kind of stage, and each kind of count', () => {
  const roles = ['follower', 'pre-candidate', 'candidate', 'leader', 'learner'];
  const stages = [
    'leads',
    'round-failed',
    'lost',
    'vote-refused',
    'stepped-down',
    'compacted',
    'snapshot-accepted',
    'offered',
    'append-rejected',
    'conflict',
    'deleted',
    'caught-up',
  ];
  const counts = [
    'copies',
    'differing copy',
    'end of a log',
    'commit',
    'majority',
    'lost round',
    'sent entry',
  ];
  assert.equal(
    [...roles, ...stages, ...counts].filter(kind => !seen.has(kind)),
    [],
  );
});

test.run();
