/**
 * Runs lines of the command language against a cluster.
 *
 * All users of a cluster share one interpreter. Named clients and random faults belong to the owner of their line.
 * A script also has its own variables and workload.
 *
 * @module
 */

import { noteBug } from '../../base/text/bug-log.ts';
import { bugText } from '../../base/text/bug-text.ts';
import { codeOf } from '../../base/text/errors.ts';
import { TYPED_LINE_LENGTH, type WriteFate } from '../common/actions/write-fate.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import { HANG_UP, splitTicket } from '../control/awaited-lines.ts';
import type { ClusterControl } from '../control/cluster-control.ts';
import type { CommandResult, CommandSource, EndedCall, Sender } from '../control/handle.ts';
import { checkedRecording, endedDraft } from './export/finish-recording.ts';
import { recordingOf } from './export/recorded-script.ts';
import { type CommandRecord, OWN_SESSION, Recorder, recordingText } from './export/recorder.ts';
import { redisWordsOf } from './export/typed-text.ts';
import { runWithFaultNotes } from './fault-notes.ts';
import {
  type Action,
  needsRunningTime,
  opensCall,
  type PlainAction,
  rowOf,
  withoutTry,
} from './language/command-table.ts';
import { callOutcomeOf } from './language/commands/calls.ts';
import { kvArguments } from './language/commands/kv.ts';
import { ExpectationFailure } from './language/commands/session.ts';
import { membersOf } from './language/commands/shape-links.ts';
import { isScript, type OwnerId } from './language/execution/client-owners.ts';
import {
  type CommandAnswer,
  ExecutionContext,
  type InterpreterOptions,
  type SessionTools,
} from './language/execution/execution-context.ts';
import { NotLogged, VacantRole } from './language/execution/resolve-nodes.ts';
import { SenderEnd, SenderGone } from './language/execution/sender-end.ts';
import type { Caller, SessionClients } from './language/execution/session-clients.ts';
import { TimeStandsStill, unlessTimeStandsStill } from './language/execution/stopped-time.ts';
import { helpOf, helpText } from './language/help.ts';
import { damagesLinks, parse, wordsOf } from './language/parse.ts';
import { quoteText } from './language/quote.ts';
import { remarkOn, remarkOnNames } from './language/remark.ts';
import type { Recording, TryDraft } from './language/session-recording.ts';
import { CommandSyntaxError } from './language/syntax-error.ts';
import { LineReport, logKindOf } from './line-report.ts';
import {
  callOfReplyRequest,
  DRAFT_REQUEST,
  END_REQUEST,
  LIFT_REQUEST,
  processClockMs,
  RECORD_REQUEST,
  type ScriptStart,
  SESSION_REQUEST,
  splitOwner,
  startOfBeginRequest,
  UNLOGGED_REQUEST,
} from './owner-requests.ts';

export type { InterpreterOptions } from './language/execution/execution-context.ts';

export interface Interpreter {
  /** The lab adds the Redis commands of its console to the record of its session. */
  readonly recorder: Pick<Recorder, 'openSession' | 'session' | 'begin' | 'claim' | 'otherWrites'>;
  /** Runs one line. Never rejects: syntax errors and errors of the cluster are returned as results. */
  execute(line: string, sender?: Sender): Promise<CommandResult>;
  /** Returns what `execute` answers to a line of the library with a syntax error; null: the line has none. */
  mistakeIn(line: string): CommandResult | null;
  /** Stops everything that runs in the background, such as a workload. */
  close(): Promise<void>;
}

export const createInterpreter = (control: ClusterControl, options: InterpreterOptions = {}): Interpreter =>
  new LineInterpreter(control, options);

const DONE: CommandResult = { kind: 'done', text: '' };

const invalidOf = ({ message }: CommandSyntaxError): CommandResult => ({
  kind: 'invalid',
  text: `Invalid operation: ${message}`,
  reason: message,
});

