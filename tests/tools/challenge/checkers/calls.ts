/** Creates hand-written histories. Each call follows the previous one unless times are given. */
import type { NodeCall } from '../../../../tools/challenge/checkers/call.ts';
import type { Json } from '../../../../tools/challenge/protocol/message.ts';

let clockNs = 0;

/** Creates an acknowledged call after all earlier ones. */
export function call(f: string, value: Json, output: Json = true, more: Partial<NodeCall> = {}): NodeCall {
  clockNs += 10;
  return {
    client: clockNs,
    node: 'n0',
    f,
    value,
    output,
    outcome: 'ok',
    errorCode: null,
    problem: null,
    isMalformed: false,
    callNs: clockNs,
    returnNs: clockNs + 5,
    isFinal: false,
    ...more,
  };
}

export const unknown = { outcome: 'unknown', output: null } as const;
export const failed = { outcome: 'failed', output: null } as const;
export const final = (node: string) => ({ node, isFinal: true }) as const;

/** Times that make calls overlap with each other. */
export const together = { callNs: 1, returnNs: 1_000_000_000 } as const;
