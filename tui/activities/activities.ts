/**
 * Runs the commands that the terminal UI handles itself. This file plays the tour and scripts, on a guest cluster if they need
 * one. The watches and the load have files of their own.
 *
 * @module
 */

import { basename } from 'node:path';
import { isShippedScript, scriptFileOf } from '../../src/base/config/shipped-scripts.ts';
import { withSettings } from '../../src/base/config/with-settings.ts';
import { count } from '../../src/base/display/format.ts';
import { messageOf } from '../../src/base/text/errors.ts';
import { readText } from '../../src/base/text/read-text.ts';
import { parseScript, type Script } from '../../src/cluster/chaos/script/script.ts';
import type { ClusterHandle, CommandResult, Sender } from '../../src/cluster/control/handle.ts';
import { SCENES, sceneNamed } from '../../src/explain/tour/scenes.ts';
import { Stage } from '../../src/explain/tour/stage.ts';
import {
  readingMs,
  type SceneReport,
  Tour,
  type TourMove,
  type TourOptions,
} from '../../src/explain/tour/tour.ts';
import { readMessages } from '../../src/explain/view/messages.ts';
import type { LinkAt } from '../../src/explain/view/selected.ts';
import type { Cluster } from '../../src/index.ts';
import type { GuestFacts } from '../state/guest.ts';
import type { LocalCommand } from '../state/local-command.ts';
import type { PanelId, Toast } from '../state/state.ts';
import type { ScriptMove } from '../state/step.ts';
import { linkLines } from '../state/undoable-commands.ts';
import { watchClients } from './client-watch.ts';
import { type FateWatchContext, watchFates } from './fate-watch.ts';
import { watchFlights } from './flight-watch.ts';
import { type FollowWatchContext, watchFollowing } from './follow-watch.ts';
import { type GuestOptions, startGuest, TOUR_NODES } from './guest-cluster.ts';
import { Lesson, type LessonOptions } from './lesson.ts';
import { type LoadContext, LoadControl } from './load-control.ts';
import { type LogWatchContext, watchLogs } from './log-watch.ts';
import { watchMessages } from './message-watch.ts';
import type { Poll } from './poll.ts';
import { ScriptSession } from './script-session.ts';
import { StoreWatch, type StoreWatchContext } from './store-watch.ts';

export interface ActivityContext
  extends StoreWatchContext,
    LoadContext,
    Omit<FateWatchContext, 'handle'>,
    Pick<LessonOptions, 'replay'>,
    Pick<LogWatchContext, 'logInterest'>,
    Pick<FollowWatchContext, 'followInterest'> {
  /** Shows another cluster until `leave` is called. */
  readonly visit: (guest: ClusterHandle, facts: GuestFacts) => void;
  readonly leave: () => void;
  /** Whether the cluster writes a trace. The tour then runs on this cluster, and its captions are added to the trace. */
  readonly isTraced: boolean;
  /** False: no cluster of this program may open a port. */
  readonly hasGateway: boolean;
  /** Shows a text in a window. */
  readonly showText: (title: string, lines: readonly string[]) => void;
  /** Runs a command so that it appears in the events. */
  readonly execute: (line: string, sender?: Sender) => Promise<CommandResult>;
  readonly isShown: (panel: PanelId) => boolean;
  /** Whether the ring with the messages in flight is shown. */
  readonly isRingShown: () => boolean;
  /** Returns the link whose messages are shown, or null if there is none. */
  readonly watchedLink: () => LinkAt | null;
  readonly open: (link: LinkAt) => void;
  readonly toast: (toast: Toast) => void;
}

export class Activities {
  readonly store: StoreWatch;
  readonly load: LoadControl;
  readonly #context: ActivityContext;
  #tour: Tour | null = null;
  #script: ScriptSession | null = null;
  /** Settles when the last script on a guest cluster is over. */
  #scripting: Promise<void> = Promise.resolve();
  readonly #polls: readonly Poll[];
  #guest: Cluster | null = null;
  /** Settles when the last requested tour is over. */
  #touring: Promise<void> = Promise.resolve();

  constructor(context: ActivityContext) {
    this.#context = context;
    this.store = new StoreWatch(context);
    this.load = new LoadControl(context, () => this.#tour !== null || this.#script !== null);
    const messages = watchMessages({
      read: link => readMessages(context.handle, link),
      watchedLink: () => context.watchedLink(),
      show: changed => context.show(changed),
    });
    this.#polls = [
      messages,
      watchClients(context),
      watchFlights(context),
      watchFollowing(context),
      watchFates(context),
      watchLogs(context),
    ];
  }

