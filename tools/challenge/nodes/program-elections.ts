/**
 * Records the elections of a tested program for their replay. A program does not report which votes it has received, so the record has only
 * what its messages prove, and no counts.
 *
 * @module
 */
import type {
  RecordedElection,
  RecordingKind,
} from '../../../src/cluster/common/actions/recorded-election.ts';
import { MACHINE_TIME } from '../../../src/cluster/common/time/cluster-time.ts';
import {
  ElectionRecorder,
  type ElectionRecorderParts,
} from '../../../src/cluster/runtime/follow/election-recorder.ts';
import { idOf, type Message } from '../protocol/message.ts';
import type { SentMessage } from '../traffic/first-election.ts';
import type { LeaderReader } from '../traffic/leader-reader.ts';
import { kindOf } from '../traffic/traffic.ts';

const { later, sharedMs } = MACHINE_TIME;

export class ProgramElections {
  readonly #recorder: ElectionRecorder;
  readonly #leaders: LeaderReader;
  readonly #status: ElectionRecorderParts['status'];
  /** The last role of each node that the recorder has got, as JSON. */
  readonly #roles = new Map<number, string>();

  constructor(leaders: LeaderReader, parts: Pick<ElectionRecorderParts, 'tap' | 'status' | 'timeouts'>) {
    this.#leaders = leaders;
    this.#status = parts.status;
    this.#recorder = new ElectionRecorder({
      ...parts,
      later,
      sharedMs,
      passedMs: sharedMs,
      meaningOf: ({ bytes }, from, to) => {
        const { src, dest, body } = JSON.parse(Buffer.from(bytes).toString('utf8')) as Message;
        const isBetweenNodes = from !== to && src === idOf(from) && dest === idOf(to);
        return isBetweenNodes ? leaders.meaningOf({ from: src, to: dest, kind: kindOf(body), body }) : null;
      },
    });
  }

  get isRecording(): boolean {
    return this.#recorder.isRecording;
  }

  begin(kind: RecordingKind): number {
    this.#recorder.end();
    this.#roles.clear();
    for (const { node, state, raft, inferred } of this.#status().nodes) {
      const { role = 'follower', term = 0 } = raft ?? inferred ?? {};
      this.#recorder.report(node, { kind: 'became', role, term, leader: null }, 0);
      if (state !== 'up' && state !== 'paused') this.nodeEnded(node);
    }
    return this.#recorder.begin(kind);
  }

  read(): RecordedElection {
    return { ...this.#recorder.read(), isInferred: true };
  }

  end(): void {
    this.#recorder.end();
  }

  nodeEnded(node: number): void {
    this.#recorder.nodeEnded(node);
  }

  /** Call this after the reader has read a message. @param atMs a time before the router got the message */
  sent(from: number, to: number, message: SentMessage, atMs: number): void {
    const state = this.isRecording ? this.#leaders.stateOf(message.from) : null;
    if (state === null) return;
    const meaning = this.#leaders.meaningOf(message);
    // The reader also calls a node a candidate that only asks for pre-votes.
    if (state.role === 'candidate' && meaning?.purpose !== 'vote-request') return;
    const receiver = this.#leaders.stateOf(message.to);
    const follows = state.role === 'follower' && receiver?.role === 'leader' && receiver.term === state.term;
    const report = { kind: 'became', ...state, leader: follows ? to : null } as const;
    if (this.#roles.get(from) !== JSON.stringify(report)) this.#recorder.report(from, report, atMs);
    this.#roles.set(from, JSON.stringify(report));
    if (meaning?.purpose === 'yes')
      this.#recorder.report(
        from,
        { kind: 'granted', candidate: to, term: state.term, isPreVote: false },
        atMs,
      );
  }
}
