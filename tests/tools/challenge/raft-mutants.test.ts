/** Tests that the Raft program in `examples/nodes/` is correct, and that ten small mistakes in it are found and explained. */
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { RaftStatus } from '../../../src/contract/status/status.ts';
import type { NodeCall } from '../../../tools/challenge/checkers/call.ts';
import { faultText } from '../../../tools/challenge/checkers/check-result.ts';
import { checkLinKv } from '../../../tools/challenge/checkers/lin-kv.ts';
import type { Answer } from '../../../tools/challenge/protocol/client-port.ts';
import { type OwnNodes, startOwnNodes } from '../../../tools/challenge/start-own-nodes.ts';
import { runWorkload, type WorkloadResult } from '../../../tools/challenge/workloads/run-workload.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { casesOf } from '../../helpers/long-form.ts';
import { eventually, hasProgram } from '../../helpers/serve.ts';
import { COMMITS_OLD_TERMS, RAFT_MUTANTS, type RaftMutant } from './raft-mutants.ts';

const test = suite('a Raft with a mistake');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-mutants-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const RIGHT = readFileSync(resolve(import.meta.dirname, '../../../examples/nodes/raft.py'), 'utf8');
const MAX_TURNS = 20;

function programOf({ name, changes }: Pick<RaftMutant, 'name' | 'changes'>): string {
  let text = RIGHT;
  for (const [from, to] of changes) {
    assert.is(text.split(from).length, 2, `${name}: «${from}» must be there once`);
    text = text.replace(from, () => to);
  }
  const file = join(folder, `${name.replaceAll(' ', '-')}.py`);
  writeFileSync(file, text);
  chmodSync(file, 0o755);
  return file;
}

/** Number of simultaneous hunts. Each one spends most of its time waiting for nodes. */
const LANES = 4;
const lanes: Promise<unknown>[] = Array.from({ length: LANES }, () => Promise.resolve());
let started = 0;

const hasPython = hasProgram('python3');
const inPython = hasPython ? test : test.skip;

function inTurn<T>(task: () => Promise<T>): Promise<T> {
  // The tests that would wait for this result are skipped.
  if (!hasPython) return new Promise(() => undefined);
  const lane = started++ % LANES;
  const result = (lanes[lane] ?? Promise.resolve()).then(task);
  // The test of this task reports its failure. The next task in the lane runs anyway.
  lanes[lane] = result.catch(() => undefined);
  return result;
}

/** Repeats the faults until the expected error shows. Another kind of error may show first. */
async function provoke(
  { cluster, clients }: OwnNodes,
  { faults, caught, says }: RaftMutant,
  calls: readonly NodeCall[],
) {
  for (let turn = 0; turn < MAX_TURNS; turn += 1) {
    for (const line of faults) await cluster.execute(line);
    const found =
      caught === 'broken-rule'
        ? await clients.brokenRules()
        : checkLinKv(calls)
            .faults.filter(({ name }) => name === caught)
            .map(faultText);
    if (found.some(text => says.test(text))) return;
  }
}

/** @returns the result, and the text of all broken rules, of which the result shows only some */
async function judged(mutant: RaftMutant): Promise<WorkloadResult & { readonly rules: readonly string[] }> {
  const nodes = await startOwnNodes({
    program: programOf(mutant),
    nodes: 5,
    seed: 3,
    startTimeoutMs: HANG_MS,
  });
  try {
    const calls: NodeCall[] = [];
    const over = new AbortController();
    const provoking = provoke(nodes, mutant, calls).finally(() => over.abort());
    const result = await runWorkload(nodes.clients, {
      workload: 'lin-kv',
      durationMs: 180_000,
      seed: 3,
      rate: 500,
      timeoutMs: 300,
      convergeMs: 1_000,
      signal: over.signal,
      onCall: call => void calls.push(call),
      heal: async () => {
        await provoking;
        await nodes.cluster.heal();
      },
    });
    return { ...result, rules: await nodes.clients.brokenRules() };
  } finally {
    await nodes.cluster.stop();
  }
}

