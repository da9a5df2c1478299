/**
 * The node addresses that clients receive.
 *
 * Redis reports IP addresses, and programs that resolve no names (nginx, Envoy) rely on that. `localhost` is the only name whose address is
 * the same on every machine, so clients receive its address. With TLS they receive the name, because a certificate can be valid for the
 * name alone.
 *
 * `listen` changes no announced address. Only a name such as `0.0.0.0` in `servers` leads nowhere: clients then receive `announce_host`, or the
 * address to which they connected.
 *
 * @module
 */

import { isWildcard, ownAddress } from '../../base/addresses/listen-addresses.ts';
import type { Engine, LeaderHint } from '../../store/engine/engine.ts';
import { sha1 } from '../../store/kv/scripts/sha1.ts';
import type { NodeEndpoint } from './config/options.ts';
import type { Settings } from './config/settings.ts';

/** The client that asks. Null if the reply is for clients that connect to different addresses. */
export type Asker = { readonly localAddress: string } | null;

export function announcedNode<E extends NodeEndpoint>(
  endpoint: E,
  settings: Pick<Settings, 'hasTls' | 'announcedHost'>,
  asker: Asker,
): E {
  const { host } = endpoint;
  if (host === 'localhost' && !settings.hasTls) return { ...endpoint, host: '127.0.0.1' };
  if (!isWildcard(host)) return endpoint;
  return { ...endpoint, host: settings.announcedHost || wayOf(asker), listensOn: host };
}

/** Returns the address to which the client connected. A socket for both protocols puts `::ffff:` before an IPv4 address. */
const wayOf = (asker: Asker): string =>
  asker === null ? ownAddress() : asker.localAddress.replace(/:\d+$/, '').replace(/^::ffff:(?=\d+\.)/, '');

export const announcedNodes = (settings: Settings, asker: Asker): readonly NodeEndpoint[] =>
  settings.nodes.map(endpoint => announcedNode(endpoint, settings, asker));

/** Returns a node ID of 40 hexadecimal digits that depends only on the node's number and address. */
export function nodeId({ node, host, port, listensOn = host }: NodeEndpoint): string {
  return sha1(`${node} ${listensOn}:${port}`);
}

/** Whether clients can be sent to this node. */
export const isHealthy = ({ isUp = true, canServe = isUp }: NodeEndpoint): boolean => canServe;

interface Asked {
  readonly engine: Pick<Engine, 'leader'>;
  readonly settings: Settings;
}

export function announcedLeader({ engine, settings }: Asked, asker: Asker): LeaderHint | null {
  const leader = engine.leader();
  return leader && announcedNode(leader, settings, asker);
}
