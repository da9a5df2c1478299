/**
 * Tells the operator why a host does not run: it waits for its cluster, or the log has dismissed it.
 *
 * @module
 */
import { removedText } from '../data/data-directory.ts';
import type { Dismissal, HostCluster } from './host-cluster.ts';

const FIRST_WAITING_MS = 1_000;
const STILL_WAITING_MS = 10_000;

/** Resolves when the host has a cluster. Until then, it says from time to time what it waits for. */
export async function untilFounded(
  cluster: HostCluster,
  lastRefusal: () => string,
  say: (text: string) => void,
  signal: AbortSignal,
): Promise<void> {
  signal.throwIfAborted();
  if (cluster.founded !== null) return;
  const publish = (): void => {
    const text = cluster.list.hosts.length === 0 ? `not joined yet: ${lastRefusal()}` : cluster.waitingText;
    if (text !== null) say(text);
  };
  const first = setTimeout(publish, FIRST_WAITING_MS);
  const timer = setInterval(publish, STILL_WAITING_MS);
  await new Promise<void>(resolve => {
    cluster.onFounded = resolve;
    signal.addEventListener('abort', () => resolve());
  });
  clearTimeout(first);
  clearInterval(timer);
  signal.throwIfAborted();
}

export function dismissalText(dismissal: Dismissal, self: string, dataDirectory: string | null): string {
  if (dismissal.kind === 'removed') return removedText(self, dataDirectory);
  return `host ${self} has the new address ${dismissal.to}: start it there with --host ${dismissal.to} and the same data directory`;
}
