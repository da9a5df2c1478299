/**
 * The `clients` command: lists connected clients, and controls the faults between clients and nodes.
 *
 * @module
 */
import {
  CALL_EVENTS,
  type ClientEffect,
  type CommandPattern,
  ERROR_CODES,
} from '../../../../contract/calls/client-fault.ts';
import { hasSubcommands, isRedisCommand, REDIS_COMMANDS } from '../../../control/clients/redis-commands.ts';
import type { ArgumentReader } from '../argument-reader.ts';
import { readClientPick } from '../client-pick.ts';
import { placeOf } from '../ordinal.ts';
import { isOneTypoAway } from '../typo.ts';
import { command } from './command-row.ts';
import {
  knownVariablesIn,
  printVariables,
  replaceVariables,
  type WithVariables,
  withVariables,
} from './pattern-variables.ts';
import {
  type ClientAction,
  type ClientFaultWords,
  FAULT_WORDS,
  HOLD_WORDS,
  printClients,
} from './print-clients.ts';
import { runClients } from './run-clients.ts';

const MAX_COUNT = 1_000_000_000;
const EFFECTS = [
  'lose',
  'break',
  'silence',
  'delay',
  'slow',
  'error',
  'refuse',
  'hold',
  'cause',
  'run',
] as const;
const EFFECT_WORDS = 'lose, break, silence, delay, slow, error, refuse, hold, cause or run';

export const CLIENT_COMMANDS = {
  clients: command<ClientAction & WithVariables>({
    group: 'clients',
    forms: {
      '': 'Lists the clients and their faults.',
      '[WHICH] lose reply of CALLS':
        'Executes the command, and sends no more replies. WHICH chooses clients, such as `named worker-*`. CALLS chooses commands, such as `next 3 lpush jobs:*`.',
      '[WHICH] lose command of CALLS': 'Drops the command, and sends no more replies.',
      '[WHICH] break before|after|amid reply of CALLS':
        'Executes the command, and closes the connection before, after or during its reply.',
      '[WHICH] break before command of CALLS': 'Closes the connection without executing the command.',
      '[WHICH] break before replies of CALLS':
        'Executes the command and the rest of its pipeline, and closes the connection without their replies.',
      '[WHICH] break': 'Closes the connections now.',
      '[WHICH] silence [of CALLS]': 'Holds all commands and replies until the fault ends.',
      '[WHICH] delay DURATION [of CALLS]': 'Delays the replies.',
      '[WHICH] slow BYTES': 'Limits the replies to BYTES a second.',
      '[WHICH] error ERROR of CALLS': 'Replies with this error. Only TIMEOUT also executes the command.',
      '[WHICH] refuse connections': 'Refuses new connections. Open ones stay.',
      '[WHICH] hold CALLS [within DURATION]': 'Holds the command for DURATION, or until the fault ends.',
      '[WHICH] hold CALLS until REDISCOMMAND [KEY] [within DURATION]':
        'Holds the command until another connection has sent REDISCOMMAND.',
      'hold request at CALLS [until REDISCOMMAND [KEY]] [within DURATION]':
        'Under `raftkv try`: holds the call inside the client library, so that other requests can use its connection.',
      '[WHICH] cause EVENT at CALLS': 'Starts an event, such as `outage`, when the command arrives.',
      '[WHICH] run LINE at CALLS': 'Under `raftkv try`: runs LINE while the command waits.',
      'heal [N]': 'Removes client fault number N, or all.',
    },
    examples: [
      'clients',
      'clients lose reply of next lpush',
      'clients lose reply of next 3 lpush jobs:*',
      'clients lose command of next set',
      'clients break before reply of 4th incr',
      'clients break before command of 4th incr',
      'clients break before reply of exec probability 0.1 for 30s',
      'clients named worker-* delay 200ms',
      'clients at leader silence for 5s',
      'clients error READONLY of next set',
      'clients hold next set stock until get stock within 1s',
      'clients hold 2nd get until 1st set',
      'clients cause noscript at 2nd evalsha',
      'clients heal',
    ],
    change: { stays: '`clients heal` ends faults of clients' },
    parse: reader => {
      const variables = knownVariablesIn(reader);
      return withVariables(readClients(reader), variables);
    },
    print: action => printVariables(printClients(action), action),
    run: (action, context) => runClients(replaceVariables(action, context), context),
    logs: {
      'show-clients': null,
      'clients-fault': 'fault',
      'clients-break': 'fault',
      'clients-heal': 'fault',
    },
  }),
};

