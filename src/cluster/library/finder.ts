/**
 * The function behind `Cluster.findings`. It belongs to a layer above the cluster, so the entry point of the library provides it.
 *
 * @module
 */
import type { Finding } from '../../contract/calls/finding.ts';
import type { RecordedEvent } from '../../contract/calls/recorded-call.ts';

type Finder = (
  events: readonly RecordedEvent[],
  options: {
    readonly faults: ReadonlyMap<number, string>;
    readonly baseline: readonly (readonly RecordedEvent[])[];
  },
) => readonly Finding[];

let load = (): Promise<Finder> => Promise.reject(new Error('findings need the entry point of the library'));

export function provideFinder(loader: () => Promise<Finder>): void {
  load = loader;
}

export const loadFinder = (): Promise<Finder> => load();
