/**
 * Runs one session of the terminal program: connects the cluster, the state, the screen and the keys, and shuts them
 * down in order.
 *
 * @module
 */

import { setTimeout as delay, setImmediate as turn } from 'node:timers/promises';
import { PortTaken } from '../../src/base/client/index.ts';
import { noteBug, onceEach, reportBugsTo, reportIfBug } from '../../src/base/text/bug-log.ts';
import { bugReport, bugText } from '../../src/base/text/bug-text.ts';
import { messageOf } from '../../src/base/text/errors.ts';
import { textFor } from '../../src/base/text/printable.ts';
import type { ClusterHandle, CommandResult, Sender } from '../../src/cluster/control/handle.ts';
import { wantedDetails } from '../actions/open-explanation.ts';
import { runLine } from '../actions/prompt-input.ts';
import { LETTER_WAIT_MS } from '../actions/typed-word.ts';
import type { Activities } from '../activities/activities.ts';
import { watchMessages } from '../activities/message-watch.ts';
import { ownPlays, plays } from '../activities/plays.ts';
import type { Poll } from '../activities/poll.ts';
import { readDetails } from '../activities/read-details.ts';
import { LivePast } from '../activities/timeline/live-past.ts';
import { loadApp } from '../app/load-app.ts';
import type { MountedApp } from '../app/mount.tsx';
import { FullScreen } from '../ink-workarounds/full-screen.ts';
import { KeyStream } from '../ink-workarounds/key-stream.ts';
import { windowRoom } from '../layout/screen-layout.ts';
import { loadView, saveView } from '../prompt/view-file.ts';
import { planConnect, type SessionSource } from '../start/open-cluster.ts';
import { watchedLink } from '../state/lists/message-list.ts';
import type { LocalCommand } from '../state/local-command.ts';
import { tickGapMs } from '../state/motion.ts';
import { inPresent } from '../state/past.ts';
import { send } from '../state/send.ts';
import type { SessionEvent } from '../state/session-event.ts';
import { initialState, type Mode, type Phase, type State, type Toast } from '../state/state.ts';
import type { Effect, ReadEffect, Transition } from '../state/step.ts';
import { type Cause, StateStore } from '../state/store.ts';
import { ASK_BACKGROUND } from '../terminal/answers.ts';
import { Terminal } from '../terminal/terminal.ts';
import { LiveCluster } from './live-cluster.ts';
import { RunningCommands } from './running-commands.ts';
import { SessionCluster } from './session-cluster.ts';
import { SessionInput } from './session-input.ts';
import type { SessionOptions } from './session-options.ts';
import { summaryOf } from './summary.ts';
import { copyOut, pageOut, screenOut } from './take-out.ts';
import { Ticker } from './ticker.ts';
import { update } from './update.ts';

/** Maximum delay of the first frame while the terminal reports its background colour. Most terminals reply within a few milliseconds. */
const FIRST_FRAME_WAIT_MS = 40;
/** Time between two requests for the details of an open window. */
const DETAILS_GAP_MS = 500;
const PROGRAM = 'raftkv-tui';
/** Further bugs appear only while the UI runs. */
const MAX_LAST_WORDS = 10;

