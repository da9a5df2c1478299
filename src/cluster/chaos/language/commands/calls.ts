/**
 * Key commands that have a named client or a variable among their words, and calls that stay open.
 *
 * @module
 */

import { codeOf, messageOf } from '../../../../base/text/errors.ts';
import type { KvResult } from '../../../common/actions/action.ts';
import { unanswered, unsent } from '../../../common/actions/unanswered.ts';
import type { WriteFate } from '../../../common/actions/write-fate.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import { ArgumentReader } from '../argument-reader.ts';
import type { CommandAnswer, ExecutionContext } from '../execution/execution-context.ts';
import { type Picked, resolvePick } from '../execution/resolve-nodes.ts';
import type { BegunCall, Caller } from '../execution/session-clients.ts';
import type { KvAction } from '../kv-action.ts';
import { quoteBytes, words } from '../quote.ts';
import { type NodePick, printPick, readPick } from '../selector.ts';
import { tokenize } from '../tokenizer.ts';
import { lenientWord, printWord, readWord, type Word } from '../word.ts';
import { type AddAction, CLUSTER_COMMANDS, nextNode } from './cluster.ts';
import { type CommandRow, command, DATA, OTHER, takesLong } from './command-row.ts';
import { kvArguments, outcomeText, parseKvCommand, runAwaited } from './kv.ts';

export interface CallAction {
  readonly kind: 'call';
  /** Null: the line has no `as`. */
  readonly client: string | null;
  readonly node: NodePick | null;
  /** Whether the script continues without the reply. */
  readonly isOpen: boolean;
  /** The key command as it was typed. */
  readonly words: readonly Word[];
}

const CHANGES = ['transfer', 'add', 'remove'] as const;

type ClusterChange = Picked<'transfer'> | AddAction | Picked<'remove'>;

/** A change of the leader or of the members, during which the next lines run. */
export interface StartAction {
  readonly kind: 'start';
  /** The name under which `reply of` finds the outcome. Null: the line has no `as`. */
  readonly client: string | null;
  readonly change: ClusterChange;
}

export interface CallOutcome {
  readonly outcome: 'done' | 'refused' | 'unknown';
  readonly text: string;
  readonly fate?: WriteFate;
}

export const callOutcomeOf = (result: KvResult): CallOutcome => ({
  outcome: result.ok ? 'done' : result.unknown ? 'unknown' : 'refused',
  text: outcomeText(result),
  ...(result.fate !== undefined && { fate: result.fate }),
});

/** The `data` of a line with `start`: the outcome if it is known already, or else the number by which the owner can wait for it. */
export interface StartedCall {
  readonly started: { readonly client: string | null } & (
    | { readonly reply: CallOutcome }
    | { readonly call: number }
  );
}

/** A change that fails with another error may have reached a log. */
const CERTAIN_FAILURES: readonly unknown[] = ['bad-node', 'bad-value', 'node-up', 'refused', 'unsupported'];
/** Longest wait for the thread of a new node, which the next line may want to hit. */
const NODE_START_MS = 10_000;
/** A change first asks the nodes for their state, and then sends its request to the leader. Each node answers calls in order. */
const CALLS_TO_BEGIN = 2;

/** Time that `start` gives its command to reach the log, so that two blocked clients queue in the order of their lines. */
const HEAD_START_MS = 10;

function checkKeyCommand({ rest, context }: ArgumentReader): void {
  const ahead = new ArgumentReader(rest, context);
  parseKvCommand(ahead);
  ahead.end();
}

export const isChangeNext = (reader: ArgumentReader, ahead = 0): boolean =>
  CHANGES.some(word => word === reader.peekText(ahead)?.toLowerCase());

const readStart = (reader: ArgumentReader, client: string | null): StartAction => ({
  kind: 'start',
  client,
  change: CLUSTER_COMMANDS[reader.choice(CHANGES, 'transfer, add or remove')].parse(reader),
});

function readNamed(reader: ArgumentReader): CallAction | StartAction {
  const client = reader.clientName();
  if (isChangeNext(reader)) reader.failHere('start, or a key command');
  return isChangeNext(reader, 1) && reader.keyword('start')
    ? readStart(reader, client)
    : readCall(reader, client);
}

