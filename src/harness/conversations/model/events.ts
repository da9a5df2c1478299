/**
 * Applies one event of a conversation to one world.
 *
 * @module
 */
import type { GuaranteeName } from '../../guarantees/guarantees.ts';
import { type Command, isSubscription, type TalkEvent } from '../turns.ts';
import { BLOCKING_POPS, WRITES } from './commands.ts';
import { keysIn, mayExpire, runDataCommand, unscripted } from './keys.ts';
import { changeSubscriptions, checkComplete, publish, receive } from './messages.ts';
import {
  type Expected,
  isError,
  isList,
  matches,
  type Reply,
  replyText,
  UnexpectedError,
  Unsure,
} from './replies.ts';
import {
  admitWaiters,
  checkOverwrite,
  checkPace,
  noteCaughtUp,
  popAtOnce,
  serveWaiters,
  wake,
} from './waiters.ts';
import { type Client, Contradiction, countEvidence, newClient, type Step, slotOf } from './world.ts';

/** A client with its number. */
interface Speaker {
  readonly number: number;
  readonly client: Client;
}

/** @throws Contradiction, Unsure */
export function applyEvent(step: Step, event: TalkEvent<Reply>): void {
  const { world } = step;
  if (event.kind === 'lapse') {
    for (const [database, entries] of world.databases)
      for (const key of entries.keys()) mayExpire(step, database, key, true);
    return;
  }
  const number = event.client;
  const client = world.clients.get(number) ?? newClient(event.node);
  const waiter = world.waiters.find(each => each.client === number);
  if (event.kind === 'send' || event.kind === 'wait') world.clients.set(number, client);
  if (event.kind === 'send') {
    checkPace(step, event.commands, event.returnNs);
    send(step, { number, client }, event.commands, event.replies);
  } else if (event.kind === 'wait') beginWait(step, { number, client }, event.command);
  else if (event.kind === 'push') {
    // A pop that has no reply yet may have caused an invalidation.
    admitWaiters(step);
    receive(step, client, event.reply);
  } else if (event.kind === 'leave') {
    if (waiter !== undefined && waiter.served !== null) throw new Unsure();
    if (waiter !== undefined) waiter.hasLeft = true;
    world.clients.delete(number);
    world.departed.push(client);
  } else if (waiter === undefined) {
    if (event.kind === 'caught-up') checkComplete(client);
  } else if (event.kind === 'wake') wake(step, waiter, event.reply);
  else if (event.kind === 'caught-up') noteCaughtUp(step, waiter);
  else if (event.kind === 'blocked') waiter.wasBlocked = true;
  else if (event.kind === 'in-line') {
    admitWaiters(step, waiter);
    waiter.confirmedNs = event.callNs;
  } else if (event.kind === 'gone' && !step.rules.isRaftkv) {
    // raftkv removes the wait from its log only later.
    world.waiters = world.waiters.filter(other => other !== waiter);
    for (const key of keysIn(waiter.command)) world.subjects.set(key, 'blocked-return');
  }
}

function beginWait({ world, rules, callNs }: Step, { number, client }: Speaker, command: Command): void {
  if (!rules.trustsClocks) throw new Unsure();
  world.waiters.push({
    client: number,
    database: client.database,
    command,
    callNs,
    confirmedNs: callNs,
    hasArrived: false,
    hasLeft: false,
    wasBlocked: false,
    hasCaughtUp: false,
    served: null,
  });
}

function send(step: Step, speaker: Speaker, commands: readonly Command[], replies: readonly Reply[]): void {
  const { client } = speaker;
  step.world.woken = [];
  for (const [at, command] of commands.entries()) {
    const actual = replies[at];
    if (isSubscription(command)) {
      const error = replies.find(isError);
      if (error !== undefined) throw new UnexpectedError(error, command[0]);
      check(step, command, changeSubscriptions(step, client, command, replies), replies);
    } else if (isMisplaced(client, command)) checkRejection(client, command, actual);
    else if (client.queued !== null && command[0] !== 'EXEC' && command[0] !== 'DISCARD') {
      // Conversations leave out the key of a command to cause this error.
      const isMalformed = command.length === 1 && command[0] !== 'UNWATCH';
      client.queued.push(command);
      client.hasQueueError ||= isMalformed;
      check(step, command, isMalformed ? { error: 'ERR' } : 'QUEUED', actual);
    } else {
      admitWaiters(step);
      if (command[0] === 'EXEC') execute(step, speaker, actual);
      else check(step, command, run(step, speaker, command, actual, false), actual);
      serveWaiters(step);
    }
    client.cachesNext = command[1] === 'CACHING';
  }
}

/** In RESP2, a subscriber may send no commands on data. */
const isListening = ({ protocol, subscriptions }: Client): boolean =>
  protocol === 2 && subscriptions.length > 0;

/** Whether the command does not fit the state of its connection. */
function isMisplaced(client: Client, [name]: Command): boolean {
  if (isListening(client)) return name !== 'RESET';
  return client.queued === null
    ? name === 'EXEC' || name === 'DISCARD'
    : name === 'MULTI' || name === 'WATCH';
}

/**
 * Checks that the store has rejected a misplaced command. The model leaves its state unchanged, so if the command had an effect anyway, a
 * later reply contradicts the model.
 */
