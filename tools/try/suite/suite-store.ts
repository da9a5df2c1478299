/**
 * What the runs of single tests need from the store and the program of one job.
 *
 * @module
 */

import type { ConnectedClient } from '../../../src/cluster/control/clients/client-api.ts';
import type { ClientFault } from '../../../src/contract/calls/client-fault.ts';
import type { StoreLogin } from '../operator/key-copies.ts';
import type { ProgramEnd } from '../program.ts';
import type { SourceLines } from '../source-lines.ts';
import type { Trial } from '../trial.ts';
import type { RunRequest } from '../verdict/run.ts';

export interface SuiteStore {
  readonly sources: SourceLines;
  /** Null if the server is shared, so that its data cannot be put back between two runs of a test. */
  readonly login: StoreLogin | null;
  /** Resets the store and runs the whole command, without faults and without a time limit. */
  runCommand(signal: AbortSignal): Promise<void>;
  /** Sets the faults of the request, records the calls while `body` runs, and then ends the faults and repairs the nodes. */
  observe(request: RunRequest, body: (faults: readonly ClientFault[]) => Promise<ProgramEnd>): Promise<Trial>;
  clients(): Promise<readonly ConnectedClient[]>;
}
