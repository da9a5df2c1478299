/**
 * The data that a page needs to draw one moment of a session.
 *
 * @module
 */

import { shorten } from '../../../src/base/text/shorten.ts';
import { healLines } from '../../../src/cluster/common/actions/heal-node.ts';
import { explainedCommandText } from '../../../src/cluster/common/events/event-text.ts';
import { voteCount } from '../../../src/cluster/common/history/history.ts';
import type { LoggedEvent } from '../../../src/contract/status/event-detail.ts';
import type { ClusterEvent, RaftStatus } from '../../../src/contract/status/status.ts';
import { faultOf } from '../../../src/explain/page/recorder/recorder.ts';
import type { RoleChange } from '../../../src/explain/page/recording/page-recording.ts';
import type { LinkView, NodeView, View } from '../../../src/explain/page/recording/view.ts';
import { replyOnScreen } from '../../../src/explain/texts/reply-on-screen.ts';
import { factLine, isAboutPreVote, isToldAsFact } from '../../../src/explain/view/fact-lines.ts';
import type { Violation } from '../../../src/harness/check.ts';
import type { EntryId } from '../../../src/sim/checks/violation.ts';
import type { SimulatedNode } from '../../../src/sim/machine/simulated-node.ts';
import { isCommandWith } from '../../../src/store/kv/command-facts.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { isDirected } from '../experiment/experiment.ts';
import { type ClientCall, nanosecondsOf, utf8Of } from './logs/call-log.ts';
import type { EntryText } from './logs/entry-log.ts';
import type { LoggedFlight } from './logs/flight-log.ts';
import { roleOf } from './logs/lane-log.ts';
import type { LoadCall } from './logs/load-log.ts';
import type { SessionViolation } from './plan-runner.ts';
import type { HeldCall } from './redis-console.ts';
import type { SceneCard } from './scene-play.ts';
import type { ScriptEnd } from './script-play.ts';
import type { LabSession, Remark } from './session.ts';
import { hasTimers, storyOf } from './story/find-story.ts';
import type { ExerciseState } from './story/referee.ts';
import type { Blame } from './verdict/blame.ts';
import type { KeySet } from './verdict/command-effect.ts';
import type { Exclusion, Obstacle } from './verdict/live-checker.ts';

export interface LiveNode extends NodeView {
  /** Remaining share (0–1) of the time until the node starts an election. Null if the node is the leader or is down. */
  readonly timeoutLeft: number | null;
  readonly voteCount: number;
  /** The members that count for a majority, as far as this node knows. */
  readonly voters: readonly number[];
  /** Index of the last entry that the node's snapshot covers, or 0. */
  readonly snapshot: number;
  /** Describes faults of the node's clock or disk. Empty if there are none. */
  readonly trouble: string;
  /** The commands that remove the faults of the node. */
  readonly undo: readonly string[];
  /** The commands of the newest entries. */
  readonly entries: readonly EntryText[];
  /** The node's own copy of the followed key. Null if the node is not running, or if no key is followed. */
  readonly value: string | null;
  /** What the leader knows about this node's log. Null for the leader itself, and if there is no leader. */
  readonly progress: { readonly match: number; readonly next: number } | null;
}

export interface ShownCall extends ClientCall {
  /** Whether the reply is one of those that contradict each other. */
  readonly isBlamed: boolean;
}

export interface LiveView extends View {
  readonly nodes: readonly LiveNode[];
  readonly leader: LiveNode | null;
  /** Whether election timers run out by themselves. */
  readonly hasTimers: boolean;
  /** The key whose value is shown at each node: that of the user's last command, or else one of the background load. */
  readonly key: string | null;
  /** The latest Redis commands of the user or of a directed scene. */
  readonly calls: readonly ShownCall[];
  /** The calls of the background load that are open, have just ended, or are blamed. */
  readonly load: readonly LoadCall[];
  readonly blame: Blame | null;
  /** The entries of the blamed writes of the background load. Before a client is misled, those of a broken guarantee between nodes. */
  readonly guilty: readonly EntryId[];
}

/** An event for the list of events. */
export interface Line {
  readonly atMs: number;
  readonly kind: string;
  readonly node: number | null;
  readonly text: string;
}

