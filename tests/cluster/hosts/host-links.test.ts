/**
 * Tests links between two hosts. Messages arrive, keep their order within a lane, and the hosts reconnect after an interruption.
 *
 * @module
 */
import { connect } from 'node:net';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { FrameReader, type LinkFrame } from '../../../src/cluster/hosts/frame-reader.ts';
import {
  decodeMessages,
  encodeMessagesHead,
  splitByLane,
} from '../../../src/cluster/hosts/messages-codec.ts';
import { encodeHeader, type Lane } from '../../../src/cluster/hosts/wire.ts';
import { MESSAGE_KINDS, type MessageKind } from '../../../src/store/node/wire/frame.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { eventually, hasProgram } from '../../helpers/serve.ts';
import { Authority, pemOf } from '../../helpers/servers/certificates.ts';
import { A, B, frameOf, LinkedHost, type TestHostOptions, withHosts } from './hosts-harness.ts';

const PORT = await freePorts(10);
const MIB = 1024 * 1024;
const CHUNK = kind('SnapshotChunk');
const HEARTBEAT = kind('Heartbeat');
const APPEND = kind('AppendEntries');

const test = suite('host links');

function kind(name: MessageKind): number {
  return MESSAGE_KINDS.indexOf(name);
}

const until = (what: string, condition: () => boolean): Promise<true> =>
  eventually(what, async () => (condition() ? true : undefined));

async function linked(port: number, use: (a: LinkedHost, b: LinkedHost) => Promise<void>): Promise<void> {
  const hosts = [A, B].map(host => ({ host, port }));
  const queuedBytes = { urgent: 2 * MIB, log: 8 * MIB, bulk: 64 * MIB };
  const a = new LinkedHost({ host: A, hosts, queuedBytes });
  const b = new LinkedHost({ host: B, hosts, queuedBytes });
  await withHosts([a, b], async () => {
    await until('the link', () => a.links.isUp(B) && b.links.isUp(A));
    await use(a, b);
  });
}

test('frames survive however the bytes are cut', () => {
  const payloads = [Buffer.alloc(0), Buffer.from('abc'), Buffer.alloc(1000, 7)];
  const bytes = Buffer.concat(payloads.flatMap(payload => [encodeHeader('call', payload.length), payload]));
  for (const size of [1, 2, 5, 7, 100, bytes.length]) {
    const seen: Buffer[] = [];
    const reader = new FrameReader(1000, ({ payload }: LinkFrame) => seen.push(Buffer.from(payload)));
    for (let at = 0; at < bytes.length; at += size) reader.push(bytes.subarray(at, at + size));
    assert.equal(seen, payloads, `cut by ${size}`);
  }
});

test('messages are the same after the wire', () => {
  const frame = frameOf([APPEND, HEARTBEAT, APPEND], 5);
  const decoded = decodeMessages(Buffer.concat([encodeMessagesHead(frame), frame.body]));
  assert.equal(decoded, frame);
  assert.is(decoded.body.byteOffset, 0);
  assert.is(decoded.body.buffer.byteLength, decoded.body.length, 'the body can be transferred');
});

test('heartbeats travel apart from entries, and both apart from snapshots', () => {
  const lanes: [Lane, readonly number[]][] = [];
  splitByLane(frameOf([APPEND, HEARTBEAT, CHUNK, APPEND]), (lane, { kinds }) => lanes.push([lane, kinds]));
  assert.equal(lanes, [
    ['urgent', [HEARTBEAT]],
    ['log', [APPEND, APPEND]],
    ['bulk', [CHUNK]],
  ]);
});

test('large snapshots arrive whole and in order, heartbeats before them', async () => {
  await linked(PORT, async (a, b) => {
    const peer = a.links.peer(B);
    const chunks = 24;
    for (let number = 0; number < chunks; number++) {
      assert.is(peer?.sendFrame(frameOf([CHUNK], MIB, number)), true);
    }
    assert.is(peer?.sendFrame(frameOf([HEARTBEAT])), true);
    await until('all of it', () => b.frames.length === chunks + 1);
    const fills = b.frames
      .filter(({ kinds }) => kinds[0] === CHUNK)
      .map(({ body }) => [body[0], body.at(-1)]);
    assert.equal(
      fills,
      Array.from({ length: chunks }, (_, number) => [number, number]),
    );
    const place = b.frames.findIndex(({ kinds }) => kinds[0] === HEARTBEAT);
    assert.ok(place < chunks / 2, `the heartbeat came after ${place} of ${chunks} chunks`);
  });
});

test('a thread that stood still hears what waits for it before it calls the other one silent', async () => {
  const hosts = [A, B].map(host => ({ host, port: PORT + 5 }));
  const times = { keepAliveMs: 40, silenceMs: 400 };
  const [a, b] = [A, B].map(host => new LinkedHost({ host, hosts, times })) as [LinkedHost, LinkedHost];
  await withHosts([a, b], async () => {
    await until('the link', () => a.links.isUp(B) && b.links.isUp(A));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2 * times.silenceMs);
    assert.is(
      await a.links
        .peer(B)
        ?.call('echo', [], 30_000)
        .then(() => 'answered'),
      'answered',
    );
    assert.equal([a.downs, b.downs], [0, 0]);
  });
});

