/**
 * Runs a session for a page. Requests and replies are plain data, and requests are processed one after the other.
 *
 * @module
 */

import { isBug } from '../../../src/base/text/bug.ts';
import { messageOf } from '../../../src/base/text/errors.ts';
import { InvalidValue } from '../../../src/base/text/invalid-value.ts';
import { type Completion, complete } from '../../../src/cluster/chaos/language/complete.ts';
import type { CommandResult } from '../../../src/cluster/control/handle.ts';
import { SCENES } from '../../../src/explain/tour/scenes.ts';
import type { NextRound } from '../../../src/sim/machine/virtual-time.ts';
import { MUTANTS } from '../../../src/sim/mutants/mutants.ts';
import { chapterNamed, experimentOfChapter } from '../essay/chapters.ts';
import { exerciseOf } from '../exercises/exercises.ts';
import { type Act, type Experiment, isDirected } from '../experiment/experiment.ts';
import { KNOWN_SEEDS } from '../rules/known-seeds.ts';
import { experimentWithMutant } from '../rules/mutant-experiment.ts';
import { isLoggedFault, isWithoutEffect } from './act-kinds.ts';
import { type Checked, checkText } from './check-text.ts';
import { explainFlight, explainOne } from './explain.ts';
import { type LabView, type Line, Projector, replyLine, type Stop } from './lab-view.ts';
import { isQuiet } from './logs/flight-log.ts';
import { type Playback, recordPlayback } from './playback.ts';
import { redisLineOf, redisNames } from './redis-line.ts';
import { readScriptText } from './script-file.ts';
import { LabSession } from './session.ts';
import type { SharedScript } from './session-script.ts';
import { asMove } from './story/referee.ts';

export type Request =
  /** Opens an experiment, and plays it with its recorded actions up to a time. */
  | { readonly kind: 'open'; readonly experiment: Experiment; readonly atMs: number }
  /** Opens an experiment shortly before the first damage. `harm` selects the kind of damage; time does not stop for other kinds before it. */
  | { readonly kind: 'open-at-harm'; readonly experiment: Experiment; readonly harm: Harm }
  /** Like `open-at-harm` for any other mutant of the simulator, with a seed that is known to detect it. */
  | { readonly kind: 'open-mutant'; readonly name: string }
  /** Records the scene of a chapter with the rule on and off. A rule is off for the whole thread, so this closes the open experiment. */
  | { readonly kind: 'film'; readonly chapter: string }
  | { readonly kind: 'mutants' }
  | { readonly kind: 'scenes' }
  | { readonly kind: 'advance'; readonly byMs: number }
  /** Goes back or forward to a time. Recorded actions after that time are kept until the user performs a new action. */
  | { readonly kind: 'go'; readonly atMs: number }
  /** `card` is the next caption of a scene. */
  | { readonly kind: 'step'; readonly to: 'message' | 'election' | 'card' }
  | { readonly kind: 'back'; readonly to: 'message' | 'election' }
  /** `node` receives the line if it is a Redis command, and if that node is running. Default: the leader. */
  | { readonly kind: 'act'; readonly line: string; readonly node?: number }
  | { readonly kind: 'explain-message'; readonly id: number }
  | { readonly kind: 'explain-node'; readonly node: number }
  | { readonly kind: 'complete'; readonly line: string }
  /** Looks for mistakes in a script. The open experiment goes on. */
  | { readonly kind: 'read-script'; readonly text: string }
  /** Asks for the open session as a script. */
  | { readonly kind: 'script' }
  /** Checks a history that does not belong to the session. */
  | { readonly kind: 'check'; readonly text: string; readonly initial: string | null };

/** The damage to look for: `clients` for contradictory replies, `promise` for a broken guarantee between nodes, null for whichever comes first. */
export type Harm = 'clients' | 'promise' | null;

export interface OtherRule {
  readonly name: string;
  readonly breaks: string;
  readonly source: string;
}

export interface SceneTitle {
  readonly name: string;
  readonly title: string;
}

