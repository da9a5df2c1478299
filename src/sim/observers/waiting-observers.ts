/**
 * Checks what waiting clients get, where the right reply depends on facts inside a node: when it started, and what its log holds.
 *
 * @module
 */
import { plain } from '../../base/client/reply.ts';
import type { ObservedCluster } from './observed-cluster.ts';

/** Time that a client gets to enter the log before its element is pushed. */
const ENTER_MS = 100;
const LONG_WAIT_MS = 45_000;
/** Time after the last fault from which every node answers. */
const HEALED_MS = 10_000;
const PUBLISH_NEXT =
  "local n = redis.call('incr', KEYS[1]) redis.call('publish', 'news', 'news-' .. n) return n";
const SIGNAL = "redis.call('rpush', KEYS[1], 1) return redis.call('pexpire', KEYS[1], 300)";

/** Another node pushes an element that expires soon, as the release of a lock does. The client must get it, however long its node stalls. */
export function observeSignals(cluster: ObservedCluster): void {
  const { machine } = cluster;
  const { nodes } = machine.group;
  let count = 0;
  cluster.every(700, async node => {
    const key = `signal:${++count}`;
    const connection = await machine.connect(node.index, 2 * LONG_WAIT_MS);
    const popped = connection?.execute(['BLPOP', key, String(LONG_WAIT_MS / 1000)]);
    await machine.time.sleep(ENTER_MS);
    const pusher = nodes[(node.index + 1) % nodes.length] ?? node;
    const isSent =
      node.machine?.isWaiting(key) === true && (await cluster.send(pusher, ['EVAL', SIGNAL, '1', key])) === 1;
    const outcome = isSent ? await popped : undefined;
    connection?.close();
    const isHealed = cluster.nowMs > cluster.healedAtMs + HEALED_MS && machine.group.hasMember(node);
    if (outcome?.kind === 'ok' && plain(outcome.reply) === null && isHealed)
      machine.fail(
        'signal-missed',
        `BLPOP ${key} at n${node.index} has missed an element that was pushed while it waited`,
      );
  });
}

/** A subscriber stays at each node from its start on. It must get no message that was acknowledged before, and miss none while it is connected. */
export function observeSubscribers(cluster: ObservedCluster): void {
  const { machine } = cluster;
  let acknowledged = 0;
  cluster.every(250, async node => {
    const number = await cluster.send(node, ['EVAL', PUBLISH_NEXT, '1', 'news']);
    if (typeof number === 'number') acknowledged = Math.max(acknowledged, number);
  });
  machine.listen({
    started: ({ index }) => {
      const old = acknowledged;
      let last: number | null = null;
      const receive = (number: number): void => {
        const received = `a subscriber at n${index} got message ${number}`;
        if (number <= old) machine.fail('old-news', `${received} from before the start`);
        if (last !== null && number !== last + 1) machine.fail('message-missed', `${received} after ${last}`);
        last = number;
      };
      const socket = machine.socketTo(index);
      let unfinished = '';
      socket.on('data', bytes => {
        const lines = (unfinished + String(bytes)).split('\n');
        unfinished = lines.pop() ?? '';
        for (const line of lines) if (line.startsWith('news-')) receive(Number(line.slice('news-'.length)));
      });
      socket.write('SUBSCRIBE news\r\n');
    },
  });
}
