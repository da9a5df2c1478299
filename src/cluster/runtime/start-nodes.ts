/**
 * Starts the nodes of this host, and decides whether the host can run without those that fail.
 *
 * @module
 */
import { RemoteError } from '../common/rpc/rpc.ts';
import { damagedMajorityText } from '../data/rebuild-texts.ts';
import type { RebuildingHost } from './rebuilding-host.ts';

/** @throws an error with the code of the first node that has failed. The other nodes still run then. */
export async function startNodes({ roster, supervisor, disks, others }: RebuildingHost): Promise<void> {
  const isMember = (node: number): boolean => !roster.get(node).record.isRemoved;
  const local = roster.nodes.filter(node => roster.isLocal(node));
  for (const node of local) if (!isMember(node)) supervisor.enterRemoved(node);
  const members = local.filter(isMember);
  const start = async (node: number): Promise<void> => {
    const started = supervisor.start(node);
    const process = supervisor.process(node);
    try {
      await started;
    } catch (error) {
      // An operator at another host can kill a node while it starts. That must not end the other nodes.
      if ((await process?.ended)?.reason !== 'killed') throw error;
    }
  };
  const starts = await Promise.allSettled(members.map(start));
  // Report lost files here, so that the node gets rebuilt. On a full disk, a node cannot create its directory, and fails before it can
  // notice the loss itself.
  for (const node of members.filter(each => roster.hasLost(each)))
    disks.failed(node, { code: 'meta-missing', message: 'its files are gone' });
  const refused = members.filter(node => disks.isRefused(node));
  // The thread of a node that the witness has refused needs a moment to end.
  for (const node of refused) await supervisor.process(node)?.ended;
  const failures = members.flatMap((node, at) => {
    const result = starts[at];
    return result?.status === 'rejected' && !refused.includes(node) ? [{ node, error: result.reason }] : [];
  });
  const fatal = failures.find(({ node }) => supervisor.describe(node).state !== 'faulty');
  if (fatal !== undefined) throw fatal.error;
  // One of several hosts has only some of the nodes, so one node that works or gets rebuilt is enough.
  const missing = others === null ? 2 * (failures.length + refused.length) : failures.length;
  if (missing === 0 || missing < members.length) return;
  if (failures[0] !== undefined) throw failures[0].error;
  const damaged = refused.map(node => ({ node, ...supervisor.describe(node) }));
  const text = damagedMajorityText(damaged, members.length, roster.directory?.path ?? '');
  throw new RemoteError(damaged[0]?.lastErrorCode ?? 'majority-lost', text);
}
