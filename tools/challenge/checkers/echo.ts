/**
 * Judges echo: every reply must contain the text that was sent.
 *
 * @module
 */
import { brief, canonical, isOk, type NodeCall } from './call.ts';
import { faultOf, result, type WorkloadCheck } from './check-result.ts';

/** @param hadFaults whether there were faults, so that requests may stay without a reply */
export function checkEcho(calls: readonly NodeCall[], hadFaults: boolean): WorkloadCheck {
  const changed = calls.filter(call => isOk(call) && canonical(call.output) !== canonical(call.value));
  const unanswered = hadFaults ? [] : calls.filter(call => !isOk(call));
  return result([
    faultOf('changed', changed, call => ({
      text: `${brief(call.value)} came back as ${brief(call.output)}`,
      calls: [call],
    })),
    faultOf('unanswered', unanswered, call => ({
      text: `${call.node} did not answer, although the network had no fault`,
      calls: [call],
    })),
  ]);
}
