/**
 * Tells V8 when to optimize the code of the nodes, to keep that code through a pause, and to collect garbage less often.
 *
 * With V8's defaults, each node's thread compiles the path of a write too late with Maglev, and soon afterwards again with TurboFan, whose threads then
 * take a third of the processors. So with many threads, TurboFan waits until the run proves long. A higher threshold for TurboFan is no alternative
 * there: many functions would never reach it, and a long run would lose a tenth of its speed.
 *
 * The flags hold for the whole process, so only `serve` sets them. The library must leave its caller's process alone, and the checker and the
 * simulator gain from early optimization. Decision 19 has the alternatives.
 *
 * @module
 */
import { availableParallelism } from 'node:os';
import { setFlagsFromString } from 'node:v8';
import { allowedMemory } from '../../base/system/allowed-memory.ts';
import { replaceMemoryReducer } from '../../base/system/idle-collector.ts';

/** V8 prints an error for a flag that it does not know. */
const MEASURED_VERSIONS: readonly string[] = ['26'];
/** With fewer threads, TurboFan has less to compile, and pays off sooner. */
const MANY_NODE_THREADS = 5;

const COMMON_FLAGS = [
  // V8 stores texts in more than four forms. With its default of four shapes, even `text.length` becomes a search in a table.
  '--max-valid-polymorphic-map-count=12',
  // The default is 400 calls.
  '--invocation-count-for-maglev=120',
].join(' ');
// By default, a function waits for 500 more calls after each new type that it sees. That would cancel the earlier start of Maglev.
const FEW_THREADS_FLAGS = '--minimum-invocations-after-ic-update=100 --invocation-count-for-turbofan=10000';
const COLD_FLAGS = [
  '--minimum-invocations-after-ic-update=30',
  '--no-turbofan',
  // Maglev's code must keep counting its calls, or TurboFan would never take it over.
  '--force-emit-interrupt-budget-checks',
].join(' ');
const WARM_FLAGS = '--turbofan --minimum-invocations-after-ic-update=500';

/**
 * A node's heap is small, and its data and buffers lie outside. V8 counts them against the limit of that heap, so each 10 MB would start a full
 * collection. With these flags, the limit has a minimum and grows with the data.
 */
const rareCollectionFlags = (heapMb: number): string =>
  `--initial-old-space-size=${heapMb} --external-memory-accounted-in-global-limit`;
/** The minimum is this share of a thread's memory, so that the further garbage fits. */
const GARBAGE_SHARE = 1 / 16;
/** With less memory than this needs, V8 keeps its defaults. */
const MIN_HEAP_MB = 64;
const MAX_HEAP_MB = 128;

/** With a heap limit of the user, the data may exceed V8's global limit. V8 would then collect without a pause. */
const HEAP_FLAG = /max.(old.space|heap).size/;
const COMPILER_FLAG = /jitless|lite.mode|maglev|turbofan|no.opt\b|optimizing.compilers/;

/** Processor time of the process after which a run counts as long. Five nodes need it for about 100,000 writes. */
const COLD_CPU_MS = 30_000;
const CHECK_MS = 1_000;

export const isMeasured = (nodeVersion: string): boolean =>
  MEASURED_VERSIONS.includes(nodeVersion.split('.')[0] ?? '');

const isGiven = (flag: RegExp): boolean =>
  flag.test([...process.execArgv, process.env.NODE_OPTIONS].join(' '));

/** The user's own choice of compilers counts. With `--jitless`, TurboFan would even crash the process. */
const hasUsualCompilers = (): boolean =>
  Boolean(Reflect.get(process.config.variables, 'v8_enable_maglev')) && !isGiven(COMPILER_FLAG);

/** Call this before any thread starts. */
export function setEngineFlags(
  nodeThreads: number,
  coldCpuMs = COLD_CPU_MS,
  allowedBytes = allowedMemory().bytes,
): void {
  if (!isMeasured(process.versions.node) || !hasUsualCompilers()) return;
  replaceMemoryReducer();
  const heapMb = Math.min(MAX_HEAP_MB, Math.floor((GARBAGE_SHARE * allowedBytes) / nodeThreads / 2 ** 20));
  if (heapMb >= MIN_HEAP_MB && !isGiven(HEAP_FLAG)) setFlagsFromString(rareCollectionFlags(heapMb));
  // Without a free processor, the helper threads of a scavenge only wait for each other.
  if (nodeThreads >= availableParallelism()) setFlagsFromString('--no-parallel-scavenge');
  const isMany = nodeThreads >= MANY_NODE_THREADS;
  setFlagsFromString(`${COMMON_FLAGS} ${isMany ? COLD_FLAGS : FEW_THREADS_FLAGS}`);
  if (!isMany) return;
  const check = setInterval(() => {
    const { user, system } = process.cpuUsage();
    if (user + system < coldCpuMs * 1000) return;
    clearInterval(check);
    setFlagsFromString(WARM_FLAGS);
  }, CHECK_MS).unref();
}
