/**
 * The activities beside showing the cluster: tour, scripts, load and key browser. Each activity updates its part of the
 * state.
 *
 * @module
 */

import { basename } from 'node:path';
import { parseScript, type Script } from '../../src/chaos/script/script.js';
import type { ClientAccess } from '../../src/config/client-access.js';
import { isShippedScript, scriptFileOf } from '../../src/config/shipped-scripts.js';
import { withSettings } from '../../src/config/with-settings.js';
import type { Cluster } from '../../src/index.js';
import type { ClusterHandle, CommandResult } from '../../src/runtime/handle.js';
import { bytesOfText } from '../../src/runtime/stored-text.js';
import { messageOf } from '../../src/text/errors.js';
import { readText } from '../../src/text/read-text.js';
import type { LiveReport } from '../state/activity-views.js';
import type { GuestFacts } from '../state/guest.js';
import type { LocalCommand } from '../state/local-command.js';
import type { LinkAt } from '../state/selected.js';
import type { Activities as ActivityState, PanelId, Toast } from '../state/state.js';
import type { ScriptMove, TourMove } from '../state/step.js';
import { count } from '../terminal/format.js';
import { ClientWatch } from './client-watch.js';
import { FlightWatch } from './flight-watch.js';
import { type GuestOptions, startGuest } from './guest-cluster.js';
import { LiveCheck } from './live/live-check.js';
import { isChangedSince } from './live/logged-changes.js';
import { type RanLine, userCommand } from './live/user-command.js';
import { MessageWatch } from './message-watch.js';
import { ScriptSession } from './script-session.js';
import { StoreBrowser } from './store-browser.js';
import { SCENES, sceneNamed } from './tour/scenes.js';
import { Stage } from './tour/stage.js';
import { readingMs, type SceneReport, Tour, type TourOptions } from './tour/tour.js';

export interface ActivityHost {
  /** The cluster on the screen: the user's own or a guest cluster. */
  readonly handle: ClusterHandle;
  /** The user's own cluster, to which this screen belongs. */
  readonly home: ClusterHandle;
  /** Shows another cluster until `leave` is called. */
  readonly visit: (guest: ClusterHandle, facts: GuestFacts) => void;
  readonly leave: () => void;
  /** Whether the cluster writes a trace. The tour then runs on this cluster, and its captions are added to the trace. */
  readonly isTraced: boolean;
  /** Shows a text in a window. */
  readonly tell: (title: string, lines: readonly string[]) => void;
  /** Runs a command so that it appears in the events. */
  readonly execute: (line: string) => Promise<CommandResult>;
  /** Credentials for connections to the ports of the nodes. */
  readonly access: ClientAccess;
  /** Whether the nodes run an external program. */
  readonly isForeign: () => boolean;
  /** Whether the cluster is in memory and belongs to this screen. The screen then checks continuously that no write is lost. */
  readonly isProven: boolean;
  /** Returns the current commit index. */
  readonly commit: () => number;
  readonly isShown: (panel: PanelId) => boolean;
  /** Whether the ring with the messages in flight is shown. */
  readonly isRingShown: () => boolean;
  /** Returns the selected key of the key browser. */
  readonly selectedKey: () => string | null;
  /** Returns the link whose messages are shown, or null if there is none. */
  readonly watchedLink: () => LinkAt | null;
  readonly open: (link: LinkAt) => void;
  readonly show: (changed: Partial<ActivityState>) => void;
  readonly toast: (toast: Toast) => void;
}

/** Interval for renewing the recording of calls, which the cluster stops if it is not renewed. */
const NOTED_ANEW_MS = 5 * 60_000;
/** Number of nodes in the tour, as in the Raft paper. */
const TOUR_NODES = 5;
/** Interval for reading the store while its panel is shown. */
const BROWSE_MS = 1_000;
/** Rate of the automatic load in operations per second: enough to detect lost writes, but too low to disturb the user. */
const GENTLE_RATE = 20;