/** @throws CommandSyntaxError */
function parseIn(context: ExecutionContext, line: string, isLiteral: boolean): Action | null {
  const { control, names, anyMessage } = context;
  const members = () => membersOf(context);
  return parse(line, { nodes: control.matrix().length, members, names, anyMessage, isLiteral });
}

/** Where a line comes from. */
interface Origin {
  /** An attached program names its own source. */
  readonly source: CommandSource;
  readonly owner: OwnerId;
}

function originOf(sender: Sender, isRemote: boolean): Origin {
  if (typeof sender === 'string')
    return { source: sender, owner: { kind: sender === 'gateway' ? 'single-commands' : 'local', name: '' } };
  return { source: sender.source, owner: { kind: isRemote ? 'remote' : 'local', name: sender.owner } };
}

function sessionOf({ source, owner }: Origin): string | null {
  if (owner.kind === 'local') return OWN_SESSION;
  return owner.kind !== 'remote' || (source === 'tui' && isScript(owner)) ? null : owner.name;
}

const recorderTools = (recorder: Recorder, tryDraft: TryDraft | undefined): SessionTools['recorder'] => ({
  get path() {
    return recorder.path;
  },
  start: (path, context) => recorder.start(path, context),
  async stop(context, caller) {
    const { path } = recorder;
    const draftOf = () => recorder.soFar()?.draft ?? null;
    const draft = await endedDraft(draftOf, context, caller).finally(() => recorder.stop());
    return path === null || draft === null ? null : checkedRecording(path, draft, context, tryDraft);
  },
  async export(path, context, caller) {
    const { session } = caller;
    const draft = await endedDraft(
      () => (session === null ? null : recorder.session(session)),
      context,
      caller,
    );
    return draft && checkedRecording(path, draft, context, tryDraft);
  },
  otherWrites: keys => recorder.otherWrites(keys),
});

/** A caller that collects what its line reports. */
interface LineCaller extends Caller {
  readonly origin: Origin;
  readonly context: ExecutionContext;
  readonly ends: SenderEnd[];
  readonly notes: string[];
  /** Null: the line is a part of another command. */
  report: LineReport | null;
  record: CommandRecord | null;
  call: EndedCall | null;
  fate: WriteFate | undefined;
}

class LineInterpreter implements Interpreter {
  readonly #context: ExecutionContext;
  readonly recorder: Recorder;
  /** By the clients of a script's owner. */
  readonly #scripts = new WeakMap<SessionClients, ExecutionContext>();
  /** The connections that wait for a line, by their ticket. */
  readonly #connections = new Map<string, SenderEnd>();

