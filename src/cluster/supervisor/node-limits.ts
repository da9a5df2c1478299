/**
 * Memory limits for a thread that runs nodes.
 *
 * @module
 */

import type { ResourceLimits } from 'node:worker_threads';
import { codeRange } from '../../base/system/address-space.ts';
import { THREAD_STACK_MB } from '../../store/lua/machine.ts';
import type { MemoryPlan } from '../common/threads/memory-plan.ts';

/** A thread that needs more heap ends. */
export const limitsOfNodes = ({ heapMb, spareHeapMb, youngMb }: MemoryPlan): ResourceLimits => ({
  maxOldGenerationSizeMb: heapMb + spareHeapMb,
  maxYoungGenerationSizeMb: youngMb,
  stackSizeMb: THREAD_STACK_MB,
  ...codeRange(),
});
