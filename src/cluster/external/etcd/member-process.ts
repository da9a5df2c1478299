/**
 * One etcd member as a process that the supervisor can start, watch, pause and kill.
 *
 * @module
 */

import { rmSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { Child, type ChildExit, childExitText } from '../../../base/system/child.ts';
import type { Watchdog } from '../../../base/system/watchdog.ts';
import type { NodeExit } from '../../supervisor/node-worker.ts';
import type { SupervisedProcess } from '../../supervisor/supervisor.ts';
import { EtcdClusterError } from './etcd-cluster-error.ts';
import type { MemberPlan } from './member-plan.ts';

export interface MemberProcessOptions {
  readonly member: MemberPlan;
  /** If false, the data is not needed again, so the member need not shut down cleanly. */
  readonly isKept: boolean;
  readonly args: readonly string[];
  readonly environment: NodeJS.ProcessEnv;
  readonly watchdog: Watchdog;
  readonly onStarted: () => void;
  /** Called for each line that the process prints. */
  readonly onOutput: (line: string) => void;
  readonly onExit: () => void;
}

const POLL_MS = 20;
const READY_LIMIT_MS = 20_000;
/** Time for a clean shutdown, in which a leader transfers its leadership. After that, the process is killed. */
const STOP_LIMIT_MS = 2_000;
const MAX_LINE = 500;

export class MemberProcess implements SupervisedProcess {
  /** Resolves when the peer socket is open. Rejects with the reason if it cannot be opened. */
  readonly ready: Promise<void>;
  readonly ended: Promise<NodeExit>;
  readonly #options: MemberProcessOptions;
  readonly #child: Child;
  #endReason: 'stopped' | 'killed' | null = null;
  #hasEnded = false;
  #isPaused = false;
  #lastLine = '';

  constructor(options: MemberProcessOptions) {
    this.#options = options;
    const { member, args, environment, watchdog } = options;
    // A killed member leaves its sockets behind, and etcd 3.4.23 does not replace that of the clients.
    for (const name of [member.clientSocket, member.peerSocket])
      rmSync(join(member.sockets, name), { force: true });
    this.#child = new Child('etcd', args, {
      cwd: options.member.sockets,
      env: environment,
      watchdog,
      hasInput: false,
    });
    this.#child.stdout.resume();
    if (this.#child.pid !== undefined) options.onStarted();
    this.#readLines();
    this.ended = this.#watch();
    this.ready = this.#untilOpen();
    // The supervisor awaits this promise later. An exit before that must not cause an unhandled rejection.
    this.ready.catch(() => {});
  }

  async kill(): Promise<NodeExit> {
    this.#endReason ??= 'killed';
    this.#child.signal('SIGKILL');
    return this.ended;
  }

  async stop(): Promise<NodeExit> {
    this.#endReason ??= 'stopped';
    this.#child.signal(this.#isPaused || !this.#options.isKept ? 'SIGKILL' : 'SIGTERM');
    const timer = setTimeout(() => this.#child.signal('SIGKILL'), STOP_LIMIT_MS);
    const exit = await this.ended;
    clearTimeout(timer);
    return exit;
  }

  async pause(): Promise<void> {
    this.#child.signal('SIGSTOP');
    this.#isPaused = true;
  }

  resume(): void {
    this.#child.signal('SIGCONT');
    this.#isPaused = false;
  }

  async #watch(): Promise<NodeExit> {
    const exit = this.#describe(await this.#child.finished(STOP_LIMIT_MS));
    this.#hasEnded = true;
    this.#options.onExit();
    return exit;
  }

  #describe(exit: ChildExit): NodeExit {
    const exitCode = exit.code ?? -1;
    if (this.#endReason !== null) {
      return { reason: this.#endReason, exitCode, error: null, errorCode: null };
    }
    const said = this.#lastLine === '' ? '' : `: ${this.#lastLine}`;
    const cause =
      exit.error ?? new EtcdClusterError('member-ended', `etcd ended (${childExitText(exit)})${said}`);
    return { reason: 'crashed', exitCode, error: cause, errorCode: 'member-ended' };
  }

  #readLines(): void {
    let rest = '';
    this.#child.stderr.setEncoding('utf8').on('data', (text: string) => {
      const lines = (rest + text).split('\n');
      rest = (lines.pop() ?? '').slice(0, MAX_LINE);
      for (const line of lines) {
        if (line.trim() === '') continue;
        this.#lastLine = messageOf(line).slice(0, MAX_LINE);
        this.#options.onOutput(this.#lastLine);
      }
    });
  }

  /** Waits until the peer socket is open. All other services of a member need the other members. */
  async #untilOpen(): Promise<void> {
    const { sockets, peerSocket } = this.#options.member;
    const endMs = performance.now() + READY_LIMIT_MS;
    while (!this.#hasEnded) {
      if (await accepts(join(sockets, peerSocket))) return;
      if (performance.now() > endMs) {
        await this.kill();
        throw new EtcdClusterError('member-ended', `etcd opened no socket within ${READY_LIMIT_MS} ms`);
      }
      await new Promise(resolve => setTimeout(resolve, POLL_MS));
    }
    const { error } = await this.ended;
    throw error ?? new EtcdClusterError('member-ended', 'etcd was ended while it started');
  }
}

/** Returns the message and the error from one of etcd's JSON log lines. */
function messageOf(line: string): string {
  try {
    const { msg, error } = JSON.parse(line) as { readonly msg?: string; readonly error?: string };
    return [msg, error].filter(part => part !== undefined).join(': ');
  } catch {
    return line;
  }
}

function accepts(path: string): Promise<boolean> {
  return new Promise(resolve => {
    const socket = connect(path, () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}
