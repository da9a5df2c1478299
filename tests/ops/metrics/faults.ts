/** @module The table of faults, each with the alerts that it must raise. */
import { rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  addressOf,
  DATA_LIMIT_MB,
  LASTING_DAYS,
  type MonitoredHosts,
  targetOf,
  VOLUME_MB,
} from './monitored-hosts.ts';

const MIB = 2 ** 20;
const THIRD = `instance="${targetOf(2)}"`;

export interface Fault {
  readonly name: string;
  /** The label matchers of each alert. */
  readonly alerts: Readonly<Record<string, string>>;
  readonly begin?: (hosts: MonitoredHosts) => unknown;
  /** Runs again and again until the alerts fire. `scraped` waits for a new scrape of the third host. */
  readonly repeat?: (hosts: MonitoredHosts, scraped: () => Promise<void>) => Promise<unknown>;
  readonly end?: (hosts: MonitoredHosts) => unknown;
  readonly isLong?: true;
}

const chaos = (line: string) => (hosts: MonitoredHosts) => hosts.command(`CHAOS try ${line}`);
const fillerOf = (hosts: MonitoredHosts): string => join(hosts.dataOf(2), 'filler');
const BIG_KEYS = Array.from({ length: DATA_LIMIT_MB + 1 }, (_, at) => `big${at}`);
const deleteBigKeys = (hosts: MonitoredHosts) => hosts.command(`DEL ${BIG_KEYS.join(' ')}`);

/** The faults that restart a server come first, so that no restart ends the alert of another fault. */
export const FAULTS: readonly Fault[] = [
  {
    name: 'a lost majority',
    alerts: { RaftkvNoLeader: 'severity="critical"', RaftkvHostDown: THIRD, RaftkvCommandsFailing: '' },
    begin: hosts => hosts.end('SIGKILL', 1, 2),
    end: hosts => hosts.start(1, 2),
  },
  {
    name: 'a crash loop',
    alerts: { RaftkvCrashLoop: THIRD },
    repeat: async (hosts, scraped) => {
      await hosts.end('SIGKILL', 2);
      // The server may be killed again before it is ready.
      hosts.launch(2).catch(() => undefined);
      await scraped();
    },
  },
  {
    name: 'a host that can only dial out',
    alerts: { RaftkvHostNameUnreachable: `host="${addressOf(0)}"` },
    begin: async hosts => {
      hosts.blockCallsToFirst('add');
      await hosts.end('SIGTERM', 0);
      await hosts.start(0);
    },
    end: hosts => hosts.blockCallsToFirst('delete'),
    isLong: true,
  },
  {
    name: 'a slow disk',
    alerts: { RaftkvDiskSlow: THIRD },
    begin: chaos('disk 2 slow 200ms'),
    end: chaos('disk 2 ok'),
  },
  {
    name: 'an expiring certificate',
    alerts: { RaftkvCertificateExpiring: THIRD },
    begin: hosts => hosts.issueCertificate(2, 10),
    end: hosts => hosts.issueCertificate(2, LASTING_DAYS),
  },
  {
    name: 'a dead node',
    alerts: { RaftkvNodeDown: 'node="1"' },
    begin: chaos('kill 1'),
    end: chaos('revive 1'),
  },
  {
    name: 'a cut-off host',
    alerts: { RaftkvHostUnreachable: `host="${addressOf(2)}"`, RaftkvHostWithoutLeader: THIRD },
    begin: hosts => hosts.blackhole(2, 'add'),
    end: hosts => hosts.blackhole(2, 'delete'),
  },
  {
    name: 'a lagging follower',
    alerts: { RaftkvFollowerLagging: THIRD },
    begin: chaos('isolate 2'),
    end: chaos('heal'),
  },
  {
    name: 'a filling disk',
    alerts: { RaftkvDiskFilling: THIRD },
    begin: hosts => {
      const { bavail, bsize } = statfsSync(hosts.dataOf(2));
      writeFileSync(fillerOf(hosts), Buffer.alloc(bavail * bsize - (VOLUME_MB / 8) * MIB));
    },
    end: hosts => rmSync(fillerOf(hosts)),
  },
  {
    name: 'a filling store',
    alerts: { RaftkvStoreFilling: THIRD },
    begin: async hosts => {
      for (const key of BIG_KEYS.slice(2)) await hosts.command(`SETRANGE ${key} 1000000 x`);
    },
    end: deleteBigKeys,
  },
  {
    name: 'a full store',
    alerts: { RaftkvNodeUnhealthy: 'state="memory-full"', RaftkvCommandsFailing: '' },
    repeat: async hosts => {
      for (const key of BIG_KEYS) await hosts.attempt('SETRANGE', key, '1000000', 'x');
    },
    end: deleteBigKeys,
    isLong: true,
  },
  {
    name: 'a node that keeps restarting',
    alerts: { RaftkvCrashLoop: 'node="1"' },
    repeat: async hosts => {
      await chaos('kill 1')(hosts);
      await chaos('revive 1')(hosts);
    },
    isLong: true,
  },
  {
    name: 'a restless leader',
    alerts: { RaftkvFrequentElections: '' },
    repeat: async hosts => {
      for (const node of [1, 0]) await hosts.attempt('CHAOS', 'try', 'transfer', String(node));
    },
    isLong: true,
  },
  {
    name: 'a connection leak',
    alerts: { RaftkvConnectionsRejected: THIRD },
    repeat: async hosts => hosts.leakConnections(2),
    end: hosts => hosts.closeLeaked(),
    isLong: true,
  },
  {
    name: 'a client with an old password',
    alerts: { RaftkvLoginsFailing: '' },
    repeat: hosts => Promise.all(Array.from({ length: 5 }, () => hosts.attempt('AUTH', 'the-old-one'))),
    isLong: true,
  },
];
