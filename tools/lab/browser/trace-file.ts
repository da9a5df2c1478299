/** @module `src/cluster/common/trace-file.ts` for the browser. */
import { unavailable } from './unavailable.ts';

export const TraceFile = unavailable('files');
