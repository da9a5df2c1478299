/**
 * The part of a store for tests that concerns its clients: faults between them and the store, the record of their calls, and the findings.
 *
 * @module
 */

import { bytesOfText } from '../../../../src/base/stored-text.ts';
import { ControlError, demandType } from '../../../../src/cluster/common/rpc/control-error.ts';
import { checkRequest } from '../../../../src/cluster/control/clients/check-request.ts';
import type { ClientBoard } from '../../../../src/cluster/control/clients/client-board.ts';
import type { ClusterControl } from '../../../../src/cluster/control/cluster-control.ts';
import type { CommandResult } from '../../../../src/cluster/control/handle.ts';
import type {
  ClientEffect,
  ClientFaultRequest,
  CommandPattern,
} from '../../../../src/contract/calls/client-fault.ts';
import { faultNames } from '../../../../src/contract/calls/fault-names.ts';
import type { Finding } from '../../../../src/contract/calls/finding.ts';
import type { HookNote } from '../../hook-notes.ts';
import type { BodyEnd, ExploreSpec, ExploreState, Hold, Injection, RunNews } from '../entry/protocol.ts';
import type { Exploration } from './exploration.ts';
import type { StoreReach } from './explored-run.ts';
import { RunWait } from './run-wait.ts';

/** Runs a line of the command language on a cluster. */
export type Execute = (control: ClusterControl, line: string) => Promise<CommandResult>;

export abstract class ClientCalls {
  /** The clients of the running store. */
  protected abstract readonly clients: ClientBoard;
  /** Runs a line of the command language. */
  protected abstract run(line: string): Promise<CommandResult>;

  /** Returns what the faults of `explore` may do to this store. */
  protected abstract reach(): StoreReach;

  abstract reset(): Promise<void>;
  #exploration: Exploration | null = null;
  readonly #wait = new RunWait();

  async beginExploring(spec: ExploreSpec): Promise<ExploreState> {
    const { Exploration } = await import('./exploration.ts');
    const store = {
      ...this.reach(),
      clients: this.clients,
      pingTest: () => this.#wait.ping(),
      reset: () => this.reset(),
      run: (line: string) => this.run(line),
    };
    this.#exploration = new Exploration(store, spec);
    return this.#exploration.prepare();
  }

  waitForRun(limitMs: number): Promise<RunNews> {
    return this.#wait.next(limitMs, async () => (await this.#exploration?.extraMs()) ?? 0);
  }

  async endRun(end: BodyEnd, notes: readonly HookNote[]): Promise<ExploreState> {
    this.#wait.end();
    if (this.#exploration === null) throw new ControlError('refused', 'nothing is being explored');
    return this.#exploration.advance(end, notes);
  }

  async hold({ command, key, nth, until, untilKey, withinMs }: Hold): Promise<void> {
    const request: ClientFaultRequest = {
      clients: {},
      commands: patternOf(command, key),
      effect: { kind: 'hold', until: patternOf(until, untilKey), withinMs },
      next: 1,
      ...(nth === 1 ? {} : { after: nth - 1 }),
      probability: 1,
      forMs: null,
    };
    checkRequest(request);
    await this.recordFrom();
    await this.clients.add(request);
  }

  async inject({ command, key, times, ...fault }: Injection): Promise<void> {
    const request: ClientFaultRequest = {
      clients: {},
      commands: patternOf(command, key),
      effect: effectOf(fault),
      next: times,
      probability: 1,
      forMs: null,
    };
    checkRequest(request);
    await this.recordFrom();
    await this.clients.add(request);
  }

  async disconnect(): Promise<number> {
    await this.recordFrom();
    return this.clients.disconnect({});
  }

  record(): Promise<void> {
    return this.clients.record();
  }

  async findings(): Promise<readonly Finding[]> {
    const { clients } = this;
    if (!clients.recorder.isOn) {
      throw new ControlError(
        'refused',
        'nothing is recorded: there was no fault yet, and record() was not called',
      );
    }
    // This status request also ensures that all earlier reports of the nodes have arrived.
    const { faults } = await clients.status();
    const { findingsIn } = await import('../../verdict/findings/find.ts');
    return findingsIn(await clients.calls(), { faults: faultNames(faults), baseline: [] });
  }

  async execute(line: string): Promise<string> {
    demandType('line', line, 'string');
    await this.recordFrom();
    const result = await this.run(line);
    if (result.kind !== 'done') throw new ControlError('refused', result.text);
    return result.text;
  }

  /** Starts recording with the first fault. Earlier calls cannot contain findings, and recording them would cost time. */
  protected async recordFrom(): Promise<void> {
    if (!this.clients.recorder.isOn) await this.record();
  }
}

function patternOf(command: string, key: string | null): CommandPattern {
  demandType('command', command, 'string');
  return {
    name: command.trim().toLowerCase().replace(/\s+/, '|'),
    key: key === null ? null : bytesOfText(key),
  };
}

function effectOf({ kind, silent, code }: Pick<Injection, 'kind' | 'silent' | 'code'>): ClientEffect {
  switch (kind) {
    case 'lose-reply':
      return silent ? { kind } : { kind: 'break', at: 'before' };
    case 'lose-command':
      return silent ? { kind } : { kind, closes: true };
    case 'refuse':
      return { kind: 'error', code };
  }
}
