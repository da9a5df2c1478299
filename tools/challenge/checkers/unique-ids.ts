/**
 * Judges unique ids: no id may be returned twice, even by different nodes.
 *
 * @module
 */
import { brief, canonical, isOk, type NodeCall } from './call.ts';
import { faultOf, result, type WorkloadCheck } from './check-result.ts';

export function checkUniqueIds(calls: readonly NodeCall[]): WorkloadCheck {
  const given = new Map<string, NodeCall>();
  const twice: (readonly [NodeCall, NodeCall])[] = [];
  for (const call of calls.filter(isOk)) {
    const id = canonical(call.output);
    const first = given.get(id);
    if (first === undefined) given.set(id, call);
    else twice.push([first, call]);
  }
  return result([
    faultOf('given-twice', twice, pair => {
      const [first, second] = pair;
      const where =
        first.node === second.node ? `twice by ${first.node}` : `by ${first.node} and ${second.node}`;
      return { text: `id ${brief(first.output)} was given ${where}`, calls: pair };
    }),
  ]);
}
