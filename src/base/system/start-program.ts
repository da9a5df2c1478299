/**
 * Starts one of the two programs.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import { restartUnderLimit } from './address-space.ts';
import { wantsModules } from './unbundled.ts';

/** A package has no separate modules, and so lacks this folder. */
const WORKERS = new URL('../../../workers', import.meta.url);

/**
 * @param bundled the program in few files, which load several times faster
 * @param modules loads the separate modules, which a debugger and a measurement of test coverage need
 */
export function startProgram(bundled: URL, modules: () => Promise<unknown>): void {
  restartUnderLimit();
  if (wantsModules() && !existsSync(WORKERS))
    process.stderr.write('RAFTKV_UNBUNDLED has no effect: only a clone has the separate modules\n');
  const prefersModules = wantsModules() || process.env.NODE_V8_COVERAGE !== undefined;
  const isBundled = prefersModules ? !existsSync(WORKERS) : existsSync(bundled);
  void (isBundled ? import(bundled.href) : modules());
}