export class Activities {
  readonly #host: ActivityHost;
  #tour: Tour | null = null;
  #check: LiveCheck | null = null;
  #script: ScriptSession | null = null;
  readonly #browser: StoreBrowser;
  readonly #browsing: NodeJS.Timeout;
  /** Timer that keeps the cluster recording client calls; null: the recording has not started. */
  #noting: NodeJS.Timeout | null = null;
  readonly #messages: MessageWatch;
  readonly #clients: ClientWatch;
  readonly #flights: FlightWatch;
  #prefix = '';
  #watched: string | null = null;
  #isLooking = false;
  #guest: Cluster | null = null;
  /** Settles when the last requested tour is over. */
  #touring: Promise<void> = Promise.resolve();
  /** Whether the automatic load must start when the current tour or script is over. */
  #isProofDue = false;
  /** Whether the user has set the load. The automatic load then does not start. */
  #isLoadChosen = false;

  constructor(host: ActivityHost) {
    this.#host = host;
    this.#browser = new StoreBrowser(host.access);
    this.#browsing = setInterval(() => void this.#look(), BROWSE_MS);
    this.#messages = new MessageWatch(host);
    this.#clients = new ClientWatch(host);
    this.#flights = new FlightWatch(host);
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
        this.#isLoadChosen = true;
        if (this.#guest === null) void this.#load(command.rate);
        else this.#note('bad', 'load runs only on your own cluster');
        break;
      case 'run':
        this.#run(command.path);
        break;
      case 'watch':
        this.#watched = command.key === null ? null : bytesOfText(command.key);
        void this.#look(true);
        break;
      case 'browse':
        this.#prefix = bytesOfText(command.prefix);
        void this.#look(true);
        break;
      case 'find':
        this.#browser.find(bytesOfText(command.text));
        void this.#look(true);
        break;
      case 'database':
        this.#browser.choose(command.database);
        void this.#look(true);
        break;
      case 'messages':
        this.#host.open(command.link);
        break;
      case 'goto':
        this.#note('bad', 'goto works only in recordings');
        break;
      case 'home':
        void this.#goHome();
        break;
      case 'quit':
      case 'keys':
      case 'theme':
        break;
    }
  }

  /** Returns the type, size, TTL and content of a key. */
  async readKey(key: string): Promise<readonly string[]> {
    return this.#browser.read(await this.#host.handle.status(), key);
  }

  moveTour(move: TourMove): void {
    switch (move) {
      case 'next':
        this.#tour?.next();
        break;
      case 'back':
        this.#tour?.back();
        break;
      case 'auto':
        this.#tour?.toggleAuto();
        break;
      case 'stop':
        this.#tour?.stop();
        break;
      case 'yes':
      case 'no':
        this.#tour?.answer(move === 'yes');
        break;
    }
  }

  moveScript(move: ScriptMove): void {
    switch (move) {
      case 'pause':
        this.#script?.togglePause();
        break;
      case 'step':
        this.#script?.step();
        break;
      case 'stop':
        this.#script?.stop();
        break;
    }
  }

