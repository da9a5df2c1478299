/**
 * Runs a test of the harness against the cluster on the screen.
 *
 * @module
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clientAccess } from '../../src/base/config/client-access.ts';
import { count, grouped } from '../../src/base/display/format.ts';
import { messageOf } from '../../src/base/text/errors.ts';
import { controlsOf } from '../../src/cluster/chaos/harness-controls.ts';
import type { ClusterHandle, CommandResult } from '../../src/cluster/control/handle.ts';
import { runExperiment } from '../../src/harness/experiments.ts';
import { namedProofs } from '../../src/harness/guarantees/verdict-text.ts';
import { resultScreen, type ScreenSize } from '../../src/harness/screen/result-screen.ts';
import { verdictLine } from '../../src/harness/summary.ts';
import * as kinds from '../../src/harness/test-kinds.ts';
import { type TestResult, TestRun } from '../../src/harness/test-run.ts';
import type { TestRequest } from '../prompt/test-command.ts';

export interface TestSurroundings {
  readonly handle: ClusterHandle;
  readonly signal: AbortSignal;
  readonly onProgress: (text: string, takesMs: number) => void;
  readonly room?: (() => ScreenSize) | undefined;
}

const WITHOUT_SCREEN: ScreenSize = { columns: 100, rows: 100 };

const refused = (text: string): CommandResult => ({ kind: 'failed', text, code: 'test' });

/** The first line of the reply is the verdict, and the others are the result screen. Never rejects. */
export async function runTest(request: TestRequest, around: TestSurroundings): Promise<CommandResult> {
  let folder: string | null = null;
  try {
    folder = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
    return await runWithHistory(request, around, join(folder, 'history.jsonl'));
  } catch (error) {
    return refused(messageOf(error));
  } finally {
    if (folder !== null) rmSync(folder, { recursive: true, force: true });
  }
}

function headline(result: TestResult): string {
  const { length } = result.startingFaults ?? [];
  const under = length === 0 ? '' : `; ${count(length, 'starting fault')}`;
  const added = result.userFaults?.length ?? 0;
  const meanwhile = added === 0 ? '' : `; ${count(added, 'fault')} set meanwhile`;
  return `${verdictLine(result)}${under}${meanwhile}; ${grouped(result.measurements.ok)} calls acknowledged`;
}

async function runWithHistory(
  { command, experiment, options }: TestRequest,
  { handle, signal, onProgress, room }: TestSurroundings,
  historyPath: string,
): Promise<CommandResult> {
  const status = await handle.status();
  const nodes = status.nodes
    .filter(({ state }) => state !== 'removed')
    .map(({ host, port }) => ({ host, port }));
  if (status.program !== undefined)
    return refused('your own node is tested with raftkv concurrent-test --node PROGRAM');
  if (nodes.some(({ port }) => port === 0))
    return refused('a test needs the ports of the nodes: start without --no-gateway');
  if (status.speed === 0) return refused('time stands still, so no call could finish: P lets time go on');
  const kind = command === 'test' ? kinds.SEQUENTIAL : kinds.CONCURRENT;
  const {
    '--clients': clients = kind.clients,
    '--seed': seed = Math.floor(Math.random() * 2 ** 32),
    '--rate': rate,
  } = options;
  const durationMs = 1000 * (options['--seconds'] ?? kind.seconds);
  const label = `the ${count(nodes.length, 'node')} on the screen`;
  const controls = { ...controlsOf(handle), status: () => handle.status().catch(() => null) };
  writeFileSync(historyPath, '');
  onProgress('starting the clients', durationMs);
  const run = new TestRun(
    { label, nodes, controls, swap: 'ifeq', access: clientAccess(null, process.env) },
    {
      ...{ clients, seed, historyPath, signal },
      timeoutMs: options['--timeout'] ?? kinds.DEFAULT_TIMEOUT_MS,
      faultIntervalMs: options['--faults-every'] ?? kinds.DEFAULT_FAULT_INTERVAL_MS,
      distribution: 'uniform',
      valueBytes: kinds.DEFAULT_VALUE_BYTES,
      cleanUp: true,
      onProgress: ({ phase, counts: { ok, failed, unknown } }) =>
        onProgress(`${phase}: ${grouped(ok)} ok, ${failed} refused, ${unknown} unknown`, durationMs),
    },
  );
  const result = await runExperiment(experiment, run, {
    durationMs,
    readShare: kinds.DEFAULT_RATIO,
    workloads: kind.workloads,
    ...(rate === undefined ? {} : { rate }),
  }).catch(async error => {
    await run.close();
    throw error;
  });
  const title = `${command} ${experiment}`;
  const hasFindings =
    result.check.verdict !== 'linearizable' || result.lost.length + namedProofs(result.guarantees).length > 0;
  const isOnlyCancelled = signal.aborted && !hasFindings;
  const again = [`:${title}`, ...Object.entries({ ...options, '--seed': seed }).flat()].join(' ');
  const screen = resultScreen(
    { title, command: again, store: label, clients, seed, lacksDetails: true },
    result,
    [['By others', (result.userFaults ?? []).map(({ line }) => line).join('; '), 1]],
    room?.() ?? WITHOUT_SCREEN,
  );
  const text = [isOnlyCancelled ? 'cancelled, so there is no verdict' : headline(result), ...screen].join(
    '\n',
  );
  return result.ok
    ? { kind: 'done', text }
    : { kind: 'failed', text, code: isOnlyCancelled ? 'cancelled' : 'test' };
}