function checkRejection(client: Client, command: Command, actual: Reply | undefined): void {
  const rejection = { error: 'ERR' };
  client.hasMisplacedCommand = client.queued !== null;
  if (matches(rejection, actual, command[0])) return;
  // A store that executes a subscriber's command breaks no guarantee. But the model no longer knows the state, so the conversation ends.
  if (isListening(client)) throw new Unsure();
  throw new Contradiction({
    guarantee: 'isolation',
    rule: `The store accepted ${command[0]} ${client.queued === null ? 'outside' : 'inside'} a transaction.`,
    expected: replyText(rejection),
    actual: replyText(actual),
  });
}

function endTransaction(client: Client): void {
  client.hasMisplacedCommand = false;
  client.queued = null;
  client.hasQueueError = false;
  client.watched.clear();
  client.conflict = null;
}

function execute(step: Step, speaker: Speaker, actual: Reply | undefined): void {
  const { hasQueueError, hasMisplacedCommand, conflict } = speaker.client;
  const queued = speaker.client.queued ?? [];
  endTransaction(speaker.client);
  const contradiction = (rule: string, expected: Expected): Contradiction =>
    new Contradiction({
      guarantee: 'isolation',
      rule,
      expected: replyText(expected),
      actual: replyText(actual),
    });
  if (hasQueueError) {
    const abort = { error: 'EXECABORT' };
    if (actual === null || matches(abort, actual, 'EXEC')) return;
    throw contradiction('A transaction ran although one of its commands was rejected.', abort);
  }
  if (hasMisplacedCommand && isError(actual) && actual.error.startsWith('EXECABORT')) return;
  if (isError(actual)) throw new UnexpectedError(actual, 'EXEC');
  // An aborted transaction is harmless, whatever its cause.
  if (actual === null) {
    if (conflict !== null) countEvidence(step, 'isolation');
    return;
  }
  if (conflict !== null)
    throw contradiction('A transaction committed although its watched key had changed.', null);
  if (!isList(actual) || actual.length !== queued.length)
    throw contradiction(
      'EXEC did not answer each queued command.',
      queued.map(([name]) => `reply of ${name}`),
    );
  if (actual.some(item => isList(item) && item[0] === 'invalidate'))
    throw new Contradiction({
      guarantee: 'invalidation',
      rule: 'EXEC got a wrong reply, with an invalidation inside it.',
      expected: 'one reply for each queued command',
      actual: replyText(actual),
    });
  const hasWrite = queued.some(command => WRITES.has(unscripted(command)[0] ?? ''));
  for (const [at, command] of queued.entries()) {
    checkOverwrite(step, speaker.client.database, unscripted(command));
    check(step, command, run(step, speaker, command, actual[at], hasWrite), actual[at]);
  }
}

/** Returns the expected reply. */
function run(
  step: Step,
  { number, client }: Speaker,
  command: Command,
  actual: Reply | undefined,
  hasWrite: boolean,
): Expected {
  const [name = '', ...args] = unscripted(command);
  if (name === 'PUBLISH' || name === 'SPUBLISH')
    return publish(step, client, [name, ...args], actual, hasWrite);
  if (BLOCKING_POPS.has(name)) return popAtOnce(step, { database: client.database, command })?.reply ?? null;
  if (name === 'HELLO') {
    client.protocol = 3;
    return isError(actual) ? null : (actual ?? null);
  }
  if (name === 'RESET') {
    step.world.departed.push(client);
    step.world.clients.set(number, { ...newClient(client.node), deliveries: client.deliveries });
    return 'RESET';
  }
  if (name === 'MULTI') client.queued = [];
  else if (name === 'DISCARD' || name === 'UNWATCH') endTransaction(client);
  else if (name === 'SELECT') client.database = args[0] ?? '0';
  else if (name === 'WATCH') watch(step, client, args);
  else if (name !== 'CLIENT') return runDataCommand(step, client, command);
  else if (args[0] === 'TRACKING') {
    client.tracking = args[1] === 'ON' ? args.slice(2) : null;
    client.cached.clear();
    client.outdated.clear();
  }
  return 'OK';
}

/** A key that has expired before WATCH causes no conflict. */
function watch(step: Step, client: Client, keys: readonly string[]): void {
  for (const key of keys) {
    mayExpire(step, client.database, key);
    client.watched.add(slotOf(client.database, key));
  }
}

function check(step: Step, command: Command, expected: Expected, actual: Reply | undefined): void {
  if (matches(expected, actual, unscripted(command)[0])) return;
  throw new Contradiction({
    guarantee: guaranteeOf(step, unscripted(command)),
    rule: `${unscripted(command).join(' ')} got a wrong reply.`,
    expected: replyText(expected),
    actual: replyText(actual),
  });
}

function guaranteeOf({ world }: Step, command: Command): GuaranteeName {
  const [name = ''] = command;
  const keys = keysIn(command);
  if (isSubscription(command)) return 'subscribe-then-read';
  if (name.endsWith('PUBLISH')) return 'no-message-gap';
  if (/TTL|EXPIRE|PERSIST/.test(name)) return 'expiry';
  const isAwaited = world.waiters.some(waiter => keys.some(key => waiter.command.includes(key)));
  if (BLOCKING_POPS.has(name) || isAwaited) return 'blocked-order';
  const subjects = keys.flatMap(key => world.subjects.get(key) ?? []);
  return subjects.find(subject => subject !== 'linearizability') ?? 'linearizability';
}
