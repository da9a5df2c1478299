/**
 * A connection that receives messages or invalidations. It can prove that it has received all that it will get, without a bound on time.
 *
 * @module
 */
import type { Probe } from './probe.ts';
import type { ProbeClient } from './probe-client.ts';

/** Time for a store that sends its messages by another path than its replies. Neither Redis nor raftkv needs it. */
const PATIENCE_MS = 1_000;

export interface Listener {
  readonly client: ProbeClient;
  readonly isResp3: boolean;
}

export async function openListener(probe: Probe): Promise<Listener> {
  const client = await probe.open();
  const isResp3 = probe.site.store.hasResp3 && (!probe.knowsNodes || probe.chance(0.5));
  client.dedicate();
  if (isResp3 && !(await client.prepare(['HELLO', 3]))) client.close();
  return { client, isResp3 };
}

/**
 * Records `caught-up` once the listener must have the messages of all writes that are acknowledged by now. A node answers a write only after
 * it has applied all earlier ones, and a later reply travels behind their messages. A read would not do: a node with a full disk serves reads.
 */
export async function catchUp(
  probe: Probe,
  { client, isResp3 }: Listener,
  hasAll: () => boolean,
): Promise<void> {
  if (hasAll() || client.isClosed || !(isResp3 || probe.knowsNodes)) return;
  const writer = isResp3 ? client : await probe.open(client.node);
  if (!(await writer.prepare(['INCR', probe.key('fence')]))) return;
  await probe.until(() => hasAll() || client.isClosed, PATIENCE_MS);
  if (!hasAll() && (await client.prepare(['PING']))) await client.call('caught-up', ['PING']);
}
