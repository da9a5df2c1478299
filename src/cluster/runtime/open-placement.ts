import type { Disk } from '../../store/storage/disk/disk.ts';
import { RealDisk } from '../../store/storage/disk/real-disk.ts';
import { DataDirectory } from '../data/data-directory.ts';
import type { DirectoryFiles } from '../data/directory-files.ts';
import { memoryPlacement, newestLevelOf, type Placement } from './placement.ts';
import { Roster } from './roster.ts';
import type { RuntimeSpec } from './runtime-protocol.ts';

/** Opens the data of a cluster whose nodes all run in this process. @throws DataDirectoryError */
export function openPlacement(
  spec: RuntimeSpec,
  simulated?: { readonly files: DirectoryFiles; readonly witnessDisk: Disk },
): Placement {
  const { config, nodes: founders, dataDirectory } = spec;
  const place = simulated?.files ?? dataDirectory;
  if (place === null) return memoryPlacement(spec);
  const level = newestLevelOf(config);
  const directory = DataDirectory.open(place, founders, '', level);
  // All members run in this process, so all of them support this level.
  directory.raiseLevel(level);
  return {
    clusterId: directory.clusterId,
    level,
    roster: new Roster({ config, founders, directory, self: null }),
    durable: true,
    witnessDisk: simulated?.witnessDisk ?? new RealDisk(directory.path),
    others: null,
  };
}
