/**
 * SUBSCRIBE, PUBLISH and similar commands.
 *
 * @module
 */

import { PUBLISH, SPUBLISH } from '../../../store/kv/commands/channel-commands.js';
import { Glob } from '../../../store/kv/glob.js';
import { error, type Reply } from '../../../store/kv/replies/reply.js';
import type { SubscriptionChange } from '../channels/subscription-change.js';
import type { SubscriptionKind } from '../channels/subscriptions.js';
import { type Client, type GatewayCommand, type GatewayServices, NO_REPLY } from '../gateway-command.js';
import { phaseRefusal } from '../phase-refusal.js';
import { detached } from '../wire-text.js';
import { dispatch } from './subcommands.js';

/**
 * Maximum number of subscriptions per connection. The limit for patterns is low because the node compares every published message with
 * every pattern.
 */
const MAX_SUBSCRIPTIONS: Readonly<Record<SubscriptionKind, number>> = {
  channel: 1_000_000,
  pattern: 1000,
  shard: 1_000_000,
};

const NO_KEY_EVENTS = error('ERR this engine does not tell which keys change');

/** Maximum number of pipelined commands that run together. Further commands wait for their confirmations. */
const MAX_CHANGES = 1024;

const VERBS = {
  subscribe: { kind: 'channel', isJoining: true },
  psubscribe: { kind: 'pattern', isJoining: true },
  ssubscribe: { kind: 'shard', isJoining: true },
  unsubscribe: { kind: 'channel', isJoining: false },
  punsubscribe: { kind: 'pattern', isJoining: false },
  sunsubscribe: { kind: 'shard', isJoining: false },
} as const;
type Verb = keyof typeof VERBS;

const isVerb = (word: string): word is Verb => Object.hasOwn(VERBS, word);

/** @param pending number of names in the client's earlier commands that are not executed yet */
function refusalOf(
  { word, kind, isJoining, names }: SubscriptionChange,
  pending: number,
  { state }: Client,
  { pubsub, engine }: GatewayServices,
): Reply {
  if (!isJoining) return null;
  if (state.subscriptions[kind].size + pending + names.length > MAX_SUBSCRIPTIONS[kind]) {
    return error(`ERR more than ${MAX_SUBSCRIPTIONS[kind]} subscriptions by ${word.toUpperCase()}`);
  }
  return names.every(name => pubsub.carries(name)) ? phaseRefusal(engine) : NO_KEY_EVENTS;
}

/** Takes the next command of the client's pipeline if it is a valid change. */
function takeChange(pending: number, client: Client, gateway: GatewayServices): SubscriptionChange | null {
  const [name = '', ...names] = client.peekNext() ?? [];
  const word = name.toLowerCase();
  if (!isVerb(word)) return null;
  const change = { word, names: names.map(detached), ...VERBS[word] };
  if (names.length === 0 || refusalOf(change, pending, client, gateway) !== null || !client.takeNext())
    return null;
  client.state.calls++;
  gateway.metrics.local++;
  gateway.metrics.commandStats.countOther(word);
  return change;
}

/** Runs a change, and those that follow in the client's pipeline as soon as they arrive. None waits for the round trip of another. */
async function runChanges(
  first: SubscriptionChange,
  client: Client,
  gateway: GatewayServices,
): Promise<void> {
  const { pubsub, engine } = gateway;
  // A loading node delivers no message, so the client waits until the node has caught up, or the read fails.
  if (first.isJoining && engine.allows?.('publish') === false)
    await client.read([['exists', '']], 'linearizable');
  const running: Promise<void>[] = [];
  let count = 1;
  let pending = first.names.length;
  const start = (changes: SubscriptionChange[]): void => {
    for (; count < MAX_CHANGES; count++) {
      const change = takeChange(pending, client, gateway);
      if (change === null) break;
      changes.push(change);
      pending += change.names.length;
    }
    if (changes.length > 0) running.push(pubsub.change(client, changes));
    // The next change must run on its own. A later PUBLISH of another client would overtake it if it waited.
    if (count < MAX_CHANGES && isVerb(client.peekNext()?.[0]?.toLowerCase() ?? ''))
      pubsub.flushChanges(client);
  };
  start([first]);
  client.onInput = () => start([]);
  while (running.length > 0) await running.shift();
  client.onInput = null;
}

function changeBy(word: Verb): GatewayCommand['run'] {
  const { kind, isJoining } = VERBS[word];
  return (client, args, gateway) => {
    const names = args.length > 0 ? args.map(detached) : [...client.state.subscriptions[kind]];
    const change = { word, kind, isJoining, names };
    const refusal = refusalOf(change, 0, client, gateway);
    if (refusal !== null) return refusal;
    return runChanges(change, client, gateway).then(() => NO_REPLY);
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

const DELIVERY =
  'Goes through the log like a write, so the subscribers of all nodes see one order. A node that cannot write to the log serves and counts ' +
  'only its own subscribers.';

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
      'Also delivers keyspace events and cluster events. A subscriber that reads too slowly, or would miss a message, is disconnected.',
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
