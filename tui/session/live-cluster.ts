/**
 * Connects a running cluster to the state: its status, the activities on it, and the guest cluster that the screen
 * may show in its place.
 *
 * @module
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { Bug } from '../../src/base/text/bug.ts';
import type { RecordedElection } from '../../src/cluster/common/actions/recorded-election.ts';
import type { ClusterHandle, CommandResult, Sender } from '../../src/cluster/control/handle.ts';
import { NewBugs } from '../../src/contract/status/new-bugs.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { decisiveStage } from '../../src/explain/view/election-stages.ts';
import { isForeign, isServing } from '../../src/explain/view/status-facts.ts';
import { Activities } from '../activities/activities.ts';
import { watchElection } from '../activities/election-watch.ts';
import type { Poll } from '../activities/poll.ts';
import { CaptionTrace } from '../activities/replay/caption-trace.ts';
import type { LivePast } from '../activities/timeline/live-past.ts';
import { isShown } from '../layout/screen-layout.ts';
import { isLookingBack } from '../state/cursor.ts';
import { expectedTime, willStandStill } from '../state/expected-speed.ts';
import { hasSingleFlights } from '../state/flights.ts';
import { type GuestFacts, type Home, homeOf, withGuest } from '../state/guest.ts';
import { openMessages, watchedLink } from '../state/lists/message-list.ts';
import { hasOverviewRoom } from '../state/overview.ts';
import type { SessionEvent } from '../state/session-event.ts';
import type { Activities as ActivityViews } from '../state/state.ts';
import type { Cause, StateStore } from '../state/store.ts';
import { IdleDetector } from './idle-detector.ts';
import {
  followInterestOf,
  logInterestOf,
  replaysElections,
  wantedFatesOf,
  watchedKeysOf,
} from './interests.ts';
import type { SessionOptions } from './session-options.ts';
import { Silence } from './silence.ts';

/** Interval of the status snapshots while the user waits for the first leader, and while a guest cluster is shown. */
const STARTING_INTERVAL_MS = 50;
const GUEST_INTERVAL_MS = 100;
/** Interval at other times. Each snapshot is copied between threads with all its links and events. */
const RUNNING_INTERVAL_MS = 250;
/** A longer interval would leave gaps in the charts, and delay the end of the rest. */
const RESTING_INTERVAL_MS = 450;

const LAST_STATUS_MS = 1_000;

export interface LiveClusterContext {
  readonly options: Pick<SessionOptions, 'access' | 'traceFile' | 'isProven'>;
  readonly store: StateStore;
  readonly past: Pick<LivePast, 'addElection' | 'replay' | 'endReplay'>;
  readonly happen: (sessionEvent: SessionEvent, cause: Cause) => void;
  /** Runs a command so that it appears in the events. */
  readonly execute: (line: string, sender?: Sender) => Promise<CommandResult>;
  /** Called once, when the user's own cluster first has a leader. */
  readonly serving: (activities: Activities) => void;
  /** Called with each status once the cluster has had a bug in this session. An attached cluster reports a bug in no other way. */
  readonly showBug: (bug: Bug) => void;
}

/** Another cluster that is shown instead of the user's own cluster, and the saved view of the own cluster. */
interface Guest {
  readonly handle: ClusterHandle;
  readonly home: Home;
  readonly unsubscribe: () => void;
}

/** Whether news comes from a timer, so that it can wait for the next regular frame. */
const isPolled = ({ check, flights, replicas, following, logDigests }: Partial<ActivityViews>): boolean =>
  check?.verdict === 'linearizable' ||
  flights !== undefined ||
  replicas !== undefined ||
  logDigests !== undefined ||
  following !== undefined;

export class LiveCluster {
  readonly activities: Activities;
  readonly idleDetector = new IdleDetector(isIdle => this.#setResting(isIdle));
  readonly #handle: ClusterHandle;
  readonly #context: LiveClusterContext;
  readonly #captions: CaptionTrace | null;
  readonly #silence = new Silence(seconds =>
    this.#passOn({ kind: 'phase', phase: { kind: 'silent', seconds } }),
  );
  readonly #bugs = new NewBugs();
  #unsubscribe: () => void = () => {};
  #guest: Guest | null = null;
  #election: Poll | null = null;
  /** Commit index of the user's own cluster. */
  #commit = 0;
  #hasServed = false;
  /** Time of the status that `readStatus` has returned, until the next snapshot arrives. */
  #readAtMs: number | null = null;