function readCall(reader: ArgumentReader, client: string | null): CallAction {
  const readOpen = (): boolean => client !== null && reader.keyword('start');
  const startsFirst = readOpen();
  const node = reader.keyword('via') ? readPick(reader) : null;
  const isOpen = startsFirst || readOpen();
  if (reader.atEnd) reader.failHere('a key command');
  checkKeyCommand(reader);
  const typed = reader.rest.map(() =>
    client === null ? lenientWord(reader.next('a word'), reader.context) : readWord(reader, 'a word'),
  );
  return { kind: 'call', client, node, isOpen, words: typed };
}

/** Reads a key command without `as`. Returns null, and consumes nothing, if none of its words is a variable. */
export function readWithVariables(reader: ArgumentReader): CallAction | null {
  const typed = reader.rest.slice(reader.peekIs('via') ? 2 : 0);
  return typed.some(token => typeof lenientWord(token, reader.context) !== 'string')
    ? readCall(reader, null)
    : null;
}

function keyCommandOf(typed: readonly Word[], context: ExecutionContext): KvAction {
  const line = typed.map(word => quoteBytes(context.bytesOf(word))).join(' ');
  return parseKvCommand(new ArgumentReader(tokenize(line), {}));
}

/** `follower` and `random` keep the node of a client that would lose its WATCH or its subscription by a move. */
function nodeOf(
  { client, node: pick }: CallAction,
  context: ExecutionContext,
  { clients }: Caller,
): number | null {
  if (pick === null) return null;
  const bound = client === null ? null : (clients.named(client)?.boundTo ?? null);
  return resolvePick(pick, context, { prefers: ({ node, state }) => node === bound && state === 'up' });
}

async function runCall(call: CallAction, context: ExecutionContext, caller: Caller): Promise<CommandAnswer> {
  const { client: name, isOpen } = call;
  const prepare = () => ({ action: keyCommandOf(call.words, context), node: nodeOf(call, context, caller) });
  if (!isOpen) return runAwaited(name, prepare, caller);
  const prepareArguments = () => {
    const { action, node } = prepare();
    return { action, args: kvArguments(action), node };
  };
  const begun = caller.clients.send({ name, isOpen, prepare: prepareArguments }, caller);
  // The nodes list their clients only after they have read the command, however busy the machine is.
  const hasArrived = context.control.clients.status().then(() => context.sleep(HEAD_START_MS));
  return leaveOpen(name, begun, hasArrived, caller);
}

const rowOfChange = ({ kind }: ClusterChange) => CLUSTER_COMMANDS[kind] as CommandRow<ClusterChange>;

async function runStart(
  { client, change }: StartAction,
  context: ExecutionContext,
  caller: Caller,
): Promise<CommandAnswer> {
  const { clients, role } = caller;
  const { leader } = context.control.status();
  const added = addedBy(change, context);
  const begun = clients.track(client, async () => {
    const work = outcomeOfChange(change, context, caller).then(result => ({ result }));
    // There is nothing to close if the owner ends first, because the cluster cannot cancel a change.
    return (await clients.whileOwned(work, { isAwaited: false, close: async () => {} })).result;
  });
  // A transfer notices its own end a little later than the status does.
  const hasMoved = (): boolean =>
    change.kind === 'transfer' && ![null, leader].includes(context.control.status().leader);
  const hasEnded = (): boolean => begun.result !== null || hasMoved();
  if (role === 'client') clients.startedChange = { line: rowOfChange(change).print(change), hasEnded };
  const answer = await leaveOpen(client, begun, untilStarted(added, begun, context), caller);
  // Report an immediate failure now. Unlike a script, `raftkv chaos start …` has no later line that could show it.
  if (role === 'operator' && client === null && begun.result?.ok === false)
    throw new ControlError(begun.result.unknown ? 'timeout' : 'refused', outcomeText(begun.result));
  return answer;
}

