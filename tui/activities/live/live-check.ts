/**
 * Controls the live check from the terminal's thread: starts and stops the thread that runs the check.
 *
 * @module
 */

import { Worker } from 'node:worker_threads';
import { codeRange } from '../../../src/base/system/address-space.ts';
import { threadEntry } from '../../../src/base/system/entries.ts';
import { THREAD_FLAGS } from '../../../src/base/system/thread-flags.ts';
import type { Bug } from '../../../src/base/text/bug.ts';
import { addBug } from '../../../src/base/text/bug-log.ts';
import { type LiveReport, type LiveView, NOTHING_CHECKED } from '../../../src/explain/view/activity-views.ts';
import { CommitTimes } from './commit-times.ts';
import type { ForeignChange, LiveLoadOptions, LoadPace } from './live-load.ts';
import type { UserCommand } from './user-keys.ts';

/** Messages from the thread. */
export type LoadMessage =
  | { readonly kind: 'report'; readonly report: LiveReport }
  | { readonly kind: 'begun' }
  | { readonly kind: 'bug'; readonly bug: Bug }
  | { readonly kind: 'suspicion'; readonly changed: ForeignChange };

/** Messages to the thread. */
export type LoadAnswer =
  | { readonly kind: 'stop' }
  | { readonly kind: 'pace'; readonly pace: LoadPace }
  | { readonly kind: 'user'; readonly command: UserCommand }
  | { readonly kind: 'changed'; readonly isChanged: boolean };

/** Access to the log of the cluster. */
export interface LoggedChanges {
  /** Returns the current commit index. */
  readonly commit: () => number;
  /** Whether another client may have changed the key since this entry. */
  readonly isChangedSince: (index: number, changed: ForeignChange) => Promise<boolean>;
}

/** The load needs a moment to delete its keys. Without a majority, or while time stands still, it cannot. */
const STOP_LIMIT_MS = 2_000;

export class LiveCheck {
  readonly #worker: Worker;
  /** Resolves with the exit code of the thread. */
  readonly #ended: Promise<number>;
  readonly #log: LoggedChanges;
  readonly #commits = new CommitTimes();
  #view: LiveView;
  #pace: LoadPace = 'full';

  constructor(
    options: Omit<LiveLoadOptions, 'report' | 'begun' | 'isChangedByOthers'>,
    log: LoggedChanges,
    show: (view: LiveView) => void,
  ) {
    this.#log = log;
    this.#view = {
      ...(options.before ?? NOTHING_CHECKED),
      rate: options.rate,
      isApart: options.isApart,
      problem: '',
    };
    this.#worker = new Worker(threadEntry('live-load'), {
      resourceLimits: codeRange(),
      name: 'live-load',
      workerData: options,
      stdout: true,
      stderr: true,
      execArgv: THREAD_FLAGS,
    });
    this.#ended = new Promise(resolve => this.#worker.once('exit', resolve));
    const update = (changed: Partial<LiveView>): void => {
      this.#view = { ...this.#view, ...changed };
      show(this.#view);
    };
    this.#worker.on('message', (message: LoadMessage) => {
      if (message.kind === 'report') update(message.report);
      else if (message.kind === 'begun') this.#commits.note(log.commit());
      else if (message.kind === 'bug') addBug(message.bug);
      else void this.#answer(message.changed);
    });
    this.#worker.on('error', (error: Error) => update({ problem: error.message }));
    show(this.#view);
  }

  get view(): LiveView {
    return this.#view;
  }

  /** Passes a typed command and its reply to the check. */
  note(command: UserCommand): void {
    this.#worker.postMessage({ kind: 'user', command } satisfies LoadAnswer);
  }

  setPace(pace: LoadPace): void {
    if (pace !== this.#pace) this.#worker.postMessage({ kind: 'pace', pace } satisfies LoadAnswer);
    this.#pace = pace;
  }

  async #answer(changed: ForeignChange): Promise<void> {
    const isChanged = await this.#log.isChangedSince(this.#commits.indexAt(changed.sinceNs), changed);
    this.#worker.postMessage({ kind: 'changed', isChanged } satisfies LoadAnswer);
  }

  /** Stops the load. The results so far remain valid. @returns false if the load may have left keys among the user's keys */
  async stop(): Promise<boolean> {
    this.#worker.removeAllListeners('message');
    this.#worker.postMessage({ kind: 'stop' } satisfies LoadAnswer);
    const timer = setTimeout(() => void this.#worker.terminate(), STOP_LIMIT_MS);
    const code = await this.#ended;
    clearTimeout(timer);
    return code === 0 || this.#view.isApart === true;
  }
}
