/**
 * Tests TLS at the gateway: which clients it accepts, which clients trust it, and certificates that are replaced at run time.
 *
 * @module
 */

import { execFile } from 'node:child_process';
import { copyFileSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClientError } from '../../../../src/base/client/client-error.ts';
import { type ClientTls, connect } from '../../../../src/base/client/connection.ts';
import { ClusterClient, findNode } from '../../../../src/base/client/index.ts';
import { plain } from '../../../../src/base/client/reply.ts';
import { CertificateHolder } from '../../../../src/cluster/common/certificates/certificate-holder.ts';
import { gatewayUse } from '../../../../src/cluster/common/certificates/certificate-uses.ts';
import { HANG_MS } from '../../../helpers/hang-limit.ts';
import { hasProgram } from '../../../helpers/serve.ts';
import { Authority, type Certificate, pemOf } from '../../../helpers/servers/certificates.ts';
import { RawClient, startGateway, type TestGateway, until } from '../helpers.ts';

const test = suite('tls');
const check = hasProgram('openssl') ? test : test.skip;
const checkCli = hasProgram('openssl') && hasProgram('redis-cli') ? test : test.skip;
const HOSTS = ['IP:127.0.0.1', 'DNS:localhost'];

let authority: Authority;
let good: Certificate;

test.before(() => {
  if (check === test.skip) return;
  authority = new Authority();
  good = authority.issue('server', HOSTS);
});
test.after(() => authority?.remove());

type Files = Partial<Certificate> & { readonly clientCaFile?: string };

async function hold({ certFile = good.certFile, keyFile = good.keyFile, clientCaFile = '' }: Files) {
  const config = { tlsCertFile: certFile, tlsKeyFile: keyFile, tlsCaFile: clientCaFile };
  return new CertificateHolder(
    gatewayUse({ ...config, tlsClients: clientCaFile === '' ? 'any' : 'certified' }, '127.0.0.1'),
  );
}

async function withTls(
  files: Files,
  use: (server: TestGateway) => Promise<void>,
  notify: (text: string) => void = () => {},
): Promise<void> {
  const holder = await hold(files);
  await holder.watch(notify, 10);
  const server = await startGateway({ tls: holder.shared });
  try {
    await use(server);
  } finally {
    holder.close();
    await server.gateway.close();
  }
}

/** Returns the reply to PING, or the code of the error. */
async function ping(port: number, tls: ClientTls): Promise<string> {
  try {
    const client = await connect({ host: '127.0.0.1', port, timeoutMs: HANG_MS, tls });
    const reply = plain(await client.command(['PING']));
    client.close();
    return String(reply);
  } catch (error) {
    assert.instance(error, ClientError);
    assert.ok((error as ClientError).certain, 'nothing was executed');
    return (error as ClientError).code;
  }
}

check('a client that trusts the authority is served; large values too', () =>
  withTls({}, async ({ port }) => {
    const client = await connect({
      host: '127.0.0.1',
      port,
      timeoutMs: HANG_MS,
      encoding: 'latin1',
      tls: { ca: authority.ca },
    });
    const value = 'v'.repeat(4_000_000);
    assert.is(plain(await client.command(['SET', 'k', value])), 'OK');
    assert.is(plain(await client.command(['GET', 'k'])), value);
    client.close();
  }),
);

check('a client refuses expired, self-signed and foreign certificates', async () => {
  const bad: readonly (readonly [string, Certificate])[] = [
    ['expired', authority.issue('expired', HOSTS, -1)],
    ['self-signed', authority.selfSigned('own', HOSTS)],
    ['of another host', authority.issue('other', ['DNS:elsewhere.example'])],
  ];
  for (const [what, certificate] of bad) {
    await withTls(certificate, async ({ port }) => {
      assert.is(await ping(port, { ca: authority.ca }), 'untrusted', what);
    });
  }
  await withTls({}, async ({ port }) => assert.is(await ping(port, {}), 'untrusted', 'unknown authority'));
});

