/**
 * How a script starts on a simulated cluster, and what the simulation adds to its verdict. `raftkv run --simulated` and the lab share this code.
 *
 * @module
 */

import { CONFIG_KEYS, fieldOfKey } from '../../base/config/parse-config.ts';
import { SIMULATED_FIELDS } from '../../base/config/with-settings.ts';
import { withoutStackTrace } from '../../base/text/bug-text.ts';
import { UNLOGGED_REQUEST } from '../../cluster/chaos/owner-requests.ts';
import type { ScriptCluster, ScriptOutcome } from '../../cluster/chaos/script/run-on-cluster.ts';
import type { ScriptFile } from '../../cluster/chaos/script/script-files.ts';
import { LOCAL_CONFIG } from '../../cluster/library/local-config.ts';
import { causeOfDamage } from '../../contract/raft-rules.ts';
import type { ViolationKind } from '../checks/violation.ts';
import type { Machine } from '../machine/machine.ts';

/** A verdict that replaces the script's own, and its reason. */
export interface Overruling {
  readonly verdict: 'FAIL' | 'UNDECIDED';
  readonly why: string;
}

/** Commands can cause these violations on purpose, with a disk fault or with `remove … force`. */
export const DELIBERATE: ReadonlySet<ViolationKind> = new Set(['alarm', 'majority-removed'] as const);

/** Nodes that start together with equal timeouts may split their votes forever. One of them then gets a head start. */
export async function electFirstLeader(cluster: ScriptCluster, { runtime }: Machine): Promise<void> {
  const wait = `${UNLOGGED_REQUEST}wait until leader within ${20 * runtime.spec.config.electionTimeoutMaxMs}ms`;
  if ((await cluster.execute(wait, 'script')).kind === 'done') return;
  await cluster.execute('timeout random', 'script');
  await cluster.execute(wait, 'script');
}

/** Returns null if the verdict of the script holds. */
export function overrulingOf({ notes, failure }: ScriptOutcome, { violation }: Machine): Overruling | null {
  if (notes.some(({ kind }) => kind === 'bug')) return null;
  if (violation !== null && !DELIBERATE.has(violation.kind))
    return { verdict: 'FAIL', why: `the nodes broke an invariant, ${violation.kind}: ${violation.message}` };
  return failure?.result.kind === 'failed' && failure.result.code === 'unsupported'
    ? { verdict: 'UNDECIDED', why: 'this script cannot be simulated: run it without --simulated' }
    : null;
}

/** The script's own checks judge the damage of a rule that is off. The simulator only adds what it has seen. */
export function consequenceNotes({ consequence, runtime }: Machine): readonly string[] {
  if (consequence === null) return [];
  const seen = `${consequence.kind}: ${withoutStackTrace(consequence.message, [])}`;
  return [`after ${causeOfDamage(runtime.rules.broken)}, the nodes broke an invariant, ${seen}`];
}

export function ignoredConfigNotes({ config }: ScriptFile): readonly string[] {
  const ignored = CONFIG_KEYS.filter(key => {
    const field = fieldOfKey(key);
    return (
      field !== 'nodesPerServer' &&
      !SIMULATED_FIELDS.has(field) &&
      String(config[field]) !== String(LOCAL_CONFIG[field])
    );
  });
  return ignored.length === 0
    ? []
    : [`the simulation ignores these keys of the config: ${ignored.join(', ')}`];
}
