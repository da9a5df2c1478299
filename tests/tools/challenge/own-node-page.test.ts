/** Tests the program that `docs/learn/own-node.md` builds step by step. It behaves as the page describes, including its mistakes. */
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeWorkloadName } from '../../../src/harness/workloads/node-workload-names.ts';
import { CHALLENGES } from '../../../tools/challenge/challenge/challenges.ts';
import { startOwnNodes } from '../../../tools/challenge/start-own-nodes.ts';
import { runWorkload } from '../../../tools/challenge/workloads/run-workload.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { untilEnoughCalls } from './enough-calls.ts';

const test = suite('the page about own nodes');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-page-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const PROGRAM = join(folder, 'node.py');
const page = readFileSync(resolve(import.meta.dirname, '../../../docs/learn/own-node.md'), 'utf8');
const steps = [...page.matchAll(/```python\n(.*?)```/gs)].map(([, code = '']) => code);
writeFileSync(PROGRAM, steps.join(''));
chmodSync(PROGRAM, 0o755);

const run = spawnSync('python3', ['--version']).status === 0 ? test : test.skip;

/** @returns the names of the violated properties */
async function judged(workload: NodeWorkloadName, isCut: boolean): Promise<readonly string[]> {
  const { cluster, clients } = await startOwnNodes({
    program: PROGRAM,
    nodes: 3,
    seed: 4,
    startTimeoutMs: HANG_MS,
  });
  try {
    if (isCut) await cluster.execute('isolate 0');
    const { faults } = await runWorkload(clients, {
      workload,
      ...untilEnoughCalls(),
      seed: 4,
      rate: 200,
      // Lost messages never arrive. The others may take long on a busy machine.
      convergeMs: isCut ? 1_000 : 10_000,
      heal: async () => void (await cluster.heal()),
    });
    return faults.map(({ name }) => name);
  } finally {
    await cluster.stop();
  }
}

run('it echoes, and broadcasts while nothing is lost', async () => {
  assert.equal(await judged('echo', false), []);
  assert.equal(await judged('broadcast', false), []);
});

run('its ids are given twice, and messages that were lost stay lost', async () => {
  assert.equal(await judged('unique-ids', false), ['given-twice']);
  assert.equal(await judged('broadcast', true), ['not-converged']);
});

/** Files that a reader writes or copies first, as the page says. */
const OF_READER = /^(?:\.\/)?(?:node|my-raft)\.py$/;

test('every command works when it is pasted: the programs that it names exist', () => {
  const commands = [...page.matchAll(/npx raftkv(?:-tui)? [^`#|\n]+/g)].map(([command]) => command);
  const programs = commands.flatMap(command => /--(?:node|bin) (\S+)/.exec(command)?.[1] ?? []);
  const missing = programs.filter(
    program => !OF_READER.test(program) && !existsSync(resolve(import.meta.dirname, '../../..', program)),
  );
  assert.equal(missing, []);
});

test('the page names a solution for every challenge', () => {
  const rows = new Map(
    [...page.matchAll(/^\| (\d\w?) .*?\| `(\S+)` \|/gm)].map(([, id, file]) => [id, file]),
  );
  const isThere = (id: string): boolean =>
    existsSync(resolve(import.meta.dirname, '../../../examples', rows.get(id) ?? 'missing'));
  assert.equal(
    CHALLENGES.filter(({ id }) => !isThere(id)),
    [],
  );
});

test.run();
