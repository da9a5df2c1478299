/**
 * Controls the open run. It sends the user's actions and moves in time to the simulation, and passes the frames to the screen.
 *
 * @module
 */
import { DEFAULT_EXPERIMENT, type Experiment, isDirected } from '../experiment/experiment.ts';
import type { LabView } from '../session/lab-view.ts';
import type { Request, StageReply } from '../session/stage.ts';
import { say } from './announcer.ts';
import { hideNotice, showNotice } from './panel/notice.ts';
import { Screen } from './screen.ts';
import { Selection } from './selection.ts';
import { SimulationClient } from './simulation-client.ts';
import { type Landmark, TimeControls } from './time-controls.ts';

/** Place in the list of speeds: 1/10. */
const USUAL_SPEED = 3;
/** Up to this speed, the labels of messages in transit are readable. */
const READABLE_SPEED = 0.1;

const TIME_IS_PAUSED = 'Time is paused. A command that needs other nodes is answered when you press Play.';

export interface RunEvents {
  /** Gets every answer of the simulation, after the screen. */
  readonly onAnswer: (answer: StageReply) => void;
  readonly chooseScene: () => void;
  readonly nextScene: () => void;
}

export class RunControl {
  readonly screen: Screen;
  readonly selection: Selection;
  readonly controls: TimeControls;
  readonly #simulation: SimulationClient;
  #experiment = DEFAULT_EXPERIMENT;
  #frame: LabView | null = null;
  #drawn: LabView | null = null;
  /** Number of requested experiments whose first frame has not arrived. */
  #opening = 0;
  #awaited: { readonly atMs: number; readonly onReached: (frame: LabView) => void } | null = null;

