/**
 * Data about one own node that outlives a single process: its log lines, its reported consensus state, and its errors.
 *
 * @module
 */

import { createWriteStream, type WriteStream } from 'node:fs';
import { hideAllPasswords } from '../../../src/base/text/secrets.ts';
import { idOf } from '../protocol/message.ts';
import { type ProtocolError, ProtocolErrorLog } from '../protocol/protocol-errors.ts';
import { LogTerms } from '../state/log-terms.ts';
import type { NodeTrace } from '../state/node-trace.ts';
import { type ReportedState, readReportedState } from '../state/reported-state.ts';

const KEPT_LINES = 500;
const MAX_LINE = 1_000;

interface ProgramNodeOptions {
  readonly node: number;
  readonly trace: NodeTrace | null;
  /** Null if the lines are kept only in memory. */
  readonly logFile: LogFile | null;
  /** Called when the program violates the protocol. */
  readonly onProtocolError: (mistake: ProtocolError) => void;
}

export class ProgramNode {
  readonly #options: ProgramNodeOptions;
  readonly #lines: string[] = [];
  #protocolErrors: ProtocolErrorLog;
  /** Last state of the previous process. Fields that the new process does not report keep their value. */
  #earlier: ReportedState | null = null;
  /** Whether the program reports its state itself. Other lines are then not interpreted. */
  #reportsItself = false;
  /** Reported consensus state. Null if the current process has reported nothing. */
  state: ReportedState | null = null;

  constructor(options: ProgramNodeOptions) {
    this.#options = options;
    this.#protocolErrors = new ProtocolErrorLog(options.onProtocolError);
  }

  get protocolErrors(): ProtocolErrorLog {
    return this.#protocolErrors;
  }

  /** Whether any process of the node has logged a consensus state. */
  get hasLoggedState(): boolean {
    return (this.state ?? this.#earlier) !== null;
  }

  /** Resets the data of the previous process. */
  restart(): void {
    this.#protocolErrors = new ProtocolErrorLog(this.#options.onProtocolError);
    this.#earlier = this.state ?? this.#earlier;
    this.state = null;
  }

  /** Handles a line on standard error. @returns whether the line reported the consensus state */
  log(line: string): boolean {
    const { node, trace, logFile } = this.#options;
    logFile?.add(line);
    const reported = readReportedState(line, this.state ?? this.#earlier);
    if (reported !== null) {
      this.#reportsItself = true;
      trace?.told(node, this.state, reported);
      this.state = reported;
      return true;
    }
    const recognised = this.#reportsItself ? null : recogniseState(line, idOf(node), this.state);
    if (recognised !== null) {
      trace?.told(node, this.state, recognised);
      this.state = recognised;
    }
    trace?.logged(node, line);
    this.#lines.push(line.slice(0, MAX_LINE));
    // Removes half of the lines at a time, so that most additions cost nothing.
    if (this.#lines.length >= 2 * KEPT_LINES) this.#lines.splice(0, KEPT_LINES);
    return false;
  }

  async close(): Promise<void> {
    await this.#options.logFile?.close();
  }

  /** Returns the newest lines on standard error, oldest first. */
  lines(max = KEPT_LINES): readonly string[] {
    return this.#lines.slice(-max);
  }
}

const ETCD = /(?:^|[\s"'\]:])(\S+) became (follower|candidate|leader) at term \[?(\d{1,15})\]?/i;
const HASHICORP = /\braft: entering (follower|candidate|leader) state: (?:.*\bterm=(\d{1,15})\b)?/;

/**
 * Recognises role and term in the logs of well-known Raft libraries, if a line states them clearly. They are only displayed, not checked
 * against the rules.
 *
 * - etcd's raft 3.6 (`raft.go`): `8e9e05c52164694d became leader at term 3`
 * - hashicorp/raft 1.7 (`raft.go`): `raft: entering candidate state: node="Node at …" term=2`
 *
 * @returns null if the line contains no state, or the state of another node
 */
export function recogniseState(line: string, node: string, last: ReportedState | null): ReportedState | null {
  const [, who = '', etcdRole, etcdTerm] = ETCD.exec(line) ?? [];
  const isOfAnother = /^\[?n\d+\]?$/.test(who) && who.replace(/[[\]]/g, '') !== node;
  if (isOfAnother) return null;
  const [, hashicorpRole, hashicorpTerm] = HASHICORP.exec(line) ?? [];
  const role = (etcdRole ?? hashicorpRole)?.toLowerCase();
  if (role !== 'follower' && role !== 'candidate' && role !== 'leader') return null;
  const term = etcdTerm ?? hashicorpTerm;
  return {
    role,
    term: term === undefined ? (last?.term ?? 0) : Number(term),
    vote: null,
    leader: role === 'leader' ? node : null,
    terms: LogTerms.NONE,
    commit: 0,
    applied: 0,
  };
}

/** Maximum amount of data that waits for the disk. If the disk is slower than the program, further lines are lost instead of filling the memory. */
const MAX_WAITING_BYTES = 8 * 1024 * 1024;

/** File with the standard error output of a node, next to its data. */
export class LogFile {
  readonly #stream: WriteStream;

  constructor(path: string) {
    this.#stream = createWriteStream(path, { flags: 'a', mode: 0o600 });
    // Errors are ignored: the lines are also in memory, and the cluster can continue without the file.
    this.#stream.on('error', () => {});
  }

  add(line: string): void {
    if (this.#stream.writableLength < MAX_WAITING_BYTES) this.#stream.write(`${hideAllPasswords(line)}\n`);
  }

  close(): Promise<void> {
    return new Promise(resolve => {
      this.#stream.once('close', () => resolve());
      this.#stream.end();
      if (this.#stream.closed) resolve();
    });
  }
}
