/**
 * Publishers and subscribers of one channel, at random nodes. Each subscriber must receive the messages in one order, with no gap and no repetition.
 *
 * Histories up to 0.14.0 also have `offer`: a plain PUBLISH, which a node without a majority delivered only to its own subscribers. It counts
 * as a message of the log only if its reply or its delivery shows that it has reached another node.
 *
 * @module
 */
import type { Findings } from '../../guarantees/findings.ts';
import type { Operation } from '../../history/history.ts';
import { catchUp, type Listener, openListener } from '../listener.ts';
import type { Probe } from '../probe.ts';
import type { ProbeClient } from '../probe-client.ts';
import { endedBefore, listOf, type ProbeCalls, type Scene } from '../scene.ts';

const SUBSCRIBERS = 3;
const PUBLISHERS = ['a', 'b'];
const BURSTS = 6;
const SCRIPT = "redis.call('incr', KEYS[1]) return redis.call('publish', ARGV[1], ARGV[2])";

interface Subscriber extends Listener {
  readonly received: ReadonlySet<unknown>;
}

async function subscribe(probe: Probe): Promise<Subscriber> {
  const listener = await openListener(probe);
  const { client } = listener;
  const channel = probe.key('news');
  const received = new Set<unknown>();
  client.listen(words => {
    if (words.at(-2) !== channel) return;
    received.add(words.at(-1));
    client.note('message', words.at(-1));
  });
  const words = probe.chance(0.3) ? ['PSUBSCRIBE', `${channel}*`] : ['SUBSCRIBE', channel];
  if ((await client.call('subscribe', words)).ok !== true) client.close();
  return { ...listener, received };
}

function publish(probe: Probe, client: ProbeClient, message: string): Promise<Operation> {
  const { hasScripts } = probe.site.store;
  const channel = probe.key('news');
  const words = ['PUBLISH', channel, message];
  if (probe.chance(0.6)) return client.call('publish', words, message);
  if (hasScripts && probe.chance(0.4))
    return client.call('publish', ['EVAL', SCRIPT, 1, probe.key('count'), channel, message], message);
  return client.transact('publish', [['INCR', probe.key('count')], words], message);
}

async function publishAll(probe: Probe, name: string, gapMs: number): Promise<readonly Operation[]> {
  const sent: Operation[] = [];
  let client = await probe.open();
  for (let burst = 0; burst < BURSTS && !probe.site.isStopping(); burst++) {
    const messages = Array.from(
      { length: 1 + probe.random.below(3) },
      (_, at) => `${name}${sent.length + at}`,
    );
    sent.push(...(await Promise.all(messages.map(message => publish(probe, client, message)))));
    if (sent.at(-1)?.ok !== true) client = await probe.open();
    await probe.dawdle(gapMs);
  }
  return sent;
}

async function play(probe: Probe): Promise<void> {
  // With long gaps, a subscription lives through a fault.
  const gapMs = probe.random.pick([2, 20, 400]);
  const joining = Array.from({ length: SUBSCRIBERS }, () => subscribe(probe));
  await Promise.race(joining);
  const sent = (await Promise.all(PUBLISHERS.map(name => publishAll(probe, name, gapMs)))).flat();
  const subscribers = await Promise.all(joining);
  // The last message exposes every gap before it.
  let tries = 0;
  const last = await probe.insist(client => {
    const message = `z${sent.length + tries++}`;
    return client.transact(
      'publish',
      [
        ['INCR', probe.key('count')],
        ['PUBLISH', probe.key('news'), message],
      ],
      message,
    );
  });
  if (last === null) return;
  await Promise.all(subscribers.map(each => catchUp(probe, each, () => each.received.has(last.value))));
}

/** A received message with the call that has published it. */
interface Delivery {
  readonly sent: Operation;
  readonly received: Operation;
}

/** The order is certain if one call ended before the other began, or if one connection sent both. A transaction's INCR also shows its place. */
function precedes(first: Operation, second: Operation): boolean {
  if (first.ok !== true) return false;
  if (endedBefore(first, second)) return true;
  if (second.ok === true && first.client === second.client) return first.callNs < second.callNs;
  return Number(listOf(first.output)[0]) < Number(listOf(second.output)[0]);
}

function loggedMessages(calls: ProbeCalls): readonly Operation[] {
  const subscriptions = calls.sent('subscribe');
  const receipts = calls.sent('message');
  const hasLeftNode = ({ node, value, output }: Operation): boolean =>
    Number(output) > subscriptions.filter(each => each.node === node).length ||
    receipts.some(each => each.value === value && each.node !== node);
  return [...calls.sent('publish'), ...calls.sent('offer').filter(hasLeftNode)];
}

