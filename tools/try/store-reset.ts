/**
 * Resets a store between the runs of a program, so that every run starts without faults and without data.
 *
 * @module
 */

import type { Script, Statement } from '../../src/cluster/chaos/script/script.ts';
import { healLines } from '../../src/cluster/common/actions/heal-node.ts';
import type { Cluster } from '../../src/cluster/library/cluster.ts';

/** Thrown if the cluster cannot be reset. */
class ResetError extends Error {
  override readonly name = 'ResetError';
  readonly code = 'bed-broken';
}

export const mayAffectNodes = (statement: Statement): boolean =>
  statement.kind !== 'command' ||
  statement.action.kind !== 'clients-fault' ||
  statement.action.effect.kind === 'run';

const EMPTYING = [['FLUSHALL'], ['SCRIPT', 'FLUSH'], ['FUNCTION', 'FLUSH']];

export class StoreReset {
  readonly #cluster: Cluster;
  readonly #empty: (() => Promise<void>) | undefined;
  /** Whether the last run may have left nodes or links broken. */
  #needsRepair = false;
  /** The reset that `afterRun` has begun. */
  #begun: Promise<void> | null = null;

  /**
   * @param cluster has just started
   * @param empty empties a store that is not this project's own
   */
  constructor(cluster: Cluster, empty: (() => Promise<void>) | undefined) {
    this.#cluster = cluster;
    this.#empty = empty;
  }

  /** Resolves when the store is ready for a run of this script. @throws ResetError, and errors of `empty` */
  async beforeRun({ statements }: Script, seed: number): Promise<void> {
    const begun = this.#begun;
    this.#begun = null;
    if (begun === null) await this.#reset(this.#needsRepair);
    await Promise.all([begun, this.#execute(`seed ${seed}`)]);
    this.#needsRepair = statements.some(mayAffectNodes);
  }

  /**
   * Lets the store's thread empty the store while this thread checks the record. A repair waits for the next run, because findings
   * still ask the nodes about their log.
   */
  async afterRun(): Promise<void> {
    if (this.#needsRepair || this.#empty !== undefined) return;
    // The end of a fault may release a held write, so it must come first.
    const healed = this.#execute('clients heal');
    this.#begun = healed.then(() => this.#flush(false));
    // The next run reports an error. If none comes, the cluster may stop in the middle of the reset.
    this.#begun.catch(() => {});
    await healed.catch(() => {});
  }

  /** Ends the faults of a run, and keeps the data. @throws ResetError */
  async heal({ statements }: Script): Promise<void> {
    await this.#execute('clients heal');
    if (statements.some(mayAffectNodes)) await this.#repair();
  }

  async #reset(needsRepair: boolean): Promise<void> {
    await this.#execute('clients heal');
    if (needsRepair) await this.#repair();
    return this.#empty === undefined ? this.#flush(needsRepair) : this.#empty();
  }

  async #flush(isRepaired: boolean): Promise<void> {
    const results = await Promise.all(EMPTYING.map(command => this.#cluster.command(command)));
    const failed = results.find(({ ok }) => !ok);
    if (failed === undefined) return;
    // On a busy machine, the nodes may have begun an election without any fault.
    if (!isRepaired) return this.#reset(true);
    throw new ResetError(`the store could not be emptied: ${failed.text}`);
  }

  async #repair(): Promise<void> {
    const { nodes } = await this.#cluster.status();
    for (const line of ['heal', ...nodes.flatMap(healLines), 'wait until converged within 20s'])
      await this.#execute(line);
  }

  async #execute(line: string): Promise<void> {
    const result = await this.#cluster.execute(line);
    if (result.kind !== 'done') throw new ResetError(`the cluster did not recover: ${line}: ${result.text}`);
  }
}
