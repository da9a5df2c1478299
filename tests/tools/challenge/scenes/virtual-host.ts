/** Plays scenes with the Python Rafts of these tests in virtual time. A seed repeats a run exactly, and a busy machine changes nothing. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import type { SceneResult } from '../../../../tools/challenge/scenes/challenge-result.ts';
import type { HostOptions, MachineLoad, NodeHost } from '../../../../tools/challenge/scenes/node-host.ts';
import { playScenes } from '../../../../tools/challenge/scenes/play-scenes.ts';
import type { Scene } from '../../../../tools/challenge/scenes/scene.ts';

const DRIVER = resolve(import.meta.dirname, '../../../../tests/tools/challenge/scenes/virtual-nodes.py');

let executable: string | undefined;

/** A version manager's `python3` is a script that takes longer to start than a scene takes to play. */
function python(): string {
  executable ??= execFileSync('python3', ['-c', 'import sys; print(sys.executable)'], {
    encoding: 'utf8',
  }).trim();
  return executable;
}

interface Reply {
  readonly now: number;
  readonly printed: readonly (readonly [node: string, line: string])[];
  readonly exits: readonly (readonly [node: string, text: string])[];
}

function virtualHost(program: string, { seed, listener }: HostOptions): NodeHost {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-virtual-'));
  const child = spawn(python(), ['-S', DRIVER, program, String(seed)], {
    cwd: folder,
    env: { ...process.env, PYTHONHASHSEED: '0' },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const replies = createInterface(child.stdout)[Symbol.asyncIterator]();
  const orders: (readonly string[])[] = [];
  const order =
    (verb: string) =>
    (node: string, line = ''): void =>
      void orders.push([verb, node, line]);
  let nowMs = 0;
  return {
    ...{
      pollMs: 1_000,
      start: order('start'),
      write: order('write'),
      pause: order('pause'),
      resume: order('resume'),
    },
    nowMs: () => nowMs,
    async sleep(ms) {
      child.stdin.write(`${JSON.stringify({ orders: orders.splice(0), until: nowMs + ms })}\n`);
      const { now, printed, exits } = JSON.parse(String((await replies.next()).value)) as Reply;
      const passedMs = now - nowMs;
      nowMs = now;
      for (const [node, line] of printed) listener.onOutput(node, line);
      for (const [node, text] of exits) listener.onExit(node, text);
      return passedMs;
    },
    kill: node => Promise.resolve(order('kill')(node)),
    hasFiles: () => readdirSync(folder).some(node => readdirSync(join(folder, node)).length > 0),
    load: () => ({ longWaitMs: 0, stalledShare: 0 }),
    async close() {
      child.stdin.end();
      if (child.exitCode === null) await once(child, 'exit');
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

interface Circumstances {
  readonly load?: MachineLoad;
  readonly signal?: AbortSignal;
}

export const playVirtually = (
  program: string,
  scenes: readonly Scene[],
  seed = 1,
  { load = { longWaitMs: 0, stalledShare: 0 }, signal = new AbortController().signal }: Circumstances = {},
): Promise<readonly SceneResult[]> =>
  playScenes({
    ...{ scenes, seed, jobs: 2, startTimeoutMs: 1_000, signal },
    openHost: options => ({ ...virtualHost(program, options), load: () => load }),
  });
