/**
 * Finds the cause of a failure in the recording of a scene. It is a pure function of the recording, and knows nothing of the scene.
 *
 * The cause is the first forbidden step, because later ones may be its consequences. Without such a step no rule is named.
 *
 * @module
 */
import { contradictionIn, proofOf } from './proof.ts';
import { Reading } from './reading.ts';
import { requestProgress } from './request-progress.ts';
import type { RuleId } from './rules.ts';
import type { Harm, SceneRecording } from './scene-recording.ts';
import { type ShownMessage, shownMessage } from './shown-message.ts';
import type { Detector, Step } from './step.ts';
import { earlyCommits } from './steps/commits.ts';
import { deafLeaders, leadersWithoutVotes, oldTerms, secondVotes } from './steps/elections.ts';
import { changedLogs, retractedEntries, uncheckedAppends, votesForIncompleteLogs } from './steps/logs.ts';
import { uncommittedReads, wrongReplies } from './steps/replies.ts';
import { stalls } from './steps/stalls.ts';

export interface Diagnosis {
  /** The rule whose forbidden step was seen, or null. */
  readonly rule: RuleId | null;
  /** Other rules that would explain the step. If another scene has shown one of them to be broken, it is the cause. */
  readonly alsoFits: readonly RuleId[];
  /** The forbidden step in one sentence, or null. */
  readonly step: string | null;
  /** The damage in one sentence. It is the step itself if that is proof enough. */
  readonly proof: string;
  /** The damage with all calls that prove it. */
  readonly evidence: string;
  /** The last words of a node that exited, or null. */
  readonly exit: string | null;
  /** Whether the damage is a reply in the wrong format. */
  readonly isMalformed: boolean;
  /** Whether the traffic proves a forbidden step, even without the damage. */
  readonly isProven: boolean;
  readonly messages: readonly ShownMessage[];
  /** Lines that tell how far a request without a reply got, or the command or the elections of a lab's test. */
  readonly progress?: readonly string[];
  /** Only in a part that is due: what shows that the lab has not begun the part. */
  readonly notBegun?: string;
}

/** Of two steps in the same message, the one of the earlier detector is the cause. */
const DETECTORS: readonly Detector[] = [
  ...[oldTerms, secondVotes, leadersWithoutVotes, deafLeaders],
  ...[uncheckedAppends, retractedEntries, changedLogs, earlyCommits, votesForIncompleteLogs],
  ...[uncommittedReads, wrongReplies, stalls],
];

const NEEDS_FILES: readonly (RuleId | null)[] = ['store-vote', 'store-log', 'restore-state'];

/** Returns null if the recording proves no failure. */
export function diagnose(recording: SceneRecording): Diagnosis | null {
  const { harm, hasFiles } = recording;
  const reading = new Reading(recording);
  const steps = stepsIn(reading);
  const proven = steps.find(({ isProof }) => isProof);
  const proof = harm === null ? proven?.text : proofOf(harm, recording);
  if (proof === undefined) return null;
  // A later step may show which of several mistakes led to the first.
  const [first] = steps;
  const step =
    steps.find(({ rule }) => first?.rule === null && rule !== null && first.alsoFits?.includes(rule)) ??
    first;
  const ruleOfHarm = harm?.kind === 'state' || harm?.kind === 'stall' ? harm.rule : null;
  const { rule = ruleOfHarm ?? null, alsoFits = [] } = step ?? {};
  const storesNothing = !hasFiles && [rule, ...alsoFits].some(one => NEEDS_FILES.includes(one));
  const contradiction = contradictionIn(recording);
  const stuck = recording.calls.find(({ record }) => harm?.kind === 'stall' && record.client === harm.client);
  const before = step?.order ?? harm?.order ?? 0;
  const shown = [...new Set(step?.shown ?? lastMessagesBefore(harm, reading))];
  return {
    ...(storesNothing ? { rule: 'store-state', alsoFits: [] } : { rule, alsoFits }),
    step:
      step === undefined ? null : `${step.text}${storesNothing ? ', and no node has written a file' : ''}`,
    proof,
    isProven: proven !== undefined,
    evidence: harm?.kind === 'reply' && contradiction?.call.command === undefined ? harm.text : proof,
    exit: harm?.kind === 'exit' ? harm.text : null,
    ...(stuck && { progress: requestProgress(stuck, reading) }),
    isMalformed: contradiction?.call.record.isMalformed ?? false,
    messages: shown
      .flatMap(item => (item && shownMessage(item, before, recording.calls)) ?? [])
      .sort((one, other) => one.order - other.order),
  };
}

/** Returns the forbidden steps, the earliest first. */
function stepsIn(reading: Reading): readonly Step[] {
  const { faultsFrom, usesServices } = reading.recording;
  if (usesServices) return [];
  const steps = DETECTORS.flatMap(detect => {
    const found = [...detect(reading)];
    // A step that happens even without faults may only show that this program's messages mean something else.
    const isUsual = found.some(({ order }) => order < (faultsFrom ?? Infinity));
    if (!isUsual) return found;
    // Only this proof rests on no guess at all.
    return detect === earlyCommits ? found.filter(({ isProof }) => isProof) : [];
  });
  return steps.sort((one, other) => one.order - other.order);
}

/** Without a step, the messages that show the harm itself are the best hint. */
function lastMessagesBefore(harm: Harm | null, reading: Reading): Step['shown'] {
  const contradiction = contradictionIn(reading.recording);
  if (contradiction !== null) return [contradiction.earlier, contradiction.call];
  if (harm === null || harm.kind === 'reply') return [];
  const nodes = harm.kind === 'stall' ? harm.nodes : [harm.node];
  const received = reading.deliveries.filter(
    ({ message, order }) => nodes.includes(message.to) && order < harm.order,
  );
  return received.slice(-2).map(({ message }) => message);
}
