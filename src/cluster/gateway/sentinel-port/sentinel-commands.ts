/**
 * The commands of a sentinel port. The port may have no password, so it has a table of its own: a new command of the nodes is absent here.
 *
 * @module
 */
import { hasRightArity } from '../../../store/kv/execution/command.ts';
import {
  SYNTAX_ERROR,
  unknownCommand,
  unknownSubcommand,
  wrongArity,
} from '../../../store/kv/replies/error-replies.ts';
import { type ErrorReply, error, OK, PONG, type Reply, verbatim } from '../../../store/kv/replies/reply.ts';
import { REDIS_VERSION } from '../../../store/kv/scripts/redis-library.ts';
import {
  BAD_NAME,
  HELLO_WITHOUT_AUTH,
  isGoodName,
  NO_PASSWORD_SET,
  parseHello,
} from '../commands/connection.ts';
import { DEFAULT_USER } from '../config/users.ts';
import { NOT_AUTHENTICATED, onlyListening } from '../permission.ts';
import type { Protocol } from '../resp/writer.ts';
import { idOf, masterOf, SENTINEL_SUBCOMMANDS } from '../sentinel/sentinel-replies.ts';
import type { Sentinel, Topology } from '../sentinel/sentinel-watch.ts';
import { detached } from '../wire-text.ts';

/** No client needs more. Each event is matched against each pattern. */
const MAX_SUBSCRIPTIONS = 32;
const MAX_NAME_BYTES = 64;
const TOO_MANY_NAMES = error(
  `ERR a connection to a sentinel may have ${MAX_SUBSCRIPTIONS} subscriptions, with names of up to ${MAX_NAME_BYTES} bytes`,
);

export interface SentinelClient {
  readonly id: number;
  readonly sentinel: Sentinel;
  readonly topology: Topology;
  readonly port: number;
  readonly hasPassword: boolean;
  readonly isLoggedIn: boolean;
  protocol: Protocol;
  readonly channels: Set<string>;
  readonly patterns: Set<string>;
  /** Returns null if the login has succeeded. */
  logIn(user: string, password: string): ErrorReply | null;
  push(items: readonly Reply[]): void;
  endAfterReply(): void;
}

interface SentinelCommand {
  /** Number of words with the name. A negative number is a minimum. */
  readonly arity: number;
  readonly withoutAuth?: true;
  /** Whether a subscriber may send the command in RESP2. */
  readonly whileListening?: true;
  /** Returns undefined if the command has pushed its replies. */
  readonly run: (client: SentinelClient, args: readonly string[]) => Reply | undefined;
}

const countOf = ({ channels, patterns }: SentinelClient): number => channels.size + patterns.size;
const isListening = (client: SentinelClient): boolean => client.protocol === 2 && countOf(client) > 0;

function auth(client: SentinelClient, args: readonly string[]): Reply {
  if (args.length > 2) return SYNTAX_ERROR;
  // Several clients send the master's password, and go on only after this text.
  if (args.length === 1 && !client.hasPassword) return NO_PASSWORD_SET;
  return client.logIn(args.at(-2) ?? DEFAULT_USER, args.at(-1) ?? '') ?? OK;
}

function hello(client: SentinelClient, args: readonly string[]): Reply {
  const options = parseHello(args);
  if ('kind' in options) return options;
  const refused = options.user === null ? null : client.logIn(options.user, options.password);
  if (refused !== null) return refused;
  if (!client.isLoggedIn) return HELLO_WITHOUT_AUTH;
  if (options.name !== null && !isGoodName(options.name)) return BAD_NAME;
  client.protocol = options.protocol ?? client.protocol;
  const fields = {
    server: 'redis',
    version: REDIS_VERSION.text,
    proto: client.protocol,
    id: client.id,
    mode: 'sentinel',
  };
  return { kind: 'map', items: [...Object.entries(fields).flat(), 'modules', []] };
}

function info({ topology, sentinel, port }: SentinelClient, args: readonly string[]): Reply {
  const master = masterOf(topology, sentinel);
  const count = topology.nodes.length;
  const ofMaster =
    master &&
    `name=${sentinel.name},status=${master.downMs === null ? 'ok' : 'odown'},address=${master.host}:${master.port},slaves=${count - 1},sentinels=${count}`;
  const sections = {
    Server: {
      redis_version: REDIS_VERSION.text,
      redis_mode: 'sentinel',
      run_id: idOf(topology, sentinel),
      tcp_port: port,
    },
    Sentinel: {
      sentinel_masters: master === null ? 0 : 1,
      sentinel_tilt: 0,
      ...(ofMaster !== null && { master0: ofMaster }),
    },
  };
  const asked = args.map(word => word.toLowerCase());
  const isAll = asked.length === 0 || asked.some(word => ['all', 'default', 'everything'].includes(word));
  const texts = Object.entries(sections)
    .filter(([title]) => isAll || asked.includes(title.toLowerCase()))
    .map(([title, fields]) =>
      [`# ${title}`, ...Object.entries(fields).map(field => field.join(':')), ''].join('\r\n'),
    );
  return verbatim(texts.join('\r\n'));
}