const readClients = (reader: ArgumentReader): ClientAction => {
  if (reader.atEnd) return { kind: 'show-clients' };
  if (reader.keyword('heal')) {
    return { kind: 'clients-heal', fault: reader.atEnd ? null : reader.integer(1, MAX_COUNT, 'a fault') };
  }
  const clients = readClientPick(reader);
  const isAll = Object.keys(clients).length === 0;
  const effect = reader.choice(EFFECTS, isAll ? `heal, which clients, or ${EFFECT_WORDS}` : EFFECT_WORDS);
  switch (effect) {
    case 'break':
      if (reader.atEnd) return { kind: 'clients-break', clients };
      return { kind: 'clients-fault', clients, ...readBreak(reader) };
    case 'refuse':
      return { kind: 'clients-fault', clients, ...readRefusal(reader) };
    case 'hold':
      return { kind: 'clients-fault', clients, ...readHold(reader) };
    case 'cause':
    case 'run':
      return { kind: 'clients-fault', clients, ...readEvent(effect, reader) };
    default:
      return { kind: 'clients-fault', clients, ...readEffect(effect, reader) };
  }
};

const readBreak = (reader: ArgumentReader): ClientFaultWords => {
  const at = reader.choice(['before', 'after', 'amid'] as const, 'before, after or amid reply of a command');
  if (at === 'before' && reader.keyword('replies')) {
    return { effect: { kind: 'lose-packet' }, ...readCalls(reader), forMs: readPeriod(reader) };
  }
  const isCommandLost = at === 'before' && reader.keyword('command');
  if (!isCommandLost) reader.expectKeyword('reply');
  const effect: ClientEffect = isCommandLost ? { kind: 'lose-command', closes: true } : { kind: 'break', at };
  return { effect, ...readCalls(reader), forMs: readPeriod(reader) };
};

const readHold = (reader: ArgumentReader): ClientFaultWords => {
  const isInClient = reader.keyword('request');
  if (isInClient) reader.expectKeyword('at');
  const calls = readWhichCalls(reader, HOLD_WORDS);
  const waits = reader.keyword('until');
  const untilPlace = waits ? placeOf(reader.peekText() ?? '') : null;
  if (untilPlace !== null) reader.next('a place');
  const until = waits ? readCommand(reader, HOLD_WORDS) : null;
  const withinMs = reader.keyword('within') ? reader.durationMs({ positive: true }) : null;
  const place = untilPlace === null ? {} : { untilPlace };
  const where = isInClient ? ({ inClient: true } as const) : {};
  return {
    effect: { kind: 'hold', until, ...place, withinMs, ...where },
    ...calls,
    forMs: readPeriod(reader),
  };
};

const readEvent = (word: 'cause' | 'run', reader: ArgumentReader): ClientFaultWords => {
  const effect: ClientEffect =
    word === 'run'
      ? { kind: word, line: reader.text('a command in quotes') }
      : { kind: word, event: reader.choice(CALL_EVENTS, CALL_EVENTS.join(', ')) };
  reader.expectKeyword('at');
  return { effect, ...readWhichCalls(reader, FAULT_WORDS), forMs: readPeriod(reader) };
};

const readRefusal = (reader: ArgumentReader): ClientFaultWords => {
  const next = reader.keyword('next') ? readCount(reader) : null;
  const effect = { kind: 'no-connections' } as const;
  reader.expectKeyword('connections');
  return { effect, commands: null, next, probability: 1, forMs: readPeriod(reader) };
};

