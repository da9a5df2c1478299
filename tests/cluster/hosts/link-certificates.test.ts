/** @module Tests the renewal of the certificates between hosts, and the warning before their expiry. */

import * as assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import { CertificateHolder } from '../../../src/cluster/common/certificates/certificate-holder.ts';
import { linkUse } from '../../../src/cluster/common/certificates/certificate-uses.ts';
import { clusterMetrics } from '../../../src/ops/metrics/cluster-metrics.ts';
import { eventually, hasProgram } from '../../helpers/serve.ts';
import { Authority } from '../../helpers/servers/certificates.ts';
import { putSurely } from '../cluster-helpers.ts';
import { A, B, C, Hosts } from './real-hosts.ts';

const withOpenssl = hasProgram('openssl') ? test : test.skip;
const until = (what: string, holds: () => boolean | Promise<boolean>) =>
  eventually(what, async () => (await holds()) || undefined);
const endOf = (file: string): number => Date.parse(new X509Certificate(readFileSync(file)).validTo);

withOpenssl(
  'running hosts dial and accept a restarted host with renewed files, also on direct links',
  async () => {
    const [old, renewed] = [new Authority(), new Authority()];
    const hosts = new Hosts({});
    const filesOf = (host: string) => ({
      linkTlsCertFile: join(hosts.root, `${host}.pem`),
      linkTlsKeyFile: join(hosts.root, `${host}.key`),
      linkTlsCaFile: join(hosts.root, `${host}.ca`),
    });
    const install = (authority: Authority, days: number): void => {
      for (const host of [A, B, C]) {
        const { certFile, keyFile } = authority.issue(host, [`IP:${host}`], days);
        copyFileSync(certFile, filesOf(host).linkTlsCertFile);
        copyFileSync(keyFile, filesOf(host).linkTlsKeyFile);
        copyFileSync(authority.caFile, filesOf(host).linkTlsCaFile);
      }
    };
    const start = (host: string) => hosts.start(host, { threads: 'many', config: filesOf(host) });
    try {
      install(old, 2);
      await Promise.all([A, B, C].map(start));
      assert.ok(hosts.notices.some(text => text.includes(`${A}.pem expires on `)));
      install(renewed, 9);
      // Host A dials host B, and host B dials host C. Their nodes do the same.
      await hosts.stop(B);
      await start(B);
      await until('the direct links of the restarted node', async () => {
        await hosts.at(B).execute('transfer 1');
        await putSurely(hosts.at(B), 'key', 'value');
        return JSON.stringify(await hosts.at(B).debug('direct', 1)) === '[0,2]';
      });
      const seconds = endOf(filesOf(A).linkTlsCertFile) / 1000;
      const metrics = await clusterMetrics(await hosts.at(A).status(), A);
      assert.ok(metrics.includes(`\nraftkv_link_certificate_expiry_timestamp_seconds ${seconds}\n`));
    } finally {
      await hosts.close();
      for (const authority of [old, renewed]) authority.remove();
    }
  },
);

withOpenssl('the warning names the file that expires first, and bad files replace no good ones', async () => {
  const authority = new Authority();
  const own = authority.issue('host', [`IP:${A}`], 365);
  const said: string[] = [];
  const certificates = new CertificateHolder(linkUse({ ...own, caFile: authority.caFile }, A));
  await certificates.watch(text => said.push(text), 10);
  const changes = (): number => certificates.shared.state.reloads;
  try {
    writeFileSync(own.keyFile, 'no key');
    await until('the complaint', () =>
      said.some(text => text.includes('the certificate before stays in use')),
    );
    authority.issue('host', [`IP:${A}`], -1);
    await until('the second complaint', () => said.some(text => /stays in use: .* expired on/.test(text)));
    assert.deepEqual([changes(), certificates.shared.state.expiresAtMs], [0, endOf(authority.caFile)]);
    // OpenSSL gives the authority 30 days.
    assert.equal(said.filter(text => text.includes('ca.pem expires on')).length, 1);
  } finally {
    certificates.close();
    authority.remove();
  }
});

withOpenssl('a host adopts only files with which it could link to itself', async () => {
  const authority = new Authority();
  const names = [`IP:${A}`];
  const own = authority.issue('host', names);
  const said: string[] = [];
  const certificates = new CertificateHolder(linkUse({ ...own, caFile: authority.caFile }, A));
  await certificates.watch(text => said.push(text), 10);
  const changes = (): number => certificates.shared.state.reloads;
  try {
    for (const [reason, renew] of [
      [/client certificate: INVALID_PURPOSE/, () => authority.issue('host', names, 2, 'serverAuth')],
      [/certificate purpose/, () => authority.issue('host', names, 2, 'clientAuth')],
      [/does not match/, () => authority.issue('host', [`IP:${B}`])],
      [/self.signed/, () => authority.selfSigned('host', names)],
    ] as const) {
      renew();
      await until(String(reason), () => changes() > 0 || said.some(text => reason.test(text)));
      assert.equal(changes(), 0);
    }
    authority.issue('host', names);
    await until('the renewal', () => changes() === 1);
  } finally {
    certificates.close();
    authority.remove();
  }
});

withOpenssl('a self-signed host that trusts only its peer gets a warning only for a wrong name', async () => {
  using authority = new Authority();
  const caFile = authority.selfSigned('peer', [`IP:${B}`]).certFile;
  const files = { ...authority.selfSigned('host', [`IP:${A}`]), caFile };
  for (const host of [A, C]) {
    const said: string[] = [];
    const certificates = new CertificateHolder(linkUse(files, host));
    await certificates.watch(text => said.push(text));
    certificates.close();
    assert.equal(said.join().includes('hosts will refuse it'), host === C, said.join());
  }
});

test.run();
