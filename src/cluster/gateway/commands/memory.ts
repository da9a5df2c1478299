/**
 * MEMORY subcommands about this node. MEMORY USAGE is about a key, so it is a command of the store.
 *
 * @module
 */

import { OK, type Reply } from '../../../store/kv/replies/reply.ts';
import type { SystemMemory } from '../../common/threads/system-facts.ts';
import type { Client, GatewayCommand, GatewayServices } from '../gateway-command.ts';
import { dispatch } from './subcommands.ts';

/** Memory that is reserved for the thread, whether it is in use or not. */
export const activeBytes = (memory: SystemMemory): number => memory.reservedHeapBytes + memory.externalBytes;

const percent = (part: number, whole: number): Reply => ({
  kind: 'double',
  value: whole > 0 ? (100 * part) / whole : 0,
});

/** Size of all input that is not executed yet and of all replies that clients have not read yet, in bytes. */
export const clientBytes = ({ clients }: GatewayServices): number =>
  [...clients.values()].reduce((sum, { inputBytes, outputBytes }) => sum + inputBytes + outputBytes, 0);

async function stats(client: Client, _args: readonly string[], gateway: GatewayServices): Promise<Reply> {
  const [size] = await client.read([['dbsize']], 'stale');
  const counted = gateway.engine.keyspace?.().reduce((sum, { keys }) => sum + keys, 0);
  const keys = counted ?? (typeof size === 'number' ? size : 0);
  const data = gateway.settings.dataBytes();
  const memory = gateway.system.memory();
  const { usedBytes: allocated, residentBytes: resident, peakResidentBytes: peak } = memory;
  const active = activeBytes(memory);
  const figures: Readonly<Record<string, Reply>> = {
    'peak.allocated': peak,
    'total.allocated': allocated,
    'startup.allocated': memory.startBytes,
    'clients.normal': clientBytes(gateway),
    'keys.count': keys,
    'keys.bytes-per-key': keys > 0 ? Math.floor(data / keys) : 0,
    'dataset.bytes': data,
    'dataset.percentage': percent(data, allocated),
    'peak.percentage': percent(allocated, peak),
    'allocator.allocated': allocated,
    'allocator.active': active,
    'allocator.resident': resident,
    fragmentation: { kind: 'double', value: allocated > 0 ? active / allocated : 0 },
    'fragmentation.bytes': active - allocated,
  };
  return { kind: 'map', items: Object.entries(figures).flat() };
}

/** MEMORY DOCTOR reports a limit when usage reaches this share of it. */
const NEAR = 0.9;

function doctor(_client: Client, _args: readonly string[], gateway: GatewayServices): Reply {
  const { settings, clients, metrics } = gateway;
  const { heapBytes: heap, heapLimitBytes: heapLimit } = gateway.system.memory();
  const { maxMemoryBytes, limits } = settings;
  const slow = [...clients.values()].filter(({ outputBytes }) => outputBytes > limits.outputHighBytes);
  const findings = [
    [
      settings.dataLimit.refusal() !== null,
      'The data has reached its limit: writes that add to it are refused.',
    ],
    [
      maxMemoryBytes > 0 && settings.dataBytes() > NEAR * maxMemoryBytes,
      'The data is near maxmemory, and nothing is ever evicted: raise it or delete keys.',
    ],
    [
      heap > NEAR * heapLimit,
      'The heap is near the limit of the process: delete keys or give the node more memory.',
    ],
    [
      metrics.heldInputBytes > NEAR * limits.totalInputBytes,
      'What clients have sent and not finished is near its limit: the next large request is refused.',
    ],
    [
      slow.length > 0,
      `Clients that do not read their answers: ${slow.map(({ state }) => state.id).join(', ')}.`,
    ],
  ] as const;
  const found = findings.filter(([isSo]) => isSo).map(([, text]) => `* ${text}\n`);
  const text = found.length > 0 ? found.join('') : 'No memory problem was found on this node.\n';
  return { kind: 'verbatim', format: 'txt', text };
}

const mallocStats = (_client: Client, _args: readonly string[], { system }: GatewayServices): Reply => ({
  kind: 'verbatim',
  format: 'txt',
  text: Object.entries(system.heapStatistics())
    .map(([name, value]) => `${name}: ${value}\n`)
    .join(''),
});

export const MEMORY_OF_NODE: GatewayCommand = {
  name: 'memory',
  arity: -2,
  group: 'server',
  summary: 'STATS, DOCTOR, MALLOC-STATS, PURGE: the memory of this node',
  order: 'exclusive',
  run: dispatch(
    'memory',
    {
      STATS: { arity: 2, summary: 'Returns the memory use of this node', run: stats },
      DOCTOR: { arity: 2, summary: 'Describes problems with the memory', run: doctor },
      'MALLOC-STATS': { arity: 2, summary: 'Returns statistics of the heap', run: mallocStats },
      PURGE: { arity: 2, summary: 'Has no effect, because the node frees memory by itself', run: () => OK },
    },
    { USAGE: { summary: 'Returns the estimated size of a key in bytes' } },
  ),
};