export class UiSession {
  readonly #options: SessionOptions;
  readonly #screen: FullScreen;
  readonly #terminal: Terminal;
  readonly #store: StateStore;
  readonly #input = new SessionInput({
    happen: sessionEvent => this.#happen(sessionEvent, 'input'),
    state: () => this.#store.state,
  });
  readonly #startedAtMs = Date.now();
  #cluster: SessionCluster | null = null;
  /** Null until the cluster is up, and for a recording. */
  #live: LiveCluster | null = null;
  /** Watches the links of a recording. */
  #messages: Poll | null = null;
  #app: MountedApp | null = null;
  /** Commands that were entered before the cluster was up. */
  readonly #early: LocalCommand[] = [];
  #past = this.#newPast();
  /** The script of the command line runs only on the first cluster. */
  #isFirstCluster = true;
  readonly #commands = new RunningCommands({
    opening: () => (this.#isEnding ? null : this.#shownCluster()),
    report: report => (report.kind === 'answer' ? this.#answered(report) : this.#happen(report, 'status')),
    readStatus: async () => (await this.#live?.readStatus()) ?? null,
    beforeFault: () => this.#live?.beforeFault(),
    room: () => windowRoom(this.#store.state),
    pauseLoad: async () => (await this.#live?.activities.load.pause(() => true)) ?? (() => {}),
  });
  readonly #ticker = new Ticker(
    () => tickGapMs(this.#store.state),
    () => this.#happen({ kind: 'tick', nowMs: Date.now() }, 'motion'),
  );
  readonly #detailsTimer = setInterval(() => {
    const request = this.#openReads === 0 ? wantedDetails(this.#store.state) : null;
    if (request !== null) void this.#read(request, 'status');
  }, DETAILS_GAP_MS).unref();
  /** Errors for the normal screen, after the end. */
  readonly #lastWords: string[] = [];
  readonly #showBug = onceEach(bug => {
    if (this.#lastWords.length < MAX_LAST_WORDS) this.#lastWords.push(bugReport(PROGRAM, bug));
    // The bug may have been recorded in the middle of an update of the state.
    queueMicrotask(() => {
      if (!this.#isEnding) this.#toast({ kind: 'bad', line: '', text: bugText(bug) });
    });
  });
  #openReads = 0;
  #end: (exitCode: number) => void = () => {};
  #isEnding = false;

  constructor(options: SessionOptions) {
    this.#options = options;
    const { cast } = options;
    this.#screen = new FullScreen({
      output: process.stdout,
      isAscii: options.themes(options.look).ascii,
      ...(cast === null ? {} : { onWrite: text => cast.output(text) }),
    });
    this.#terminal = new Terminal(this.#screen, {
      onInput: events => {
        this.#store.together(() => this.#input.take(events));
        if (!this.#isEnding) this.#live?.idleDetector.wake();
      },
      onResize: () => this.#onResize(),
      onEnd: code => this.#requestEnd(code),
    });
    const { columns, rows } = this.#screen.size;
    const history = options.history.load();
    const { mouse, keys: ownKeys } = options.settings;
    const isOwn = options.source.kind === 'cluster' && !options.facts.isAttached;
    const welcome = options.settings.welcome && isOwn && options.script === null;
    this.#store = new StateStore(
      initialState({
        facts: options.facts,
        columns,
        rows,
        look: options.look,
        view: loadView(process.env),
        welcome,
        mouse,
        ownKeys,
        plays: plays(),
        history,
      }),
    );
    this.#screen.setMouse(mouse);
    this.#showMistakes();
    if (options.note !== null) this.#toast({ kind: 'note', line: '', text: options.note });
  }

  /** Runs the session. Resolves with the exit code when everything has ended and the terminal is restored. */
  async run(): Promise<number> {
    const ended = new Promise<number>(resolve => {
      this.#end = resolve;
    });
    const onCrash = (error: unknown): void => this.#crash(error);
    reportBugsTo(this.#showBug);
    process.on('uncaughtException', onCrash);
    process.on('unhandledRejection', onCrash);
    this.#terminal.open(ASK_BACKGROUND);
    this.#mount().catch(onCrash);
    const exitCode = await ended;
    const summary = await this.#shutDown();
    process.off('uncaughtException', onCrash);
    process.off('unhandledRejection', onCrash);
    process.stdout.write(textFor(process.stdout, `${summary.join('\n')}\n`));
    for (const line of this.#lastWords) process.stderr.write(textFor(process.stderr, `${line}\n`));
    return exitCode;
  }

  #start(source: SessionSource): void {
    if (this.#isEnding) return;
    this.#cluster = new SessionCluster(source, sessionEvent => this.#happen(sessionEvent, 'input'));
    this.#cluster.opening.then(
      handle => this.#attach(handle),
      error => this.#fail(error),
    );
  }

  /**
   * Draws the first frame. The threads of an own cluster start first, because they use other cores while this thread loads Ink.
   * A connection is opened afterwards, because loading Ink would use up its time limits.
   */
  async #mount(): Promise<void> {
    const { themes, language, source, facts } = this.#options;
    if (!facts.isAttached) this.#start(source);
    await this.#cluster?.launched;
    const [{ mount }] = await Promise.all([
      loadApp(),
      Promise.race([this.#terminal.settled(), delay(FIRST_FRAME_WAIT_MS)]),
    ]);
    if (this.#isEnding) return;
    const keys = new KeyStream();
    this.#app = mount({
      stdin: keys,
      stdout: this.#screen,
      store: this.#store,
      themes,
      language,
      onKey: this.#input.onKey,
      onError: error => this.#crash(error),
    });
    if (facts.isAttached) this.#start(source);
    this.#input.connect(keys, this.#app);
  }

  #attach(handle: ClusterHandle): void {
    if (this.#isEnding) return;
    const player = this.#cluster?.player;
    if (player != null) {
      player.show();
      this.#messages = watchMessages({
        read: async link => player.messagesOf(link),
        watchedLink: () => watchedLink(this.#store.state),
        show: changed => this.#happen({ kind: 'activity', changed }, 'input'),
        epochMs: 0,
      });
      return;
    }
    this.#live = new LiveCluster(handle, {
      options: this.#options,
      store: this.#store,
      past: this.#past,
      happen: (sessionEvent, cause) => this.#happen(sessionEvent, cause),
      execute: (line, sender) => this.#sendLine(line, sender),
      serving: activities => this.#begin(activities),
      showBug: this.#showBug,
    });
    void handle.ended?.then(error => error !== null && this.#onClusterEnd(error));
    if (this.#early.length > 0) this.#store.set({ ...this.#store.state, toast: null }, 'input');
    for (const command of this.#early.splice(0)) this.#live.activities.perform(command);
    this.#live.watch();
  }

  /** Starts what waits for the first leader: the start commands of the settings, the script, and the automatic load. */
  #begin(activities: Activities): void {
    const { settings, language, script, scriptName } = this.#options;
    for (const line of settings.start)
      this.#apply(runLine(this.#store.state, line, { language, nowMs: Date.now() }, true), 'input');
    if (script !== null && this.#isFirstCluster)
      void activities.runScript(scriptName, script, this.#store.state.facts.isAttached);
    activities.load.prove();
  }

  #shownCluster(): Promise<ClusterHandle> | null {
    return this.#live === null ? (this.#cluster?.opening ?? null) : Promise.resolve(this.#live.shown);
  }

  #answered(answer: Extract<SessionEvent, { readonly kind: 'answer' }>): void {
    this.#live?.answered(answer);
    this.#happen(answer, 'input');
  }

  /** Shows the mistakes in the settings. The program ignores the invalid lines. */
  #showMistakes(): void {
    const { mistakes, settingsFile } = this.#options;
    if (mistakes.length === 0) return;
    const lines = [...mistakes, '', 'All other lines of the file are used.'];
    const mode: Mode = { kind: 'text', title: settingsFile, lines, scroll: 0, fromPrompt: false };
    this.#store.set({ ...this.#store.state, mode }, 'input');
  }

  #sendLine(line: string, sender?: Sender): Promise<CommandResult> {
    const { state, effects } = inPresent(this.#store.state, at => send(at, [line], Date.now()));
    this.#store.set(state, 'input');
    const [effect] = effects;
    if (effect?.kind !== 'execute') {
      return Promise.resolve({ kind: 'failed', text: 'too many commands wait', code: 'busy' });
    }
    return this.#commands.execute(effect.id, line, null, sender);
  }

  /**
   * Handles a failed start. If a cluster that can be shown already uses the ports, the program offers to show it.
   * Otherwise the program ends, and the error is printed on the normal screen.
   */
  #fail(error: unknown): void {
    noteBug(error, 'escaped');
    const reason = messageOf(error);
    const phase: Phase = { kind: 'failed', reason };
    this.#happen({ kind: 'phase', phase }, 'status');
    if (error instanceof PortTaken && error.cluster !== null) this.#offer(`localhost:${error.cluster}`);
    else this.#requestEnd(1);
  }

  #offer(address: string): void {
    const question = `A cluster is already running at ${address}. Show it?`;
    this.#store.set({ ...this.#store.state, mode: { kind: 'offer', question, address } }, 'input');
  }

  #connect(address: string): void {
    const { source, store, nodes } = planConnect(address, true);
    const { state } = this.#store;
    const facts = { ...state.facts, store, nodes, isAttached: true };
    this.#store.set({ ...state, facts, phase: { kind: 'starting' } }, 'input');
    this.#start(source);
  }

  /** Stops the own cluster, forgets what the screen knows about it, and starts another one. */
  async #startAfresh(): Promise<void> {
    const live = this.#live;
    if (live === null) return;
    this.#live = null;
    this.#isFirstCluster = false;
    this.#happen({ kind: 'present' }, 'input');
    this.#happen({ kind: 'phase', phase: { kind: 'stopping' } }, 'input');
    for (const { id } of this.#store.state.jobs) this.#commands.cancel(id);
    await this.#commands.stop();
    await live.stop();
    await this.#cluster?.stop();
    if (this.#isEnding) return;
    this.#past.stop();
    this.#past = this.#newPast();
    const { state } = this.#store;
    const fresh = initialState({ ...state, facts: this.#options.facts, history: [] });
    // Late replies of the old cluster must not meet the ids of new commands.
    const events = { ...fresh.events, nextId: state.events.nextId };
    this.#store.set({ ...fresh, events, history: state.history }, 'input');
    this.#start(this.#options.source);
  }

  #newPast(): LivePast {
    return new LivePast(sessionEvent => this.#happen(sessionEvent, 'input'));
  }

  #crash(error: unknown): void {
    this.#terminal.release();
    // The screen may be what has failed, and the shutdown may fail too.
    reportBugsTo(
      onceEach(bug => process.stderr.write(textFor(process.stderr, `${bugReport(PROGRAM, bug)}\n`))),
    );
    if (!reportIfBug(error, 'uncaught')) this.#lastWords.push(`${PROGRAM}: ${messageOf(error)}`);
    this.#requestEnd(1);
  }

  #onClusterEnd(error: Error): void {
    if (this.#isEnding) return;
    this.#lastWords.push(`${PROGRAM}: the cluster ended: ${error.message}`);
    this.#requestEnd(1);
  }

  #onResize(): void {
    const { columns, rows } = this.#screen.size;
    this.#options.cast?.resized({ columns, rows });
    this.#happen({ kind: 'size', columns, rows }, 'input');
  }

  #happen(sessionEvent: SessionEvent, cause: Cause): void {
    this.#apply(update(this.#store.state, sessionEvent, this.#options.language), cause);
  }

  #apply({ state, effects }: Transition, cause: Cause): void {
    if (state.word !== this.#store.state.word && state.word !== null) void this.#awaitLetter(state.word);
    // The menu lists the working directory as it is now, and the start does not depend on that directory.
    const opensMenu = state.mode.kind === 'menu' && this.#store.state.mode.kind !== 'menu';
    this.#store.set(opensMenu ? { ...state, plays: [...plays(), ...ownPlays()] } : state, cause);
    if (this.#cluster?.player == null) this.#past.add(state);
    for (const effect of effects) this.#perform(effect);
  }

  async #awaitLetter(word: State['word']): Promise<void> {
    await delay(LETTER_WAIT_MS, undefined, { ref: false });
    // On a busy machine, the next letter may have arrived but not be read yet.
    await turn();
    await turn();
    if (this.#store.state.word === word && !this.#isEnding)
      this.#happen({ kind: 'typing-paused', nowMs: Date.now() }, 'input');
  }

  #perform(effect: Effect): void {
    switch (effect.kind) {
      case 'execute':
        this.#commands.add(effect.id, effect.line, effect.follows === true);
        break;
      case 'cancel':
        for (const id of effect.ids) this.#commands.cancel(id);
        break;
      case 'remember':
        this.#options.history.append(effect.line);
        break;
      case 'remember-view':
        saveView(process.env, effect.view);
        break;
      case 'quit':
        this.#requestEnd(this.#store.state.phase.kind === 'failed' ? 1 : 0);
        break;
      case 'connect':
        this.#connect(effect.address);
        break;
      case 'fresh':
        this.#startAfresh().catch(error => this.#crash(error));
        break;
      case 'suspend':
        this.#terminal.suspend();
        break;
      case 'repaint':
        this.#happen({ kind: 'repaint' }, 'input');
        break;
      case 'read-entry':
      case 'read-key':
      case 'read-calls':
      case 'read-life':
        void this.#read(effect, 'input');
        break;
      case 'local':
        this.#performLocal(effect.command);
        break;
      case 'replay':
        // A live cluster has a recorded past instead of a player.
        (this.#cluster?.player ?? this.#past).move(effect.move);
        break;
      case 'script':
        this.#live?.activities.moveScript(effect.move);
        break;
      case 'tour':
        this.#live?.activities.moveTour(effect.move);
        break;
      case 'mouse':
        this.#screen.setMouse(effect.on);
        break;
      case 'copy':
        void copyOut(effect.text, this.#screen).then(toast => this.#toast(toast));
        break;
      case 'screenshot':
      case 'page':
        void this.#write(effect.kind);
        break;
    }
  }

  async #read(request: ReadEffect, cause: Cause): Promise<void> {
    this.#openReads++;
    try {
      const answer = await readDetails(
        request,
        await this.#shownCluster(),
        this.#live?.activities.store ?? null,
      );
      if (answer !== null) this.#happen(answer, cause);
    } catch (error) {
      // The cluster can stop, or its connection can break, while a window is open.
      this.#toast({ kind: 'bad', line: '', text: messageOf(error) });
    } finally {
      this.#openReads--;
    }
  }

  #performLocal(command: LocalCommand): void {
    const player = this.#cluster?.player;
    if (this.#live !== null) this.#live.activities.perform(command);
    else if (player != null && command.kind === 'goto') player.moveTo(command.atMs);
    else if (player != null) this.#toast({ kind: 'bad', line: '', text: 'not in a recording' });
    else {
      this.#early.push(command);
      this.#toast({ kind: 'note', line: '', text: 'begins as soon as the cluster is up' });
    }
  }

  /** Writes a file to the working directory: the screen as text, or the past as a page for a browser. */
  async #write(kind: 'screenshot' | 'page'): Promise<void> {
    const { state } = this.#store;
    const { themes, language } = this.#options;
    const written =
      kind === 'screenshot'
        ? screenOut({ state, theme: themes(state.look), language })
        : pageOut({ trace: this.#cluster?.trace ?? null, moments: this.#past.moments, state });
    this.#toast(await written);
  }

  #toast(toast: Toast): void {
    this.#happen({ kind: 'toast', toast }, 'input');
  }

  /** Ends the program. A second request exits at once, without waiting for the cluster. */
  #requestEnd(exitCode: number): void {
    if (this.#isEnding) {
      this.#terminal.release();
      process.exit(exitCode === 0 ? 1 : exitCode);
    }
    this.#isEnding = true;
    this.#end(exitCode);
  }

  /** Shuts down the screen and the terminal first, so that the terminal is restored even if stopping the cluster fails. */
  async #shutDown(): Promise<readonly string[]> {
    this.#messages?.stop();
    this.#ticker.stop();
    this.#past.stop();
    clearInterval(this.#detailsTimer);
    const activitiesEnd = this.#commands.stop().then(() => this.#live?.stop());
    const state: State = { ...this.#store.state, ...this.#live?.home };
    this.#store.close();
    this.#app?.unmount();
    await this.#terminal.settled();
    this.#terminal.release();
    this.#options.cast?.close();
    await activitiesEnd;
    // The screen may show the past, and a cancelled test has just removed its faults.
    const last = state.facts.isAttached ? await this.#live?.lastStatus() : null;
    await this.#cluster?.stop();
    this.#terminal.close();
    return summaryOf(
      { ...state, status: last ?? (state.present ?? state).status },
      Date.now() - this.#startedAtMs,
    );
  }
}