check('with an authority for clients, only those with its certificate are let in', () =>
  withTls({ clientCaFile: authority.caFile }, async ({ port, gateway }) => {
    const { ca } = authority;
    const certificates: readonly (readonly [string, ClientTls, string])[] = [
      ['right', { ca, ...pemOf(authority.issue('client', HOSTS)) }, 'PONG'],
      ['none', { ca }, 'untrusted'],
      ['self-signed', { ca, ...pemOf(authority.selfSigned('stranger', HOSTS)) }, 'untrusted'],
      ['expired', { ca, ...pemOf(authority.issue('late', HOSTS, -1)) }, 'untrusted'],
    ];
    for (const [what, tls, expected] of certificates) {
      const answer = await ping(port, tls);
      // The connection can close before the client receives the server's message about the certificate.
      assert.is(answer === 'unreachable' ? 'untrusted' : answer, expected, what);
    }
    await until('nobody is connected', () => gateway.clientCount === 0);
  }),
);

check('plain text, garbage and silence on a TLS port get nothing and hurt nobody', () =>
  withTls({}, async ({ port }) => {
    const garbage = await RawClient.open(port);
    garbage.send('*1\r\n$4\r\nPING\r\n');
    const silent = await RawClient.open(port);
    await until('the talker is cut off', () => garbage.closed);
    assert.not.match(garbage.received, /PONG/);
    assert.is(await ping(port, { ca: authority.ca }), 'PONG');
    silent.close();
  }),
);

check(
  'a certificate that is replaced serves new connections; open ones go on; a broken one changes nothing',
  () => {
    const live = {
      certFile: join(authority.folder, 'live.pem'),
      keyFile: join(authority.folder, 'live.key'),
    };
    const install = (certificate: Certificate): void => {
      copyFileSync(certificate.keyFile, live.keyFile);
      copyFileSync(certificate.certFile, live.certFile);
    };
    install(authority.issue('old', HOSTS, -1));
    return withTls(live, async ({ port }) => {
      const { ca } = authority;
      assert.is(await ping(port, { ca }), 'untrusted');
      install(good);
      await eventually(async () => (await ping(port, { ca })) === 'PONG');
      const open = await connect({ host: '127.0.0.1', port, timeoutMs: HANG_MS, tls: { ca } });
      writeFileSync(live.keyFile, 'broken');
      const failures = async (): Promise<number> => {
        const info = String(plain(await open.command(['INFO', 'stats'])));
        return Number(/tls_reload_failures:(\d+)/.exec(info)?.[1]);
      };
      await eventually(async () => (await failures()) > 0);
      assert.is(await ping(port, { ca }), 'PONG');
      install(authority.selfSigned('new', HOSTS));
      await eventually(async () => (await ping(port, { ca })) === 'untrusted');
      assert.is(plain(await open.command(['PING'])), 'PONG');
      open.close();
    });
  },
);

check('an expired certificate does not replace a valid one, which is told once', () => {
  const live = {
    certFile: join(authority.folder, 'dated.pem'),
    keyFile: join(authority.folder, 'dated.key'),
  };
  const install = (certificate: Certificate): void => {
    copyFileSync(certificate.keyFile, live.keyFile);
    copyFileSync(certificate.certFile, live.certFile);
  };
  const told: string[] = [];
  install(good);
  return withTls(
    live,
    async ({ port }) => {
      const { ca } = authority;
      install(authority.issue('expired-later', HOSTS, -1));
      await until('it is told', () => told.length > 0);
      assert.is(await ping(port, { ca }), 'PONG');
      assert.match(told.join('\n'), /: the certificate before stays in use: .*dated.pem expired on .* GMT$/);
      install(authority.issue('renewed', HOSTS));
      const info = await connect({ host: '127.0.0.1', port, timeoutMs: HANG_MS, tls: { ca } });
      await eventually(async () =>
        /tls_reloads:1/.test(String(plain(await info.command(['INFO', 'stats'])))),
      );
      info.close();
      assert.is(told.length, 1);
    },
    text => /stays in use/.test(text) && told.push(text),
  );
});

async function eventually(probe: () => Promise<boolean>): Promise<void> {
  const deadline = performance.now() + HANG_MS;
  while (!(await probe())) {
    if (performance.now() > deadline) throw new Error(`not within ${HANG_MS} ms`);
  }
}

