/**
 * Runs `raftkv` as a process that can stall at a step, and can then be killed or continued.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import type { Duplex } from 'node:stream';
import { Command } from 'commander';
import { runProgram } from '../../../src/cli/program.ts';
import { loadCommands } from '../../../src/cli/registry.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { RAFTKV } from '../../helpers/serve.ts';

const STALLER = new URL('./stall-at-step.ts', import.meta.url).href;
/** With `RAFTKV_TEST_BUILD`, the path of another `main.js`, the test judges that build. */
const MAIN = process.env.RAFTKV_TEST_BUILD ?? RAFTKV;
/** Exit code of a command that has aborted or hung. */
const CRASHED = -1;

export interface Ended {
  /** Null if the test has killed the command. */
  readonly code: number | null;
  readonly said: string;
}

export interface Started {
  readonly pid: number;
  /** Resolves with false if the command ends before the step. */
  readonly stalled: Promise<boolean>;
  readonly ended: Promise<Ended>;
  resume(): Promise<Ended>;
  kill(): Promise<Ended>;
}

/** The commands of one seed, which run in one folder. */
export class Terminal {
  readonly folder: string;
  /** What has happened, for the message of a failure. */
  readonly log: string[] = [];
  readonly #started: Started[] = [];

  constructor(folder: string) {
    this.folder = folder;
  }

  /** Runs a command to its end. Most of the cost of a small copy is the start of a process, so the command runs in this one. */
  async run(args: readonly string[]): Promise<Ended> {
    // The thread of a restore starts faster from the bundled program.
    if (MAIN !== RAFTKV || args[0] === 'restore') return this.start(args, null).ended;
    const program = new Command('raftkv');
    for (const command of await loadCommands(args[0])) program.addCommand(command);
    const home = process.cwd();
    let said = '';
    const write = (text: string): boolean => {
      said += text;
      return true;
    };
    const streams = [process.stdout, process.stderr];
    for (const stream of streams) Reflect.set(stream, 'write', write);
    process.chdir(this.folder);
    const code = await runProgram(program, ['node', 'raftkv', ...args]).finally(() => {
      process.chdir(home);
      for (const stream of streams) Reflect.deleteProperty(stream, 'write');
    });
    this.log.push(`raftkv ${args.join(' ')} exits with ${code}: ${said.trim()}`);
    return { code, said };
  }

  /** @param step null: the command does not stall */
  start(args: readonly string[], step: number | null): Started {
    const staller = step === null ? {} : { STALL_AT: String(step), NODE_OPTIONS: `--import ${STALLER}` };
    const child = spawn(process.execPath, [MAIN, ...args], {
      cwd: this.folder,
      env: staller,
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
      timeout: 5 * HANG_MS,
      killSignal: 'SIGKILL',
    });
    let said = '';
    let isKilled = false;
    for (const stream of [child.stdout, child.stderr]) {
      stream?.setEncoding('utf8').on('data', (text: string) => {
        said += text;
      });
    }
    const control = (child.stdio[3] as Duplex).on('error', () => undefined);
    const ended = new Promise<Ended>(resolve => {
      child.once('close', status => {
        const code = isKilled ? status : (status ?? CRASHED);
        this.log.push(`raftkv ${args.join(' ')} (stall at ${step}) exits with ${code}: ${said.trim()}`);
        resolve({ code, said });
      });
    });
    const started: Started = {
      pid: child.pid ?? 0,
      stalled: new Promise(resolve => {
        control.once('data', () => resolve(true));
        void ended.then(() => resolve(false));
      }),
      ended,
      resume: () => {
        control.write('!');
        return ended;
      },
      kill: () => {
        isKilled = true;
        child.kill('SIGKILL');
        return ended;
      },
    };
    this.#started.push(started);
    return started;
  }

  async close(): Promise<void> {
    await Promise.all(this.#started.map(started => started.kill()));
  }
}
