/**
 * Tests that `raftkv serve --engine etcd` reports wrong arguments in one line.
 *
 * @module
 */
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.ts';
import { InvalidOperation, OperationFailed } from '../../../src/base/console/cli-error.ts';
import { serveCommand } from '../../../src/cli/commands/serve.ts';
import { type EtcdAccessFlags, etcdAccessOf } from '../../../src/cli/serve/etcd-flags.ts';
import { openEtcdGateway } from '../../../src/cli/serve/etcd-gateway.ts';

const test = suite('serve --engine etcd');

const ENDPOINTS = ['--endpoints', '127.0.0.1:1'];

for (const [given, said] of [
  [['--engine', 'etcd'], /^--engine etcd needs --endpoints or --spawn/],
  [['--engine', 'etcd', '--endpoints', 'there'], /^endpoints of etcd: expected HOST:PORT, found "there"$/],
  [
    ['--engine', 'etcd', '--endpoints', 'a:1,b:99999'],
    /^endpoints of etcd: expected HOST:PORT, found "b:99999"$/,
  ],
  [['--engine', 'etcd', ...ENDPOINTS, '--memory'], /^--memory cannot be used with --engine etcd$/],
  [['--engine', 'etcd', ...ENDPOINTS, '--nodes', '3'], /^--nodes cannot be used with --engine etcd$/],
  [
    ['--engine', 'etcd', ...ENDPOINTS, '--etcd-user', 'me'],
    /^--etcd-user needs a password in RAFTKV_ETCD_PASSWORD/,
  ],
  [
    ['--engine', 'etcd', ...ENDPOINTS, '--etcd-cert', 'x'],
    /^--etcd-cert and --etcd-key must be used together$/,
  ],
  [
    ['--engine', 'etcd', ...ENDPOINTS, '--etcd-cert', 'package.json', '--etcd-key', 'package.json'],
    /^the gateway would lend its login at etcd to every local user/,
  ],
  [['--engine', 'etcd', ...ENDPOINTS, '--etcd-port', '2379'], /^--etcd-port needs --spawn$/],
  [['--etcd-port', '2379'], /^--etcd-port needs --spawn$/],
  [ENDPOINTS, /^--endpoints needs --engine etcd$/],
] as const) {
  test(`refuses ${given.join(' ')}`, async () => {
    const failure = await serveCommand()
      .parseAsync([...given], { from: 'user' })
      .then(
        () => null,
        (error: unknown) => error,
      );
    assert.instance(failure, InvalidOperation);
    assert.match(failure instanceof Error ? failure.message : '', said);
  });
}

test('says which member does not answer, and why', async () => {
  const etcd = { endpoints: ['127.0.0.1:1'] };
  const gateway = { etcd, host: '127.0.0.1', port: 0, config: DEFAULT_CONFIG, users: [], waitMs: 1 };
  const failure = await openEtcdGateway(gateway).then(
    () => null,
    (error: unknown) => error,
  );
  assert.instance(failure, OperationFailed);
  assert.match(String(failure), /no etcd with a leader answers \(127\.0\.0\.1:1: No connection established/);
});

test('--etcd-tls trusts whom the machine trusts, --etcd-ca nobody else', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-ca-'));
  const file = join(folder.path, 'own.pem');
  writeFileSync(file, 'OWN AUTHORITY');
  const caOf = (flags: EtcdAccessFlags): string =>
    String(etcdAccessOf('a:1', flags, { SSL_CERT_FILE: file }).tls?.ca);
  const trusted = caOf({ etcdTls: true });
  assert.ok(trusted.includes('BEGIN CERTIFICATE') && trusted.includes('OWN AUTHORITY'));
  assert.is(caOf({ etcdCa: file }), 'OWN AUTHORITY');
});

test.run();