function check(calls: ProbeCalls, findings: Findings): void {
  const logged = loggedMessages(calls);
  const subscribers = calls.answered('subscribe').map(subscription => {
    const all = firstDeliveries(calls, subscription, findings);
    return { subscription, deliveries: all.filter(({ sent }) => logged.includes(sent)) };
  });
  for (const { subscription, deliveries } of subscribers) {
    checkOrder(deliveries, findings);
    checkGaps(calls, subscription, logged, deliveries, findings);
    for (const other of subscribers) compare(subscription, deliveries, other.deliveries, findings);
  }
}

/** @param deliveries the subscriber's deliveries of the `logged` messages */
function checkGaps(
  calls: ProbeCalls,
  subscription: Operation,
  logged: readonly Operation[],
  deliveries: readonly Delivery[],
  findings: Findings,
): void {
  const isOwn = ({ client }: Operation): boolean => client === subscription.client;
  const received = new Set(
    calls
      .sent('message')
      .filter(isOwn)
      .map(({ value }) => value),
  );
  const caughtUp = calls.answered('caught-up').filter(isOwn);
  const neighbours = calls.sent('subscribe').filter(({ node }) => node === subscription.node).length;
  for (const message of calls.answered('publish', 'offer')) {
    const isLogged = logged.includes(message);
    const hasCountedSubscriber = message.node === subscription.node && message.output === neighbours;
    if (!endedBefore(subscription, message) || !(isLogged || hasCountedSubscriber)) continue;
    if (received.has(message.value)) {
      findings.count('no-message-gap');
      continue;
    }
    const later = deliveries.find(({ sent }) => (isLogged ? precedes : endedBefore)(message, sent));
    const signs = later === undefined ? caughtUp : [later.sent, later.received];
    if (signs.length > 0)
      findings.accuse('no-message-gap', gapText(message), [subscription, message, ...signs]);
  }
}

const gapText = ({ value }: Operation): string =>
  `A subscriber missed the message ${JSON.stringify(value)}, and stayed connected.`;

/** Accuses the store of every other delivery. */
function firstDeliveries(calls: ProbeCalls, { client }: Operation, findings: Findings): readonly Delivery[] {
  const published = calls.sent('publish', 'offer');
  const deliveries: Delivery[] = [];
  for (const received of calls.sent('message').filter(each => each.client === client)) {
    const sent = published.find(({ value }) => value === received.value);
    const earlier = deliveries.find(each => each.sent === sent);
    findings.count('no-message-twice');
    if (sent === undefined)
      findings.accuse('message-order', 'Nobody has published this message.', [received]);
    else if (sent.ok === false)
      findings.accuse('refusals', 'A refused message was delivered.', [sent, received]);
    else if (earlier === undefined) deliveries.push({ sent, received });
    else
      findings.accuse('no-message-twice', 'A connection received a message twice.', [
        sent,
        earlier.received,
        received,
      ]);
  }
  return deliveries;
}

function checkOrder(deliveries: readonly Delivery[], findings: Findings): void {
  findings.count('message-order', Math.max(0, deliveries.length - 1));
  for (const [at, { sent, received }] of deliveries.entries()) {
    const early = deliveries.slice(0, at).find(other => precedes(sent, other.sent));
    if (early !== undefined)
      findings.accuse('message-order', 'A message overtook an earlier one.', [
        sent,
        received,
        early.sent,
        early.received,
      ]);
  }
}

/** Two subscribers must agree, also on concurrent messages and on those with an unknown outcome. */
function compare(
  subscription: Operation,
  own: readonly Delivery[],
  other: readonly Delivery[],
  findings: Findings,
): void {
  const placeOf = ({ sent }: Delivery): number => other.findIndex(each => each.sent === sent);
  const common = own.filter(delivery => placeOf(delivery) >= 0);
  for (const [at, second] of common.entries()) {
    const first = common[at - 1] ?? second;
    const [from, to] = [placeOf(first), placeOf(second)];
    const between = other.slice(Math.min(from, to), Math.max(from, to) + 1);
    const proof = [first, second, ...between].map(({ received }) => received);
    const missed = between.find(
      ({ sent }) => endedBefore(subscription, sent) && !own.some(each => each.sent === sent),
    );
    if (to < from)
      findings.accuse('message-order', 'Two subscribers received messages in different orders.', proof);
    else if (missed !== undefined) findings.accuse('no-message-gap', gapText(missed.sent), proof);
  }
}

export const CHANNEL: Scene = { play, check };
