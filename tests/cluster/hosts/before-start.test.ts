/** @module Tests what a host asks the other hosts before it opens its data. */
import '../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import type { ClusterConfig } from '../../../src/base/config/cluster-config.ts';
import { BugWatch } from '../../../src/base/text/bug-log.ts';
import { encodeClusterFile } from '../../../src/cluster/data/cluster-file.ts';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import { RealFiles } from '../../../src/cluster/data/directory-files.ts';
import { confirmNewAddress } from '../../../src/cluster/hosts/new-address.ts';
import { linkSettingsOf, linksAtStart, linksToMembers } from '../../../src/cluster/hosts/single-host.ts';
import type { GrowthSpec } from '../../../src/cluster/runtime/hosts-spec.ts';
import type { RuntimeSpec } from '../../../src/cluster/runtime/runtime-protocol.ts';
import type { HostList } from '../../../src/store/kv/host-list.ts';
import { planted } from '../../helpers/planted.ts';
import { stub } from '../../helpers/stubs.ts';
import { configOf, nodeList, plainList, storedFiles, withoutHost } from './list-fixtures.ts';
import { A, B, C, D, OtherHost, onMemoryNetwork } from './memory-hosts.ts';

const HOSTS = [A, B, C];
const LIST = nodeList(HOSTS);
const SECRET = 'a secret of tests, long enough';
const OPEN_LINKS = { self: A, secret: null, acceptedSecrets: [], tls: null };

/** Writes the cluster file of host A under this name. */
function store(folder: string, hosts: HostList | null, name = 'cluster.json'): void {
  const content = storedFiles(hosts, { host: A, servers: HOSTS }).content ?? assert.fail('no content');
  writeFileSync(join(folder, name), encodeClusterFile(content));
}

const startAt = (
  dataDirectory: string | null,
  self: string,
  servers: readonly string[] = HOSTS,
  more = {},
): Promise<void> =>
  confirmNewAddress(dataDirectory === null ? null : new RealFiles(dataDirectory), configOf(servers), {
    ...OPEN_LINKS,
    self,
    ...more,
  });

test(
  'a host at a new address asks the other hosts, and stops when one confirms the address',
  onMemoryNetwork(async ({ folder, dialled }) => {
    store(folder, LIST);
    await new OtherHost(B, [], { hosts: LIST }).open();
    const confirmed = startAt(folder, D);
    await sleep(500);
    await new OtherHost(C, [], { hosts: nodeList([D, B, C], 2) }).open();
    await confirmed;
    assert.equal(DataDirectory.existing(folder).host, D);
    assert.deepEqual(dialled, [B, C, B, C]);
  }),
);

test(
  'a host also asks the member of --join but never itself, and keeps its address without a confirmation',
  onMemoryNetwork(async ({ folder, dialled }) => {
    store(folder, LIST);
    await startAt(folder, C, HOSTS, { join: D });
    assert.deepEqual([[...new Set(dialled)], DataDirectory.existing(folder).host], [[B, D], A]);
  }),
);

test(
  'a host asks nobody without data, at its old address, below level 9, after its removal, or if its config has the address',
  onMemoryNetwork(async ({ folder, listened }) => {
    await startAt(null, D);
    await startAt(folder, D);
    for (const hosts of [null, plainList(HOSTS), withoutHost(LIST, A)]) {
      store(folder, hosts);
      await startAt(folder, D);
    }
    store(folder, LIST);
    await startAt(folder, A);
    await startAt(folder, D, [D, B, C]);
    assert.deepEqual(listened, []);
  }),
);

const specOf = (
  dataDirectory: string | null,
  growth: Partial<GrowthSpec> = {},
  more: Partial<ClusterConfig> = {},
): RuntimeSpec =>
  stub({
    config: configOf([A], more),
    dataDirectory,
    growth: { isExpected: false, configFile: null, ...growth },
  });

/** Writes a config file whose secret is in another file. */
function writeSettings(folder: string) {
  const [configFile, linkSecretFile] = [join(folder, 'config.txt'), join(folder, 'secret')];
  writeFileSync(configFile, `servers: ${B}\nlink_secret_file: secret\n`);
  writeFileSync(linkSecretFile, `${SECRET}\naccept: the secret before that\n`, { mode: 0o600 });
  return { configFile, linkSecretFile };
}

async function withSecretInEnvironment(work: () => Promise<void>): Promise<void> {
  const before = process.env.RAFTKV_LINK_SECRET;
  process.env.RAFTKV_LINK_SECRET = 'of the environment';
  try {
    await work();
  } finally {
    if (before === undefined) Reflect.deleteProperty(process.env, 'RAFTKV_LINK_SECRET');
    else process.env.RAFTKV_LINK_SECRET = before;
  }
}