/** The reason why time stopped by itself. */
export type Stop =
  /** A guarantee between nodes was broken. */
  | { readonly kind: 'promise'; readonly violation: SessionViolation }
  /** Every rule is on, and the nodes have broken a guarantee all the same, or have crashed. */
  | { readonly kind: 'bug'; readonly violation: SessionViolation }
  | ({ readonly kind: 'script' } & ScriptEnd)
  /** Clients received contradictory replies. */
  | { readonly kind: 'clients'; readonly violation: Violation; readonly blame: Blame }
  /** The scene has something to read. */
  | { readonly kind: 'card' }
  /** The goal of the exercise was reached. */
  | { readonly kind: 'goal' }
  | { readonly kind: 'end' };

export interface LabView {
  readonly view: LiveView;
  /** Messages sent since the previous frame. */
  readonly flights: readonly LoggedFlight[];
  readonly lines: readonly Line[];
  /** The changes of role since the previous frame, and the number of earlier ones. */
  readonly lanes: { readonly before: number; readonly changes: readonly RoleChange[] };
  readonly operations: number;
  /** The keys that the checker has stopped judging. */
  readonly unjudged: KeySet;
  readonly skippedReads: number;
  /** Set if a scene or a script plays. The checker does not see their calls. */
  readonly played: 'scene' | 'script' | null;
  /** Null until a script has ended. */
  readonly scriptEnd: Pick<ScriptEnd, 'verdict' | 'hasProof'> | null;
  /** Number of invariant checks. */
  readonly checks: number;
  readonly leaders: number;
  readonly kills: number;
  /** The current step of the scene. Null if no scene is open. */
  readonly card: SceneCard | null;
  /** The current caption of a chapter's story, or null. */
  readonly caption: string | null;
  /** Null unless the run is an exercise. */
  readonly exercise: ExerciseState | null;
  readonly traceHash: string;
  /** The worst damage so far. It depends only on the run and the time, so sender and reader of a link see the same verdict. */
  readonly broken: 'clients' | 'promise' | 'bug' | null;
  /** Differs between two runs whose events or verdicts differ. */
  readonly fingerprint: string;
  /** Numbers of the messages that the user has dropped. */
  readonly dropped: readonly number[];
}

type Known = Pick<
  RaftStatus,
  'term' | 'vote' | 'firstIndex' | 'lastIndex' | 'commit' | 'tailTerms' | 'voters' | 'snapshotIndex'
>;

const NOTHING: Known = {
  term: 0,
  vote: null,
  firstIndex: 1,
  lastIndex: 0,
  commit: 0,
  tailTerms: [],
  voters: [],
  snapshotIndex: 0,
};
const TIMER_STEPS = 6;
const MAX_CALLS = 12;
const MAX_VALUE = 12;

/** Returns whether the second word of a command is the key of a string. */
const isKeyCommand = ([name = '', key]: readonly string[]): boolean =>
  key !== undefined &&
  ((commandNamed(name)?.family === 'string' && commandNamed(name)?.keys?.first === 1) ||
    isCommandWith(name, 'deletes-key'));

export class Projector {
  readonly #session: LabSession;
  /** The calls whose reply is already in the list of events. */
  readonly #listed = new WeakSet<ClientCall>();
  readonly #isPaperRaft: boolean;
  readonly #hasTimers: boolean;
  /** A scene of the tour chooses its candidates by dropping pre-votes. That is no part of what it tells, so neither this nor its commands are shown. */
  readonly #isScene: boolean;
  readonly #played: LabView['played'];
  #lastFlight = 0;
  #lastLine = 0;
  #factsListed = 0;
  #exclusionsListed = 0;
  #remarksListed = 0;
  #changesShown = 0;

  constructor(session: LabSession) {
    this.#session = session;
    const { experiment } = session;
    this.#isScene = experiment.scene !== null;
    this.#played = this.#isScene ? 'scene' : experiment.script === null ? null : 'script';
    this.#isPaperRaft = storyOf(experiment) !== null;
    this.#hasTimers = hasTimers(experiment);
  }

