/**
 * Tells the files of the store from other files in a data directory, which may be a project's folder or a shared volume.
 *
 * @module
 */
import { type Dirent, readdirSync } from 'node:fs';
import { join } from 'node:path';

/** A name counts only in its place: `db` or `meta` at the top belongs to another program. */
interface Layout {
  readonly files: RegExp;
  readonly folders: readonly (readonly [RegExp, Layout])[];
}

const NODE: Layout = {
  files:
    /^(meta|synced|undelivered|unconfirmed|state-hashes|wal-\d+|snapshot-(\d+|own|received)|history-[a-z]+-\d+)(\.|$)/,
  folders: [],
};

const ETCD_FILES: Layout = { files: /^(db|[\da-f-]+\.(wal|snap|tmp))$/, folders: [] };
const ETCD_DATA: Layout = { files: /^$/, folders: [[/^(snap|wal)$/, ETCD_FILES]] };
const ETCD_MEMBER: Layout = { files: /^$/, folders: [[/^member$/, ETCD_DATA]] };

const TOP: Layout = {
  files: /^((etcd-)?cluster\.json|witness|heard-of-cluster)(\.(tmp|damaged))?$/,
  folders: [
    [/^node-\d+(\.[a-z-]+-\d+)?$/, NODE],
    [/^member-\d+$/, ETCD_MEMBER],
  ],
};

/** These entries hold no data of a running store, and are no sign of another program. */
const NEUTRAL = /^(lock(\.[\da-f.]+)?|start-empty|restore\.unfinished|lost\+found)$/;

interface OwnFiles {
  /** Files and folders at any depth, without symbolic links. */
  readonly paths: readonly string[];
  /** Whether the directory itself also has entries of others. */
  readonly isShared: boolean;
}

export function ownFilesIn(directory: string, layout = TOP): OwnFiles {
  const found = entriesOf(directory)
    .filter(({ name }) => !NEUTRAL.test(name))
    .map(entry => {
      const path = join(directory, entry.name);
      if (entry.isFile()) return layout.files.test(entry.name) ? [path] : null;
      const [, inner] = layout.folders.find(([name]) => name.test(entry.name)) ?? [];
      if (inner === undefined || !entry.isDirectory()) return null;
      const { paths, isShared } = ownFilesIn(path, inner);
      // For example, `node-20` may be an installation of Node.js.
      return isShared && paths.length === 0 ? null : [...paths, path];
    });
  return { paths: found.flatMap(paths => paths ?? []), isShared: found.includes(null) };
}

function entriesOf(directory: string): readonly Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true });
  } catch {
    return [];
  }
}
