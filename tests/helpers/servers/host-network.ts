/**
 * Hosts for tests, three by default. They are network namespaces that are connected by a bridge if the machine allows that, otherwise loopback
 * addresses.
 *
 * The bridge is in a namespace of its own, in which the test must run. `enter` starts the test file again there.
 *
 * @module
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { HANG_MS } from '../hang-limit.ts';

const ENTERED_VARIABLE = 'RAFTKV_TEST_HOSTS';
const SUBNET = '10.98.7';
/** Reserved for documentation (RFC 5737). */
const PUBLIC_SUBNET = '203.0.113';

interface Network {
  /** The first three numbers of each address. */
  readonly subnet: string;
  readonly hosts: number;
}

const numbersOf = ({ hosts }: Network): readonly number[] => Array.from({ length: hosts }, (_, at) => at + 1);

export interface TestHost {
  /** Address in the `servers` line of the config. */
  readonly address: string;
  /** Prefix of commands that run on this host. */
  readonly prefix: readonly string[];
  /** Disconnects the host from all others, or reconnects it. Null if this machine does not support that. */
  readonly setLink: ((isUp: boolean) => void) | null;
}

/** Returns the hosts in the namespaces if this process runs there, otherwise those on loopback. */
export function hostsHere(): readonly [TestHost, TestHost, TestHost] {
  const name = process.env[ENTERED_VARIABLE];
  const host = (number: number): TestHost =>
    name === undefined ? loopbackHost(number) : namespacedHost(name, number);
  return [host(1), host(2), host(3)];
}

export const isInside = (): boolean => process.env[ENTERED_VARIABLE] !== undefined;

/** Returns the prefix of commands that run on the host with this number. It is empty outside the namespaces. */
export function prefixOfHost(number: number): readonly string[] {
  const name = process.env[ENTERED_VARIABLE];
  return name === undefined ? [] : namespacedHost(name, number).prefix;
}

function loopbackHost(number: number): TestHost {
  return { address: `127.0.0.${number + 1}`, prefix: [], setLink: null };
}

function namespacedHost(name: string, number: number): TestHost {
  return {
    address: `${SUBNET}.${number}`,
    prefix: ['ip', 'netns', 'exec', `${name}-${number}`],
    setLink: isUp => must('link', 'set', `host${number}`, isUp ? 'up' : 'down'),
  };
}

/**
 * Runs a test file with a temporary namespace for each host.
 *
 * @param stdio `inherit` prints the output at once, so that the runner sees the progress of a long test
 * @returns its exit code and output, or null if namespaces are not allowed
 */
export function enter(
  file: string,
  limitMs: number,
  network: Network = { subnet: SUBNET, hosts: 3 },
  stdio: 'pipe' | 'inherit' = 'pipe',
): { readonly code: number | null; readonly output: string } | null {
  const name = `raftkv-${process.pid}`;
  if (!ip('netns', 'add', name)) return null;
  try {
    if (!build(name, network)) return null;
    const { status, stdout, stderr } = spawnSync('ip', ['netns', 'exec', name, process.execPath, file], {
      encoding: 'utf8',
      stdio,
      timeout: limitMs,
      killSignal: 'SIGKILL',
      env: { ...process.env, [ENTERED_VARIABLE]: name },
    });
    return { code: status, output: [stdout, stderr].join('\n') };
  } finally {
    for (const number of numbersOf(network)) ip('netns', 'delete', `${name}-${number}`);
    ip('netns', 'delete', name);
  }
}

/**
 * Gives each host a public address that is on none of its interfaces, as a cloud does. The namespace of the bridge becomes the router, and the
 * test a client outside. Nobody reaches a private address of another host, and no host reaches its own public address.
 */
export function hostsBehindNat(): readonly TestHost[] {
  if (!isInside()) throw new Error('the rules belong into the namespaces of enter');
  const hosts = hostsHere();
  const outside = (address: string): string => address.replace(SUBNET, PUBLIC_SUBNET);
  const each = (rule: (address: string) => string): string =>
    hosts.map(({ address }) => rule(address)).join('; ');
  const inbound = each(address => `ip daddr ${outside(address)} dnat to ${address}`);
  const outbound = each(address => `ip saddr ${address} snat to ${outside(address)}`);
  const hairpins = each(address => `ip saddr ${address} ip daddr ${address} drop`);
  const untranslated = `ct state new ct original ip daddr ${SUBNET}.0/24 drop`;
  must('link', 'delete', 'bridge');
  must('address', 'add', `${SUBNET}.254/32`, 'dev', 'lo');
  for (const [at, { address, prefix }] of hosts.entries()) {
    for (const target of [address, outside(address)]) must('route', 'add', target, 'dev', `host${at + 1}`);
    must(...prefix.slice(1), 'ip', 'route', 'add', `${PUBLIC_SUBNET}.0/24`, 'via', `${SUBNET}.254`);
  }
  writeFileSync('/proc/sys/net/ipv4/ip_forward', '1');
  const rules = `table ip cloud {
    chain from_hosts { type nat hook prerouting priority -100; ${inbound}; }
    chain from_client { type nat hook output priority -100; ${inbound}; }
    chain to_hosts { type nat hook postrouting priority 100; ${outbound}; }
    chain host_filter { type filter hook forward priority 0; ${hairpins}; ${untranslated}; }
    chain client_filter { type filter hook output priority 0; ${untranslated}; }
  }`;
  execFileSync('nft', [rules], { timeout: HANG_MS });
  return hosts.map(host => ({ ...host, address: outside(host.address) }));
}

/** Creates a bridge with a virtual cable to each host. */
function build(name: string, network: Network): boolean {
  const inside = (...args: readonly string[]): boolean => ip('-n', name, ...args);
  const isBridged =
    inside('link', 'set', 'lo', 'up') &&
    inside('link', 'add', 'bridge', 'type', 'bridge') &&
    inside('link', 'set', 'bridge', 'up') &&
    inside('address', 'add', `${network.subnet}.254/24`, 'dev', 'bridge');
  return isBridged && numbersOf(network).every(number => plugIn(name, network.subnet, number));
}

function plugIn(name: string, subnet: string, number: number): boolean {
  const host = `${name}-${number}`;
  const port = `host${number}`;
  return (
    ip('netns', 'add', host) &&
    ip('-n', name, 'link', 'add', port, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', host) &&
    ip('-n', name, 'link', 'set', port, 'master', 'bridge') &&
    ip('-n', name, 'link', 'set', port, 'up') &&
    ip('-n', host, 'link', 'set', 'lo', 'up') &&
    ip('-n', host, 'link', 'set', 'eth0', 'up') &&
    ip('-n', host, 'address', 'add', `${subnet}.${number}/24`, 'dev', 'eth0')
  );
}

const ip = (...args: readonly string[]): boolean =>
  spawnSync('ip', args, { stdio: 'ignore', timeout: HANG_MS }).status === 0;

function must(...args: readonly string[]): void {
  if (!ip(...args)) throw new Error(`ip ${args.join(' ')} failed`);
}
