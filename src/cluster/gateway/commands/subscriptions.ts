/**
 * SUBSCRIBE, PUBLISH and similar commands.
 *
 * @module
 */

import { PUBLISH, SPUBLISH } from '../../../store/kv/commands/channel-commands.ts';
import { Glob } from '../../../store/kv/glob.ts';
import { error, type Reply } from '../../../store/kv/replies/reply.ts';
import type { SubscriptionKind } from '../channels/subscriptions.ts';
import { type Client, type GatewayCommand, type GatewayServices, NO_REPLY } from '../gateway-command.ts';
import { phaseRefusal } from '../phase-refusal.ts';
import { detached } from '../wire-text.ts';
import { dispatch } from './subcommands.ts';

/**
 * Maximum number of subscriptions per connection. The limit for patterns is low because the node compares every published message with
 * every pattern.
 */
const MAX_SUBSCRIPTIONS: Readonly<Record<SubscriptionKind, number>> = {
  channel: 1_000_000,
  pattern: 1000,
  shard: 1_000_000,
};

/** Maximum total length of the names to which one connection subscribes. Every node keeps these names. */
const MAX_SUBSCRIBED_BYTES = 128 * 1024 * 1024;
const NAMES_TOO_LONG = error('ERR the subscriptions of a client can have at most 128 MiB of names');

const NO_KEY_EVENTS = error('ERR this engine does not tell which keys change');

const VERBS = {
  subscribe: { kind: 'channel', isJoining: true },
  psubscribe: { kind: 'pattern', isJoining: true },
  ssubscribe: { kind: 'shard', isJoining: true },
  unsubscribe: { kind: 'channel', isJoining: false },
  punsubscribe: { kind: 'pattern', isJoining: false },
  sunsubscribe: { kind: 'shard', isJoining: false },
} as const;
type Verb = keyof typeof VERBS;

function refusalToJoin(
  word: Verb,
  names: readonly string[],
  { state }: Client,
  { pubsub, engine }: GatewayServices,
): Reply {
  const { kind } = VERBS[word];
  if (state.subscriptions[kind].size + names.length > MAX_SUBSCRIPTIONS[kind]) {
    return error(`ERR more than ${MAX_SUBSCRIPTIONS[kind]} subscriptions by ${word.toUpperCase()}`);
  }
  if (names.reduce((sum, name) => sum + name.length, state.subscribedBytes) > MAX_SUBSCRIBED_BYTES)
    return NAMES_TOO_LONG;
  return names.every(name => pubsub.carries(name)) ? phaseRefusal(engine) : NO_KEY_EVENTS;
}

function changeBy(word: Verb): GatewayCommand['run'] {
  const { kind, isJoining } = VERBS[word];
  return (client, args, gateway) => {
    const names = args.length > 0 ? args.map(detached) : [...client.state.subscriptions[kind]];
    const refusal = isJoining ? refusalToJoin(word, names, client, gateway) : null;
    if (refusal !== null) return refusal;
    const change = (): typeof NO_REPLY => {
      if (!client.hasEnded) gateway.pubsub.change(client, { word, kind, isJoining, names });
      return NO_REPLY;
    };
    // A loading node delivers no message, so the client waits until the node has caught up, or the read fails.
    const isLoading = isJoining && gateway.engine.allows?.('publish') === false;
    return isLoading ? client.read([['exists', '']], 'linearizable').then(change) : change();
  };
}

const names =
  (kind: SubscriptionKind) =>
  async (
    _client: Client,
    [pattern = '*']: readonly string[],
    { pubsub }: GatewayServices,
  ): Promise<Reply> => {
    const all = await pubsub.names(kind);
    const glob = new Glob(pattern);
    const found = all.filter(glob.matches);
    return glob.refusal ?? found;
  };

const counts =
  (kind: 'channel' | 'shard') =>
  async (_client: Client, channels: readonly string[], { pubsub }: GatewayServices): Promise<Reply> => {
    const found = channels.length === 0 ? [] : await pubsub.counts(kind, channels);
    return channels.flatMap((name, at) => [name, found[at] ?? 0]);
  };

const common = { group: 'pubsub', order: 'exclusive' } as const;

const DELIVERY = 'Goes through the log like a write, so the subscribers of all nodes see one order.';

export const SUBSCRIPTION_COMMANDS: readonly GatewayCommand[] = [
  {
    ...common,
    name: 'publish',
    publishedAs: PUBLISH,
    arity: 3,
    role: 'read-write',
    isWrite: true,
    summary: 'Sends a message to the subscribers of a channel at all nodes, and returns their number',
    difference: DELIVERY,
    run: (_client, [channel = '', text = ''], { pubsub }) =>
      pubsub.publish({ channel, text, isShard: false }),
  },
  {
    ...common,
    name: 'spublish',
    publishedAs: SPUBLISH,
    arity: 3,
    role: 'read-write',
    isWrite: true,
    summary: 'Sends a message to the subscribers of a shard channel',
    difference: 'As PUBLISH: there is one shard.',
    run: (_client, [channel = '', text = ''], { pubsub }) => pubsub.publish({ channel, text, isShard: true }),
  },
  {
    ...common,
    name: 'pubsub',
    arity: -2,
    summary: 'CHANNELS, NUMSUB, NUMPAT, SHARDCHANNELS, SHARDNUMSUB: active channels and subscribers',
    difference: 'Covers all nodes.',
    run: dispatch('pubsub', {
      CHANNELS: {
        arity: -2,
        summary: 'Returns the channels that have subscribers',
        run: names('channel'),
      },
      NUMSUB: {
        arity: -2,
        summary: 'Returns the number of subscribers of each channel',
        run: counts('channel'),
      },
      NUMPAT: {
        arity: 2,
        summary: 'Returns the number of patterns that have subscribers',
        run: async (_client, _args, { pubsub }) => (await pubsub.names('pattern')).length,
      },
      SHARDCHANNELS: {
        arity: -2,
        summary: 'Returns the shard channels that have subscribers',
        run: names('shard'),
      },
      SHARDNUMSUB: {
        arity: -2,
        summary: 'Returns the number of subscribers of each shard channel',
        run: counts('shard'),
      },
    }),
  },
  {
    ...common,
    name: 'subscribe',
    inTransaction: 'never',
    arity: -2,
    summary: 'Subscribes to channels',
    difference:
      'Also delivers keyspace events and cluster events. A subscriber that reads too slowly, or would miss a message, is disconnected. At most 128 MiB of names per connection.',
    run: changeBy('subscribe'),
  },
  {
    ...common,
    name: 'psubscribe',
    inTransaction: 'never',
    arity: -2,
    summary: 'Subscribes to channels whose names match patterns',
    difference: `At most ${MAX_SUBSCRIPTIONS.pattern} patterns per connection.`,
    run: changeBy('psubscribe'),
  },
  {
    ...common,
    name: 'ssubscribe',
    inTransaction: 'never',
    arity: -2,
    summary: 'Subscribes to shard channels',
    run: changeBy('ssubscribe'),
  },
  {
    ...common,
    name: 'unsubscribe',
    inTransaction: 'never',
    arity: -1,
    summary: 'Unsubscribes from some or all channels',
    run: changeBy('unsubscribe'),
  },
  {
    ...common,
    name: 'punsubscribe',
    inTransaction: 'never',
    arity: -1,
    summary: 'Unsubscribes from some or all patterns',
    run: changeBy('punsubscribe'),
  },
  {
    ...common,
    name: 'sunsubscribe',
    inTransaction: 'never',
    arity: -1,
    summary: 'Unsubscribes from some or all shard channels',
    run: changeBy('sunsubscribe'),
  },
];
