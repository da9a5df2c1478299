/**
 * The messages that a sentinel publishes when the topology changes, in the words of Redis 8.8's `sentinel.c`.
 *
 * @module
 */
import { nodeId } from '../announced-nodes.ts';
import { countUp, quorumOf, type Sentinel, type Topology, type WatchedNode } from './sentinel-watch.ts';

export interface SentinelEvent {
  readonly channel: string;
  readonly text: string;
}

export const SWITCH_MASTER = '+switch-master';

export const isSentinelChannel = (name: string): boolean =>
  /^[-+](?:switch-master|slave|sentinel|sdown|odown)$/.test(name);

const addressOf = ({ host, port }: WatchedNode): string => `${host} ${port}`;
const isDown = (node: WatchedNode | undefined): boolean => node !== undefined && node.downMs !== null;
const signOf = (isOn: boolean): string => (isOn ? '+' : '-');

export function eventsBetween(before: Topology, now: Topology, sentinel: Sentinel): readonly SentinelEvent[] {
  const nodes = now.nodes.map(sentinel.announce);
  const earlier = new Map(before.nodes.map(each => [each.node, sentinel.announce(each)]));
  const master = nodes.find(({ node }) => node === now.master);
  if (master === undefined) return [];
  const { name } = sentinel;
  const events: SentinelEvent[] = [];
  const add = (channel: string, text: string): void => void events.push({ channel, text });
  const ofMaster = `@ ${name} ${addressOf(master)}`;
  const hasSwitched = before.master !== now.master;
  const oldMaster = earlier.get(before.master ?? master.node) ?? master;
  if (hasSwitched) add(SWITCH_MASTER, `${name} ${addressOf(oldMaster)} ${addressOf(master)}`);
  if (isDown(master) !== (!hasSwitched && isDown(oldMaster))) {
    const [sign, text] = [signOf(isDown(master)), `master ${name} ${addressOf(master)}`];
    const quorum = ` #quorum ${countUp(nodes)}/${quorumOf(nodes)}`;
    add(`${sign}sdown`, text);
    add(`${sign}odown`, isDown(master) ? text + quorum : text);
  }
  for (const replica of nodes.filter(each => each !== master)) {
    const text = `slave ${replica.host}:${replica.port} ${addressOf(replica)} ${ofMaster}`;
    // After a switch, Redis forgets all replicas, and finds them again.
    const known = hasSwitched ? undefined : earlier.get(replica.node);
    if (known === undefined) add('+slave', text);
    if (isDown(replica) !== isDown(known)) add(`${signOf(isDown(replica))}sdown`, text);
  }
  for (const other of nodes.filter(({ node }) => node !== sentinel.node)) {
    const text = `sentinel ${nodeId(other)} ${other.host} ${sentinel.portOf(other)} ${ofMaster}`;
    const known = earlier.get(other.node);
    const isGone = other.isUp === false;
    if (known === undefined) add('+sentinel', text);
    if (isGone !== (known?.isUp === false)) add(`${signOf(isGone)}sdown`, text);
  }
  return events;
}