  constructor(control: ClusterControl, options: InterpreterOptions) {
    this.recorder = new Recorder(() => this.#context, options.config);
    this.#context = new ExecutionContext(control, options, {
      help: name => (name === null ? helpText() : helpOf(name)),
      recorder: recorderTools(this.recorder, options.tryDraft),
      runUnlogged: async (line, context) => {
        const action = parse(line, { nodes: control.matrix().length });
        return action === null
          ? { text: '' }
          : this.#run(action, { ...this.#callerOf(originOf('api', false), line), context });
      },
      log: line => {
        const action = parse(line, { anyMessage: true });
        if (action === null) return;
        this.recorder.begin(action)?.ended(DONE);
        new LineReport(control, action, 'api').end(DONE);
      },
      execute: async line => {
        const { kind, text } = await this.execute(line);
        return { ok: kind === 'done', text };
      },
    });
  }

  async execute(text: string, sender: Sender = 'api'): Promise<CommandResult> {
    const { ticket, line } = splitTicket(text);
    if (ticket === null) return this.#executeAs(sender, text, []);
    if (line === HANG_UP) {
      await this.#connections.get(ticket)?.stopTasks();
      return DONE;
    }
    const connection = new SenderEnd();
    this.#connections.set(ticket, connection);
    return this.#executeAs(sender, line, [connection]).finally(() => this.#connections.delete(ticket));
  }

  async #executeAs(sender: Sender, text: string, ends: readonly SenderEnd[]): Promise<CommandResult> {
    const remote = sender === 'gateway' ? splitOwner(text) : null;
    const line = remote?.line ?? text;
    const origin = originOf(remote?.sender ?? sender, remote !== null);
    if (line === END_REQUEST) {
      if (origin.owner.kind === 'remote') this.recorder.closeSession(origin.owner.name);
      // In a recorded script, all clients have one owner.
      for (const name of await this.#context.owners.end(origin.owner))
        this.recorder.begin(parse(`try clients named ${quoteText(name)} break`) as Action)?.ended(DONE);
      return DONE;
    }
    if (line.startsWith(LIFT_REQUEST)) {
      this.#context.leases.announceLift(line.slice(LIFT_REQUEST.length));
      return DONE;
    }
    try {
      if (line === DRAFT_REQUEST) {
        const running = this.recorder.soFar();
        if (running === null) return DONE;
        return {
          kind: 'done',
          text: '',
          data: recordingOf(running.path, running.draft, 'the check has not ended'),
        };
      }
      if (line.startsWith(RECORD_REQUEST)) {
        const action = parse(line.slice(RECORD_REQUEST.length));
        if (action !== null) this.#recordSent(action);
        return { kind: 'done', text: '', data: this.recorder.path !== null };
      }
      const caller = this.#callerOf(origin, line, remote?.sender.isClientOld);
      if (line === SESSION_REQUEST) {
        if (caller.session !== null) this.recorder.openSession(caller.session);
        caller.clients.tracksFates = true;
        return DONE;
      }
      caller.ends.push(...ends);
      if (line.startsWith(UNLOGGED_REQUEST) && origin.owner.kind === 'local' && origin.source === 'script') {
        const action = parseIn(caller.context, line.slice(UNLOGGED_REQUEST.length), false);
        return action === null ? DONE : await this.#withLease(action, caller);
      }
      const start = startOfBeginRequest(line);
      if (start !== null) return beginScript(start, caller);
      const call = callOfReplyRequest(line);
      return await (call === null ? this.#execute(line, caller) : replyOf(call, caller));
    } catch (error) {
      return error instanceof CommandSyntaxError ? invalidOf(error) : failureOf(error);
    }
  }

  mistakeIn(line: string): CommandResult | null {
    try {
      parseIn(this.#context, line, true);
      return null;
    } catch (error) {
      if (error instanceof CommandSyntaxError) return invalidOf(error);
      throw error;
    }
  }

  /** Records a line whose command `raftkv client` has sent to a node. */
  #recordSent(action: Action): void {
    const args = redisWordsOf(withoutTry(action));
    const record = this.recorder.begin(action, undefined, null);
    if (args !== null) this.recorder.claim(args);
    // A blocking pop may come before the push that has served it, so the script must not wait for its reply.
    if (args !== null && !opensCall(action)) {
      record?.called({
        args,
        node: null,
        isPlain: true,
        mayBeStale: false,
        outcome: { ok: true, reply: null },
      });
    }
    record?.ended(DONE);
  }

  close(): Promise<void> {
    return this.#context.close();
  }

  /** @throws ControlError `refused` if there are too many owners */
  #callerOf(origin: Origin, line: string, isClientOld = false): LineCaller {
    const isClient = origin.source === 'script' || origin.source === 'tui';
    const clients = this.#context.owners.clientsOf(origin.owner, isClient);
    const caller: LineCaller = {
      origin,
      isClientOld,
      session: sessionOf(origin),
      role: isClient ? 'client' : 'operator',
      clients,
      isLocal: origin.owner.kind === 'local',
      isScript: isScript(origin.owner),
      context: isScript(origin.owner) ? this.#contextOfScript(clients) : this.#context,
      ends: [clients.end],
      notes: [],
      typedLine:
        origin.source !== 'script' || clients.tracksFates ? line.slice(0, TYPED_LINE_LENGTH) : undefined,
      report: null,
      record: null,
      call: null,
      fate: undefined,
      note: text => caller.notes.push(text),
      onSend: call => {
        // A session at another host does not have this line.
        const args = kvArguments(call.action);
        this.#context.control.clients.countWrite?.(args);
        if (caller.record !== null) this.recorder.claim(args);
        return caller.report?.send(call) ?? null;
      },
      onCall: (call, fate) => {
        caller.record?.called(call, fate);
        caller.call = call;
        caller.fate = fate;
      },
    };
    return caller;
  }

  #contextOfScript(clients: SessionClients): ExecutionContext {
    const known = this.#scripts.get(clients);
    if (known !== undefined) return known;
    const context = this.#context.child();
    context.electionsBefore = context.control.status().elections ?? 0;
    this.#scripts.set(clients, context);
    clients.end.tasks.add(() => context.closeWorkload());
    return context;
  }

  /** @throws CommandSyntaxError */
  async #execute(line: string, caller: LineCaller): Promise<CommandResult> {
    const { control, names } = caller.context;
    const { source, owner } = caller.origin;
    if (control.noLinks !== undefined && damagesLinks(line))
      return { kind: 'failed', text: control.noLinks, code: 'unsupported' };
    // Programs pass their users' data through the library and CHAOS.
    const isLiteral = caller.role === 'operator' && owner.name === '';
    const action = parseIn(caller.context, line, isLiteral);
    if (action === null) return DONE;
    const isData = isLiteral && rowOf(withoutTry(action)).group === 'KV';
    const onNames = isData || !line.includes('$') ? null : remarkOnNames(wordsOf(line), action, names);
    if (onNames !== null) caller.note(onNames);
    const isOwnUi = source === 'tui' && owner.kind === 'local';
    const meant = isOwnUi && !caller.isScript ? withAllClocks(action) : action;
    if (withoutTry(action).kind === 'record') caller.clients.tracksFates = true;
    if (source === 'tui' && caller.session !== null) this.recorder.openSession(caller.session);
    caller.record = this.recorder.begin(
      meant,
      meant !== action || (isData && line.includes('$')) ? undefined : line,
      // A script of an attached terminal UI has an owner of its own.
      caller.session ?? (source === 'tui' ? undefined : null),
    );
    const isOverGateway = owner.kind !== 'local';
    const report = new LineReport(control, action, isOverGateway ? 'gateway' : source, caller.context);
    caller.report = report;
    report.start(caller.role);
    const result = withRemarks(await this.#withLease(meant, caller), remarkOn(line), caller.notes);
    if (rowOf(withoutTry(action)).group === 'nodes') this.#context.leases.forgetRepaired();
    caller.record?.ended(result);
    report.end(result);
    if (action.kind === 'record-stop' && result.kind === 'done' && isOverGateway)
      return { ...result, text: recordingText(result.data as Recording) };
    const { call, fate } = caller;
    if (call === null || result.kind === 'invalid' || opensCall(action)) return result;
    return { ...result, ...(isOwnUi && { call }), ...(fate !== undefined && { fate }) };
  }

  /**
   * A command from `raftkv chaos` or `CHAOS` keeps the named clients of earlier such commands open. A command that only shows the cluster,
   * such as `status`, does not, or a monitor would keep them open forever.
   */
  #withLease(action: Action, caller: LineCaller): Promise<CommandResult> {
    const { owner } = caller.origin;
    const plain = withoutTry(action);
    const work = this.#attempt(action, caller);
    if (owner.kind !== 'single-commands' || (logKindOf(plain) === null && plain.kind !== 'wait')) return work;
    return this.#context.owners.holdDuring(owner, rowOf(plain).takesMs?.(plain) ?? 0, work);
  }

  #attempt(action: Action, caller: LineCaller): Promise<CommandResult> {
    return this.#run(action, caller).then(
      ({ text, data, hasFailed }) => ({
        kind: 'done',
        text,
        ...(data !== undefined && { data }),
        ...(hasFailed && { hasFailed }),
      }),
      error => {
        const failure = failureOf(error);
        caller.report?.failUnsent(failure.text);
        return failure;
      },
    );
  }

  async #run(action: Action, caller: LineCaller): Promise<CommandAnswer> {
    if (action.kind === 'try') {
      const result = await this.#attempt(action.action, caller);
      return result.kind === 'done' ? result : { text: `tried: ${result.text}`, hasFailed: true };
    }
    const { source, owner } = caller.origin;
    // In the terminal UI, the user can let time go on.
    const isAlone = source === 'script' && owner.name !== '';
    const mayHang = isAlone && needsRunningTime(action) && this.#context.control.status().speed === 0;
    const work = runAfterElection(action, caller);
    return mayHang
      ? unlessTimeStandsStill(work, remedyForStoppedTime(action), this.#context, caller.clients)
      : work;
  }
}

