/**
 * Starts one of the two programs.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import { restartsUnderLimit } from './address-space.js';

/**
 * @param bundled the program in few files, which load several times faster
 * @param modules loads the separate modules, which a measurement of test coverage needs
 */
export function startProgram(bundled: URL, modules: () => Promise<unknown>): void {
  if (restartsUnderLimit()) return;
  const isBundled = process.env.NODE_V8_COVERAGE === undefined && existsSync(bundled);
  void (isBundled ? import(bundled.href) : modules());
}