  constructor({ onAnswer, chooseScene, nextScene }: RunEvents) {
    this.#simulation = new SimulationClient(answer => {
      this.#receive(answer);
      onAnswer(answer);
    });
    this.screen = new Screen({
      onNode: node => this.selection.select(this.selection.node === node ? null : { kind: 'node', node }),
      onLink: (one, other) => this.selection.select({ kind: 'link', ends: [one, other] }),
      onMessage: id => {
        this.play(false);
        this.selection.select({ kind: 'message', id });
      },
      goTo: atMs => this.#move({ kind: 'go', atMs }),
      play: () => this.play(true),
      skip: () => this.step('card'),
      chooseOther: chooseScene,
      next: nextScene,
    });
    this.selection = new Selection(
      this.screen.ring,
      request => this.ask(request),
      (...lines) => this.act(...lines),
    );
    this.controls = new TimeControls({
      play: () => this.toggle(),
      step: to => this.step(to),
      back: to => this.back(to),
      speed: speed => {
        this.#simulation.speed = speed;
      },
    });
  }

  get experiment(): Experiment {
    return this.#experiment;
  }

  get frame(): LabView | null {
    return this.#frame;
  }

  get isPlaying(): boolean {
    return this.#simulation.isPlaying;
  }

  /** Whether time is paused, and the screen shows the result of all requests. */
  get isAtRest(): boolean {
    return !this.#simulation.isPlaying && this.#simulation.isIdle && this.#drawn === this.#frame;
  }

  ask(request: Request): void {
    this.#simulation.ask(request);
  }

  /** Opens another experiment, and clears everything that was drawn for the previous one. */
  begin(next: Experiment, request: Request): void {
    this.#experiment = next;
    this.#awaited = null;
    this.#opening += 1;
    hideNotice();
    this.selection.reset(isDirected(next));
    this.screen.clear();
    const isNarrated =
      !isDirected(next) && (next.rule !== null || next.script !== null || next.scene !== null);
    this.controls.setSpeed(isNarrated ? USUAL_SPEED + 1 : USUAL_SPEED);
    this.ask(request);
    this.play(true);
  }

  /** Calls `onReached` when the replay up to this time has ended, unless the user acts or goes elsewhere before. */
  afterReplay(atMs: number, onReached: (frame: LabView) => void): void {
    this.#awaited = { atMs, onReached };
  }

  play(isPlaying: boolean): void {
    this.#simulation.isPlaying = isPlaying;
    this.controls.showPlaying(isPlaying);
    if (!isPlaying) return;
    this.screen.showHint('');
    this.screen.showStop(null);
  }

  toggle(): void {
    this.play(!this.#simulation.isPlaying);
  }

  /** Pauses time. Resolves when the frames that were already requested have arrived. */
  pause(): Promise<void> {
    this.play(false);
    return this.#simulation.whenIdle();
  }

  step(to: Landmark | 'card'): void {
    this.play(false);
    this.screen.showHint('');
    this.screen.showStop(null);
    this.ask({ kind: 'step', to });
  }

  back(to: Landmark): void {
    this.#move({ kind: 'back', to });
  }

  #move(request: Request): void {
    this.#awaited = null;
    this.play(false);
    this.screen.showHint('');
    this.ask(request);
  }

  act(...lines: readonly string[]): void {
    this.#awaited = null;
    for (const line of lines) this.ask({ kind: 'act', line });
  }

  /** Runs a line of the command line. A Redis command goes to the selected node, if that node is running. */
  type(line: string): void {
    const { node } = this.selection;
    this.#awaited = null;
    this.ask({ kind: 'act', line, ...(node === null ? {} : { node }) });
  }

  /** Must be called for every animation frame. */
  tick(nowMs: number, isVisible: boolean): void {
    const simulation = this.#simulation;
    simulation.tick(nowMs);
    if (this.#frame === null || !isVisible) return;
    this.#drawn = this.#frame;
    this.screen.draw(
      this.#frame,
      this.#experiment,
      !simulation.isPlaying || simulation.speed <= READABLE_SPEED,
    );
    this.selection.show(this.#frame.view, nowMs);
  }

  #receive(answer: StageReply): void {
    if (answer.kind === 'frame') this.#receiveFrame(answer);
    else if (answer.kind === 'said') this.#receiveReply(answer);
    else if (answer.kind === 'branched') {
      this.screen.branch(answer.atMs);
      this.screen.showHint(answer.isWaiting && !this.isPlaying ? TIME_IS_PAUSED : '');
    } else if (answer.kind === 'explained') this.selection.explain(answer.title, answer.lines);
    else if (answer.kind === 'told') {
      this.screen.showHint(answer.text);
      say(answer.text);
    } else if (answer.kind === 'failed') {
      this.#opening = 0;
      this.play(false);
      showNotice(answer.message);
    }
  }

  #receiveFrame({ frame, stop, isNew, experiment, progress }: StageReply & { readonly kind: 'frame' }): void {
    if (isNew) {
      // Late frames of the previous experiment may have been drawn since the request.
      if (this.#opening > 0) this.screen.lanes.clear();
      this.#opening = Math.max(0, this.#opening - 1);
      this.screen.rewind();
    }
    this.#experiment = experiment;
    this.#frame = frame;
    this.screen.add(frame, experiment);
    // Frames of the experiment that was open before can still arrive. They must neither stop the new one nor count as its replay.
    if (this.#opening > 0) return;
    if (stop !== null) {
      this.play(false);
      this.screen.showStop(stop);
    }
    const awaited = this.#awaited;
    if (awaited === null || progress < 1 || (!this.#simulation.isIdle && frame.view.atMs !== awaited.atMs))
      return;
    this.#awaited = null;
    awaited.onReached(frame);
  }

  #receiveReply({ reply, isListed, isShown }: StageReply & { readonly kind: 'said' }): void {
    if (!isListed) this.screen.addLine({ atMs: this.#frame?.view.atMs ?? 0, ...reply });
    if (isShown) this.screen.showReply(reply);
    say(reply.text);
  }
}
