/**
 * States the harm of a scene in one sentence.
 *
 * @module
 */
import { brief, isOk } from '../../checkers/call.ts';
import type { SceneCall } from '../scene-clients.ts';
import { writeText } from '../wording.ts';
import { writtenValue } from './reading.ts';
import type { Harm, SceneRecording } from './scene-recording.ts';

/** A reply that contradicts what clients had been told. */
export interface Contradiction {
  readonly call: SceneCall;
  /** The last call that had shown the value of the key before `call` began. */
  readonly earlier: SceneCall | undefined;
  /** The write of that value. */
  readonly expected: SceneCall | undefined;
  /** The write of the value that a read returned instead. */
  readonly found: SceneCall | undefined;
}

export function contradictionIn({ harm, calls }: SceneRecording): Contradiction | null {
  const call = calls.find(({ record }) => harm?.kind === 'reply' && record.client === harm.client);
  if (call === undefined) return null;
  const ofKey = calls.filter(({ request }) => request.key === call.request.key);
  const writeOf = (one: SceneCall | undefined): SceneCall | undefined =>
    one?.request.type === 'read'
      ? ofKey.find(write => writtenValue(write) !== null && writtenValue(write) === one.record.output)
      : one;
  const earlier = ofKey.findLast(
    one =>
      isOk(one.record) && (one.reply?.order ?? Infinity) < call.called.order && writeOf(one) !== undefined,
  );
  return {
    call,
    earlier,
    expected: writeOf(earlier),
    found: call.request.type === 'read' ? writeOf(call) : undefined,
  };
}

/** Returns whether a read returned a value that no client has sent. */
export const isInvented = ({ call }: Contradiction, { calls }: SceneRecording): boolean =>
  call.request.type === 'read' &&
  isOk(call.record) &&
  call.record.output !== null &&
  !calls.some(one => writtenValue(one) === call.record.output);

export function proofOf(harm: Harm, recording: SceneRecording): string {
  if (harm.kind === 'exit') return `${harm.node} exited: ${harm.text}`;
  const contradiction = contradictionIn(recording);
  return (
    (contradiction && contradictionText(contradiction, recording)) ??
    harm.text.split('\n', 1)[0]?.replace(/\.$/, '') ??
    ''
  );
}

const nodeOf = ({ record }: SceneCall): string => record.node;

function contradictionText(contradiction: Contradiction, recording: SceneRecording): string | null {
  const { call, earlier, expected, found } = contradiction;
  const { request, record } = call;
  if (call.command !== undefined)
    return expected === undefined
      ? `${record.node} applied other commands than Start() had accepted`
      : `${nodeOf(expected)} accepted ${writeText(expected)}, and it was applied; later the state of ${record.node} lacked it`;
  if (record.isMalformed)
    return `${record.node} sent an invalid reply to a ${request.type}: ${record.problem}`;
  if (request.type === 'cas') return casText(call, request.from, contradiction, recording);
  if (request.type === 'write')
    return record.outcome === 'failed'
      ? `${record.node} refused ${writeText(call)} with error ${record.errorCode}, although a client had read that value`
      : null;
  const read = isOk(record) && record.output !== null ? brief(record.output) : 'nothing';
  if (isInvented(contradiction, recording))
    return `a client wrote ${expected === undefined ? 'nothing' : writtenValue(expected)}, read ${read} (key ${request.key}, at ${record.node})`;
  if (found?.record.outcome === 'failed')
    return `${nodeOf(found)} refused ${writeText(found)} with error ${found.record.errorCode}; later ${record.node} read that value`;
  if (earlier === undefined || expected === undefined) return null;
  const isAcknowledged = isOk(expected.record) && (expected.reply?.order ?? Infinity) < call.called.order;
  const told = isAcknowledged ? `${nodeOf(expected)} acknowledged` : `${nodeOf(earlier)} read`;
  return `${told} ${writeText(expected)}; later ${record.node} read ${found === undefined ? read : `the older value ${read}`}`;
}

function casText(
  call: SceneCall,
  from: number,
  { earlier, expected }: Contradiction,
  { calls }: SceneRecording,
): string | null {
  const rival = calls.find(
    one => one !== call && one.request.type === 'cas' && one.request.from === from && isOk(one.record),
  );
  if (isOk(call.record) && rival !== undefined)
    return `${nodeOf(call)} accepted a second cas of key ${call.request.key} from ${from}`;
  if (earlier === undefined || expected === undefined) return null;
  return `${nodeOf(earlier)} acknowledged ${writeText(expected)}; later ${nodeOf(call)} ${isOk(call.record) ? 'accepted' : 'refused'} a cas from ${from}`;
}
