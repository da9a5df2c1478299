/**
 * Determines how much memory this process may use: the memory of the machine, or less if a control group limits it.
 * Containers and systemd services use control groups.
 *
 * The limit of a control group also applies to all groups below it, so the limits of all parent groups are checked too.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { dirname, join } from 'node:path/posix';

export interface AllowedMemory {
  readonly bytes: number;
  /** True if the process may use less memory than the machine has. */
  readonly isLimited: boolean;
}

/** Files with the memory limits of a group, for versions 2 and 1 of control groups. */
const LIMITS = {
  cgroup2: ['memory.max', 'memory.high'],
  cgroup: ['memory.limit_in_bytes'],
} as const;

/** Returns null if there is no such file. */
type Read = (path: string) => string | null;

/**
 * @param read reads a file
 * @param machineBytes memory of the machine, replaceable in tests
 */
export function allowedMemory(read: Read = readOrNull, machineBytes = totalmem()): AllowedMemory {
  const limits = groupsOf(read).flatMap(({ type, directory }) =>
    LIMITS[type].map(name => Number(read(join(directory, name))?.trim() || Number.NaN)),
  );
  // "max" is not a number and is skipped. Version 1 reports no limit as a number larger than the memory of any machine.
  const min = Math.min(machineBytes, ...limits.filter(limit => limit > 0));
  return { bytes: min, isLimited: min < machineBytes };
}

interface Group {
  readonly type: keyof typeof LIMITS;
  readonly directory: string;
}

/** Returns the groups that limit the memory of this process, including all parent groups. */
function groupsOf(read: Read): readonly Group[] {
  const mounts = (read('/proc/self/mountinfo') ?? '').split('\n').flatMap(mountOf);
  const lines = (read('/proc/self/cgroup') ?? '').split('\n');
  return lines.flatMap(line => {
    const [, controllers = '', path = ''] = /^\d+:([^:]*):(.*)$/.exec(line) ?? [];
    const type = controllers === '' ? 'cgroup2' : 'cgroup';
    if (path === '' || (type === 'cgroup' && !controllers.split(',').includes('memory'))) return [];
    return mounts
      .filter(mount => mount.type === type)
      .flatMap(mount => upwards(mount, path).map(directory => ({ type, directory }) as const));
  });
}

interface Mount extends Group {
  /** Path of the group whose files are in `directory`. */
  readonly root: string;
}

/** Parses a line such as `36 35 98:0 /root /directory rw,… - cgroup2 cgroup2 rw,…`. */
function mountOf(line: string): readonly Mount[] {
  const [before = '', after = ''] = line.split(' - ');
  const [, , , root = '/', directory = ''] = before.split(' ');
  const [type = '', , options = ''] = after.split(' ');
  if (type === 'cgroup2') return [{ type, root, directory }];
  return type === 'cgroup' && options.split(',').includes('memory') ? [{ type, root, directory }] : [];
}

/**
 * Returns the directories of a group and its parents. Inside a container, the path of the group may be the path on the
 * host, while the mount only shows the container's own group. In that case, only the mounted directory exists.
 */
function upwards({ root, directory }: Mount, path: string): readonly string[] {
  const below = root !== '/' && path.startsWith(root) ? path.slice(root.length) : path;
  const found = [directory];
  for (let at = join('/', below); at !== '/'; at = dirname(at)) found.push(join(directory, at));
  return found;
}

function readOrNull(path: string): string | null {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return null;
  }
}
