/** @module Tests which renewals of `tls_cert` a host adopts, and that all its ports follow one holder. */
import * as assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { suite } from 'uvu';
import { CertificateHolder } from '../../../../src/cluster/common/certificates/certificate-holder.ts';
import { gatewayUse } from '../../../../src/cluster/common/certificates/certificate-uses.ts';
import type { TlsMaterial } from '../../../../src/cluster/common/certificates/shared-certificates.ts';
import { startCluster } from '../../../../src/index.ts';
import { clusterMetrics } from '../../../../src/ops/metrics/cluster-metrics.ts';
import { inLongForm } from '../../../helpers/long-form.ts';
import { eventually, hasProgram } from '../../../helpers/serve.ts';
import { Authority, pemOf } from '../../../helpers/servers/certificates.ts';
import { until } from '../helpers.ts';

const test = suite('renewal of tls_cert');
const check = hasProgram('openssl') ? test : test.skip;
const HOST = '127.0.0.1';
const NAMES = [`IP:${HOST}`];

const authorities: Authority[] = [];
test.after.each(() => {
  for (const authority of authorities.splice(0)) authority.remove();
});

function authorityOf(name: string, parent?: Authority): Authority {
  const authority = new Authority(name, parent);
  authorities.push(authority);
  return authority;
}

function leafOf(issuer: Authority, ...chain: readonly Authority[]): TlsMaterial {
  const { cert, key } = pemOf(issuer.issue('leaf', NAMES));
  return { cert: cert + chain.map(({ ca }) => ca).join(''), key };
}

/** Writes the files, and returns their settings. */
function install({ folder, caFile }: Authority, { cert, key }: TlsMaterial) {
  const [tlsCertFile, tlsKeyFile] = [join(folder, 'live.pem'), join(folder, 'live.key')];
  writeFileSync(tlsCertFile, cert);
  writeFileSync(tlsKeyFile, key);
  return { tlsCertFile, tlsKeyFile, tlsCaFile: caFile, tlsClients: 'any' } as const;
}

inLongForm(check)(
  'a renewal is refused only on evidence that clients refuse it, whatever the environment says',
  async () => {
    const [root, other] = [authorityOf('root'), authorityOf('other')];
    const [middle, next, foreign] = [
      authorityOf('middle', root),
      authorityOf('next', root),
      authorityOf('foreign', other),
    ];
    const [direct, chained] = [leafOf(root), leafOf(middle, middle)];
    const unnamed = () => pemOf(root.issue('unnamed', ['DNS:store.example']));
    const rows: readonly (readonly [current: TlsMaterial, renewed: TlsMaterial, said: RegExp])[] = [
      [chained, leafOf(middle), /stays in use.*append the certificate of CN=middle/],
      [chained, leafOf(next, middle), /stays in use/],
      [chained, leafOf(middle, root), /stays in use/],
      [leafOf(foreign, foreign), leafOf(foreign), /stays in use.*CN=foreign/],
      [direct, unnamed(), /stays in use.*does not match/],
      [direct, pemOf(root.issue('client', NAMES, 2, 'clientAuth')), /stays in use.*purpose/],
      [chained, leafOf(next, next), /reloaded/],
      [chained, direct, /reloaded/],
      [chained, leafOf(other, other), /reloaded/],
      [chained, leafOf(foreign, foreign), /reloaded/],
      [chained, pemOf(root.selfSigned('own', NAMES)), /reloaded/],
      [unnamed(), unnamed(), /reloaded/],
      [leafOf(other), leafOf(other), /reloaded/],
      [leafOf(other, root), leafOf(other, root), /reloaded/],
      [chained, leafOf(other), /reloaded.*trusts only/],
      [direct, leafOf(other), /reloaded.*trusts only .*ca.pem refuses/],
    ];
    process.env.NODE_TLS_REJECT_UNAUTHORIZED = '0';
    try {
      for (const [row, [current, renewed, expected]] of rows.entries()) {
        const said: string[] = [];
        const holder = new CertificateHolder(gatewayUse(install(root, current), HOST));
        holder.shared.subscribe(isRenewal => {
          if (isRenewal) said.push('reloaded');
        });
        await holder.watch(text => said.push(text), 1);
        install(root, renewed);
        await until(`row ${row}`, () => expected.test(said.join())).finally(() => holder.close());
        assert.deepEqual(holder.shared.state.material, /reloaded/.test(expected.source) ? renewed : current);
      }
    } finally {
      delete process.env.NODE_TLS_REJECT_UNAUTHORIZED;
    }
  },
);

