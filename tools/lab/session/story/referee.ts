/**
 * Judges an exercise: it admits and counts the moves, and notices when the goal is reached.
 *
 * @module
 */
import type { PlainAction } from '../../../../src/cluster/chaos/language/command-table.ts';
import { parseQuietly } from '../../../../src/cluster/chaos/local-files.ts';
import type { EventQueue } from '../../../../src/sim/event-queue.ts';
import type { Facts } from '../../essay/story.ts';
import { EXERCISE_BEGIN_MS, type Exercise } from '../../exercises/exercises.ts';
import type { Act } from '../../experiment/experiment.ts';
import { actionOf } from '../act-kinds.ts';
import { redisLineOf } from '../redis-line.ts';
import { obstacleIn } from '../verdict/command-effect.ts';

/** Shorter than a message, so that no state that a message causes can pass unseen. */
const POLL_MS = 10;
const MOVES: ReadonlySet<PlainAction['kind']> = new Set([
  'timeout',
  'kill',
  'revive',
  'isolate',
  'partition',
  'edit',
  'heal',
  'snapshot',
] as const);

export interface ExerciseState {
  /** The moves so far, or those that reached the goal. */
  readonly moves: readonly string[];
  /** `too-long`: the goal was reached with more moves than allowed. */
  readonly result: 'open' | 'solved' | 'too-long';
  /** Lines of the link that are no valid moves, and were left out. Absent if there are none. */
  readonly ignored?: readonly string[];
}

/** In an exercise, `get` and `incr` mean the Redis commands in any case, because the key commands of the chaos language are no moves. */
export const asMove = (line: string): string =>
  line.replace(/^\s*(?:get|incr)(?=\s)/i, name => name.toUpperCase());

export class Referee {
  readonly #exercise: Exercise;
  readonly #moves: string[] = [];
  readonly #ignored: string[] = [];
  #result: ExerciseState['result'] = 'open';
  /** The line that completes the last move, because a link has two directions. */
  #mirror: Act | null = null;

  constructor(exercise: Exercise, queue: EventQueue, facts: () => Facts) {
    this.#exercise = exercise;
    const judge = (): void => {
      if (!exercise.goal(facts())) queue.after(POLL_MS, judge);
      else this.#result = this.#moves.length <= exercise.maxMoves ? 'solved' : 'too-long';
    };
    queue.at(EXERCISE_BEGIN_MS, judge);
  }

  get state(): ExerciseState {
    const state = { moves: [...this.#moves], result: this.#result };
    return this.#ignored.length === 0 ? state : { ...state, ignored: [...this.#ignored] };
  }

  ignore({ line }: Act): void {
    this.#ignored.push(line);
  }

  /** Returns null if the move is allowed, and otherwise the reason. */
  refusalOf({ atMs, line }: Act, nodes: number): string | null {
    if (atMs < EXERCISE_BEGIN_MS) return 'the exercise has not begun yet at this time';
    const redis = redisLineOf(line);
    const kind = redis === null ? actionOf(line)?.kind : undefined;
    if (this.#exercise.hasOnlyTimeouts && kind !== 'timeout')
      return 'the only move in this exercise is timeout';
    const obstacle = redis === null ? null : obstacleIn(redis.words);
    if (obstacle === 'text' || obstacle === 'number')
      return 'an exercise takes only printable ASCII, and numbers of at most 14 digits';
    const isMove = redis === null ? kind !== undefined && MOVES.has(kind) : obstacle === null;
    if (!isMove)
      return 'the moves in an exercise are SET, GET, INCR, timeout, kill, revive, isolate, partition, cut, edit, heal and snapshot';
    const hasNode = redis === null ? parseQuietly(line, { nodes }) !== null : (redis.node ?? 0) < nodes;
    return hasNode ? null : `the nodes are 0 to ${nodes - 1}`;
  }

  count({ atMs, line }: Act): void {
    if (this.#result !== 'open') return;
    if (this.#mirror?.atMs === atMs && this.#mirror.line === line) {
      this.#mirror = null;
      this.#moves.push(`${this.#moves.pop()} and back`);
      return;
    }
    const [, verb, from, to, rest] = /^(cut|edit) (\d+) (\d+)(.*)$/.exec(line) ?? [];
    this.#mirror = verb === undefined ? null : { atMs, line: `${verb} ${to} ${from}${rest}` };
    this.#moves.push(line);
  }
}