function beginScript({ sentAtMs, tracksFates }: ScriptStart, caller: LineCaller): CommandResult {
  const { clients, context, origin } = caller;
  const underWayMs = origin.owner.kind === 'local' ? processClockMs() - sentAtMs : 0;
  clients.tracksFates ||= tracksFates;
  if (caller.isScript) context.startedAtMs = context.now() - underWayMs;
  return DONE;
}

/** The nodes of an external program start without a leader. A line of a script that needs one runs again after their first election. */
async function runAfterElection(action: PlainAction, caller: LineCaller): Promise<CommandAnswer> {
  const { context } = caller;
  try {
    return await runWithFaultNotes(action, context, caller);
  } catch (error) {
    const needsLeader = caller.isScript && error instanceof VacantRole && error.code === 'no-leader';
    const election = needsLeader ? context.control.awaitFirstElection?.() : null;
    if (election == null) throw error;
    await election;
    return runWithFaultNotes(action, context, caller);
  }
}

async function replyOf(call: number, { clients }: Caller): Promise<CommandResult> {
  const result = await clients.fetch(call);
  if (result === null) throw new ControlError('bad-value', `there is no open call ${call}`);
  return { kind: 'done', text: '', data: callOutcomeOf(result) };
}

function withRemarks(result: CommandResult, remark: string | null, notes: readonly string[]): CommandResult {
  if (result.kind !== 'done') return result;
  const text = [result.text, ...(remark === null ? [] : [remark]), ...notes].join('; ');
  return { ...result, text, ...(notes.length > 0 && { note: notes.join('; ') }) };
}