  async stop(): Promise<void> {
    clearInterval(this.#browsing);
    if (this.#noting !== null) clearInterval(this.#noting);
    this.#messages.stop();
    this.#clients.stop();
    this.#flights.stop();
    this.moveTour('stop');
    this.moveScript('stop');
    this.#browser.close();
    await Promise.all([this.#check?.stop(), this.#guest?.stop()]);
  }

  /** Starts the automatic load. */
  prove(): void {
    // Start recording calls now, so that the life of each write can be shown later.
    if (this.#host.isProven && this.#noting === null) {
      const ask = (): void => void this.#host.home.execute('debug calls', 'tui').catch(() => {});
      this.#noting = setInterval(ask, NOTED_ANEW_MS);
      ask();
    }
    this.#isProofDue = !this.#isLoadChosen && (this.#tour !== null || this.#script !== null);
    if (!this.#isProofDue && !this.#isLoadChosen && this.#host.isProven && this.#check === null)
      void this.#load(GENTLE_RATE);
  }

  /** Passes a typed command and its reply to the live check. */
  heard(ran: RanLine): void {
    const command = this.#check === null || !this.#host.isProven ? null : userCommand(ran);
    if (command !== null) this.#check?.note(command);
  }

  /** Runs a parsed script. Each command appears in the session panel and in the events. */
  async runScript(name: string, script: Script): Promise<void> {
    if (this.#script !== null) {
      this.#note('bad', 'a script is running already');
      return;
    }
    const { execute, show } = this.#host;
    this.#script = new ScriptSession({ name, script, execute, show: view => show({ script: view }) });
    const resume = await this.#restFromLoad(check => check.view.isApart === true);
    const { state, steps } = await this.#script.run();
    this.#script = null;
    resume();
    if (this.#isProofDue) this.prove();
    const ran = steps.reduce((sum, { runs }) => sum + runs, 0);
    const failed = steps.find(step => step.state === 'failed');
    const way = this.#guest === null ? '' : '; esc returns to your cluster';
    if (failed === undefined) this.#note('good', `${name}: ${state}, ${count(ran, 'command')}${way}`);
    else this.#note('bad', `${name}, line ${failed.line}: ${failed.answer}`);
  }

  #run(path: string): void {
    try {
      const script = parseScript(readText(scriptFileOf(path)), { anyMessage: this.#host.isForeign() });
      if (isShippedScript(path)) void this.#runShipped(path, script);
      else void this.runScript(basename(path), script);
    } catch (error) {
      this.#note('bad', error instanceof Error ? error.message.replaceAll('\n', '; ') : String(error));
    }
  }

  /** Runs a script that is shipped with the program, on a new cluster with the size and the settings that the script names. */
  async #runShipped(name: string, script: Script): Promise<void> {
    if (this.#script !== null || this.#tour !== null) {
      this.#note('bad', 'a scene or script is running: end it first');
      return;
    }
    const { nodes, seed, settings } = script;
    try {
      const { LOCAL_CONFIG } = await import('../../src/runtime/cluster-options.js');
      const config = withSettings(settings, name, LOCAL_CONFIG);
      const options = { nodes: nodes ?? TOUR_NODES, ...(seed === null ? {} : { seed }), config };
      await this.#invite(options, name, 'session');
      await this.runScript(name, script);
    } catch (error) {
      this.#note('bad', messageOf(error));
    }
  }

  /** Starts a guest cluster, which replaces the previous one, and shows it. */
  async #invite(options: GuestOptions, store: string, panel: PanelId = 'nodes'): Promise<Cluster> {
    const before = this.#guest;
    this.#guest = null;
    await before?.stop();
    this.#browser.close();
    this.#note('note', `${count(options.nodes, 'node')} start for ${store} …`);
    const guest = await startGuest(options);
    this.#guest = guest;
    this.#host.visit(guest, { nodes: options.nodes, store, panel });
    return guest;
  }

  /** Shows the user's own cluster again and stops the guest cluster. */
  async #goHome(): Promise<void> {
    const guest = this.#guest;
    this.#guest = null;
    this.#browser.close();
    this.#host.leave();
    await guest?.stop();
  }

  /** Pauses the load while it would disturb a tour or script. @returns a function that resumes the load */
  async #restFromLoad(rests: (check: LiveCheck) => boolean): Promise<() => void> {
    const resting = this.#check;
    if (resting === null || !rests(resting)) return () => {};
    this.#check = null;
    await resting.stop();
    return () => {
      if (this.#check === null) void this.#load(resting.view.rate, resting.view);
    };
  }

  /** @param before the results of earlier checks, to which the new results are added */
  async #load(rate: number | null, before: LiveReport | null = null): Promise<void> {
    const running = this.#check;
    this.#check = null;
    await running?.stop();
    if (rate === null) {
      this.#host.show({ check: null });
      return;
    }
    const { isProven, commit, home } = this.#host;
    const { nodes } = await home.status();
    const isNumeric = this.#host.isForeign();
    this.#check = new LiveCheck(
      {
        nodes: nodes.filter(node => node.state !== 'removed').map(({ host, port }) => ({ host, port })),
        access: this.#host.access,
        rate,
        prefix: isNumeric ? String(Date.now() % 1e9) : `~live:${Date.now().toString(36)}`,
        isNumeric,
        isApart: isProven,
        before,
      },
      { commit, isChangedSince: (index, changed) => isChangedSince(home, index, changed) },
      check => this.#host.show({ check }),
    );
  }

  /** Reads the store for the store panel. Nothing is read while the panel is hidden, unless `always` is set. */
  async #look(always = false): Promise<void> {
    const { handle, isShown, show } = this.#host;
    if (this.#isLooking || !(always || isShown('store'))) return;
    this.#isLooking = true;
    const looking = { prefix: this.#prefix, watched: this.#watched, selected: this.#host.selectedKey() };
    try {
      show({ store: await this.#browser.look(await handle.status(), looking) });
    } catch {
      // There is no status at the moment, so the panel keeps its content.
    } finally {
      this.#isLooking = false;
    }
  }

  /** Starts the tour or a single scene. A scene that is already running ends first. */
  async #chooseTour(name: string | null): Promise<void> {
    if (this.#script !== null) {
      this.#note('bad', `${this.#script.view.name} is running: c in its panel (8) cancels it`);
      return;
    }
    this.moveTour('stop');
    const before = this.#touring;
    this.#touring = before.then(() => this.#playTour(name));
    await this.#touring;
  }

  async #playTour(name: string | null): Promise<void> {
    const scene = name === null ? null : sceneNamed(name);
    const scenes = scene === null ? SCENES : [scene];
    const tour = new Tour({
      ...(this.#host.isTraced ? await this.#stageHere() : this.#stageApart()),
      scenes,
      auto: false,
      pauseMs: readingMs,
      asks: true,
      show: view => this.#host.show({ tour: view }),
    });
    this.#tour = tour;
    const resume = await this.#restFromLoad(() => true);
    const reports = await tour.play();
    this.#tour = null;
    resume();
    if (this.#isProofDue) this.prove();
    this.#note(...tourResult(reports));
    if (tour.beliefs.length > 0)
      this.#host.tell('What you expected, but Raft does not do', beliefLines(tour.beliefs));
  }

  /**
   * Returns a stage with a new cluster for each scene, so that logs are short, terms are low, and nothing is left of
   * the previous scene.
   */
  #stageApart(): Pick<TourOptions, 'stageFor' | 'leave'> {
    return {
      stageFor: async () => {
        const guest = await this.#invite({ nodes: TOUR_NODES }, 'the tour');
        const execute = (line: string): Promise<CommandResult> => guest.execute(line, 'tui');
        return new Stage({ handle: guest, execute });
      },
      leave: () => this.#goHome(),
    };
  }

  async #stageHere(): Promise<Pick<TourOptions, 'stageFor' | 'leave'>> {
    const { home, execute } = this.#host;
    const nodes = (await home.status()).nodes.filter(node => node.state !== 'removed').length;
    const stage = new Stage({ handle: home, execute });
    return {
      stageFor: async ({ minNodes }) => {
        if (minNodes > nodes)
          throw new Error(`this takes at least ${count(minNodes, 'node')}; there are ${nodes}`);
        return stage;
      },
      leave: () => stage.restore().catch(() => {}),
    };
  }

  #note(kind: Toast['kind'], text: string): void {
    this.#host.toast({ kind, line: '', text });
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
