/**
 * One run of an explored function, as the store sees it: from setting its faults to its record.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../../../src/base/text/errors.ts';
import { ControlError } from '../../../../src/cluster/common/rpc/control-error.ts';
import type { ClientBoard } from '../../../../src/cluster/control/clients/client-board.ts';
import type { CommandResult } from '../../../../src/cluster/control/handle.ts';
import type { ClientFault } from '../../../../src/contract/calls/client-fault.ts';
import { type HookNote, withNotes } from '../../hook-notes.ts';
import { hookReportIn } from '../../hook-report.ts';
import type { StoreLogin } from '../../operator/key-copies.ts';
import { changesKeys, needsOperator, Operator } from '../../operator/operator.ts';
import type { FaultSchedule } from '../../schedule.ts';
import { faultsAtEnd, hasInjected, isFault } from '../../search/injected.ts';
import type { SourceFiles } from '../../source-files.ts';
import type { ObservedRun } from '../../verdict/run.ts';
import { releaseEarly } from './early-release.ts';

export interface StoreReach {
  /** Access for faults that change keys. Null if the server is shared. */
  readonly login: StoreLogin | null;
  /** Whether another node can take over from the leader. */
  readonly hasFollowers: boolean;
}

export interface ExploredStore extends StoreReach {
  readonly clients: ClientBoard;
  readonly reset: () => Promise<void>;
  /** Resolves when the event loop of the test's thread has had a turn, or the run has ended. */
  readonly pingTest: () => Promise<void>;
  readonly run: (line: string) => Promise<CommandResult>;
}

export const NO_CRASH =
  'crash would kill the process of the test; run the program with raftkv try --faults crash instead';

export class ExploredRun {
  readonly #store: ExploredStore;
  readonly #files: SourceFiles;
  readonly #faults = new Map<ClientFault, string>();
  readonly #over = new AbortController();
  readonly #operator: Operator;
  /** For each fault that the operator carries out, why it could not, or null. */
  readonly #served: Promise<string | null>[] = [];
  /** The `hold` faults that ended early, after their calls were overtaken. */
  #released: Promise<ReadonlySet<number>> = Promise.resolve(new Set());
  #beganAtMs = 0;

  /** @param files shared by all runs of one function */
  constructor(store: ExploredStore, files: SourceFiles) {
    const { clients, run, login } = store;
    this.#store = store;
    this.#files = files;
    this.#operator = new Operator({
      cluster: {
        execute: run,
        clients: {
          list: () => clients.status(),
          heal: fault => clients.heal(fault),
          calls: () => clients.calls(),
          disconnect: which => clients.disconnect(which ?? {}),
        },
      },
      execute: run,
      login,
      kill: () => false,
      signal: this.#over.signal,
    });
  }

  get faults(): readonly ClientFault[] {
    return [...this.#faults.keys()];
  }

  /** Time for which the faults may hold calls back. */
  get heldMs(): number {
    return [...this.#faults.keys()].reduce(
      (sumMs, { effect }) => sumMs + (effect.kind === 'hold' ? (effect.withinMs ?? 0) : 0),
      0,
    );
  }

  /** Resets the store and sets the faults. @throws ControlError `bad-value` if a line cannot be carried out */
  async begin(schedule: FaultSchedule): Promise<void> {
    const { clients, reset } = this.#store;
    await reset();
    await clients.record();
    for (const { line, atMs } of schedule.flatMap(({ lines }) => lines)) {
      if (atMs !== null) {
        // The end of the run cancels the line.
        sleep(atMs, line, { signal: this.#over.signal })
          .then(this.#store.run)
          .catch(() => {});
        continue;
      }
      const refusal = await this.#set(line);
      if (refusal === null) continue;
      this.#over.abort();
      await clients.heal();
      throw new ControlError('bad-value', `schedule: ${line}: ${refusal}`);
    }
    this.#beganAtMs = Date.now();
  }

  /** Ends the holds of this run when the function is idle. @param pauseMs longest time in which it is known to send nothing */
  releaseEarly(pauseMs: number): void {
    this.#released = releaseEarly({ ...this.#store, pauseMs, signal: this.#over.signal });
  }

  /** Removes the faults. The data stay, so that the test can look at them. @throws ControlError `refused` if a fault was not carried out */
  async end(notes: readonly HookNote[]): Promise<Omit<ObservedRun, 'end'>> {
    const { clients } = this.#store;
    this.#over.abort();
    const refusal = (await Promise.all(this.#served)).find(text => text !== null);
    const released = await this.#released;
    const left = await faultsAtEnd(() => clients.status());
    this.#files.learn(notes);
    const events = withNotes([...(await clients.calls())], notes, this.#files.isTest);
    await clients.heal();
    if (refusal !== undefined) throw new ControlError('refused', refusal);
    const injections = [...this.#faults.keys()];
    const hasFaultFired = (fault: ClientFault): boolean =>
      needsOperator(fault)
        ? this.#operator.done.has(fault.id)
        : released.has(fault.id) || hasInjected(fault, events, left);
    return {
      events,
      ...hookReportIn(notes, this.#files.isTest),
      faults: new Map([...this.#faults].map(([{ id }, line]) => [id, line])),
      injections,
      missed: [...this.#faults].flatMap(([fault, line]) => (hasFaultFired(fault) ? [] : [line])),
      isRecordComplete: !injections.some(changesKeys),
      beganAtMs: this.#beganAtMs,
    };
  }

  /** Returns why the line cannot be carried out, or null. */
  async #set(line: string): Promise<string | null> {
    const result = await this.#store.run(line);
    if (result.kind !== 'done') return result.text;
    const fault = result.data;
    if (!isFault(fault)) return null;
    this.#faults.set(fault, line);
    if (fault.effect.kind === 'cause' && fault.effect.event === 'crash') return NO_CRASH;
    if (!needsOperator(fault)) return null;
    const failed = async (error: unknown): Promise<string> => {
      await this.#store.clients.heal();
      return `${line}: ${messageOf(error)}`;
    };
    this.#served.push(this.#operator.serve(fault).then(() => null, failed));
    return null;
  }
}