const readEffect = (
  word: 'lose' | 'silence' | 'delay' | 'slow' | 'error',
  reader: ArgumentReader,
): ClientFaultWords => {
  const effect = readOneEffect(word, reader);
  const mayBeWhole = word === 'silence' || word === 'delay' || word === 'slow';
  const isWhole = word === 'slow' || (mayBeWhole && !isLink(reader));
  return { effect, ...(isWhole ? WHOLE_CONNECTION : readCalls(reader)), forMs: readPeriod(reader) };
};

const readOneEffect = (
  word: 'lose' | 'silence' | 'delay' | 'slow' | 'error',
  reader: ArgumentReader,
): ClientEffect => {
  switch (word) {
    case 'lose':
      return {
        kind:
          reader.choice(['reply', 'command'] as const, 'reply or command') === 'reply'
            ? 'lose-reply'
            : 'lose-command',
      };
    case 'silence':
      return { kind: 'silence' };
    case 'delay':
      return { kind: 'delay', delayMs: reader.durationMs({ bareUnitMs: 1, positive: true }) };
    case 'slow':
      return { kind: 'slow', bytesPerSecond: reader.integer(1, MAX_COUNT, 'bytes a second') };
    case 'error': {
      const code = reader.peekText()?.toUpperCase();
      const known = ERROR_CODES.find(each => each === code);
      if (known === undefined) reader.failHere(ERROR_CODES.join(', '));
      reader.next('an error');
      return { kind: 'error', code: known };
    }
  }
};

const WHOLE_CONNECTION = { commands: null, next: null, probability: 1 } as const;

/** Accepts `on` as well as `of`, because `on` sounds more natural after some effects. */
const isLink = (reader: ArgumentReader): boolean => reader.peekIs('of') || reader.peekIs('on');

type Calls = Pick<ClientFaultWords, 'commands' | 'next' | 'after' | 'probability'>;

/** Reads which calls a fault affects, such as `of next 3 lpush jobs:* probability 0.5` or `of 4th lpush`. */
const readCalls = (reader: ArgumentReader): Calls => {
  if (!isLink(reader)) reader.failHere('of, and which commands');
  reader.next('of');
  return readWhichCalls(reader, FAULT_WORDS);
};

/** @param keywords words that end the pattern of the command */
const readWhichCalls = (reader: ArgumentReader, keywords: readonly string[]): Calls => {
  const place = placeOf(reader.peekText() ?? '');
  if (place !== null) reader.next('a place');
  const next = place !== null ? 1 : reader.keyword('next') ? readCount(reader) : null;
  const commands = readCommand(reader, keywords);
  const probability = reader.keyword('probability') ? reader.probability() : 1;
  return { commands, next, probability, ...(place === null || place === 1 ? {} : { after: place - 1 }) };
};

const readCount = (reader: ArgumentReader): number =>
  /^\d+$/.test(reader.peekText() ?? '') ? reader.integer(1, MAX_COUNT, 'a number of times') : 1;

const readCommand = (reader: ArgumentReader, keywords: readonly string[]): CommandPattern => {
  const [name = '', ...words] = (reader.peekText() ?? '').toLowerCase().split('|');
  if (name !== '*' && !isRedisCommand(name)) {
    const near = name.length < 3 ? undefined : REDIS_COMMANDS.find(other => isOneTypoAway(name, other));
    reader.failHere(`a Redis command, ${near === undefined ? 'or * for all' : `perhaps ${near}`}`);
  }
  reader.next('a Redis command');
  const isFamily = hasSubcommands(name) && words.length === 0 && isPattern(reader, keywords);
  const subcommand = isFamily ? reader.text('a subcommand').toLowerCase() : words.join('|');
  const full = subcommand === '' ? name : `${name}|${subcommand}`;
  return {
    name: name === '*' ? null : full,
    key: isPattern(reader, keywords) ? reader.bytes('a key') : null,
  };
};

/** Returns whether the next word is a subcommand or key pattern. An unquoted keyword continues the command; a quoted one is a key. */
const isPattern = (reader: ArgumentReader, keywords: readonly string[]): boolean =>
  !reader.atEnd && !keywords.some(word => reader.peekIs(word));

const readPeriod = (reader: ArgumentReader): number | null =>
  reader.keyword('for') ? reader.durationMs({ positive: true }) : null;
