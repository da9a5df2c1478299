/**
 * The file in which a node keeps the last hashes of its state, and whether its state differed from that of its peers. `backup --data` and `repair`
 * read it. The file is only evidence: a node starts without it, and a damaged file counts as missing.
 *
 * @module
 */
import { existsSync, readFileSync, writeFile } from 'node:fs';
import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { withDescriptor } from '../../base/system/with-descriptor.ts';
import { hashText } from '../../store/kv/values/content-hash.ts';
import { type HashCheckpoint, usualHash } from '../../store/node/apply/checkpoints.ts';
import { COPY_MARK_FILE } from '../../store/storage/copy-mark.ts';
import type { DataDirectory } from './data-directory.ts';

const FILE = 'state-hashes';
const OWNER_ONLY = 0o600;

export interface StoredHashes {
  /** Oldest first. */
  readonly hashes: readonly HashCheckpoint[];
  /** Index at which the state differed in the last comparison with the peers. Null if it was equal, or never compared. */
  readonly differsAt: number | null;
  /** Present if several peers agreed on another hash. The node then starts in the phase `differs`. */
  readonly isOutvoted?: true;
}

export const NO_HASHES: StoredHashes = { hashes: [], differsAt: null };

export function readStoredHashes(nodeDirectory: string): StoredHashes {
  try {
    const [content = '', checksum] = readFileSync(join(nodeDirectory, FILE), 'utf8').split('\n');
    return checksum === String(hashText(content)) ? (JSON.parse(content) as StoredHashes) : NO_HASHES;
  } catch {
    return NO_HASHES;
  }
}

/** Replaces the file, without a sync. Never rejects: the log reports the problems of the disk. */
export async function writeStoredHashes(nodeDirectory: string, stored: StoredHashes): Promise<void> {
  const file = join(nodeDirectory, FILE);
  const content = JSON.stringify(stored);
  try {
    await withDescriptor({ path: `${file}.new`, flags: 'w', mode: OWNER_ONLY }, descriptor =>
      promisify(writeFile)(descriptor, `${content}\n${hashText(content)}\n`),
    );
    await rename(`${file}.new`, file);
  } catch {
    // The old file stays valid.
  }
}

/** What the nodes of a data directory have stored, taken together. */
export interface HashEvidence {
  /** For each index, the hash that the nodes have stored, without the nodes that differ. */
  readonly expected: ReadonlyMap<number, string | null>;
  /** The nodes whose state differed, each with an index at which it did. If no hash is the most frequent, all nodes differ. */
  readonly different: ReadonlyMap<number, number>;
}

export function hashEvidence(directory: DataDirectory): HashEvidence {
  const files = directory.nodes
    .filter(({ isRemoved }) => !isRemoved)
    .map(({ node }) => ({ node, ...readStoredHashes(directory.nodeDirectory(node)) }));
  const agreeing = files.filter(({ differsAt }) => differsAt === null);
  const usual = usualHashes(agreeing);
  // A node that has installed a snapshot only repeats the sender's state, so its hash is no second opinion. For example, nodes 0 and 1
  // differ. Node 1 stops, and node 2 gets a snapshot from node 0. That nodes 0 and 2 now agree does not show that they are right.
  const copies = agreeing.filter(({ node }) =>
    existsSync(join(directory.nodeDirectory(node), COPY_MARK_FILE)),
  );
  const lacksSecondOpinion = copies.length > 0 && agreeing.length - copies.length < 2;
  const tie = files.find(({ differsAt, isOutvoted }) => differsAt !== null && isOutvoted !== true);
  const tiedAt = lacksSecondOpinion ? tie?.differsAt : null;
  const different = new Map<number, number>();
  for (const { node, hashes, differsAt } of files) {
    const index = differsAt ?? tiedAt ?? hashes.find(({ index, hash }) => usual.get(index) !== hash)?.index;
    if (index !== undefined) different.set(node, index);
  }
  // Take the expected hashes only from the nodes that do not differ.
  return { expected: usualHashes(files.filter(({ node }) => !different.has(node))), different };
}

function usualHashes(files: readonly StoredHashes[]): Map<number, string | null> {
  const byIndex = new Map<number, string[]>();
  for (const { hashes } of files)
    for (const { index, hash } of hashes) byIndex.getOrInsert(index, []).push(hash);
  return new Map([...byIndex].map(([index, hashes]) => [index, usualHash(hashes)]));
}
