/** @module Tests which protection of host links is accepted, how a host dials, and what a proof covers. */
import { createHmac } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import tls from 'node:tls';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import {
  certificateRefusal,
  dial,
  dialError,
  isProof,
  linkSecurity,
  type ProofContext,
  proofOf,
} from '../../../src/cluster/hosts/link-security.ts';
import { stub } from '../../helpers/stubs.ts';
import { A, B } from './hosts-harness.ts';
import { inMemory, PlayedSocket, PlayedTlsSocket, replace } from './memory-links.ts';

const test = suite('link security');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-link-security-'));
test.after(() => rmSync(folder, { recursive: true }));

const SECRET = 'sixteen bytes...';
const OUTSIDE = 'host.example';
const pem = (label: string, body: string): string =>
  `-----BEGIN ${label}-----\n${body}\n-----END ${label}-----\n`;
/** These texts have the form of PEM, but OpenSSL cannot parse them. */
const TLS = { cert: pem('CERTIFICATE', 'own'), key: pem('PRIVATE KEY', 'key'), ca: pem('CERTIFICATE', 'ca') };

function fileWith(name: keyof typeof TLS): string {
  writeFileSync(join(folder, name), TLS[name]);
  return join(folder, name);
}

const FILES = { certFile: fileWith('cert'), keyFile: fileWith('key'), caFile: fileWith('ca') };

function outcomeOf(...settings: Parameters<typeof linkSecurity>): string | undefined {
  try {
    linkSecurity(...settings);
    return 'accepted';
  } catch (error) {
    assert.is((error as Error).name, 'LinkSecurityError');
    return (error as NodeJS.ErrnoException).code;
  }
}

test('each secret needs 16 bytes', () => {
  const short = SECRET.slice(1);
  for (const secret of [SECRET, 'é'.repeat(8)]) assert.is(outcomeOf(secret, null, [A], [SECRET]), 'accepted');
  assert.is(outcomeOf(short, null, [A]), 'weak-secret');
  assert.is(outcomeOf(short, null, [A], [SECRET]), 'weak-secret');
  assert.is(outcomeOf(SECRET, null, [A], [SECRET, short]), 'weak-secret');
  assert.is(outcomeOf(null, null, [A], [short]), 'weak-secret');
});

test('only links between loopback addresses may be unprotected', () => {
  assert.equal(linkSecurity(null, null, [A, 'localhost']), {
    secret: Buffer.alloc(0),
    acceptedSecrets: [],
    tls: null,
  });
  assert.is(outcomeOf(null, null, [A, OUTSIDE]), 'unprotected');
  assert.is(outcomeOf(null, null, [OUTSIDE], [SECRET]), 'unprotected');
  assert.equal(linkSecurity(SECRET, null, [OUTSIDE], [`${SECRET}2`]), {
    secret: Buffer.from(SECRET),
    acceptedSecrets: [Buffer.from(`${SECRET}2`)],
    tls: null,
  });
});

test('certificates that OpenSSL accepts protect a link without a secret', () => {
  const checked: object[] = [];
  const restore = replace(tls, { createSecureContext: (options: object) => checked.push(options) });
  try {
    assert.equal([linkSecurity(null, FILES, [OUTSIDE]).tls, checked], [TLS, [TLS]]);
  } finally {
    restore();
  }
});

test('missing or unreadable certificates stop the start', () => {
  assert.is(outcomeOf(SECRET, FILES, [A]), 'bad-certificate');
  assert.is(outcomeOf(SECRET, { ...FILES, caFile: join(folder, 'missing') }, [A]), 'bad-certificate');
});

test(
  'a dialer with TLS shows its certificate, and sends a server name unless it dials an address',
  inMemory((_, network) => {
    dial(null, A, 7000);
    dial(TLS, A, 7000);
    dial(TLS, 'localhost', 7000);
    const secure = { port: 7000, ...TLS, minVersion: 'TLSv1.2', rejectUnauthorized: true };
    assert.equal(
      network.takeDials().map(({ options, socket }) => [socket instanceof PlayedTlsSocket, options]),
      [
        [false, { host: A, port: 7000 }],
        [true, { host: A, ...secure }],
        [true, { host: 'localhost', servername: 'localhost', ...secure }],
      ],
    );
  }),
);

test(
  'the certificate of an encrypted link must name the claimed host',
  inMemory(() => {
    const socket = Object.assign(new PlayedTlsSocket(), { certified: A });
    assert.is(certificateRefusal(stub(socket), A), null);
    assert.is(certificateRefusal(stub(socket), B)?.code, 'wrong-certificate');
    assert.is(certificateRefusal(stub(new PlayedSocket()), B), null);
  }),
);

test('an attempt fails because of the network, or else because of the certificate', () => {
  for (const [fields, expected] of [
    [{ syscall: 'connect', code: 'ECONNREFUSED' }, 'unreachable: not reached: ECONNREFUSED'],
    [{ syscall: 'connect' }, 'unreachable: not reached: why'],
    [{ code: 'ECONNRESET' }, 'unreachable: not reached: ECONNRESET'],
    [{ code: 'EPIPE' }, 'unreachable: not reached: EPIPE'],
    [{ code: 'CERT_HAS_EXPIRED' }, 'wrong-certificate: its certificate is refused: why'],
  ] as const) {
    const { code, message } = dialError(Object.assign(new Error('why'), fields));
    assert.is(`${code}: ${message}`, expected);
  }
});

test('a proof is the HMAC of the role, both prefaces and the identity, and nothing else passes', () => {
  const identity = Buffer.from('identity');
  for (const role of ['dialer', 'listener'] as const) {
    const context: ProofContext = {
      secret: Buffer.from(SECRET),
      role,
      dialerPreface: Buffer.from('first,'),
      listenerPreface: Buffer.from('second,'),
    };
    const proof = createHmac('sha256', SECRET)
      .update(`raftkv host link, ${role}\nfirst,second,identity`)
      .digest();
    assert.equal(proofOf(context, identity), proof);
    const passes = [proof, proof.subarray(1), Buffer.alloc(32)].map(each => isProof(context, identity, each));
    assert.equal(passes, [true, false, false]);
  }
});

test.run();