check('files that do not fit keep the gateway from starting', async () => {
  const other = authority.issue('misfit', HOSTS);
  for (const tls of [
    { certFile: good.certFile, keyFile: other.keyFile },
    { certFile: '/none', keyFile: good.keyFile },
  ]) {
    const refused = await hold(tls).catch((error: unknown) => error);
    assert.ok(refused instanceof Error && 'code' in refused && refused.code === 'bad-certificate');
    assert.not.match(refused.message, /BEGIN/);
  }
});

check(
  'a file without what it is for is named with what was found: OpenSSL would serve without any certificate',
  async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-pem-'));
    const empty = join(folder.path, 'empty.pem');
    writeFileSync(empty, '');
    const refusal = async (tls: object): Promise<string> => {
      const error = await hold(tls).catch((cause: unknown) => cause);
      return error instanceof Error ? error.message : 'started';
    };
    assert.match(
      await refusal({ certFile: empty }),
      /empty\.pem: expected a certificate as PEM text, found nothing$/,
    );
    assert.match(
      await refusal({ certFile: good.keyFile }),
      /expected a certificate as PEM text, found a private key$/,
    );
    assert.match(
      await refusal({ keyFile: good.certFile }),
      /expected a private key as PEM text, found a certificate$/,
    );
    assert.match(
      await refusal({ clientCaFile: empty }),
      /expected a certificate as PEM text, found nothing$/,
    );
    const { keyFile } = authority.issue('unfit', HOSTS);
    assert.match(await refusal({ keyFile }), /the key does not belong to the certificate$/);
  },
);

check('a reader that never reads is cut off behind TLS as well', async () => {
  const limits = { outputHighBytes: 64 * 1024, outputStallMs: 50 };
  const server = await startGateway({ tls: (await hold({})).shared, limits });
  const socket = connectTls({ host: '127.0.0.1', port: server.port, ca: authority.ca });
  socket.on('error', () => undefined);
  await new Promise(resolve => socket.once('secureConnect', resolve));
  socket.write(`*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1000000\r\n${'v'.repeat(1_000_000)}\r\n`);
  socket.pause();
  socket.write('*2\r\n$3\r\nGET\r\n$1\r\nk\r\n'.repeat(200));
  await until('cut off', () => server.gateway.metrics().slowReadersClosed === 1);
  assert.is(await ping(server.port, { ca: authority.ca }), 'PONG');
  socket.destroy();
  await server.gateway.close();
});

checkCli('redis-cli --tls is served with the authority and refused without', () =>
  withTls({}, async ({ port }) => {
    const run = promisify(execFile);
    const args = ['-p', String(port), '--tls', '--cacert', authority.caFile];
    const { stdout } = await run('redis-cli', [...args, 'set', 'k', 'v'], { timeout: HANG_MS });
    assert.is(stdout.trim(), 'OK');
    const refused = await run('redis-cli', ['-p', String(port), '--tls', 'ping'], { timeout: HANG_MS }).catch(
      (error: unknown) => String(error),
    );
    assert.match(String(refused), /certificate verify failed|self.signed|unable to get/i);
  }),
);

check('clients try the next node after a certificate error, and give up if all have one', () =>
  withTls(authority.issue('lapsed', HOSTS, -1), bad =>
    withTls({}, async ({ port }) => {
      const nodes = [bad.port, port].map(port => ({ host: '127.0.0.1', port }));
      const repliesWith = async (tls: ClientTls) => {
        const client = new ClusterClient({ nodes, tls, timeoutMs: 100 * HANG_MS });
        const question = ['SET', 'k', 'v'];
        const found = findNode({ nodes, tls, question, withinMs: 100 * HANG_MS }).then(({ reply }) => reply);
        const replies = [found, client.command(question), client.command(question)];
        return Promise.all(replies.map(reply => reply.then(plain, error => error.code))).finally(() =>
          client.close(),
        );
      };
      assert.equal(await repliesWith({ ca: authority.ca }), ['OK', 'OK', 'OK']);
      assert.equal(await repliesWith({}), ['untrusted', 'untrusted', 'untrusted']);
    }),
  ),
);

test.run();
