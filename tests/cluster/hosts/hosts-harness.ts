/**
 * Creates host links without clusters on loopback addresses, and records the events on each host.
 *
 * @module
 */

import type { Residence } from '../../../src/cluster/data/residence.ts';
import type { AddressBook } from '../../../src/cluster/hosts/address-book.ts';
import { type HostAddress, HostLinks } from '../../../src/cluster/hosts/host-links.ts';
import type { HostIdentity } from '../../../src/cluster/hosts/identity.ts';
import { DEFAULT_LINK_TIMES, type QueuedBytes } from '../../../src/cluster/hosts/link-connection.ts';
import type { LinkSecurity } from '../../../src/cluster/hosts/link-security.ts';
import type { LinkTimes } from '../../../src/cluster/runtime/hosts-spec.ts';
import { NEWEST_LEVEL } from '../../../src/store/kv/level.ts';
import { nodeIndex } from '../../../src/store/node/peer-id.ts';
import type { Frame } from '../../../src/store/node/wire/frame.ts';

/** Loopback addresses, which are also the names of the hosts. */
export const [A, B, C, D] = ['127.0.1.1', '127.0.1.2', '127.0.1.3', '127.0.1.4'] as const;
export const SECRET = 'a secret of tests, long enough';

export interface TestHostOptions {
  readonly host: string;
  readonly hosts: readonly HostAddress[];
  readonly identity?: Partial<HostIdentity>;
  readonly security?: LinkSecurity;
  readonly times?: Partial<LinkTimes>;
  readonly queuedBytes?: QueuedBytes;
  readonly book?: AddressBook;
  readonly mayProbe?: boolean;
}

export class LinkedHost {
  readonly name: string;
  readonly links: HostLinks;
  readonly log: string[] = [];
  readonly frames: Frame[] = [];
  /** Senders of the greetings that this host has believed. */
  readonly heard = new Set<string>();
  ups = 0;
  downs = 0;

  constructor(options: TestHostOptions) {
    const { host, hosts, identity = {}, security, times = {}, queuedBytes, book } = options;
    this.name = host;
    const self = hosts.find(address => address.host === host) ?? { host, port: 0 };
    const own = identityOf(host, identity);
    this.links = new HostLinks({
      self,
      hosts,
      security: security ?? secured(SECRET),
      times: { ...DEFAULT_LINK_TIMES, ...times },
      ...(queuedBytes === undefined ? {} : { queuedBytes }),
      ...(book === undefined ? {} : { book }),
      identity: () => own,
      versions: () => ({ newest: NEWEST_LEVEL, oldest: NEWEST_LEVEL }),
      mayProbe: () => options.mayProbe === true,
      events: {
        onGreeting: greeting => this.heard.add(greeting.host),
        onUp: () => this.ups++,
        onDown: () => this.downs++,
        onFrame: (_from, frame) => this.frames.push(frame),
        onCall: (from, operation, args) => {
          if (operation === 'fail') throw Object.assign(new Error('as asked'), { code: 'bad-value' });
          return { from, operation, args };
        },
        onNotice: () => {},
        onRefusal: text => this.log.push(text),
      },
    });
  }

  /** Returns the log lines with this error code and peer. */
  logged(code: string, peer = ''): readonly string[] {
    return this.log.filter(line => line.endsWith(`(${code})`) && line.includes(peer));
  }
}

export const secured = (secret: string): LinkSecurity => ({ secret: Buffer.from(secret), tls: null });

export function identityOf(host: string, changes: Partial<HostIdentity> = {}): HostIdentity {
  const residences = [A, B, C].map((name, node) => residence(node, name));
  return {
    host,
    instance: `${host}-${Math.random()}`,
    clusterId: 'the cluster',
    layout: 'a, b and c',
    newestLevel: 14,
    residences,
    ...changes,
  };
}

export const residence = (node: number, host: string, incarnation = 0): Residence => ({
  node,
  host,
  incarnation,
  hasStarted: true,
  isRemoved: false,
});

/** Creates a frame with messages of these kinds, each with `bytes` bytes. */
export function frameOf(kinds: readonly number[], bytes = 4, fill = 7): Frame {
  const ends = kinds.map((_, position) => (position + 1) * bytes);
  const body = new Uint8Array(kinds.length * bytes).fill(fill);
  return { from: nodeIndex(0), to: nodeIndex(1), kinds, ends, body };
}

/** Opens the links, runs `use`, and then closes all hosts. */
export async function withHosts(hosts: readonly LinkedHost[], use: () => Promise<unknown>): Promise<void> {
  try {
    for (const { links } of hosts) await links.open();
    await use();
  } finally {
    await Promise.all(hosts.map(({ links }) => links.close()));
  }
}
