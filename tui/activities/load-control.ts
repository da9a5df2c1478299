/**
 * Starts, pauses and stops the checked load on the user's own cluster.
 *
 * @module
 */
import type { ClientAccess } from '../../src/base/config/client-access.ts';
import type { ClusterHandle, EndedCall } from '../../src/cluster/control/handle.ts';
import type { LiveReport } from '../../src/explain/view/activity-views.ts';
import type { Activities as ActivityState, Toast } from '../state/state.ts';
import { LiveCheck } from './live/live-check.ts';
import type { LoadPace } from './live/live-load.ts';
import { isChangedSince } from './live/logged-changes.ts';
import { justEnded, userCommand } from './live/user-command.ts';

/** Interval for renewing the recording of calls, which the cluster stops if it is not renewed. */
const NOTED_ANEW_MS = 5 * 60_000;
/** Rate of the automatic load in operations per second: enough to detect lost writes, but too low to disturb the user. Each write wakes every node. */
const GENTLE_RATE = 4;
const PREFIX = '~live:';

export interface LoadContext {
  /** The user's own cluster, to which this screen belongs. */
  readonly home: ClusterHandle;
  readonly access: ClientAccess;
  /** Whether the nodes run an external program. */
  readonly isForeign: () => boolean;
  /** Whether the cluster is in memory and belongs to this screen. The screen then checks continuously that no write is lost. */
  readonly isProven: boolean;
  /** Returns the current commit index. */
  readonly commit: () => number;
  readonly show: (changed: Partial<ActivityState>) => void;
  readonly toast: (toast: Toast) => void;
}

export class LoadControl {
  /** Whether the user has set the load. The automatic load then does not start. */
  isChosen = false;
  readonly #context: LoadContext;
  readonly #isPlaying: () => boolean;
  #check: LiveCheck | null = null;
  /** Timer that keeps the cluster recording client calls; null: the recording has not started. */
  #noting: NodeJS.Timeout | null = null;
  /** Whether the automatic load must start when the current tour or script is over. */
  #isDue = false;
  /** Changes of the rate run one after the other, so that there is never a second load. */
  #changing: Promise<void> = Promise.resolve();

  /** @param isPlaying whether a tour or a script is running */
  constructor(context: LoadContext, isPlaying: () => boolean) {
    this.#context = context;
    this.#isPlaying = isPlaying;
  }

  /** Starts the automatic load. */
  prove(): void {
    // Start recording calls now, so that the life of each write can be shown later.
    if (this.#context.isProven && this.#noting === null) {
      const ask = (): void => void this.#context.home.execute('debug calls', 'tui').catch(() => {});
      this.#noting = setInterval(ask, NOTED_ANEW_MS);
      ask();
    }
    this.#isDue = !this.isChosen && this.#isPlaying();
    if (!this.#isDue && !this.isChosen && this.#context.isProven && this.#check === null)
      void this.setRate(GENTLE_RATE);
  }

  /** Starts the automatic load if a tour or a script has delayed it. */
  proveIfDue(): void {
    if (this.#isDue) this.prove();
  }

  /** Passes a typed call that has just ended to the live check. */
  heard(call: EndedCall, elapsedMs: number): void {
    if (this.#check === null || !this.#context.isProven) return;
    const command = userCommand(justEnded(call, elapsedMs));
    if (command !== null) this.#check.note(command);
  }

  /** A load that the user has chosen keeps its rate. */
  setPace(pace: LoadPace): void {
    this.#check?.setPace(this.isChosen ? 'full' : pace);
  }

  /** Pauses the load while it would disturb a tour or script. @returns a function that resumes the load */
  async pause(shouldPause: (check: LiveCheck) => boolean): Promise<() => void> {
    const resting = this.#check;
    if (resting === null || !shouldPause(resting)) return () => {};
    this.#check = null;
    await resting.stop();
    return () => {
      if (this.#check === null) void this.setRate(resting.view.rate, resting.view);
    };
  }

  /**
   * @param rate operations per second; null stops the load
   * @param before the results of earlier checks, to which the new results are added
   */
  setRate(rate: number | null, before: LiveReport | null = null): Promise<void> {
    const changed = this.#changing.then(() => this.#change(rate, before));
    this.#changing = changed.catch(() => {});
    return changed;
  }

  async #change(rate: number | null, before: LiveReport | null): Promise<void> {
    const running = this.#check;
    this.#check = null;
    if ((await running?.stop()) === false) {
      const text = `the load has stopped, but the cluster has not deleted its last keys, ${PREFIX}*`;
      this.#context.toast({ kind: 'bad', line: '', text });
    }
    if (rate === null) {
      this.#context.show({ check: null });
      return;
    }
    const { isProven, commit, home } = this.#context;
    const { nodes } = await home.status();
    const isNumeric = this.#context.isForeign();
    this.#check = new LiveCheck(
      {
        nodes: nodes.filter(node => node.state !== 'removed').map(({ host, port }) => ({ host, port })),
        access: this.#context.access,
        rate,
        prefix: isNumeric ? String(Date.now() % 1e9) : `${PREFIX}${Date.now().toString(36)}`,
        isNumeric,
        isApart: isProven,
        before,
      },
      { commit, isChangedSince: (index, changed) => isChangedSince(home, index, changed) },
      check => this.#context.show({ check }),
    );
  }

  async stop(): Promise<void> {
    if (this.#noting !== null) clearInterval(this.#noting);
    await this.#changing;
    await this.#check?.stop();
  }
}