  frame(): LabView {
    const { simulation, flights, verdict, leaders, lanes, broken } = this.#session;
    const since = this.#lastFlight;
    this.#lastFlight = flights.count;
    const view = this.view();
    const before = this.#changesShown;
    this.#changesShown = lanes.changes.length;
    return {
      view,
      broken,
      fingerprint: `${simulation.traceHash}-${verdict.operations}-${broken ?? 'ok'}`,
      dropped: [...flights.dropped],
      flights: flights
        .since(since)
        .filter(({ kind, isLost }) => !this.#isScene || kind !== 'PreVote' || !isLost),
      lines: this.#lines(),
      lanes: { before, changes: lanes.changes.slice(before) },
      operations: verdict.operations,
      unjudged: verdict.unjudged === 'all' ? 'all' : verdict.unjudged.map(utf8Of),
      skippedReads: verdict.skippedReads,
      played: this.#played,
      scriptEnd: this.#session.report,
      checks: simulation.machine.checks,
      leaders,
      kills: this.#session.kills,
      card: this.#session.card,
      caption: this.#session.director?.caption ?? null,
      exercise: this.#session.referee?.state ?? null,
      traceHash: simulation.traceHash,
    };
  }

  view(): LiveView {
    const { machine, nowMs, blame, load } = this.#session;
    const key = this.#followedKey();
    const progress = machine.group.leader()?.driver?.status().raft?.progress ?? [];
    const nodes = machine.group.nodes
      .filter(({ life }) => life !== 'removed' && life !== 'idle')
      .map(node => this.#nodeOf(node, key, progress));
    const leader = nodes
      .filter(({ role }) => role === 'leader')
      .reduce<LiveNode | null>((best, node) => (best === null || node.term > best.term ? node : best), null);
    const voters = machine.group.leader()?.driver?.configuration.voters.length ?? nodes.length;
    return {
      atMs: nowMs,
      nodes,
      places: machine.runtime.roster.size,
      links: this.#links(nodes),
      quorum: Math.floor(voters / 2) + 1,
      leader,
      hasTimers: this.#hasTimers,
      key: key === null ? null : utf8Of(key),
      calls: this.#session.calls.calls.slice(-MAX_CALLS).map(call => ({
        ...call,
        isBlamed:
          blame?.calls.some(
            ({ clientName, callNs }) => clientName === call.client && callNs === nanosecondsOf(call.sentMs),
          ) === true,
      })),
      load: load.shown(blame?.calls ?? []),
      blame,
      guilty: blame === null ? this.#violatedEntries() : load.entriesOf(blame.calls),
      commit: Math.max(0, ...nodes.map(({ commit }) => commit)),
    };
  }

  /** A directed scene marks nothing until a client is misled, because its captions explain the way there. */
  #violatedEntries(): readonly EntryId[] {
    const violatedEntries =
      this.#session.violation === null ? [] : (this.#session.machine.violation?.entries ?? []);
    return violatedEntries.length > 0 && isDirected(this.#session.experiment) ? [] : violatedEntries;
  }

  #followedKey(): string | null {
    const { calls, background, load, verdict } = this.#session;
    const own = calls.calls.findLast(({ words }) => isKeyCommand(words))?.words[1];
    const loaded =
      verdict.operations > 0 && calls.calls.length === 0
        ? (background?.shownKey ?? load.firstKey)
        : undefined;
    return own ?? verdict.violation?.key ?? loaded ?? null;
  }

  #nodeOf(node: SimulatedNode, key: string | null, progress: RaftStatus['progress']): LiveNode {
    const { index, driver, running } = node;
    const raft = driver?.status().raft ?? null;
    const followed = raft?.role === 'leader' ? undefined : progress.find(follower => follower.node === index);
    const known = raft ?? running?.status().raft ?? this.#session.lastStates.get(index) ?? NOTHING;
    const { lastIndex, tailTerms } = known;
    const shape = tailTerms.flatMap((term, at) =>
      at > 0 && tailTerms[at - 1] === term ? [] : [lastIndex - tailTerms.length + 1 + at, term],
    );
    const isWaiting =
      this.#hasTimers && raft !== null && raft.role !== 'leader' && raft.electionTimeoutMs > 0;
    const timeoutLeft = isWaiting ? Math.max(0, 1 - raft.electionElapsedMs / raft.electionTimeoutMs) : null;
    return {
      node: index,
      role: roleOf(node),
      term: known.term,
      vote: known.vote,
      first: Math.max(known.firstIndex, lastIndex - tailTerms.length + 1),
      last: lastIndex,
      commit: known.commit,
      timer: timeoutLeft === null ? null : Math.ceil(timeoutLeft * TIMER_STEPS),
      shape,
      timeoutLeft,
      voteCount: voteCount(index, raft?.votesGranted ?? []),
      voters: known.voters,
      snapshot: known.snapshotIndex,
      trouble: this.#troubleOf(index),
      undo: healLines({
        ...this.#faultsOf(index),
        node: index,
        state: this.#session.machine.runtime.supervisor.describe(index).state,
      }),
      entries: this.#session.entries.newest(index, lastIndex, tailTerms),
      value: key === null ? null : valueAt(node, key),
      progress: followed === undefined ? null : { match: followed.match, next: this.#nextOf(followed) },
    };
  }

  /** The store moves nextIndex when it sends entries, the paper only when they are confirmed. */
  #nextOf({ state, match, next }: RaftStatus['progress'][number]): number {
    return this.#isPaperRaft && state === 'replicate' ? match + 1 : next;
  }

  #faultsOf(node: number): { clockOffsetMs: number; clockRate: number; diskFault: string | null } {
    const { clock, diskFault } = this.#session.machine.runtime.roster.get(node);
    return {
      clockOffsetMs: clock.offsetMs,
      clockRate: clock.rate,
      diskFault: diskFault.kind === 'ok' ? null : diskFault.kind,
    };
  }

  #troubleOf(node: number): string {
    const { clockOffsetMs, clockRate, diskFault } = this.#faultsOf(node);
    const parts: string[] = [];
    if (clockOffsetMs !== 0)
      parts.push(`clock ${clockOffsetMs > 0 ? '+' : '−'}${Math.abs(clockOffsetMs) / 1_000} s`);
    if (clockRate !== 1) parts.push(`clock ${clockRate}×`);
    if (diskFault !== null) parts.push(`disk ${diskFault}`);
    return parts.join(', ');
  }

  #links(nodes: readonly LiveNode[]): readonly LinkView[] {
    const { network, runtime } = this.#session.machine;
    const links: LinkView[] = [];
    for (const { node: from } of nodes) {
      for (const { node: to } of nodes) {
        if (from === to) continue;
        const block = network.blockOf(from, to);
        const faults = runtime.router.faults(from, to);
        const filtered = faults.filtered.filter(kind => !this.#isScene || kind !== 'PreVote');
        const fault =
          block === null
            ? faultOf({ ...faults, filtered })
            : { kind: block === 'cut' ? ('cut' as const) : ('faulty' as const), text: block };
        if (fault !== null) links.push({ from, to, fault });
      }
    }
    return links;
  }

  #lines(): readonly Line[] {
    const { machine, startedAtMs } = this.#session;
    const newest = machine.runtime.board.newestEvents().filter(({ sequence }) => sequence > this.#lastLine);
    this.#lastLine = newest.at(-1)?.sequence ?? this.#lastLine;
    const isStaging = ({ detail }: LoggedEvent): boolean =>
      this.#isScene && detail?.code === 'command' && detail.source === 'script';
    const events = withFaultsFirst(newest)
      // The picture shows each lost message.
      .filter(event => !isStaging(event) && event.detail?.code !== 'message-lost' && !isToldAsFact(event))
      .flatMap(event => lineOf(event, event.atMs - startedAtMs) ?? []);
    const facts = this.#session.factLog
      .since(this.#factsListed)
      .filter(({ fact }) => !this.#isScene || !isAboutPreVote(fact))
      .map(({ atMs, fact, voters }) => ({ atMs, node: null, ...factLine(fact, voters) }));
    this.#factsListed = this.#session.factLog.count;
    const exclusions = this.#session.exclusions.slice(this.#exclusionsListed);
    this.#exclusionsListed += exclusions.length;
    const remarks = this.#session.remarks.slice(this.#remarksListed);
    this.#remarksListed += remarks.length;
    return [
      ...events,
      ...facts,
      ...exclusions.map(exclusionLine),
      ...remarks.map(remarkLine),
      ...this.#replies(),
    ].sort((one, other) => one.atMs - other.atMs);
  }

  #replies(): readonly Line[] {
    return this.#session.calls.calls.flatMap(call => {
      if (call.end === null || this.#listed.has(call)) return [];
      this.#listed.add(call);
      const { atMs, result } = call.end;
      return {
        atMs,
        kind: result.kind === 'done' ? 'answer' : 'refusal',
        node: null,
        text: `${call.text} → ${result.text}`,
      };
    });
  }
}

