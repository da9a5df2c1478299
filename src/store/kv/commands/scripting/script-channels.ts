/**
 * PUBLISH, SPUBLISH and PUBSUB as scripts call them. They count the subscribers of all nodes in the replicated state, so every replica gets the same
 * reply.
 *
 * @module
 */
import { CLUSTER_CHANNELS, type SubscriptionKind } from '../../channels/announcement.ts';
import type { Context } from '../../execution/command.ts';
import { Glob } from '../../glob.ts';
import { SUBSCRIBER_COUNT_LEVEL } from '../../level.ts';
import { error, type Reply } from '../../replies/reply.ts';
import { publishMessage } from '../channel-commands.ts';
import { UNKNOWN, WRONG_NUMBER } from './call-errors.ts';

const STEPS_OF_A_NAME = 10;

const NOT_PUBLISHED = error('ERR this engine does not publish from scripts');
const NOT_COUNTED = error('ERR this engine does not count subscribers in scripts');

/** When a replica runs the script, it sends the message to the clients of its own node. */
export function publish(context: Context, args: readonly string[], isShard: boolean): Reply {
  const [channel, message] = args;
  if (channel === undefined || message === undefined || args.length > 2) return WRONG_NUMBER;
  if (context.isPartial) return NOT_PUBLISHED;
  publishMessage(context, channel, message, isShard);
  if (context.level < SUBSCRIBER_COUNT_LEVEL) return 0;
  if (isShard) return context.subscribers.countOf('shard', channel);
  // The script pays nothing for matching the patterns, as for the delivery. Otherwise other clients could make it exceed its limit.
  return channel.startsWith(CLUSTER_CHANNELS)
    ? 0
    : context.subscribers.receiversOf(channel, context.keepAlive);
}

export function pubsub(context: Context, [subcommand, ...args]: readonly string[]): Reply {
  if (context.isPartial) return NOT_COUNTED;
  switch (subcommand?.toLowerCase()) {
    case undefined:
      return WRONG_NUMBER;
    case 'channels':
      return channels(context, 'channel', args);
    case 'shardchannels':
      return channels(context, 'shard', args);
    case 'numsub':
      return args.flatMap(name => [name, context.subscribers.countOf('channel', name)]);
    case 'shardnumsub':
      return args.flatMap(name => [name, context.subscribers.countOf('shard', name)]);
    case 'numpat':
      return args.length > 0 ? WRONG_NUMBER : namesOf(context, 'pattern').size;
    default:
      return UNKNOWN;
  }
}

/** Sorts the names, because their order in memory differs between replicas. */
function channels(
  context: Context,
  kind: SubscriptionKind,
  [pattern = '*', ...surplus]: readonly string[],
): Reply {
  if (surplus.length > 0) return WRONG_NUMBER;
  const names = [...namesOf(context, kind)].sort();
  const meter = { work: 0 };
  const glob = new Glob(pattern, true, meter);
  const found = names.filter(glob.matches);
  context.runner.machine.takeSteps(meter.work);
  return glob.refusal ?? found;
}

function namesOf({ subscribers, runner }: Context, kind: SubscriptionKind): ReadonlySet<string> {
  runner.machine.takeSteps(STEPS_OF_A_NAME * subscribers.size);
  return new Set(subscribers.names(kind));
}
