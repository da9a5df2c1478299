/**
 * `src/cluster/chaos/script/script-executor.ts` for the browser. A page has no files, so the interpreter itself answers `upload` and `record`.
 *
 * @module
 */
import type * as original from '../../../src/cluster/chaos/script/script-executor.ts';

export const scriptExecutor: typeof original.scriptExecutor = (cluster, _path, sender) => line =>
  cluster.execute(line, sender);
