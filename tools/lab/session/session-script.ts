/**
 * Writes a session of the lab as a chaos script, with the writer of `export`.
 *
 * @module
 */

import type { ClientReply } from '../../../src/base/client/reply.ts';
import { count } from '../../../src/base/text/count.ts';
import { type Ending, newestCopyIn, withEnding } from '../../../src/cluster/chaos/export/finish-recording.ts';
import { recordingOf } from '../../../src/cluster/chaos/export/recorded-script.ts';
import type { Interpreter } from '../../../src/cluster/chaos/interpreter.ts';
import { quoteBytes, words } from '../../../src/cluster/chaos/language/quote.ts';
import type { Draft, Recording } from '../../../src/cluster/chaos/language/session-recording.ts';
import { parseQuietly } from '../../../src/cluster/chaos/local-files.ts';
import type { CommandResult } from '../../../src/cluster/control/handle.ts';
import { errorCodeOf, wholeReply } from '../../../src/contract/calls/recorded-reply.ts';
import { storeReplyOf } from '../../../src/contract/calls/store-reply.ts';
import { tryDraft } from '../../../src/sim/cluster/try-draft.ts';
import type { Machine } from '../../../src/sim/machine/machine.ts';
import type { NextRound } from '../../../src/sim/machine/virtual-time.ts';
import type { Experiment } from '../experiment/experiment.ts';
import { droppedMessage } from './act-kinds.ts';
import { SimulatedWorkload } from './simulated-workload.ts';

/** A script with the count of its expectations, or why no script can play this run. */
export type SharedScript =
  (Pick<Recording, 'script'> & Partial<Pick<Recording, 'summary'>>) | { readonly refusal: string };

/** These commands change their connection, so a script needs a named client from then on. */
const KEEPS_STATE = /^(?:watch|multi|select|readonly|[ps]?subscribe|client|hello)$/i;

/** Adds the Redis commands of the console to the record. The console has one connection for each node. */
export class ConsoleRecord {
  readonly #recorder: () => Interpreter['recorder'];
  readonly #namedAt = new Set<number>();

  constructor(recorder: () => Interpreter['recorder']) {
    this.#recorder = recorder;
  }

  /** Returns the function that takes the reply; null: the connection has closed. */
  begin(
    node: number,
    args: readonly string[],
    isToLeader: boolean,
  ): (result: CommandResult, reply: ClientReply | null) => void {
    const [name = ''] = args;
    if (KEEPS_STATE.test(name)) this.#namedAt.add(node);
    const route = this.#namedAt.has(node) ? `as at-n${node} via ${node}` : isToLeader ? '' : `via ${node}`;
    const action = parseQuietly(words(route, 'redis', ...args.map(quoteBytes)));
    const record = action === null ? null : this.#recorder().begin(action);
    if (record !== null) this.#recorder().claim(args);
    return (result, reply) => {
      const recorded = reply === null ? null : wholeReply(storeReplyOf(reply, 'utf8'));
      const isUnknown = recorded === null || errorCodeOf(recorded) === 'TIMEOUT';
      const outcome = isUnknown ? null : { ok: recorded.type !== 'error', reply: recorded };
      record?.called({ args, node, isPlain: true, mayBeStale: false, outcome });
      record?.ended(result);
    };
  }
}

/** Returns why a script would play another run than the lab, or null if it can play this one. */
function whyNoScript({ rule, plan }: Experiment): string | null {
  if (rule !== null)
    return 'The script would lack the rule that the menu has turned off. Type `rule NAME off` in a new run instead.';
  return plan === null ? null : 'This run uses settings of the simulator that a script cannot contain.';
}

/** Reads the newest replica directly, because a request would change the run. */
export function finalReaderOf({ control, group }: Machine): Ending['reader'] {
  const status = control.status();
  const node = newestCopyIn(status);
  const driver = group.nodes[node ?? -1]?.driver;
  if (node === undefined || driver == null) return null;
  return {
    copyAt: node === status.leader ? null : node,
    read: async words => wholeReply(driver.look(words)),
  };
}

/** Call this between two steps of the session, because it runs other simulations in this thread. */
export async function sharedScript(
  experiment: Experiment,
  draft: Draft | null,
  ending: Ending,
  nextRound: NextRound,
): Promise<SharedScript> {
  const { script, acts } = experiment;
  const refusal = whyNoScript(experiment);
  if (refusal !== null || draft === null) return { refusal: refusal ?? 'The lab has not recorded this run.' };
  if (script !== null && acts.length === 0) return { script };
  const checked = await withEnding(draft, ending);
  const recording = recordingOf(
    '',
    checked,
    await tryDraft(checked, machine => new SimulatedWorkload(machine), nextRound),
  );
  const dropped = acts.filter(({ line }) => droppedMessage(line) !== null);
  const note =
    dropped.length === 0
      ? ''
      : `# A script cannot drop single messages, so it lacks ${count(dropped.length, 'drop')} of the lab.\n`;
  return { ...recording, script: recording.script + note };
}
