/**
 * Judges transactions at the requested consistency level.
 *
 * @module
 */
import { isOk, type NodeCall, sentence } from '../call.ts';
import { faultOf, type RuleViolation, result, unavailable, type WorkloadCheck } from '../check-result.ts';
import { type Cycle, findCycles } from './cycles.ts';
import type { DependencyGraph } from './graph.ts';
import { withInitialState } from './initial-state.ts';
import { LEVELS, type Level, type LevelName } from './levels.ts';
import { evidenceOfAppends } from './list-append.ts';
import { neverRead } from './never-read.ts';
import { evidenceOfRegisters } from './rw-register.ts';
import { type Transaction, transactionsOf } from './transaction.ts';

export type TransactionKind = 'list-append' | 'rw-register';

/** Reports the worst faults first: those of every level, then cycles and reads by severity. */
export function checkTransactions(
  calls: readonly NodeCall[],
  kind: TransactionKind,
  levelName: LevelName,
): WorkloadCheck {
  const level: Level = LEVELS[levelName];
  const asked = transactionsOf(calls);
  const transactions = kind === 'rw-register' ? withInitialState(asked) : asked;
  const evidence =
    kind === 'list-append'
      ? evidenceOfAppends(transactions)
      : evidenceOfRegisters(transactions, level.order === 'clock');
  addOrder(evidence.graph, transactions, level.order);
  const { cycles, isPartial } = findCycles(evidence.graph, level.cycles);
  const cyclic = level.cycles.map(name =>
    cycleFault(
      cycles.filter(cycle => cycle.name === name),
      transactions,
      level,
      levelName,
    ),
  );
  return result(
    [
      ...evidence.always,
      ...(level.forbidsG1 ? evidence.g1 : []),
      ...(level.forbidsInternal ? [evidence.internal] : []),
      ...cyclic,
      ...(level.forbidsLostUpdate ? [evidence.lostUpdate] : []),
      neverRead(asked),
      unavailable(calls),
    ],
    [],
    isPartial ? 'the search for cycles of dependencies took too long' : null,
  );
}

const MEANING: Readonly<Record<Cycle['name'], string>> = {
  G0: 'writes of transactions are interleaved (dirty write)',
  G1c: "transactions read each other's writes in a cycle",
  'G-single': 'a transaction missed a write that it depends on (read skew)',
  'G-nonadjacent': 'several transactions in a cycle missed a write, but no two in a row',
  G2: "transactions missed each other's writes (write skew)",
};

function cycleFault(
  cycles: readonly Cycle[],
  transactions: readonly Transaction[],
  { order }: Level,
  levelName: LevelName,
): RuleViolation | null {
  const shortestFirst = [...cycles].sort(
    (a, b) => Number(a.needsOrder) - Number(b.needsOrder) || a.edges.length - b.edges.length,
  );
  const [worst] = shortestFirst;
  if (worst === undefined) return null;
  // Names as in Elle. The suffix means that the data alone would allow the result.
  const suffix = worst.needsOrder ? (order === 'clock' ? '-realtime' : '-process') : '';
  return faultOf(`${worst.name}${suffix}`, shortestFirst, ({ name, edges }) => {
    const members = edges.map(({ from }) => from);
    const nameOf = (id: number): string => `T${members.indexOf(id) + 1}`;
    const lines = edges.map(
      ({ from, to, why }) =>
        `  ${nameOf(from)} before ${nameOf(to)}: ${why.replaceAll('{from}', nameOf(from)).replaceAll('{to}', nameOf(to))}`,
    );
    const reported = members.flatMap(id => {
      const call = transactions[id]?.call;
      return call === undefined ? [] : [`  ${nameOf(id)} = ${sentence(call)}`];
    });
    const reason = `${MEANING[name]}; ${levelName} does not allow this, because no order of the transactions explains it`;
    return { text: [reason, ...reported, ...lines].join('\n'), calls: [] };
  });
}

/** Adds order that does not come from the data: the order of time (one transaction ended before the other began) or the order of each client. */
function addOrder(graph: DependencyGraph, transactions: readonly Transaction[], order: Level['order']): void {
  if (order === 'clock') addClockOrder(graph, transactions);
  if (order === 'client') addClientOrder(graph, transactions);
}

/**
 * Adds an edge from each transaction that ended before another began. Edges that follow from others are left out. A transaction with an
 * unknown outcome may take effect at any later time, so nothing depends on its end.
 */
function addClockOrder(graph: DependencyGraph, transactions: readonly Transaction[]): void {
  const began = [...transactions].sort((a, b) => a.call.callNs - b.call.callNs);
  const ended = transactions
    .filter(({ call }) => isOk(call))
    .sort((a, b) => a.call.returnNs - b.call.returnNs);
  let latest: Transaction[] = [];
  let next = 0;
  for (const { id, call } of began) {
    for (let one = ended[next]; one !== undefined && one.call.returnNs < call.callNs; one = ended[++next]) {
      const { callNs } = one.call;
      latest = latest.filter(other => other.call.returnNs >= callNs);
      latest.push(one);
    }
    for (const { id: from } of latest) {
      graph.add({ from, to: id, relation: 'order', why: '{from} had ended before {to} began' });
    }
  }
}

function addClientOrder(graph: DependencyGraph, transactions: readonly Transaction[]): void {
  const last = new Map<number, number>();
  for (const { id, call } of [...transactions].sort((a, b) => a.call.callNs - b.call.callNs)) {
    const from = last.get(call.client);
    if (from !== undefined) {
      graph.add({ from, to: id, relation: 'order', why: 'the same client sent {from} before {to}' });
    }
    last.set(call.client, id);
  }
}