  constructor(handle: ClusterHandle, context: LiveClusterContext) {
    this.#handle = handle;
    this.#context = context;
    const { options, store, happen, execute } = context;
    this.#captions = options.traceFile === null ? null : new CaptionTrace(options.traceFile);
    this.activities = new Activities({
      handle: {
        execute: (line, source) => this.shown.execute(line, source),
        status: () => this.shown.status(),
        subscribe: (listener, intervalMs) => this.shown.subscribe(listener, intervalMs),
        stop: () => this.shown.stop(),
      },
      home: handle,
      visit: (guest, facts) => this.#visit(guest, facts),
      leave: () => this.#leave(),
      isTraced: store.state.facts.isTraced === true,
      hasGateway: store.state.facts.hasGateway !== false,
      showText: (title, lines) => happen({ kind: 'text', title, lines }, 'input'),
      execute,
      access: options.access,
      isForeign: () => isForeign(store.state.status),
      isProven: options.isProven && !store.state.facts.isAttached,
      commit: () => this.#commit,
      isRingShown: () => hasSingleFlights(store.state),
      watchedKeys: () => watchedKeysOf(store.state),
      followInterest: () => followInterestOf(store.state),
      logInterest: () => logInterestOf(store.state),
      wantedFates: () => wantedFatesOf(store.state),
      showFates: polled => happen({ kind: 'fates', polled, nowMs: Date.now() }, 'status'),
      isShown: panel => isShown(store.state, panel),
      watchedLink: () => watchedLink(store.state),
      open: link => store.set(openMessages(store.state, link), 'input'),
      show: changed => this.#show(changed),
      replay: record => this.#replay(record, hasOverviewRoom(store.state)),
      toast: toast => happen({ kind: 'toast', toast }, 'input'),
    });
  }

  /** The cluster on the screen. */
  get shown(): ClusterHandle {
    return this.#guest?.handle ?? this.#handle;
  }

  /** The saved view of the user's own cluster; null: this cluster is on the screen. */
  get home(): Home | null {
    return this.#guest?.home ?? null;
  }

  /** Passes the status of the user's own cluster to the state from now on. */
  watch(intervalMs = STARTING_INTERVAL_MS): void {
    const unsubscribe = this.#unsubscribe;
    this.#unsubscribe = this.#handle.subscribe(status => this.#heard(status), intervalMs);
    unsubscribe();
  }

