/**
 * Tells native Windows from other systems. WSL counts as Linux.
 *
 * @module
 */
import { OperationFailed } from '../console/cli-error.ts';

export const isWindows = (): boolean => process.platform === 'win32';

/**
 * For features that need process groups, a POSIX shell or Unix sockets.
 * @throws OperationFailed on Windows
 */
export function demandPosix(feature: string): void {
  if (isWindows()) throw new OperationFailed(`${feature} does not run on native Windows: use WSL`);
}
