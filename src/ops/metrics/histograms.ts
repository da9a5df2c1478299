/**
 * Writes durations as histograms in the text format of Prometheus. @prometheus-io/client's `Histogram` cannot take the counts of another thread.
 *
 * @module
 */
import { DURATION_BOUNDS_MS, type Durations, type NodeDurations } from '../../contract/status/durations.ts';

const HISTOGRAMS = [
  { kind: 'write', name: 'raftkv_write_duration_seconds', help: 'Latency of executed writes' },
  { kind: 'read', name: 'raftkv_read_duration_seconds', help: 'Latency of executed reads' },
  { kind: 'sync', name: 'raftkv_disk_sync_duration_seconds', help: 'Latency of fsync' },
] as const;

interface Source {
  /** Absent for the gateway of etcd. */
  readonly node?: number;
  readonly durations?: Partial<NodeDurations>;
}

export function histogramsOf(sources: readonly Source[]): string {
  const lines: string[] = [];
  for (const { kind, name, help } of HISTOGRAMS) {
    lines.push(`# HELP ${name} ${help}`, `# TYPE ${name} histogram`);
    for (const { node, durations } of sources) {
      const labels = node === undefined ? [] : [`node="${node}"`];
      const counted = durations?.[kind];
      if (counted !== undefined) lines.push(...samplesOf(name, labels, counted));
    }
  }
  return `${lines.join('\n')}\n`;
}

function samplesOf(name: string, labels: readonly string[], { counts, sumMs }: Durations): readonly string[] {
  let total = 0;
  const buckets = DURATION_BOUNDS_MS.map((boundMs, bucket) => {
    total += counts[bucket] ?? 0;
    const bound = `le="${Number.isFinite(boundMs) ? boundMs / 1000 : '+Inf'}"`;
    return `${name}_bucket{${[...labels, bound].join()}} ${total}`;
  });
  const selector = labels.length === 0 ? '' : `{${labels.join()}}`;
  return [...buckets, `${name}_sum${selector} ${sumMs / 1000}`, `${name}_count${selector} ${total}`];
}