/** Moves each fault to its start, because the event log has a command only after its effects. */
function withFaultsFirst(events: readonly ClusterEvent[]): readonly ClusterEvent[] {
  const ordered: ClusterEvent[] = [];
  for (const event of events) {
    const { kind, detail } = event;
    const atMs =
      kind === 'fault' && detail !== undefined && 'startedAtMs' in detail ? detail.startedAtMs : undefined;
    if (atMs === undefined) ordered.push(event);
    else {
      const before = ordered.findLastIndex(other => other.atMs < atMs || other.node === null);
      ordered.splice(before + 1, 0, { ...event, atMs });
    }
  }
  return ordered;
}

/** Returns the value in the node's own state machine as a short text, or null if the node cannot tell now. */
function valueAt({ machine }: SimulatedNode, key: string): string | null {
  if (machine === null || machine.isWithinEntry) return null;
  // A `GET` would count as a hit, and change the next random reply of the node.
  const value = machine.inspect(0).peek(key)?.value;
  if (value === undefined) return '–';
  if (typeof value !== 'string') return '(no string)';
  const text = utf8Of(value.slice(0, 4 * (MAX_VALUE + 1)));
  return shorten(text, MAX_VALUE, MAX_VALUE - 1);
}

function remarkLine(remark: Remark): Line {
  const { atMs } = remark;
  switch (remark.kind) {
    case 'reply':
      return { atMs, ...replyLine(remark) };
    case 'held':
      return { atMs, kind: 'held', node: null, text: heldText(remark) };
    case 'script': {
      const text = [remark.heading, ...remark.lines].join(' ');
      return { atMs, kind: remark.verdict === 'PASS' ? 'leader' : 'alarm', node: null, text };
    }
    case 'resent': {
      const { node, commands, deleted, applied } = remark;
      const write = commands.map(([name = '', ...words]) => [name.toUpperCase(), ...words].join(' '));
      const text = `sent ${write.join(', ')} again, to the new leader. The first entry of this write, ${deleted.index} of term ${deleted.term}, was deleted. The write took effect as entry ${applied.index} of term ${applied.term}.`;
      return { atMs, kind: 'resent', node, text };
    }
  }
}

