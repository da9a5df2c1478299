/**
 * The test files in the order in which they run, and which of them run in one process.
 *
 * Starting Node.js and loading the program takes longer than most files need, so files share processes. A file has its own process if it
 * changes or inspects its own process, or if a test module that it imports does so. Heavy files and smoke tests also have their own processes, and the
 * longest start first, so that none of them runs alone at the end.
 *
 * @module
 */
import { join } from 'node:path';
import { mentions } from './mentions.ts';
import { isHeavy, isSmokeTest, placementOf, type TierList } from './tiers.ts';

const NEEDS_OWN =
  /node:cluster|\bregister\(`data:|fake-timers|\bprocess\.(exit|chdir|on|once|kill|memoryUsage|argv)\b|(process\.env\.\w+|globalThis\.setImmediate) = /;
/** Maximum number of files per process. What they leave in memory would slow down the later ones. */
const MAX_TOGETHER = 24;

/** Returns the files one by one, then undefined. */
export function oneAfterTheOther(files: string[], most = Number.POSITIVE_INFINITY): () => string | undefined {
  let left = most;
  return () => (left-- > 0 ? files.shift() : undefined);
}

export class TestQueue {
  readonly #own: string[];
  readonly #sharing: string[];

  constructor(root: string, files: readonly string[], list: TierList) {
    const secondsOf = (file: string): number => placementOf(list, file)?.seconds ?? 0;
    const ordered = [...files].sort((one, other) => secondsOf(other) - secondsOf(one));
    this.#own = ordered.filter(
      file => isHeavy(list, file) || isSmokeTest(file) || mentions(NEEDS_OWN, root, join(root, file)),
    );
    this.#sharing = ordered.filter(file => !this.#own.includes(file));
  }

  /**
   * Returns a function that returns the files for one process; undefined if there are no more files. Files with their own process come
   * first, because they take longest. Processes that share files take them from the same list, so that all end at about the same time.
   */
  forOneProcess(): (() => string | undefined) | undefined {
    if (this.#own.length > 0) return oneAfterTheOther(this.#own, 1);
    return this.#sharing.length > 0 ? oneAfterTheOther(this.#sharing, MAX_TOGETHER) : undefined;
  }
}
