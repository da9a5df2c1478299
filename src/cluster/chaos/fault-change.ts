/**
 * Tells which faults a line of the command language changes.
 *
 * @module
 */
import type { FaultChange } from '../../contract/faults/controls.ts';
import { rowOf, withoutTry } from './language/command-table.ts';
import type { NodeSet } from './language/selector.ts';
import { parseQuietly } from './local-files.ts';

function numbersIn(set: NodeSet): readonly number[] | null {
  if (set.kind !== 'picks') return null;
  const numbers = set.picks.flatMap(pick => (pick.kind === 'node' ? [pick.node] : []));
  return numbers.length === set.picks.length ? numbers : null;
}

export function faultChangeOf(line: string): FaultChange {
  const parsed = parseQuietly(line, { anyMessage: true });
  if (parsed === null) return { of: 'nothing' };
  const action = withoutTry(parsed);
  switch (action.kind) {
    case 'kill':
    case 'revive':
      return { of: 'nodes', fault: 'kill', isSet: action.kind === 'kill', nodes: numbersIn(action.nodes) };
    case 'pause':
    case 'resume':
      return { of: 'nodes', fault: 'pause', isSet: action.kind === 'pause', nodes: numbersIn(action.nodes) };
    case 'disk':
    case 'clock': {
      const nodes = numbersIn(action.nodes);
      if (nodes === null) return { of: 'nothing' };
      const isSet =
        action.kind === 'disk' ? action.fault.kind !== 'ok' : action.offsetMs !== 0 || action.rate !== 1;
      const isFatal = action.kind === 'disk' && action.fault.kind === 'eio';
      return { of: 'device', fault: action.kind, nodes, isSet, isFatal };
    }
    default: {
      const { change } = rowOf(action);
      return { of: change === 'links' || change === 'speed' ? change : 'nothing' };
    }
  }
}