function heldText({ node, command, by, blocker }: HeldCall): string {
  return by === 'pause'
    ? `${command} waits, because n${node} is paused. Type resume ${node} to get the reply.`
    : `${command} waits behind ${blocker} at n${node}. Use another node: n${node === 0 ? 1 : 0}> COMMAND`;
}

export function replyLine({ line, result }: Pick<Remark & { kind: 'reply' }, 'line' | 'result'>) {
  const text = `${line} → ${replyOnScreen(result) || 'done'}`;
  return { kind: result.kind === 'done' ? 'answer' : 'refusal', node: null, text };
}

const OBSTACLES: Readonly<Record<Obstacle, string>> = {
  command: 'It follows plain SET, GET and INCR, such as n0> GET price.',
  text: 'It follows only keys and values in printable ASCII.',
  number: 'It follows only numbers of at most 14 digits.',
  connection: 'A command such as READONLY, MULTI or SELECT has changed this connection.',
  'client-fault': 'After a fault of clients, a reply may belong to another command.',
  'other-writers': 'It does not see all writes of this scene, script or plan.',
};

function exclusionLine({ atMs, keys, command, obstacle }: Exclusion): Line {
  const why = OBSTACLES[obstacle];
  if (keys === null)
    return { atMs, kind: 'skipped', node: null, text: `The checker does not judge this ${command}. ${why}` };
  const what = keys === 'all' ? 'any key' : keys.map(utf8Of).join(', ');
  const text = `The checker no longer judges ${what}: it cannot follow this ${command}. ${why}`;
  return { atMs, kind: 'unjudged', node: null, text };
}

/** Returns null for a script's `expect` command, because its result has a line of its own. */
function lineOf({ kind, node, text, detail }: LoggedEvent, atMs: number): Line | null {
  if (detail?.code === 'caption') return { atMs, kind: 'caption', node, text: detail.caption };
  if (detail?.code !== 'command' || detail.source === 'gateway') return { atMs, kind, node, text };
  if (detail.source === 'script' && detail.action === 'expect') return null;
  return { atMs, kind: 'asked', node, text: explainedCommandText({ ...detail, isTry: false }) };
}
