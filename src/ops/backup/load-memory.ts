/**
 * Watches the memory of the thread that loads a backup. It stops the loading with an estimate of the need, before Node.js or the system would
 * end the process.
 *
 * @module
 */
import { collectGarbage } from '../../base/system/collect-garbage.ts';
import type { MemoryPlan } from '../../cluster/common/threads/memory-plan.ts';
import { type ThreadMemory, threadMemory } from '../../cluster/common/threads/thread-memory.ts';
import { BASE_BYTES } from '../../cluster/node-worker/base-bytes.ts';
import { limitsOfNodes } from '../../cluster/supervisor/node-limits.ts';
import { BackupFileError } from './backup-error.ts';
import type { DataSize } from './data-size.ts';
import { hostBytesPerNode, sizeText } from './fit.ts';

const MIB = 2 ** 20;
/** Shares of the room at which garbage is collected, and above which the rest is too much. The gap keeps the collections rare. */
const COLLECT_FROM = 0.9;
const FULL_FROM = 0.8;

export class LoadMemory {
  readonly #heapRoom: number;
  readonly #room: number;
  readonly #start: ThreadMemory;

  constructor(plan: MemoryPlan) {
    // V8's limit includes the young generation, one and a half times. `--max-old-space-size` overrides the plan.
    const youngBytes = 1.5 * (limitsOfNodes(plan).maxYoungGenerationSizeMb ?? 0) * MIB;
    this.#heapRoom = Math.min(plan.heapMb * MIB, threadMemory().heapLimitBytes - youngBytes);
    this.#room = plan.processMb * MIB;
    collectGarbage();
    this.#start = threadMemory();
  }

  /** @param done share of the file that is loaded; null if its size is unknown @throws BackupFileError `not-loadable` */
  check(name: string, done: number | null): void {
    if (!this.#isAbove(COLLECT_FROM)) return;
    const { memoryBytes } = this.measure();
    if (!this.#isAbove(FULL_FROM)) return;
    const isHeap = threadMemory().heapBytes > FULL_FROM * this.#heapRoom;
    const room = isHeap ? `a heap of ${sizeText(this.#heapRoom)}` : sizeText(this.#room);
    const whole = BASE_BYTES + (memoryBytes - BASE_BYTES) / (done ?? 1);
    const need =
      done === null
        ? `more than ${sizeText(whole)} per node`
        : `about ${sizeText(whole)} per node (estimated from the first ${Math.ceil(100 * done)} %), so a host needs ${sizeText(hostBytesPerNode(whole))} for each of its nodes`;
    throw tooLarge(name, `it needs ${need}. A node has ${room} here`);
  }

  /** Returns the memory of a node that holds what was loaded so far. */
  measure(): Pick<DataSize, 'memoryBytes' | 'heapBytes'> {
    // Buffers are freed after the collection that has found them.
    collectGarbage();
    collectGarbage();
    const { heapBytes, usedBytes } = threadMemory();
    return {
      memoryBytes: BASE_BYTES + Math.max(0, usedBytes - this.#start.usedBytes),
      heapBytes: BASE_BYTES + Math.max(0, heapBytes - this.#start.heapBytes),
    };
  }

  #isAbove(share: number): boolean {
    const { heapBytes, usedBytes } = threadMemory();
    return heapBytes > share * this.#heapRoom || usedBytes > share * this.#room;
  }
}

export function tooLarge(name: string, why: string): BackupFileError {
  const isCut = /max[-_]old[-_]space[-_]size/.test(`${process.env.NODE_OPTIONS} ${process.execArgv}`);
  const advice = isCut
    ? 'raise or remove --max-old-space-size in NODE_OPTIONS'
    : 'use a machine with more memory';
  return new BackupFileError('not-loadable', `${name} does not fit into memory: ${why}; ${advice}`);
}
