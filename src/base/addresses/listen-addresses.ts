/**
 * Finds the addresses to listen on for a host in the config.
 *
 * @module
 */
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';

/** Returns where the host with this name in `servers` opens its client and link ports. */
export const listenHost = ({ listen }: { readonly listen?: string | undefined }, name: string): string =>
  listen || name;

/** Returns what to append to the message of a port that has failed to open with this error code. */
export const listenAdvice = (code: string | null | undefined): string =>
  code === 'EADDRNOTAVAIL'
    ? '. No interface of this machine has that address. Behind NAT, as on a cloud machine, write «listen: 0.0.0.0» in the config'
    : '';

/**
 * Returns all addresses of a host name, because a client may connect to any of them. An unknown name is returned unchanged; listening on it then
 * fails with an error.
 */
export async function listenAddresses(host: string): Promise<readonly string[]> {
  if (isIP(host) !== 0) return [host];
  if (host === 'localhost') return ['127.0.0.1', '::1'];
  const found = await lookup(host, { all: true }).catch(() => []);
  return found.length === 0 ? [host] : [...new Set(found.map(({ address }) => address))];
}

export const isLoopback = (host: string): boolean =>
  host === 'localhost' || host === '::1' || /^127\.\d+\.\d+\.\d+$/.test(host);

/** Returns whether the host means all addresses of the machine. Clients cannot be redirected to such an address. */
export const isWildcard = (host: string): boolean => host === '0.0.0.0' || host === '::';

/** Returns an address at which other machines may reach this one, or the loopback address if there is none. */
export function ownAddress(): string {
  const all = Object.values(networkInterfaces()).flatMap(addresses => addresses ?? []);
  return all.find(({ family, internal }) => family === 'IPv4' && !internal)?.address ?? '127.0.0.1';
}

/**
 * Returns a warning if other machines cannot reach a host by its name, or null if they can. Example: on Debian, `/etc/hosts` maps the machine's own
 * name to 127.0.1.1.
 */
export async function unreachableName(host: string): Promise<string | null> {
  if (isIP(host) !== 0 || host === 'localhost') return null;
  const addresses = await listenAddresses(host);
  if (!addresses.every(isLoopback)) return null;
  return (
    `${host} is ${addresses.join(' and ')} on this machine, a loopback address: no other machine reaches it there. ` +
    `Give ${host} its real address in /etc/hosts, or write addresses in the config`
  );
}
