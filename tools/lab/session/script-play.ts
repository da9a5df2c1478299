/**
 * Plays a chaos script as `raftkv run --simulated` does, and notes its captions and expectations for the page.
 *
 * @module
 */
import { plainCount } from '../../../src/base/text/count.ts';
import { commentsOf } from '../../../src/cluster/chaos/script/comments.ts';
import { failureLines, noteText } from '../../../src/cluster/chaos/script/outcome-text.ts';
import {
  runOnCluster,
  type ScriptCluster,
  type ScriptOutcome,
} from '../../../src/cluster/chaos/script/run-on-cluster.ts';
import type { ScriptFile } from '../../../src/cluster/chaos/script/script-files.ts';
import {
  electFirstLeader,
  ignoredConfigNotes,
  overrulingOf,
} from '../../../src/sim/cluster/simulated-script.ts';
import type { Machine } from '../../../src/sim/machine/machine.ts';

export interface ScriptEnd extends Pick<ScriptOutcome, 'verdict' | 'elapsedMs'> {
  readonly heading: string;
  /** Whether the script has proven that its history is not linearizable. */
  readonly hasProof: boolean;
  /** The line that failed with its answer, and the notes on the verdict. */
  readonly lines: readonly string[];
}

const NEEDS_REAL_NODES =
  'The lab cannot run this line. Save the script, and run it in a terminal: raftkv run SCRIPT';

/** Resolves when the script has ended or failed. The caller must run events in the meantime. */
export async function playScript(
  file: ScriptFile,
  cluster: ScriptCluster,
  machine: Machine,
): Promise<ScriptEnd> {
  const { control, plan } = machine;
  const { head } = commentsOf(file.text);
  if (head !== '') control.note({ code: 'caption', caption: head });
  await electFirstLeader(cluster, machine);
  const outcome = await runOnCluster(cluster, file, {
    seed: plan.seed,
    // A page has no files, so the interpreter itself answers `upload` and `record`.
    execute: cluster.execute,
    onCaption: caption => control.note({ code: 'caption', caption }),
    onStep: ({ action, result, command }) => {
      const isMet = result.kind === 'done' && result.hasFailed !== true;
      if (action.kind === 'expect')
        control.note({ code: 'expectation', isMet, line: command, seen: result.text });
    },
  });
  const { failure, notes, expectations, elapsedMs } = outcome;
  const overruling = overrulingOf(outcome, machine);
  const { verdict } = overruling ?? outcome;
  const headings = {
    PASS: `The script holds: ${plainCount(expectations, 'expectation')}.`,
    FAIL: 'The script failed.',
    UNDECIDED: 'The script is undecided.',
  };
  const lines = [
    ...(failure === null ? [] : failureLines(failure)),
    ...(overruling === null ? [] : [overruling.verdict === 'UNDECIDED' ? NEEDS_REAL_NODES : overruling.why]),
    ...notes.map(noteText),
    ...ignoredConfigNotes(file),
  ];
  const hasProof = failure?.result.kind === 'failed' && failure.result.proof !== undefined;
  return { verdict, elapsedMs, hasProof, heading: headings[verdict], lines };
}