test(
  'a single host reads its link settings again, unless it was started without a config file',
  onMemoryNetwork(async ({ folder }) => {
    const { configFile, linkSecretFile } = writeSettings(folder);
    const fromFile = { ...OPEN_LINKS, secret: SECRET, acceptedSecrets: ['the secret before that'] };
    const reread = { isExpected: false, configFile, secret: 'given' };
    assert.deepEqual(linkSettingsOf(specOf(null), reread), fromFile);
    await withSecretInEnvironment(async () => {
      const spec = specOf(null, {}, { linkSecretFile });
      assert.equal(linkSettingsOf(spec, reread).secret, 'of the environment');
      assert.deepEqual(linkSettingsOf(spec, { isExpected: false, configFile: null }), fromFile);
      assert.equal(linkSettingsOf(spec, { ...reread, configFile: null }).secret, 'given');
    });
  }),
);

test(
  'a single host that is not prepared for others founds without listening',
  onMemoryNetwork(async ({ folder, listened }) => {
    const specs = [
      stub<RuntimeSpec>({ config: configOf([A]), dataDirectory: folder }),
      specOf(null, { isExpected: true }),
      specOf(folder),
    ];
    for (const spec of specs) assert.equal(await linksToMembers(spec), null);
    assert.deepEqual(listened, []);
  }),
);

test(
  'a single host without data founds no cluster while its secret or certificate is unusable',
  onMemoryNetwork(async network => {
    const [missing, short] = [join(network.folder, 'missing'), join(network.folder, 'short')];
    writeFileSync(short, 'cut o', { mode: 0o600 });
    for (const [config, file] of [
      [{ linkSecretFile: missing }, missing],
      [{ linkSecretFile: short }, short],
      [{ linkTlsCertFile: missing, linkTlsKeyFile: missing, linkTlsCaFile: missing }, missing],
    ] as const) {
      const start = network.afterLoading(linksToMembers(specOf(network.folder, {}, config)));
      await assert.rejects(
        start,
        ({ message }: Error) => message.includes(file) && /has no data/.test(message),
      );
    }
  }),
);

test(
  'a single host with a comment as its secret founds no cluster',
  onMemoryNetwork(async ({ folder }) => {
    const { configFile, linkSecretFile } = writeSettings(folder);
    writeFileSync(linkSecretFile, `# of the links\n${SECRET}\n`);
    for (const growth of [{}, { configFile }])
      await assert.rejects(linksToMembers(specOf(folder, growth, { linkSecretFile })), /found a comment/);
  }),
);

test(
  'a single host records a bug in the reading of its link settings',
  planted(() => {
    const watch = new BugWatch();
    linksAtStart(stub<RuntimeSpec>({ growth: { isExpected: false, configFile: null } }));
    assert.match(watch.bugs?.first.message ?? '', /^TypeError/);
  }),
);

test(
  'a single host listens for members if it has its name, a secret or start-empty',
  onMemoryNetwork(async network => {
    const { folder, listened, dialled } = network;
    const linksWith = (growth: Partial<GrowthSpec>) =>
      network.afterLoading(linksToMembers(specOf(folder, growth)));
    assert.equal(await linksWith({ isExpected: true }), null);
    assert.equal(await linksWith({ secret: SECRET }), null);
    writeFileSync(join(folder, 'start-empty'), '{"clusterId": "one"}');
    assert.equal(await linksWith({}), null);
    assert.deepEqual([listened, dialled], [[A, A, A], []]);
  }),
);

test(
  'a single host joins the first member that greets it, but no host without data',
  onMemoryNetwork(async network => {
    const links = network.afterLoading(linksToMembers(specOf(network.folder, { isExpected: true })));
    await new OtherHost(B, [B, A], { clusterId: '' }).open();
    await sleep(200);
    await new OtherHost(C, [C, A]).open();
    await sleep(200);
    await new OtherHost(D, [D, A]).open();
    assert.deepEqual(await links, { ...OPEN_LINKS, join: C });
  }),
);

test(
  'a single host whose start-empty has hosts waits for them',
  onMemoryNetwork(async ({ folder, listened }) => {
    store(folder, LIST, 'start-empty');
    assert.deepEqual([await linksToMembers(specOf(folder)), listened], [OPEN_LINKS, []]);
  }),
);

test(
  'a single host that has heard of a cluster waits for it, with the settings of this start',
  onMemoryNetwork(async ({ folder }) => {
    writeFileSync(join(folder, 'heard-of-cluster'), 'one\n');
    await withSecretInEnvironment(async () => {
      const secretOf = async (growth: Partial<GrowthSpec>) =>
        (await linksToMembers(specOf(folder, growth)))?.secret;
      assert.equal(await secretOf({}), null);
      assert.equal(await secretOf({ secret: SECRET }), SECRET);
      assert.equal(await secretOf({ configFile: join(folder, 'missing') }), 'of the environment');
    });
  }),
);

test.run();