check('a good renewal reports no problem', async () => {
  const root = authorityOf('root');
  const renew = () => ({ ...install(root, pemOf(root.issue('leaf', NAMES, 90))), tlsCaFile: '' });
  const holder = new CertificateHolder(gatewayUse(renew(), HOST));
  const said: string[] = [];
  await holder.watch(text => said.push(text), 1);
  renew();
  await until('the renewal', () => holder.shared.state.reloads === 1).finally(() => holder.close());
  assert.deepEqual(said, []);
});

check('a start names a certificate that clients refuse, and needs no file of tls_ca', async () => {
  const root = authorityOf('root');
  const config = install(root, pemOf(root.issue('client', NAMES, 2, 'clientAuth')));
  const holder = new CertificateHolder(gatewayUse({ ...config, tlsCaFile: join(root.folder, 'none') }, HOST));
  const said: string[] = [];
  await holder.watch(text => said.push(text));
  holder.close();
  assert.match(said.join(), /live.pem fails a handshake: .*purpose: clients will refuse it/);
});

check('without tls_ca, a shorter chain of an unknown issuer gets a warning', async () => {
  const root = authorityOf('root');
  const middle = authorityOf('middle', root);
  const [current, renewed] = [leafOf(middle, middle), leafOf(authorityOf('other'))];
  const use = gatewayUse({ ...install(root, current), tlsCaFile: '' }, HOST);
  assert.equal(await use.tryOut(renewed, current), null);
  assert.match((await use.doubt?.(renewed, current)) ?? '', /shorter chain/);
});

test('a cluster without ports needs no certificate files', async () => {
  const config = { tlsCertFile: 'missing.pem', tlsKeyFile: 'missing.key' };
  await assert.rejects(startCluster({ nodes: 1, config }), /missing.pem/);
  await (await startCluster({ nodes: 1, config, gateway: false })).stop();
});

const servedAt = (port: number, ca: string): Promise<string> =>
  new Promise((resolve, reject) => {
    const socket = connect({ host: HOST, port, ca }, () => {
      resolve(String(socket.getPeerX509Certificate()));
      socket.destroy();
    }).on('error', reject);
  });

check(
  'all nodes get a renewal, keep it through a restart with broken files, and the host warns once',
  async () => {
    const root = authorityOf('root');
    const renewed = leafOf(root);
    const said: string[] = [];
    const config = { ...install(root, leafOf(root)), servers: [HOST] };
    await using cluster = await startCluster({ nodes: 2, config, onNotice: text => said.push(text) });
    const allServeRenewal = () =>
      eventually('the renewal at each node', async () => {
        const served = await Promise.all(
          (await cluster.status()).nodes.map(({ port }) => servedAt(port, root.ca)),
        );
        return served.every(cert => cert === renewed.cert) || undefined;
      });
    assert.equal(said.filter(text => text.includes('live.pem expires on')).length, 1);
    install(root, renewed);
    await allServeRenewal();
    install(root, { cert: 'half', key: '' });
    await cluster.kill(0);
    await cluster.revive(0);
    await allServeRenewal();
    const seconds = Date.parse(new X509Certificate(renewed.cert).validTo) / 1000;
    const metrics = await clusterMetrics(await cluster.status(), HOST);
    assert.ok(metrics.includes(`\nraftkv_tls_certificate_expiry_timestamp_seconds ${seconds}\n`));
  },
);

test.run();
