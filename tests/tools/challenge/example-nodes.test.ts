/** Tests that the programs in `examples/nodes/` are correct, even when they are killed and cut off. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeWorkloadName } from '../../../src/harness/workloads/node-workload-names.ts';
import { faultText } from '../../../tools/challenge/checkers/check-result.ts';
import { startOwnNodes } from '../../../tools/challenge/start-own-nodes.ts';
import { runWorkload } from '../../../tools/challenge/workloads/run-workload.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { casesOf } from '../../helpers/long-form.ts';
import { untilEnoughCalls } from './enough-calls.ts';

const test = suite('example nodes');
const EXAMPLES = resolve(import.meta.dirname, '../../../examples/nodes');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-examples-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const hasProgram = (name: string, argument: string): boolean => spawnSync(name, [argument]).status === 0;

async function keepsPromises(program: string, name: NodeWorkloadName): Promise<void> {
  const { cluster, clients } = await startOwnNodes({ program, nodes: 3, seed: 9, startTimeoutMs: HANG_MS });
  try {
    const faults = cluster.execute('random kill,partition,pause every 600ms for 2s');
    const {
      ok,
      faults: broken,
      undecided,
    } = await runWorkload(clients, {
      workload: name,
      ...untilEnoughCalls(faults),
      seed: 9,
      rate: 200,
      timeoutMs: 1_000,
      heal: async () => {
        assert.is((await faults).kind, 'done', (await faults).text);
        await cluster.execute('heal');
      },
    });
    assert.ok(ok, [...broken.map(faultText), undecided].join('\n'));
  } finally {
    await cluster.stop();
  }
}

interface Example {
  readonly file: string;
  /** The programs that must be installed. Otherwise the test is skipped. */
  readonly needs: readonly [string, string];
  readonly program: () => string;
  readonly workloads: readonly NodeWorkloadName[];
}

const SMALL: readonly NodeWorkloadName[] = ['unique-ids', 'broadcast'];
const examples: readonly Example[] = [
  {
    file: 'node.mjs',
    needs: ['node', '--version'],
    program: () => join(EXAMPLES, 'node.mjs'),
    workloads: SMALL,
  },
  {
    file: 'node.py',
    needs: ['python3', '--version'],
    program: () => join(EXAMPLES, 'node.py'),
    workloads: SMALL,
  },
  { file: 'node.go', needs: ['go', 'version'], program: built, workloads: SMALL },
  {
    file: 'raft.py',
    needs: ['python3', '--version'],
    program: () => join(EXAMPLES, 'raft.py'),
    workloads: ['lin-kv'],
  },
];

function built(): string {
  const program = join(folder, 'node');
  const { status, stderr } = spawnSync('go', ['build', '-o', program, join(EXAMPLES, 'node.go')], {
    encoding: 'utf8',
  });
  assert.is(status, 0, stderr);
  return program;
}

for (const { file, needs, program, workloads } of casesOf(examples, 2)) {
  const run = hasProgram(...needs) ? test : test.skip;
  for (const name of workloads) run(`${file}: ${name}`, () => keepsPromises(program(), name));
}

test.run();