test('what a full link does not take is lost and counted, and the link goes on', async () => {
  await linked(PORT + 1, async (a, b) => {
    const peer = a.links.peer(B);
    let sent = 0;
    // Entries are not compressed, so they fill the queue before the network accepts any data.
    while (peer?.sendFrame(frameOf([APPEND], MIB)) === true) sent++;
    assert.is(a.links.lostFrames, 1);
    await until('what was taken', () => b.frames.length === sent);
    assert.is(peer?.sendFrame(frameOf([APPEND])), true);
    await until('one more', () => b.frames.length === sent + 1);
  });
});

test('a call is answered, also by an error; none is left when the link breaks', async () => {
  await linked(PORT + 2, async (a, b) => {
    const call = (operation: string): Promise<unknown> =>
      a.links.peer(B)?.call(operation, [1, 'x'], 5_000) ?? Promise.resolve();
    assert.equal(await call('echo'), { from: A, operation: 'echo', args: [1, 'x'] });
    const failure = await call('fail').catch((error: unknown) => error);
    assert.is((failure as { code: string }).code, 'bad-value');
    const pending = call('echo').catch((error: unknown) => error);
    b.links.peer(A)?.close();
    a.links.peer(B)?.close();
    assert.is(((await pending) as { code: string }).code, 'timeout');
    await until('the link again', () => a.links.isUp(B) && b.links.isUp(A));
    assert.equal(await call('echo'), { from: A, operation: 'echo', args: [1, 'x'] });
  });
});

const withOpenssl = hasProgram('openssl') ? test : test.skip;

withOpenssl('hosts with certificates know each other by them, and nobody else', async () => {
  const [authority, stranger] = [new Authority(), new Authority()];
  const hosts = [A, B].map(host => ({ host, port: PORT + 3 }));
  const certified = (host: string, named: string, by: Authority): LinkedHost => {
    const tls = { ...pemOf(by.issue(named, [`IP:${named}`])), ca: authority.ca };
    return new LinkedHost({ host, hosts, security: { secret: Buffer.alloc(0), tls } });
  };
  try {
    const b = certified(B, B, authority);
    await withHosts([b, certified(A, A, authority)], () => until('the link', () => b.ups === 1));
    for (const wrong of [certified(A, B, authority), certified(A, A, stranger)]) {
      const other = certified(B, B, authority);
      await withHosts([other, wrong], () => until('a refusal', () => other.log.length > 0));
      assert.match(other.log.join('\n'), /wrong-certificate/);
      assert.is(other.ups, 0);
    }
  } finally {
    authority.remove();
    stranger.remove();
  }
});

withOpenssl(
  'who connects and never begins its handshake holds no place for longer than a greeting may take',
  async () => {
    using authority = new Authority();
    const tls = { ...pemOf(authority.issue(B, [`IP:${B}`])), ca: authority.ca };
    const host = new LinkedHost({
      host: B,
      hosts: [A, B].map(name => ({ host: name, port: PORT + 4 })),
      security: { secret: Buffer.alloc(0), tls },
      times: { greetingMs: 100 },
    });
    await withHosts([host], async () => {
      const socket = connect({ host: B, port: PORT + 4 });
      socket.on('error', () => {});
      await until('the end of the connection', () => socket.destroyed || socket.readableEnded);
      await until('a word about it', () => host.logged('silent').length === 1);
      socket.destroy();
    });
  },
);

withOpenssl(
  'both ends refuse another authority and name the peer, whatever the environment says',
  async () => {
    const [authority, other] = [new Authority(), new Authority('other')];
    const hosts = [A, B].map(host => ({ host, port: PORT + 5 }));
    const certified = (host: string, by: Authority): LinkedHost => {
      const tls = { ...pemOf(by.issue(host, [`IP:${host}`])), ca: authority.ca };
      return new LinkedHost({ host, hosts, security: { secret: Buffer.alloc(0), tls } });
    };
    process.env.NODE_TLS_REJECT_UNAUTHORIZED = '0';
    try {
      for (const [name, peer] of [
        [A, B],
        [B, A],
      ] as const) {
        const own = certified(name, authority);
        await withHosts([own, certified(peer, other)], () =>
          until('a refusal', () => own.ups + own.logged('wrong-certificate').length > 0),
        );
        assert.match(own.log.join(), /with 127[\d.]+: its certificate is refused: unable.to.verify/i);
        assert.is(own.heard.size, 0);
      }
    } finally {
      delete process.env.NODE_TLS_REJECT_UNAUTHORIZED;
      authority.remove();
      other.remove();
    }
  },
);

withOpenssl('without a secret, a name outside the list is heard only if it answers as a host', async () => {
  using authority = new Authority();
  const port = PORT + 6;
  const certified = (host: string, hosts: TestHostOptions['hosts'], purpose?: 'clientAuth'): LinkedHost => {
    const tls = { ...pemOf(authority.issue(host, [`IP:${host}`], 2, purpose)), ca: authority.ca };
    return new LinkedHost({ host, hosts, mayProbe: true, security: { secret: Buffer.alloc(0), tls } });
  };
  for (const [ownPort, purpose, failure] of [
    [port, 'clientAuth', 'wrong-certificate'],
    [port + 1, undefined, 'unreachable'],
    [port, undefined, 'none'],
  ] as const) {
    const member = certified(B, [{ host: B, port }]);
    const outsider = certified(
      A,
      [
        { host: A, port: ownPort },
        { host: B, port },
      ],
      purpose,
    );
    await withHosts([member, outsider], () =>
      until('the callback', () => member.heard.size + member.logged(failure, A).length > 0),
    );
    assert.equal([...member.heard], failure === 'none' ? [A] : []);
  }
});

test.run();