  /** Passes the reply to a command of the user's own cluster to the live check. */
  answered({ result, elapsedMs }: { readonly result: CommandResult; readonly elapsedMs: number }): void {
    if (this.#guest === null && result.kind !== 'invalid' && result.call !== undefined)
      this.activities.load.heard(result.call, elapsedMs);
  }

  /** Prepares the replay of the election that a fault of the user may cause. */
  beforeFault(): void {
    this.#election?.stop();
    if (!replaysElections(this.#context.store.state)) return;
    this.#election = watchElection({
      handle: this.shown,
      replay: record => this.#replay(record, replaysElections(this.#context.store.state)),
    });
  }

  /** Reads the status of the cluster on the screen. Returns null if that fails, or if the screen has got a newer status meanwhile. */
  async readStatus(): Promise<ClusterStatus | null> {
    const handle = this.shown;
    const status = await handle.status().catch(() => null);
    if (status === null || handle !== this.shown) return null;
    const { state } = this.#context.store;
    const newest = (state.present ?? state).status;
    if (newest !== null && newest.atMs > status.atMs) return null;
    this.#readAtMs = status.atMs;
    if (this.#guest === null) this.#paceLoad(status);
    return status;
  }

  /** Reads the status of the user's own cluster at the end of the program; null: it has not replied in time. */
  lastStatus(): Promise<ClusterStatus | null> {
    return Promise.race([
      this.#handle.status().catch(() => null),
      delay(LAST_STATUS_MS, null, { ref: false }),
    ]);
  }

  /** Ends the subscriptions at once, and resolves when the activities have ended. */
  stop(): Promise<void> {
    this.#silence.close();
    this.#election?.stop();
    this.#unsubscribe();
    this.#guest?.unsubscribe();
    return this.activities.stop();
  }

  #heard(status: ClusterStatus): void {
    this.#silence.heard();
    this.#bugs.look(status);
    if (this.#bugs.first !== null) this.#context.showBug(this.#bugs.first);
    this.#commit = status.commit;
    this.idleDetector.onStatus(status, this.#isInUse());
    if (status.atMs > (this.#readAtMs ?? 0)) this.#paceLoad(status);
    if (this.#guest === null) this.#showSnapshot(status);
    if (this.#hasServed || !isServing(status)) return;
    this.#hasServed = true;
    this.watch(RUNNING_INTERVAL_MS);
    this.#context.serving(this.activities);
  }

  #isInUse(): boolean {
    const { jobs, check, tour, script } = this.#context.store.state;
    const isPlaying = this.#guest !== null || tour !== null || script?.state === 'running';
    const hasChosenLoad = this.activities.load.isChosen && check !== null;
    return !this.#hasServed || isPlaying || hasChosenLoad || jobs.length > 0;
  }

  #setResting(isResting: boolean): void {
    const { store } = this.#context;
    store.set({ ...store.state, isResting }, 'input');
    this.watch(isResting ? RESTING_INTERVAL_MS : RUNNING_INTERVAL_MS);
  }

  /** The load pauses while time is slow or stands still, so that the user sees only own writes and elections. */
  #paceLoad(status: ClusterStatus): void {
    const { jobs, isResting } = this.#context.store.state;
    const isSlow = willStandStill(status, jobs) || expectedTime(status, jobs).speed < 1;
    this.activities.load.setPace(isSlow ? 'paused' : isResting ? 'seldom' : 'full');
  }

  /** Skips a snapshot that `readStatus` has overtaken. At most one snapshot is on its way at a time. */
  #showSnapshot(status: ClusterStatus): void {
    const isOvertaken = this.#readAtMs !== null && status.atMs <= this.#readAtMs;
    this.#readAtMs = null;
    if (!isOvertaken) this.#context.happen({ kind: 'status', status }, 'status');
  }

  /** Passes on news of the user's own cluster, unless another one is shown. */
  #passOn(sessionEvent: SessionEvent): void {
    if (this.#guest === null) this.#context.happen(sessionEvent, 'status');
  }

  #show(changed: Partial<ActivityViews>): void {
    if (changed.lesson !== undefined && this.#guest === null) this.#captions?.showLesson(changed.lesson);
    if (changed.tour !== undefined && this.#context.store.state.facts.isTraced === true)
      this.#captions?.show(changed.tour);
    if (this.#guest !== null && changed.check !== undefined) {
      // The load continues on the user's own cluster.
      this.#guest = { ...this.#guest, home: { ...this.#guest.home, check: changed.check } };
      return;
    }
    if (changed.tour !== undefined) this.#followTour(changed.tour?.election);
    this.#context.happen({ kind: 'activity', changed }, isPolled(changed) ? 'status' : 'input');
  }

  /** Adds an election to the history. Its slow replay does not disturb a user who is looking back. */
  #replay(record: RecordedElection, isWanted: boolean, waitsAt?: number): void {
    const { past, store } = this.#context;
    past.addElection(record);
    if (isWanted && !isLookingBack(store.state)) past.replay(waitsAt);
  }

  /** The tour replays the election of a step, and waits at the deciding vote or refusal. */
  #followTour(record: RecordedElection | undefined): void {
    const { past, store } = this.#context;
    const { state } = store;
    if (record === (state.present ?? state).tour?.election) return;
    if (record === undefined) past.endReplay();
    else this.#replay(record, hasOverviewRoom(state), decisiveStage(record));
  }

  /** Shows another cluster. The user's own cluster keeps running. */
  #visit(handle: ClusterHandle, facts: GuestFacts): void {
    const { store, happen } = this.#context;
    this.#election?.stop();
    this.#guest?.unsubscribe();
    happen({ kind: 'present' }, 'input');
    const home = this.#guest?.home ?? homeOf(store.state);
    store.set(withGuest(store.state, facts), 'input');
    const unsubscribe = handle.subscribe(status => this.#showSnapshot(status), GUEST_INTERVAL_MS);
    this.#guest = { handle, home, unsubscribe };
  }

  #leave(): void {
    const { store, happen } = this.#context;
    const guest = this.#guest;
    if (guest === null) return;
    this.#guest = null;
    this.#election?.stop();
    guest.unsubscribe();
    happen({ kind: 'present' }, 'input');
    store.set({ ...store.state, ...guest.home }, 'input');
  }
}