/** Never rejects, so that the line has the same result however soon the change fails. */
async function outcomeOfChange(
  change: ClusterChange,
  context: ExecutionContext,
  caller: Caller,
): Promise<KvResult> {
  const startedAtMs = performance.now();
  const { leader, nodes } = context.control.status();
  const { kind, node: pick } = change;
  const wasRemoved =
    pick?.kind === 'node' && nodes.some(({ node, state }) => node === pick.node && state === 'removed');
  try {
    const { text } = await rowOfChange(change).run(change, context, caller);
    return {
      ...unanswered(text, startedAtMs),
      ok: true,
      unknown: false,
      reply: { type: 'status', value: 'OK' },
    };
  } catch (error) {
    const hasNotBegun =
      (kind === 'transfer' && leader === null && codeOf(error) === 'no-leader') ||
      (kind === 'remove' && wasRemoved && codeOf(error) === 'node-down');
    const isCertain = hasNotBegun || CERTAIN_FAILURES.includes(codeOf(error));
    if (isCertain) return unsent(messageOf(error));
    // The result has a flag for an unknown outcome, so its text is only the cause.
    return unanswered(messageOf(error).replace(/^outcome unknown: /, ''), startedAtMs);
  }
}

/** Returns the node that the change starts; null: none, or only a variable names it. */
function addedBy({ kind, node: pick }: ClusterChange, context: ExecutionContext): number | null {
  if (pick === null) return nextNode(context);
  return kind === 'add' && pick.kind === 'node' ? pick.node : null;
}

/** Waits until the change has reached the nodes. It lets no further time pass, because a whole change may take only 2 ms. */
async function untilStarted(added: number | null, call: BegunCall, context: ExecutionContext): Promise<void> {
  if (added === null) {
    for (let round = 0; round < CALLS_TO_BEGIN; round++) await context.control.clients.status();
    return;
  }
  const isUp = (): boolean =>
    context.control.status().nodes.some(({ node, state }) => node === added && state === 'up');
  const endMs = context.now() + NODE_START_MS;
  while (call.result === null && !isUp() && context.now() < endMs) await context.sleep(1);
}

/** @throws ControlError if the call is refused at once */
async function leaveOpen(
  client: string | null,
  call: BegunCall,
  hasArrived: Promise<unknown>,
  { clients }: Caller,
): Promise<CommandAnswer> {
  await Promise.race([call.ended, hasArrived]);
  const { result } = call;
  const outcome = result === null ? { call: clients.keep(call) } : { reply: callOutcomeOf(result) };
  return { text: 'sent', data: { started: { client, ...outcome } } satisfies StartedCall };
}

export const CALL_COMMANDS = {
  as: command<CallAction, CallAction | StartAction>({
    group: 'KV',
    forms: {
      'CLIENT [via NODE] [start] KVCOMMAND':
        'Sends a key command on the connection of a named client. With `start`, the call stays open and the next line runs.',
    },
    examples: ['as worker via 1 start blpop jobs 0', 'as ann watch stock'],
    change: DATA,
    parse: readNamed,
    print: ({ client, node, isOpen, words: typed }) =>
      words(
        client === null ? '' : `as ${client}`,
        node === null ? '' : `via ${printPick(node)}`,
        isOpen ? 'start' : '',
        typed.map(printWord).join(' '),
      ),
    run: runCall,
    logs: { call: 'kv' },
    isOnceOnly: true,
    takesMs: takesLong,
  }),
  start: command<StartAction>({
    group: 'KV',
    forms: {
      'transfer NODE':
        'Begins a transfer, and runs the next line meanwhile. After `as CLIENT`, `reply of CLIENT` has the outcome of any `start`.',
      'add NODE [HOST]': 'Adds a node while the next line runs.',
      'remove NODE [force]': 'Removes a node while the next line runs.',
    },
    examples: ['start transfer 2', 'start remove follower'],
    change: OTHER,
    parse: reader => readStart(reader, null),
    print: ({ client, change }) =>
      words(client === null ? '' : `as ${client}`, 'start', rowOfChange(change).print(change)),
    run: runStart,
    logs: { start: 'command' },
    isOnceOnly: true,
    takesMs: takesLong,
  }),
};