function remedyForStoppedTime(action: PlainAction): string {
  const takesStart = rowOf(action).group === 'KV' || ['transfer', 'add', 'remove'].includes(action.kind);
  return `Write \`resume all\` before it${takesStart ? ', or begin it with `as NAME start`' : ''}`;
}

/** @throws any error that the cluster does not report */
function failureOf(error: unknown): CommandResult {
  const bug = noteBug(error, 'unexpected');
  const code = codeOf(error);
  if (bug !== null && code !== 'node-gone') return { kind: 'failed', text: bugText(bug), code: 'bug' };
  if (code === null) throw error;
  const isUndecided =
    error instanceof TimeStandsStill ||
    error instanceof SenderGone ||
    error instanceof NotLogged ||
    (error instanceof ExpectationFailure && error.isUndecided);
  const proof = error instanceof ExpectationFailure ? error.proof : undefined;
  return {
    kind: 'failed',
    text: (error as Error).message,
    code,
    ...(isUndecided && { isUndecided }),
    ...(proof !== undefined && { proof }),
  };
}

/** A person who slows time in the terminal UI wants to watch, so no key may expire meanwhile. */
function withAllClocks(action: Action): Action {
  const slowsDown = action.kind === 'speed' && action.speed < 1;
  return slowsDown ? { clocks: 'all-clocks', ...action } : action;
}
