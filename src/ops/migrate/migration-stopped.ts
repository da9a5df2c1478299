/** @module The error of a migration whose message has both the cause and the remedy. */
import { OperationFailed } from '../../base/console/cli-error.ts';
import { DataMissing } from '../../base/console/missing-data.ts';

export class MigrationStopped extends OperationFailed {}

/** Rethrows an error. The failure of a store gets its remedy. */
export function adviseRerun(error: unknown): never {
  if (
    !(error instanceof OperationFailed) ||
    error instanceof MigrationStopped ||
    error instanceof DataMissing
  )
    throw error;
  throw new MigrationStopped(
    `${error.message}\nThe copy is not complete. When that is fixed, run the same command again`,
  );
}
