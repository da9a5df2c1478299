/** @module The error of a migration whose message has both the cause and the remedy. */
import { OperationFailed } from '../../base/console/cli-error.js';

export class MigrationStopped extends OperationFailed {}
