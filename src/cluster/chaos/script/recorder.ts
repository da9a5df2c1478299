/**
 * Records the commands that run, with their times, as a script.
 *
 * @module
 */

import { activeFaultsOf, linesOf } from '../../../contract/faults/active-faults.ts';
import type { CommandResult, EndedCall } from '../../control/handle.ts';
import { type Action, isCommandName, rowOf, withoutTry } from '../language/command-table.ts';
import type { ExecutionContext, Recording } from '../language/execution/execution-context.ts';
import { quoteBytes, quoteText } from '../language/quote.ts';
import { parseQuietly } from '../local-files.ts';
import { type RanCommand, type TimedLine, timedLines } from './recorded-lines.ts';

/** Maximum number of recorded lines. Later commands are dropped, and the script ends with a note about it. */
const MAX_LINES = 10_000;

/** Formats a recording for clients that receive replies as plain text only. */
export const recordingText = ({ path, script, lines }: Recording): string =>
  `recorded ${lines} lines for ${JSON.stringify(path)}\n${script}`;

interface Take {
  readonly path: string;
  readonly startedAt: number;
  readonly header: readonly string[];
  /** In the order in which they began. */
  readonly commands: (RanCommand | TimedLine)[];
  /** The last term whose leader the script sets. */
  term: number | null;
  isCut: boolean;
}

export class Recorder {
  readonly #context: () => ExecutionContext;
  #take: Take | null = null;

  constructor(context: () => ExecutionContext) {
    this.#context = context;
  }

  get path(): string | null {
    return this.#take?.path ?? null;
  }

  /** @param context has the seed and the variables with which the script begins */
  start(path: string, context: ExecutionContext): void {
    const { leader, term } = context.control.status();
    this.#take = {
      path,
      startedAt: context.now(),
      header: headerOf(context),
      commands: [],
      term: leader === null ? null : term,
      isCut: false,
    };
  }

  /** Call this before a command runs. Returns the function that takes its result, or null if the command is not recorded. */
  begin(action: Action): ((result: CommandResult, call: EndedCall | null) => void) | null {
    const take = this.#take;
    if (take === null || !isRecorded(action)) return null;
    const { control, now } = this.#context();
    const atMs = now() - take.startedAt;
    const { leader, term } = control.status();
    // In another run, another node may have won the election.
    if (leader !== null && term !== take.term) {
      take.term = term;
      add(take, atMs, 'try wait until leader', `try transfer ${leader}`);
    }
    const command: RanCommand = { action, atMs, end: null };
    add(take, atMs, command);
    return (result, call) => {
      if (withoutTry(action).kind === 'transfer' && result.kind === 'done') take.term = control.status().term;
      // A reply may have megabytes.
      const kept =
        call === null ? result : ({ kind: result.kind, text: '', code: '' } satisfies CommandResult);
      const isUnknown = call?.outcome === null;
      command.end = {
        atMs: now() - take.startedAt,
        begun: take.commands.length,
        result: kept,
        node: call?.node ?? null,
        isUnknown,
      };
    };
  }

  /** Records that an owner has closed its clients. In the script, all clients have one owner. */
  clientsEnded(names: readonly string[]): void {
    const take = this.#take;
    if (take === null) return;
    const atMs = this.#context().now() - take.startedAt;
    add(take, atMs, ...names.map(name => `try clients named ${quoteText(name)} break`));
  }

  /** Stops the recording and returns it, or null if no recording was running. */
  stop(): Recording | null {
    const take = this.#take;
    if (take === null) return null;
    this.#take = null;
    const all = [...take.header, ...timedLines(take.commands, this.#context().chosen)];
    const isCut = take.isCut || all.length > MAX_LINES;
    const lines = [...all.slice(0, MAX_LINES), ...(isCut ? [`# cut after ${MAX_LINES} lines`] : [])];
    return { path: take.path, script: `${lines.join('\n')}\n`, lines: lines.length };
  }
}

function add(take: Take, atMs: number, ...commands: readonly (RanCommand | string)[]): void {
  take.isCut ||= take.header.length + take.commands.length + commands.length > MAX_LINES;
  if (!take.isCut)
    take.commands.push(...commands.map(one => (typeof one === 'string' ? { atMs, text: one } : one)));
}

/** Returns the lines that give a new cluster the leader, the faults and the named nodes of this one. */
function headerOf(context: ExecutionContext): readonly string[] {
  const status = context.control.status();
  const nodes = status.nodes.length;
  const faults = [...activeFaultsOf(status).values()].filter(({ name }) => isCommandName(name));
  const namings = [...context.names].map(name => `let ${name} = ${quoteBytes(context.bytesOf({ name }))}`);
  return [
    `nodes ${nodes}`,
    `seed ${context.seed}`,
    ...(status.leader === null ? [] : [`try transfer ${status.leader}`]),
    ...namings.filter(line => /\d$/.test(line) && parseQuietly(line, { nodes }) !== null),
    ...linesOf(faults, nodes),
  ];
}

/** Commands that only read or wait are not recorded. Waiting is implied, because every line has its time. */
const isRecorded = (action: Action): boolean => {
  if (action.kind === 'try') return isRecorded(action.action);
  // The recording has the faults of `random` instead of that command.
  if (action.kind === 'random-stop') return false;
  const { logs, isRecorded: always } = rowOf(action);
  return always ?? logs[action.kind] !== null;
};
