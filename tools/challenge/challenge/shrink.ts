/**
 * Reduces a failure: repeats the run with fewer nodes, clients and faults and less time while the same rule is still broken. The smallest
 * run becomes a script.
 *
 * @module
 */

import { orElse } from '../../../src/base/text/bug-log.ts';
import { plainCount } from '../../../src/base/text/count.ts';
import { shellCommand } from '../../../src/base/text/shell.ts';
import { parseQuietly } from '../../../src/cluster/chaos/local-files.ts';
import type { FaultPeriod } from '../../../src/contract/faults/fault-period.ts';
import { DEFAULT_LEVEL } from '../checkers/transactions/levels.ts';
import { checkProgram } from './check-program.ts';
import type { NodeTest, NodeTestResult } from './node-test.ts';

export interface ShrinkOptions {
  readonly withinMs: number;
  readonly signal: AbortSignal;
  /** Called for each smaller run that also fails. */
  readonly onSmaller: (text: string) => void;
}

const SHORTEST_S = 2;
/** Maximum time for the nodes to reach the same data in each attempt. It is short, so that a slow program does not delay every attempt. */
const CONVERGE_S = 5;
const SILENT = { onNotice: () => undefined, onCall: () => undefined };

const namesOf = ({ result }: NodeTestResult): readonly string[] => result.faults.map(({ name }) => name);

/** Returns a test that repeats the run with the same faults. */
const again = ({ test, periods }: NodeTestResult): NodeTest => ({
  ...test,
  faults: [],
  plan: periods,
  clients: test.clients ?? 2 * test.nodes,
  trace: undefined,
  data: undefined,
  settle: 0,
  converge: CONVERGE_S,
});

/** Returns whether all nodes of the fault still exist with fewer nodes. */
const fits =
  (nodes: number) =>
  ({ line }: FaultPeriod): boolean =>
    parseQuietly(line, { nodes }) !== null;

/** Returns whether a partition can be simplified. The simplest partition cuts off one node, and two nodes are enough for it. */
const isIntricate = ({ kind, line }: FaultPeriod): boolean =>
  kind === 'partition' && parseQuietly(line)?.kind !== 'isolate';

const cutAt = (test: NodeTest, seconds: number): NodeTest => ({
  ...test,
  seconds,
  plan: (test.plan ?? [])
    .filter(({ fromMs }) => fromMs < 1_000 * seconds)
    .map(fault => ({ ...fault, toMs: Math.min(fault.toMs, 1_000 * seconds) })),
});

/** Returns smaller runs, starting with those that save most. */
function smallerThan(test: NodeTest): readonly NodeTest[] {
  const { nodes, clients = 1, seconds, plan = [] } = test;
  const min = test.workload === 'echo' ? 1 : Math.min(nodes, 2);
  const fewer = [min, Math.ceil(nodes / 2), nodes - 1].filter(count => count < nodes && count >= 1);
  return [
    ...(plan.length > 0 ? [{ ...test, plan: [] }] : []),
    ...(seconds > SHORTEST_S ? [cutAt(test, Math.max(SHORTEST_S, Math.ceil(seconds / 2)))] : []),
    ...(plan.length > 1
      ? [...plan.keys()].map(out => ({ ...test, plan: plan.filter((_, index) => index !== out) }))
      : []),
    ...(plan.some(isIntricate)
      ? [{ ...test, plan: plan.map(fault => (isIntricate(fault) ? { ...fault, line: 'isolate 0' } : fault)) }]
      : []),
    ...[...new Set(fewer)].map(count => ({
      ...test,
      nodes: count,
      clients: Math.max(1, Math.round((clients * count) / nodes)),
      plan: plan.filter(fits(count)),
    })),
    ...(clients > 1 ? [{ ...test, clients: Math.ceil(clients / 2) }] : []),
  ];
}

const sizeText = ({ nodes, clients = 1, seconds, plan = [] }: NodeTest): string =>
  `${plainCount(nodes, 'node')}, ${plainCount(clients, 'client')}, ${seconds} s, ${plainCount(plan.length, 'fault')}`;

/** Returns null if the failure did not occur again, even with the original parameters. */
export async function shrink(failed: NodeTestResult, options: ShrinkOptions): Promise<NodeTestResult | null> {
  const { withinMs, signal, onSmaller } = options;
  const endsAt = performance.now() + withinMs;
  const wanted = new Set(namesOf(failed));
  const failsSo = async (test: NodeTest): Promise<NodeTestResult | null> => {
    if (signal.aborted || performance.now() >= endsAt) return null;
    const outcome = await checkProgram(test, SILENT, signal).catch(orElse(null));
    return outcome !== null && namesOf(outcome).some(name => wanted.has(name)) ? outcome : null;
  };
  let smallest: NodeTestResult | null = null;
  let test = again(failed);
  for (let isSmaller = true; isSmaller;) {
    isSmaller = false;
    for (const smaller of smallerThan(test)) {
      const outcome = await failsSo(smaller);
      if (outcome === null) continue;
      onSmaller(sizeText(smaller));
      [smallest, test, isSmaller] = [outcome, smaller, true];
      break;
    }
  }
  return smallest ?? failsSo(test);
}

/** Returns the parameter that a script cannot express, or null if a script can express everything. */
export function unscriptable({ level = DEFAULT_LEVEL, availability, limits = [] }: NodeTest): string | null {
  if (level !== DEFAULT_LEVEL) return `transactions at ${level}`;
  if (availability !== undefined) return 'availability';
  return limits.length > 0 ? 'limits' : null;
}

/** @param name name of the script file */
export function scriptOf({ test, result }: NodeTestResult, name: string): string {
  const { program, nodes, seed, workload, clients = 1, rate, seconds, plan = [], latency } = test;
  const lines: string[] = [];
  let atMs = 0;
  const waitUntil = (ms: number): void => {
    if (ms - atMs >= 1) lines.push(`wait ${Math.round(ms - atMs)}ms`);
    atMs = Math.max(atMs, ms);
  };
  // Faults may overlap.
  const steps = plan.flatMap(({ kind, line, fromMs, toMs }) => [
    { ms: fromMs, line },
    { ms: toMs, line: kind === 'kill' ? 'revive all' : kind === 'pause' ? 'resume all' : 'heal' },
  ]);
  for (const { ms, line } of steps.toSorted((one, other) => one.ms - other.ms)) {
    waitUntil(ms);
    lines.push(line);
  }
  waitUntil(1_000 * seconds);
  return [
    `# ${shellCommand(['raftkv', 'run', name, '--node', program])}`,
    `# ${result.faults.map(fault => fault.name).join(', ')}`,
    `nodes ${nodes}`,
    `seed ${seed}`,
    ...(latency.meanMs === 0 ? [] : [`delay * * ${latency.meanMs}ms`]),
    `workload ${workload} clients ${clients}${rate === undefined ? '' : ` rate ${Math.max(1, Math.round(rate))}`}`,
    ...lines,
    'workload stop',
    '',
  ].join('\n');
}