export type StageReply =
  | {
      readonly kind: 'frame';
      readonly frame: LabView;
      /** Reason why time has stopped. Null if time can continue. */
      readonly stop: Stop | null;
      /** Set if the run was restarted. Everything drawn after `frame.view.atMs` is then invalid. */
      readonly isNew: boolean;
      /** The experiment with all past actions, and the recorded later ones, which happen again unless the user performs a new action. */
      readonly experiment: Experiment;
      /** Progress (0–1) of a longer replay. */
      readonly progress: number;
    }
  | {
      readonly kind: 'said';
      readonly reply: Omit<Line, 'atMs'>;
      /** Whether the frames contain this reply, or the fault that the action has caused. */
      readonly isListed: boolean;
      /** False for a fault that has worked, because the picture shows it. */
      readonly isShown: boolean;
    }
  /** An action has ended the recorded future. `isWaiting`: its reply needs time to pass. */
  | { readonly kind: 'branched'; readonly atMs: number; readonly isWaiting: boolean }
  | { readonly kind: 'script'; readonly shared: SharedScript }
  | { readonly kind: 'script-read'; readonly text: string; readonly mistakes: string | null }
  | { readonly kind: 'film'; readonly chapter: string; readonly on: Playback; readonly off: Playback | null }
  /** Describes the event at which a step stopped. */
  | { readonly kind: 'told'; readonly text: string }
  | { readonly kind: 'explained'; readonly title: string; readonly lines: readonly string[] }
  | { readonly kind: 'completed'; readonly line: string; readonly completion: Completion }
  | { readonly kind: 'mutants'; readonly rules: readonly OtherRule[] }
  | { readonly kind: 'scenes'; readonly scenes: readonly SceneTitle[] }
  | { readonly kind: 'checked'; readonly checked: Checked }
  | { readonly kind: 'failed'; readonly message: string };

/** Virtual time shown before the damage. At the usual speed, this takes several seconds, enough to see the cause. */
const LOOK_BEFORE_MS = 900;
const HARM_LIMIT_MS = 32_000;
/** Requests that interrupt a replay. Steps do not, because they count from the end of that replay. */
const TURNS: ReadonlySet<Request['kind']> = new Set(['open', 'open-at-harm', 'open-mutant', 'go'] as const);
/** A long replay runs in parts, so the page can show its progress, and the user can interrupt it. */
const PART_MS = 400;
/** If no message or election happens within this time, the step ends. */
const STEP_LIMIT_MS = 30_000;
/** Tolerance in milliseconds. Events this close to the current time belong to the current moment, which a step back undoes. */
const BEFORE_MS = 0.05;

const otherRules = (): readonly OtherRule[] =>
  MUTANTS.filter(({ name }) => KNOWN_SEEDS[name] !== undefined).map(({ name, breaks, source }) => ({
    name,
    breaks,
    source,
  }));

/** Adds the selected node to a Redis command that names no node, unless that node is down or paused. */
const placed = (line: string, node: number | undefined, { machine }: LabSession): string =>
  node !== undefined && machine.group.nodes[node]?.life === 'up' && redisLineOf(line)?.node === null
    ? `n${node}> ${line}`
    : line;

/** It does not record a bug, because the simulated machine would then count it as a crash of a node. */
const failureText = (error: unknown): string =>
  `${isBug(error, 'unexpected') ? 'raftkv has a bug: ' : ''}${messageOf(error)}`;

function mistakesIn(script: string): string | null {
  try {
    readScriptText(script);
    return null;
  } catch (error) {
    return failureText(error);
  }
}

/** A moment of the open run, with the recorded actions after it. */
interface Bookmark {
  readonly experiment: Experiment;
  readonly atMs: number;
  readonly shown: readonly Stop['kind'][];
}

export class Stage {
  readonly #post: (answer: StageReply) => void;
  readonly #nextRound: NextRound;
  #session: LabSession | null = null;
  #projector: Projector | null = null;
  /** Recorded actions after the current time. They are replayed when the user goes forward again. */
  #future: readonly Act[] = [];
  #elections: number[] = [];
  readonly #shown = new Set<Stop['kind']>();
  #cardsShown = 0;
  #passedOver: readonly Stop['kind'][] = [];
  /** Number of waiting requests that go to another time or experiment. */
  #turns = 0;
  #last: Promise<void> = Promise.resolve();

