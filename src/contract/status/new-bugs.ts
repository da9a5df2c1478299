/**
 * Finds the bugs of raftkv during a run, such as a test or a script. Earlier bugs of a running cluster do not count.
 *
 * @module
 */
import type { Bug } from '../../base/text/bug.ts';
import { BugWatch } from '../../base/text/bug-log.ts';
import type { ClusterStatus, HostBugs } from './status.ts';

type Seen = Pick<ClusterStatus, 'atMs' | 'hosts' | 'bugs'>;

export class NewBugs {
  /** Has the bugs of the clients, and of a cluster in this process. */
  readonly #own = new BugWatch();
  #start: Seen | null = null;
  #ofCluster: Bug | null = null;

  /** Null if there has been no bug. */
  get first(): Bug | null {
    return this.#own.bugs?.first ?? this.#ofCluster;
  }

  /** The first status tells which bugs are earlier ones. */
  look({ atMs, hosts, bugs }: ClusterStatus): void {
    const start = this.#start ?? { atMs, ...(hosts && { hosts }), ...(bugs && { bugs }) };
    this.#start = start;
    for (const ofHost of bugs ?? []) this.#ofCluster ??= newBugOf(ofHost, start);
  }
}

function newBugOf({ host, count, first, last }: HostBugs, start: Seen): Bug | null {
  // A host that restarts counts anew, and then has another first bug.
  const before = start.bugs?.find(known => known.first.atMs === first.atMs);
  if (before !== undefined) return count > before.count ? last : null;
  // The first status could not know the earlier bugs of a host that was cut off.
  const wasUnknown = start.hosts?.some(({ name, isReached }) => name === host && !isReached) === true;
  return [first, last].find(({ atMs }) => !wasUnknown || atMs >= start.atMs) ?? null;
}
