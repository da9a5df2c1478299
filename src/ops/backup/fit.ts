/**
 * Answers whether the data of a backup fits into a new cluster, and which lines its config needs.
 *
 * @module
 */
import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import { LARGEST_KEY_LIMIT, LARGEST_VALUE_LIMIT } from '../../base/config/parse-config.ts';
import { type AllowedMemory, allowedMemory } from '../../base/system/allowed-memory.ts';
import { plainCount } from '../../base/text/count.ts';
import { LEAST_PROCESS_MB, planMemory, SHARE_FOR_NODES } from '../../cluster/common/threads/memory-plan.ts';
import { memoryForData } from '../../cluster/node-worker/node-limit.ts';
import type { DataSize, Largest } from './data-size.ts';

const MIB = 2 ** 20;
/** Share of the machine's memory, and of a heap, that the data may fill. The rest is for the program and for garbage. */
const FULLEST = 0.9;

export type SizeLimits = Pick<ClusterConfig, 'maxKeyBytes' | 'maxValueBytes' | 'dataLimitMb'>;

export interface NewCluster {
  readonly limits: SizeLimits;
  /** Number of nodes on this machine. */
  readonly nodes: number;
  readonly memory?: AllowedMemory;
}

export interface Fit {
  /** Lines that the config needs, so that the cluster serves all of the data and accepts writes. */
  readonly configLines: readonly string[];
  /** Reasons why the cluster could not hold, serve or delete the data. */
  readonly refusals: readonly string[];
  readonly warnings: readonly string[];
}

interface Objection {
  readonly isRefusal: boolean;
  readonly text: string;
  /** The line of the config that removes the objection. */
  readonly line?: string;
}

export const sizeText = (bytes: number): string =>
  bytes < 1024 * MIB
    ? `${Math.ceil(bytes / MIB)} MiB`
    : `${(Math.ceil((10 * bytes) / 1024 / MIB) / 10).toFixed(1)} GiB`;

/** Returns the memory that a host needs for each node with this data, so that the node stays below the default data limit. */
export const hostBytesPerNode = (memoryBytes: number): number => memoryForData(memoryBytes) / SHARE_FOR_NODES;

/** @param isOwn whether a cluster has made the backup. Such a cluster may have been a little above its data limit. */
export function fitOf(size: DataSize, cluster: NewCluster, isOwn: boolean): Fit {
  const { limits } = cluster;
  const objections = [
    keyObjection(size.largestKey, limits),
    valueObjection(size.largestValue, limits),
    limitObjection(size, limits, isOwn),
    memoryObjection(size, cluster),
  ].filter(objection => objection !== null);
  const texts = (isRefusal: boolean): readonly string[] =>
    objections
      .filter(objection => objection.isRefusal === isRefusal)
      .map(({ text, line }) => (line === undefined ? text : `${text}: the config needs the line «${line}»`));
  return {
    configLines: objections.flatMap(({ line }) => line ?? []),
    refusals: texts(true),
    warnings: texts(false),
  };
}

function keyObjection(largest: Largest | null, { maxKeyBytes, maxValueBytes }: SizeLimits): Objection | null {
  // No argument of a command may be longer than a value.
  const limit = Math.min(maxKeyBytes, maxValueBytes);
  if (largest === null || largest.bytes <= limit) return null;
  const text = `no command could read or delete the key ${largest.key}, which has ${largest.bytes} bytes`;
  if (largest.bytes > LARGEST_KEY_LIMIT) {
    const advice = `max_key_bytes is at most ${LARGEST_KEY_LIMIT}, so rename or delete the key in the old store`;
    return { isRefusal: true, text: `${text}: ${advice}` };
  }
  const setting = largest.bytes > maxKeyBytes ? 'max_key_bytes' : 'max_value_bytes';
  return { isRefusal: true, text, line: `${setting}: ${largest.bytes}` };
}

function valueObjection(largest: Largest | null, { maxValueBytes }: SizeLimits): Objection | null {
  if (largest === null || largest.bytes <= maxValueBytes) return null;
  const text = `clients can read the value of ${largest.bytes} bytes in ${largest.key} and delete its key, but cannot write such a value`;
  return largest.bytes > LARGEST_VALUE_LIMIT
    ? { isRefusal: false, text: `${text}: max_value_bytes is at most ${LARGEST_VALUE_LIMIT}` }
    : { isRefusal: false, text, line: `max_value_bytes: ${largest.bytes}` };
}

function limitObjection(
  { dataBytes }: DataSize,
  { dataLimitMb }: SizeLimits,
  isOwn: boolean,
): Objection | null {
  if (dataLimitMb === 'auto' || dataLimitMb === 0 || dataBytes < dataLimitMb * MIB) return null;
  // Scripts may fill one reserve. A second one covers the workers' share, the rounding of the limit, and the last command.
  const reachableMb = dataLimitMb + 2 * Math.max(dataLimitMb / 4, 16);
  return {
    isRefusal: !isOwn || dataBytes > reachableMb * MIB,
    text: `the data has ${sizeText(dataBytes)}, so the cluster would reject writes at its limit of ${dataLimitMb} MiB`,
    line: `data_limit_mb: ${Math.ceil((1.25 * dataBytes) / MIB)}`,
  };
}

function memoryObjection({ memoryBytes, heapBytes }: DataSize, cluster: NewCluster): Objection | null {
  const { nodes, limits, memory = allowedMemory() } = cluster;
  const canHold =
    nodes * memoryBytes <= FULLEST * memory.bytes &&
    heapBytes <= FULLEST * planMemory(nodes, memory).heapMb * MIB;
  const needed = nodes * hostBytesPerNode(memoryBytes);
  if (canHold && (limits.dataLimitMb !== 'auto' || needed <= memory.bytes)) return null;
  const where = memory.isLimited ? 'this container or service may use' : 'this machine has';
  const effect = canHold ? 'the cluster would reject writes' : 'the data does not fit into memory';
  const advice = nodes === 1 ? 'allow more memory' : 'allow more memory, or run fewer nodes on each host';
  const need = `for ${plainCount(nodes, 'node')} with ${sizeText(memoryBytes)} of data, a host needs ${sizeText(needed)}`;
  return {
    isRefusal: !canHold,
    text: `${effect}: ${need}, and ${where} ${sizeText(memory.bytes)}; ${advice}`,
  };
}

/** Describes the size of the data, one line for memory and one for the largest key and value. */
export function sizeLines({ memoryBytes, largestKey, largestValue }: DataSize): readonly string[] {
  const hostBytes = Math.max(hostBytesPerNode(memoryBytes), LEAST_PROCESS_MB * MIB);
  const memory = `memory: about ${sizeText(memoryBytes)} per node; a host needs ${sizeText(hostBytes)} for each of its nodes`;
  if (largestKey === null || largestValue === null) return [memory];
  const bytes = ({ bytes: count }: Largest): string => plainCount(count, 'byte');
  return [
    memory,
    `largest key: ${bytes(largestKey)} (${largestKey.key}); largest value or element: ${bytes(largestValue)} (in ${largestValue.key})`,
  ];
}