  perform(command: LocalCommand): void {
    switch (command.kind) {
      case 'tour':
        void this.#chooseTour(command.scene);
        break;
      case 'tour-stop':
        this.moveTour('stop');
        break;
      case 'load':
        this.load.isChosen = true;
        if (!this.#context.hasGateway)
          this.#note('bad', 'load needs the ports of the nodes: start without --no-gateway');
        else if (this.#guest === null) void this.load.setRate(command.rate);
        else this.#note('bad', 'load runs only on your own cluster');
        break;
      case 'run':
        this.#run(command.path, command.isGuided === true);
        break;
      case 'watch':
      case 'browse':
      case 'find':
      case 'database':
        this.store.perform(command);
        break;
      case 'messages':
        this.#context.open(command.link);
        break;
      case 'goto':
        this.#note('bad', 'goto works only in recordings');
        break;
      case 'home':
        void this.#leaveScript();
        break;
      case 'quit':
      case 'keys':
      case 'jobs':
      case 'cancel':
      case 'theme':
        break;
    }
  }

  moveTour(move: TourMove): void {
    this.#tour?.move(move);
  }

  moveScript(move: ScriptMove): void {
    switch (move) {
      case 'pause':
        this.#script?.togglePause();
        break;
      case 'step':
        this.#script?.step();
        break;
      case 'next':
        this.#script?.next();
        break;
      case 'stop':
        this.#script?.stop();
        break;
    }
  }

  async stop(): Promise<void> {
    for (const poll of this.#polls) poll.stop();
    this.moveTour('stop');
    this.moveScript('stop');
    this.store.stop();
    await Promise.all([this.load.stop(), this.#guest?.stop()]);
  }

  /** Runs a parsed script. Each command appears in the session panel and in the events. */
  async runScript(name: string, script: Script, ignoresConfig: boolean, isGuided = false): Promise<void> {
    if (this.#script !== null) {
      this.#note('bad', 'a script is running already');
      return;
    }
    const { handle: cluster, show, execute, replay } = this.#context;
    const lesson = new Lesson({ script, cluster, isGuided, show, replay });
    const session = new ScriptSession({
      name,
      script,
      cluster,
      ignoresConfig,
      execute,
      show: view => show({ script: view, isStarting: false }),
      lesson,
    });
    show({ lesson: null });
    this.#script = session;
    const resume = await this.load.pause(check => check.view.isApart === true);
    const view = await session.run().catch(error => void this.#note('bad', `${name}: ${messageOf(error)}`));
    this.#script = null;
    resume();
    this.load.proveIfDue();
    if (view === undefined) return;
    const { state, steps } = view;
    const { notes, verdict } = session;
    const ran = steps.reduce((sum, { runs }) => sum + runs, 0);
    const failed = steps.find(step => step.state === 'failed');
    // The caption box of a guided lesson names the way back itself.
    const way = this.#guest === null || isGuided ? '' : '; esc returns to your cluster';
    if (failed === undefined && notes.length > 0)
      this.#context.showText(`${name}: ${state}, with notes`, notes);
    if (failed !== undefined) for (const note of notes) this.#note('bad', `${name}, ${note}`);
    const doubt = state === 'failed' && verdict === 'UNDECIDED' ? ' is undecided' : '';
    if (failed === undefined) this.#note('good', `${name}: ${state}, ${count(ran, 'command')}${way}`);
    else this.#note('bad', `${name}, line ${failed.line}${doubt}: ${failed.answer}`);
  }

  #run(path: string, isGuided: boolean): void {
    try {
      const script = parseScript(readText(scriptFileOf(path)), { anyMessage: this.#context.isForeign() });
      if (!isGuided && !isShippedScript(path)) void this.runScript(basename(path), script, true);
      else if (this.#script !== null || this.#tour !== null)
        this.#note('bad', 'a scene or script is running: end it first');
      else this.#scripting = this.#runApart(path, script, isGuided);
    } catch (error) {
      this.#note('bad', messageOf(error).replaceAll('\n', '; '));
    }
  }

  /** Runs a script on a new cluster with the size and the settings that the script names. */
  async #runApart(name: string, script: Script, isGuided: boolean): Promise<void> {
    const { nodes, seed, settings } = script;
    this.#context.show({ isStarting: true });
    try {
      const { LOCAL_CONFIG } = await import('../../src/cluster/library/local-config.ts');
      const config = withSettings(settings, name, LOCAL_CONFIG);
      const options = { nodes: nodes ?? TOUR_NODES, ...(seed === null ? {} : { seed }), config };
      await this.#invite(options, name, isGuided ? 'nodes' : 'session');
      await this.runScript(name, script, false, isGuided);
    } catch (error) {
      this.#context.show({ isStarting: false });
      this.#note('bad', messageOf(error));
    }
  }

  /** Starts a guest cluster, which replaces the previous one, and shows it. */
  async #invite(options: GuestOptions, store: string, panel: PanelId = 'nodes'): Promise<Cluster> {
    const before = this.#guest;
    this.#guest = null;
    await before?.stop();
    this.store.disconnect();
    this.#note('note', `${count(options.nodes, 'node')} start for ${store} …`);
    const guest = await startGuest({ ...options, gateway: this.#context.hasGateway });
    this.#guest = guest;
    this.#context.visit(guest, { nodes: options.nodes, store, panel, status: await guest.status() });
    return guest;
  }

  /** Shows the user's own cluster again and stops the guest cluster. */
  async #goHome(): Promise<void> {
    const guest = this.#guest;
    this.#guest = null;
    this.store.disconnect();
    this.#context.leave();
    await guest?.stop();
  }

  /** The script ends first, so that none of its commands reaches the user's own cluster. */
  async #leaveScript(): Promise<void> {
    this.moveScript('stop');
    await this.#scripting;
    await this.#goHome();
  }

  /** Starts the tour or a single scene. A scene that is already running ends first. */
  async #chooseTour(name: string | null): Promise<void> {
    if (this.#script !== null) {
      this.#note('bad', `${this.#script.view.name} is running: c in its panel (8) cancels it`);
      return;
    }
    this.moveTour('stop');
    this.#context.show({ isStarting: true });
    const before = this.#touring;
    this.#touring = before.then(() => this.#playTour(name));
    await this.#touring.finally(() => this.#context.show({ isStarting: false }));
  }

  async #playTour(name: string | null): Promise<void> {
    const scene = name === null ? null : sceneNamed(name);
    const scenes = scene === null ? SCENES : [scene];
    const tour = new Tour({
      ...(this.#context.isTraced ? await this.#stageHere() : this.#stageApart()),
      scenes,
      auto: false,
      pauseMs: readingMs,
      asks: true,
      stopsTime: true,
      show: view =>
        this.#context.show({
          tour: view,
          lesson: null,
          isStarting: false,
          lastReplay: null,
        }),
    });
    this.#tour = tour;
    const resume = await this.load.pause(() => true);
    const reports = await tour.play();
    this.#tour = null;
    resume();
    this.load.proveIfDue();
    if (reports.length > 0) this.#note(...tourResult(reports));
    if (tour.beliefs.length > 0)
      this.#context.showText('Common mistakes behind your wrong answers', beliefLines(tour.beliefs));
  }

  /**
   * Returns a stage with a new cluster for each scene, so that logs are short, terms are low, and nothing is left of
   * the previous scene.
   */
  #stageApart(): Pick<TourOptions, 'stageFor' | 'leave'> {
    return {
      stageFor: async () => new Stage(await this.#invite({ nodes: TOUR_NODES }, 'the tour')),
      leave: () => this.#goHome(),
    };
  }

  async #stageHere(): Promise<Pick<TourOptions, 'stageFor' | 'leave'>> {
    const { home } = this.#context;
    const before = await home.status();
    const nodes = before.nodes.filter(node => node.state !== 'removed').length;
    const restore = async (stage: Stage): Promise<void> => {
      await stage.restore();
      await stage.run(...linkLines(before.links, (await home.status()).links));
    };
    return {
      stageFor: async ({ minNodes }) => {
        if (minNodes > nodes)
          throw new Error(`this takes at least ${count(minNodes, 'node')}; there are ${nodes}`);
        return new Stage(home, await home.status());
      },
      leave: () => restore(new Stage(home)).catch(() => {}),
    };
  }

  #note(kind: Toast['kind'], text: string): void {
    this.#context.toast({ kind, line: '', text });
  }
}

const beliefLines = (beliefs: readonly string[]): readonly string[] => [
  ...[...new Set(beliefs)].map(belief => `• “${belief}”`),
  '',
  'To play a scene again, type :scene and its name, or press T.',
];

function tourResult(reports: readonly SceneReport[]): readonly [Toast['kind'], string] {
  const failed = reports.filter(({ ok }) => !ok).map(({ name }) => name);
  if (failed.length > 0) return ['bad', `scenes that did not reach their end: ${failed.join(', ')}`];
  return [
    'good',
    reports.length === 1 ? 'the scene reached its end' : `${reports.length} scenes reached their end`,
  ];
}
