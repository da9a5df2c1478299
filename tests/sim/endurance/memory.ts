/**
 * Measures the memory of this whole thread after a garbage collection, so that an unknown leak shows too.
 *
 * @module
 */
import { getHeapCodeStatistics, getHeapSnapshot, setFlagsFromString } from 'node:v8';
import { collectGarbage } from '../../../src/base/system/collect-garbage.ts';

// V8 would otherwise create and free its data about each function at any time.
setFlagsFromString('--no-flush-bytecode');
setFlagsFromString('--no-lazy-feedback-allocation');
setFlagsFromString('--no-maglev');

/** The optimizing compiler would put up to 1 MB of its own data on the heap during a run. Code that it has compiled earlier stays fast. */
export async function withoutCompiler<Result>(work: () => Promise<Result>): Promise<Result> {
  setFlagsFromString('--no-turbofan');
  try {
    return await work();
  } finally {
    setFlagsFromString('--turbofan');
  }
}

/** Bytes by the kind of object. */
export type Memory = Map<string, number>;

export const BUFFERS = 'buffers';

function collectedBuffers(): number {
  // A collection frees its buffers in the background, and the next collection waits for that.
  collectGarbage();
  collectGarbage();
  return process.memoryUsage().arrayBuffers;
}

/** Takes a tenth of a second. The result includes V8's own data about each function that has run, so it grows when new code runs. */
export function estimateMemory(): Memory {
  const buffers = collectedBuffers();
  // This call waits until the collection has swept the heap.
  const { code_and_metadata_size, bytecode_and_metadata_size } = getHeapCodeStatistics();
  const { heapUsed } = process.memoryUsage();
  return new Map([
    [BUFFERS, buffers],
    ['heap', heapUsed - code_and_metadata_size - bytecode_and_metadata_size],
  ]);
}

/** The kinds of nodes in a heap snapshot that belong to V8 or to Node.js. Buffers are counted apart. */
const NOT_DATA: ReadonlySet<string> = new Set(['code', 'hidden', 'object shape', 'synthetic', 'native']);

/** Takes a second or two. Counts only the data of the program, by the class of each object. */
export function measureMemory(): Memory {
  const memory: Memory = new Map([[BUFFERS, collectedBuffers()]]);
  const stream = getHeapSnapshot();
  const chunks: Buffer[] = [];
  for (let chunk = stream.read(); chunk !== null; chunk = stream.read()) chunks.push(chunk);
  stream.destroy();
  const { snapshot, nodes, strings } = JSON.parse(Buffer.concat(chunks).toString());
  const fields: string[] = snapshot.meta.node_fields;
  const [types] = snapshot.meta.node_types;
  const [typeAt = 0, nameAt = 0, sizeAt = 0] = ['type', 'name', 'self_size'].map(name =>
    fields.indexOf(name),
  );
  for (let node = 0; node < nodes.length; node += fields.length) {
    const type: string = types[nodes[node + typeAt]];
    if (NOT_DATA.has(type)) continue;
    const kind: string = type === 'object' ? strings[nodes[node + nameAt]] : `(${type})`;
    memory.set(kind, (memory.get(kind) ?? 0) + nodes[node + sizeAt]);
  }
  return memory;
}

/** Returns the growth in bytes, and the kinds of objects that have grown most. */
export function growthBetween(
  before: Memory,
  after: Memory,
): { readonly bytes: number; readonly text: string } {
  const growths = [...new Set([...before.keys(), ...after.keys()])]
    .map(kind => ({ kind, bytes: (after.get(kind) ?? 0) - (before.get(kind) ?? 0) }))
    .sort((one, other) => other.bytes - one.bytes);
  return {
    bytes: growths.reduce((sum, { bytes }) => sum + bytes, 0),
    text: growths
      .slice(0, 6)
      .map(({ kind, bytes }) => `${kind} ${bytes}`)
      .join(', '),
  };
}