for (const mutant of casesOf(RAFT_MUTANTS, 3)) {
  const result = inTurn(() => judged(mutant));
  inPython(`it ${mutant.name}: ${mutant.caught}`, async () => {
    const { faults, rules } = await result;
    const told = [...faults.map(faultText), ...rules].join('\n');
    assert.ok(
      faults.some(({ name }) => name === mutant.caught),
      told,
    );
    assert.match(told, mutant.says);
  });
}

/** Changes the program so that a file next to the nodes' directories determines which node can become the leader. */
const LED_BY_FILE: RaftMutant['changes'] = [
  [
    'self.campaign()\n        self.apply()',
    'self.campaign() if open("../leader").read() == self.me else self.wait()\n        self.apply()',
  ],
];

/**
 * Runs figure 8 of the Raft paper.
 *
 * Node 0 has written x, which only node 1 has received. Node 4 has written y, which no other node has received. Node 0 leads again and
 * replicates x to a majority. Then node 4 becomes the leader if it can.
 *
 * @returns the final value of x
 */
async function figure8(program: string): Promise<Answer> {
  const data = mkdtempSync(join(folder, 'data-'));
  const letLead = (node: number): void => writeFileSync(join(data, 'leader'), `n${node}`);
  letLead(0);
  const { cluster, clients } = await startOwnNodes({
    program,
    nodes: 5,
    seed: 3,
    dataDirectory: data,
    startTimeoutMs: HANG_MS,
  });
  const execute = async (...lines: readonly string[]): Promise<void> => {
    for (const line of lines) {
      const { kind, text } = await cluster.execute(line);
      assert.is(kind, 'done', `${line}: ${text}`);
    }
  };
  const write = (node: number, key: string): Promise<Answer> =>
    clients.request(`c${node}`, `n${node}`, { type: 'write', key, value: 1 }, 30_000);
  const holds = (
    what: string,
    condition: (nodes: readonly (RaftStatus | null)[]) => boolean,
  ): Promise<true> =>
    eventually(what, async () =>
      condition((await cluster.status()).nodes.map(({ raft }) => raft)) ? true : undefined,
    );
  try {
    await execute('wait until node 0 is leader', 'partition 0,1 | 2,3,4');
    const wroteX = write(0, 'x');
    await holds(
      'x at node 1',
      nodes => nodes[1]?.lastIndex === nodes[0]?.lastIndex && nodes[1]?.commit !== nodes[1]?.lastIndex,
    );
    await execute('isolate 0', 'filter 4 * append');
    letLead(4);
    await execute('wait until node 4 is leader');
    void write(4, 'y');
    await holds('y at node 4', nodes => (nodes[4]?.lastIndex ?? 0) > (nodes[2]?.lastIndex ?? 0));
    letLead(0);
    await execute('partition 0,1,2,3 | 4');
    await wroteX;
    letLead(4);
    await execute('partition 0 | 1,2,3,4', 'filter 4 * append off');
    const term = (await cluster.status()).nodes[1]?.raft?.term ?? 0;
    await holds(
      'node 4 leads or has tried thrice',
      ([, one, , , four]) => (one?.leader === 4 && one.term > term) || (four?.term ?? 0) > term + 3,
    );
    // If node 4 cannot become the leader, another node must.
    letLead(1);
    await execute('heal');
    return await eventually('an answer about x', async () => {
      const told = await clients.request('c9', 'n4', { type: 'read', key: 'x' }, 1_000);
      return told.kind === 'reply' || (told.kind === 'error' && told.code !== 11) ? told : undefined;
    });
  } finally {
    await cluster.stop();
  }
}

const harmless = inTurn(() => figure8(programOf({ name: 'right', changes: LED_BY_FILE })));
inPython('it counts only entries of its own term, so figure 8 does no harm', async () => {
  const told = await harmless;
  assert.is(told.kind === 'reply' && told.body.value, 1);
});

const harmful = inTurn(() =>
  figure8(programOf({ name: 'counts old terms', changes: [...LED_BY_FILE, ...COMMITS_OLD_TERMS] })),
);
inPython('it commits an entry of an old term by counting: what was acknowledged is gone', async () => {
  const told = await harmful;
  assert.is(told.kind === 'error' && told.text, 'key does not exist');
});

test.run();
