/**
 * The subscriptions of the model, and the messages and invalidations that each client may get or must get.
 *
 * @module
 */
import type { GuaranteeName } from '../../guarantees/guarantees.ts';
import type { Command } from '../turns.ts';
import { type Expected, isError, isList, type Reply, replyText, UnexpectedError, Unsure } from './replies.ts';
import { type Client, Contradiction, countEvidence, type Delivery, type Step } from './world.ts';

/** Knows `*`, `?` and `[2]`. */
const fitsPattern = (pattern: string, channel: string): boolean =>
  /^[\w*?]*(\[\w+\])?$/.test(pattern) &&
  new RegExp(`^${pattern.replaceAll('?', '.').replace(/\*+/g, '.*')}$`).test(channel);

function pushesFor({ subscriptions }: Client, [verb, channel = '', text = '']: Command): readonly Command[] {
  return subscriptions.flatMap(([kind, name]) => {
    if ((kind === 'S') !== (verb === 'SPUBLISH')) return [];
    if (kind === 'P') return fitsPattern(name, channel) ? [['pmessage', name, channel, text]] : [];
    return name === channel ? [[`${kind.toLowerCase()}message`, channel, text]] : [];
  });
}

const deliveryOf = ({ deliveries }: Client, push: Reply): Delivery | undefined =>
  deliveries.find(each => replyText(each.push) === replyText(push));

/** Returns the confirmations. @param actual the store's own, which show the order in which it ends all subscriptions */
export function changeSubscriptions(
  { world, rules }: Step,
  client: Client,
  [verb = '', ...given]: Command,
  actual: readonly Reply[],
): readonly Expected[] {
  const kind = verb.replace(/(UN)?SUBSCRIBE$/, '');
  const placeOf = (name: string): number => actual.findIndex(reply => isList(reply) && reply[1] === name);
  const own = client.subscriptions.flatMap(([other, name]) => (other === kind ? [name] : []));
  const names = given.length > 0 ? given : own.sort((a, b) => placeOf(a) - placeOf(b));
  const confirmations = (names.length > 0 ? names : [null]).map(name => {
    client.subscriptions = client.subscriptions.filter(([other, each]) => other !== kind || each !== name);
    if (name !== null && !verb.includes('UN')) client.subscriptions.push([kind, name]);
    const count = client.subscriptions.filter(([other]) => (other === 'S') === (kind === 'S')).length;
    return [verb.toLowerCase(), name, count];
  });
  // A node of raftkv that lags gives a new subscriber older messages.
  for (const push of rules.isRaftkv ? world.published.flatMap(command => pushesFor(client, command)) : [])
    if (deliveryOf(client, push) === undefined)
      client.deliveries.push({ push, state: 'allowed', place: null });
  return confirmations;
}

/**
 * A node of raftkv without a majority serves and counts only its own subscribers. So other nodes owe the message only if the transaction
 * `hasWrite`, or if the count is too high for that node alone.
 */
export function publish(
  step: Step,
  publisher: Client,
  command: Command,
  actual: Reply | undefined,
  hasWrite: boolean,
): Expected {
  const { world, rules } = step;
  const place = world.published.push(command);
  const clients = [...world.clients.values()];
  const isLocal = ({ node }: Client): boolean => node === publisher.node;
  const countOf = (some: readonly Client[]): number => some.flatMap(each => pushesFor(each, command)).length;
  const localCount = countOf([...clients, ...world.departed].filter(isLocal));
  const isLogged = !rules.isRaftkv || hasWrite || Number(actual) > localCount;
  for (const client of clients) {
    const isOwed = isLogged || (isLocal(client) && (rules.knowsNodes || Number(actual) === localCount));
    for (const push of pushesFor(client, command))
      client.deliveries.push({ push, state: isOwed ? 'owed' : 'allowed', place: isLogged ? place : null });
  }
  // Other programs may subscribe to every channel.
  return { from: rules.isRaftkv ? 0 : countOf(clients), to: Infinity };
}

export function receive(step: Step, client: Client, push: Reply): void {
  if (isError(push)) throw new UnexpectedError(push);
  const [kind, subject] = isList(push) ? push : [];
  if (kind === 'invalidate') invalidate(step, client, subject ?? null);
  else if (typeof kind === 'string' && /^[ps]?message$/.test(kind)) receiveMessage(step, client, push);
  else if (typeof kind === 'string' && !kind.endsWith('subscribe')) return;
  // Redis Cluster ends a subscription when its slot moves.
  else if (kind === 'sunsubscribe') throw new Unsure();
  else throw unexpected('connection-order', 'A client got a reply that no command has asked for.', push);
}

/** A further invalidation is harmless. Nil invalidates all keys. */
function invalidate(step: Step, { cached, outdated }: Client, keys: Reply): void {
  const isMeant = (key: string): boolean => keys === null || (isList(keys) && keys.includes(key));
  for (const slot of cached) if (isMeant(slot.slice(slot.indexOf(' ') + 1))) cached.delete(slot);
  for (const key of outdated) if (isMeant(key) && outdated.delete(key)) countEvidence(step, 'invalidation');
}

function receiveMessage(step: Step, client: Client, push: Reply): void {
  const delivery = deliveryOf(client, push);
  if (delivery === undefined)
    throw unexpected(
      'message-order',
      'A client got a message that nobody has published to its subscriptions.',
      push,
    );
  if (delivery.state === 'received')
    throw unexpected('no-message-twice', 'A connection received a message twice.', push);
  if (delivery.state === 'overtaken')
    throw unexpected('message-order', 'A later message overtook this message.', push);
  const earlier = client.deliveries.filter(({ place }) => place !== null && place < (delivery.place ?? 0));
  for (const other of earlier) if (other.state === 'owed') other.state = 'overtaken';
  const isLater = ({ state, place }: Delivery): boolean =>
    state === 'owed' && (place ?? 0) > (delivery.place ?? Infinity);
  if (client.deliveries.some(isLater)) countEvidence(step, 'message-order');
  if (delivery.state === 'owed') countEvidence(step, 'no-message-gap');
  countEvidence(step, 'no-message-twice');
  delivery.state = 'received';
}

function unexpected(guarantee: GuaranteeName, rule: string, push: Reply): Contradiction {
  return new Contradiction({ guarantee, rule, expected: 'nothing more', actual: replyText(push) });
}

const missingMessage = ({ deliveries }: Client): Delivery | undefined =>
  deliveries.find(({ state }) => state === 'owed' || state === 'overtaken');

export const missesPush = (client: Client): boolean =>
  client.outdated.size > 0 || missingMessage(client) !== undefined;

/** The client has got every push that it will get. */
export function checkComplete(client: Client): void {
  const push = missingMessage(client)?.push;
  const [key] = client.outdated;
  const actual = 'nothing';
  if (push !== undefined) {
    const rule = 'A subscriber missed a message, and stayed connected.';
    throw new Contradiction({ guarantee: 'no-message-gap', rule, expected: replyText(push), actual });
  }
  if (key === undefined) return;
  const rule = 'A cached key changed, and its connected client got no invalidation.';
  const expected = replyText(['invalidate', [key]]);
  throw new Contradiction({ guarantee: 'invalidation', rule, expected, actual });
}