function clientCommand(client: SentinelClient, [word = '', ...args]: readonly string[]): Reply {
  const name = word.toLowerCase();
  const arity = new Map(Object.entries({ id: 2, setname: 3, setinfo: 4, tracking: -3 })).get(name);
  if (arity === undefined) return unknownSubcommand('client', word);
  if (!hasRightArity({ arity }, args.length + 1)) return wrongArity(`client|${name}`);
  if (name === 'setname' && !isGoodName(args[0] ?? '')) return BAD_NAME;
  // No command shows a name, and there are no keys to track. rueidis refuses a sentinel that rejects TRACKING.
  return name === 'id' ? client.id : OK;
}

function sentinelCommand(
  { topology, sentinel }: SentinelClient,
  [word = '', ...args]: readonly string[],
): Reply {
  const subcommand = SENTINEL_SUBCOMMANDS.get(word.toUpperCase());
  if (subcommand === undefined) return unknownSubcommand('sentinel', word);
  if (!hasRightArity(subcommand, args.length + 1)) return wrongArity(`sentinel|${word.toLowerCase()}`);
  return subcommand.answer(topology, sentinel, args[0]);
}

const subscribe = (word: string, kind: 'channels' | 'patterns'): SentinelCommand => ({
  arity: -2,
  whileListening: true,
  run: (client, names) => {
    const added = new Set(names).difference(client[kind]).size;
    if (countOf(client) + added > MAX_SUBSCRIPTIONS || names.some(name => name.length > MAX_NAME_BYTES))
      return TOO_MANY_NAMES;
    for (const name of names) {
      client[kind].add(detached(name));
      client.push([word, name, countOf(client)]);
    }
    return undefined;
  },
});

const unsubscribe = (word: string, kind: 'channels' | 'patterns'): SentinelCommand => ({
  arity: -1,
  whileListening: true,
  run: (client, given) => {
    const names = given.length > 0 ? given : [...client[kind]];
    for (const name of names) {
      client[kind].delete(name);
      client.push([word, name, countOf(client)]);
    }
    if (names.length === 0) client.push([word, null, countOf(client)]);
    return undefined;
  },
});

const COMMANDS: ReadonlyMap<string, SentinelCommand> = new Map(
  Object.entries({
    auth: { arity: -2, withoutAuth: true, run: auth },
    hello: { arity: -1, withoutAuth: true, run: hello },
    quit: {
      arity: -1,
      withoutAuth: true,
      whileListening: true,
      run: client => {
        client.endAfterReply();
        return OK;
      },
    },
    ping: {
      arity: -1,
      whileListening: true,
      run: (client, args) => {
        if (args.length > 1) return wrongArity('ping');
        return isListening(client) ? ['pong', args[0] ?? ''] : (args[0] ?? PONG);
      },
    },
    role: { arity: 1, run: ({ sentinel }) => ['sentinel', [sentinel.name]] },
    info: { arity: -1, run: info },
    client: { arity: -2, run: clientCommand },
    sentinel: { arity: -2, run: sentinelCommand },
    subscribe: subscribe('subscribe', 'channels'),
    psubscribe: subscribe('psubscribe', 'patterns'),
    unsubscribe: unsubscribe('unsubscribe', 'channels'),
    punsubscribe: unsubscribe('punsubscribe', 'patterns'),
  } satisfies Record<string, SentinelCommand>),
);

/** Returns undefined if the command has pushed its replies. */
export function runSentinelCommand(
  client: SentinelClient,
  [word = '', ...args]: readonly string[],
): Reply | undefined {
  const name = word.toLowerCase();
  const command = COMMANDS.get(name);
  if (command === undefined) return unknownCommand(word, args);
  if (!hasRightArity(command, args.length)) return wrongArity(name);
  if (!client.isLoggedIn && command.withoutAuth !== true) return NOT_AUTHENTICATED;
  if (isListening(client) && command.whileListening !== true) return onlyListening(name);
  return command.run(client, args);
}