  constructor(post: (answer: StageReply) => void, nextRound: NextRound) {
    this.#post = post;
    this.#nextRound = nextRound;
  }

  /** Resolves when the request has been processed. */
  receive(request: Request): Promise<void> {
    const isTurn = TURNS.has(request.kind);
    if (isTurn) this.#turns += 1;
    this.#last = this.#last.then(async () => {
      if (isTurn) this.#turns -= 1;
      try {
        await this.#handle(request);
      } catch (error) {
        this.#post({ kind: 'failed', message: failureText(error) });
      }
    });
    return this.#last;
  }

  async #handle(request: Request): Promise<void> {
    switch (request.kind) {
      case 'open':
        await this.#play(request.experiment, request.atMs);
        return;
      case 'open-at-harm':
        await this.#playToHarm(request.experiment, request.harm);
        return;
      case 'open-mutant':
        await this.#playToHarm(experimentWithMutant(request.name), null);
        return;
      case 'film':
        await this.#record(request.chapter);
        return;
      case 'mutants':
        this.#post({ kind: 'mutants', rules: otherRules() });
        return;
      case 'scenes':
        this.#post({ kind: 'scenes', scenes: SCENES.map(({ name, title }) => ({ name, title })) });
        return;
      case 'advance':
        // The page may have sent this request before it knew that opening the experiment had failed. That error was already reported.
        if (this.#session !== null) await this.#run(this.#session.nowMs + request.byMs);
        return;
      case 'go':
        await this.#go(request.atMs);
        return;
      case 'step':
        await this.#step(request.to);
        return;
      case 'back':
        await this.#go(this.#before(request.to), false);
        return;
      case 'act':
        await this.#act(
          placed(this.#open.referee === null ? request.line : asMove(request.line), request.node, this.#open),
        );
        return;
      case 'explain-message':
        this.#post({ kind: 'explained', ...explainFlight(this.#open, request.id) });
        return;
      case 'explain-node':
        this.#post({ kind: 'explained', ...explainOne(this.#open, request.node) });
        return;
      case 'complete': {
        const { line } = request;
        const nodes = this.#open.machine.runtime.roster.size;
        const { start, words } = complete(line, line.length, { nodes });
        const more = start === 0 ? redisNames(line) : [];
        this.#post({ kind: 'completed', line, completion: { start, words: [...words, ...more] } });
        return;
      }
      case 'script':
        this.#post({ kind: 'script', shared: await this.#open.script() });
        return;
      case 'read-script':
        this.#post({ kind: 'script-read', text: request.text, mistakes: mistakesIn(request.text) });
        return;
      case 'check':
        this.#post({ kind: 'checked', checked: checkText(request.text, request.initial) });
    }
  }

  get #open(): LabSession {
    if (this.#session === null) throw new InvalidValue('no experiment is open');
    return this.#session;
  }

  async #record(name: string): Promise<void> {
    const chapter = chapterNamed(name);
    if (chapter === undefined) throw new InvalidValue(`there is no chapter ${name}`);
    this.#session?.end();
    this.#session = null;
    const on = await recordPlayback(experimentOfChapter(chapter, true), this.#nextRound);
    const off =
      chapter.rule === undefined
        ? null
        : await recordPlayback(experimentOfChapter(chapter, false), this.#nextRound);
    this.#post({ kind: 'film', chapter: name, on, off });
  }

  /**
   * @param passedOver kinds of stops that are ignored
   * @param showsProgress whether the page sees the replay, or only its end
   */
  async #play(
    experiment: Experiment,
    atMs: number,
    passedOver: readonly Stop['kind'][] = [],
    showsProgress = true,
  ): Promise<void> {
    this.#session?.end();
    this.#session = null;
    this.#shown.clear();
    this.#cardsShown = 0;
    for (const kind of passedOver) this.#shown.add(kind);
    // A directed scene exists to show the harm to a client, so time does not stop for the broken promise before it.
    if (isDirected(experiment)) this.#shown.add('promise');
    if (exerciseOf(experiment) !== undefined) this.#shown.add('clients');
    this.#passedOver = passedOver;
    this.#elections = [];
    const session: LabSession = new LabSession(experiment, {
      nextRound: this.#nextRound,
      onTrace: (_, event) => {
        if (event.ev === 'leader') this.#elections.push(session.nowMs);
      },
    });
    this.#session = session;
    this.#projector = new Projector(session);
    this.#future = experiment.acts;
    if (showsProgress) {
      this.#show(true, 0);
      await this.#forth(atMs);
      return;
    }
    await this.#replay(atMs, () => this.#turns > 0);
    this.#show(true, 1);
  }

  async #playToHarm(experiment: Experiment, harm: Harm): Promise<void> {
    this.#session?.end();
    this.#session = null;
    const scout = new LabSession(experiment, { nextRound: this.#nextRound });
    const isHarmed = (): boolean =>
      (harm !== 'promise' && scout.verdict.violation !== null) ||
      (harm !== 'clients' && scout.violation !== null) ||
      scout.director?.state === 'over';
    await scout.replay(experiment.acts, HARM_LIMIT_MS, isHarmed);
    const harmMs = scout.nowMs;
    scout.end();
    await this.#play(experiment, Math.max(0, harmMs - LOOK_BEFORE_MS), harm === 'clients' ? ['promise'] : []);
  }

  /** Plays up to a time, including the recorded actions on the way. */
  async #forth(atMs: number): Promise<void> {
    const session = this.#open;
    const fromMs = session.nowMs;
    for (;;) {
      const partMs = Math.min(atMs, session.nowMs + PART_MS);
      await this.#replay(partMs);
      // A new request to go elsewhere interrupts the replay.
      if (session.nowMs >= atMs || session.hasEnded || this.#turns > 0) break;
      this.#show(false, (session.nowMs - fromMs) / (atMs - fromMs));
      await this.#nextRound();
    }
    this.#show(false, 1);
  }

  /** Repeats recorded actions up to a time. If time stops earlier, the later actions stay recorded. */
  async #replay(untilMs: number, isEnough?: () => boolean): Promise<void> {
    const session = this.#open;
    const before = session.actCount;
    await session.replay(this.#future, untilMs, isEnough);
    this.#future = this.#future.slice(session.actCount - before);
  }

  async #go(atMs: number, showsProgress = true): Promise<void> {
    const session = this.#open;
    if (atMs >= session.nowMs) {
      await this.#forth(atMs);
      return;
    }
    await this.#play(this.#here().experiment, Math.max(0, atMs), this.#passedOver, showsProgress);
  }

  async #run(untilMs: number, isEnough: () => boolean = () => false): Promise<void> {
    await this.#runUnseen(untilMs, isEnough);
    this.#show(false, 1);
  }

  async #runUnseen(untilMs: number, isEnough: () => boolean): Promise<void> {
    await this.#replay(untilMs, () => this.#newStop() !== null || isEnough());
    // Runs the remaining events of the same moment. A later replay up to this time would run them as well.
    await this.#replay(this.#open.nowMs);
  }

  async #step(to: 'message' | 'election' | 'card'): Promise<void> {
    const session = this.#open;
    const limitMs = session.nowMs + STEP_LIMIT_MS;
    if (to === 'message') {
      await this.#stepToMessage(limitMs);
      return;
    }
    // `#run` already stops at every card.
    const { leaders } = session;
    await this.#run(limitMs, () => to === 'election' && session.leaders > leaders);
    if (to === 'election' && session.nowMs >= limitMs)
      this.#post({ kind: 'told', text: `No node has won an election in ${STEP_LIMIT_MS / 1_000} s.` });
  }

  async #stepToMessage(limitMs: number): Promise<void> {
    const session = this.#open;
    const { flights } = session;
    const start = this.#here();
    flights.waitForNext(session.nowMs);
    await this.#runUnseen(limitMs, () => flights.hasArrived(session.nowMs));
    const hasArrived = flights.hasArrived(session.nowMs);
    if (!hasArrived && session.nowMs >= limitMs) {
      await this.#returnTo(start);
      const text = `Apart from heartbeats, no message arrives in the next ${STEP_LIMIT_MS / 1_000} s. Make a move, or press Play.`;
      this.#post({ kind: 'told', text });
      return;
    }
    this.#show(false, 1);
    const last = hasArrived ? flights.lastArrival(session.nowMs) : null;
    if (last !== null) this.#post({ kind: 'told', text: explainFlight(session, last).lines[0] ?? '' });
  }

  #here(): Bookmark {
    const { experiment, nowMs } = this.#open;
    const acts = [...experiment.acts, ...this.#future];
    return { experiment: { ...experiment, acts }, atMs: nowMs, shown: [...this.#shown] };
  }

  /** Undoes all that has happened since the bookmark. The stops that the user has seen do not come again. */
  async #returnTo({ experiment, atMs, shown }: Bookmark): Promise<void> {
    const passedOver = this.#passedOver;
    await this.#play(experiment, atMs, shown, false);
    this.#passedOver = passedOver;
  }

  /** Returns the time of the last message arrival or election before the current moment. */
  #before(to: 'message' | 'election'): number {
    const { nowMs, flights } = this.#open;
    const times =
      to === 'election'
        ? this.#elections
        : flights.kept
            .filter(({ kind, isLost }) => !isLost && !isQuiet(kind))
            .map(({ arrivesMs }) => arrivesMs);
    const last = Math.max(0, ...times.filter(ms => ms < nowMs - BEFORE_MS));
    return last;
  }

  async #act(line: string): Promise<void> {
    const session = this.#open;
    const start = this.#here();
    const future = this.#future;
    const before = session.actCount;
    const { answer } = await session.act(line);
    const say = (result: CommandResult, isListed: boolean): void => {
      const isShown = result.kind !== 'done' || !isLoggedFault(line);
      this.#post({ kind: 'said', reply: replyLine({ line, result }), isListed, isShown });
    };
    if (session.actCount === before) {
      say(await answer, false);
      this.#show(false, 1);
      return;
    }
    // A new action changes the course of the run, so the recorded later actions are discarded.
    this.#future = [];
    // Runs the events that the action causes at once. The replay of a link to this moment runs them as well.
    await this.#replay(session.nowMs);
    const result = await Promise.race([answer, Promise.resolve(null)]);
    if (future.length > 0 && result !== null && isWithoutEffect(line, result)) {
      await this.#returnTo(start);
      say(result, false);
      return;
    }
    this.#post({ kind: 'branched', atMs: start.atMs, isWaiting: result === null });
    void answer.then(late => say(late, true));
    this.#show(false, 1);
  }

  /** Returns the reason to stop, if there is a new one. Each kind is reported only once, so that the user can continue. */
  #newStop(): Stop | null {
    const { violation, verdict, blame, hasEnded, cardsToRead, referee, broken, report } = this.#open;
    if (violation !== null && broken === 'bug' && !this.#shown.has('bug')) return { kind: 'bug', violation };
    // The card of an exercise explains its goal, which is often a damage.
    if (referee !== null && referee.state.result !== 'open' && !this.#shown.has('goal'))
      return { kind: 'goal' };
    if (verdict.violation !== null && blame !== null && !this.#shown.has('clients'))
      return { kind: 'clients', violation: verdict.violation, blame };
    // Misled clients are the worse damage, so a broken promise does not replace their card.
    if (violation !== null && broken === 'promise' && !this.#shown.has('promise'))
      return { kind: 'promise', violation };
    if (report !== null && !this.#shown.has('script')) return { kind: 'script', ...report };
    if (hasEnded && !this.#shown.has('end')) return { kind: 'end' };
    return cardsToRead > this.#cardsShown ? { kind: 'card' } : null;
  }

  #show(isNew: boolean, progress: number): void {
    if (this.#projector === null) return;
    const stop = this.#newStop();
    const { experiment: played, cardsToRead } = this.#open;
    if (stop?.kind === 'card') this.#cardsShown = cardsToRead;
    else if (stop !== null) this.#shown.add(stop.kind);
    const experiment = { ...played, acts: [...played.acts, ...this.#future] };
    this.#post({ kind: 'frame', frame: this.#projector.frame(), stop, isNew, experiment, progress });
  }
}
