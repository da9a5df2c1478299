/** @module Tests that reports cannot fill a slow link, and that no news is lost while they wait. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ReportNotice } from '../../../src/cluster/hosts/host-notices.ts';
import { decodeNodeReport, type HostReport } from '../../../src/cluster/hosts/host-report.ts';
import { ReportChannel } from '../../../src/cluster/hosts/report-channel.ts';
import { stub } from '../../helpers/stubs.ts';

function setUp() {
  const inFlight: Buffer[] = [];
  const link = { isFull: false, isFullBackwards: false };
  const sender = new ReportChannel((_type, payload) => !link.isFull && inFlight.push(payload) > 0);
  const receiver = new ReportChannel(type => {
    if (link.isFullBackwards) return false;
    if (type === 'report-received') sender.acknowledged();
    return true;
  });
  let sequence = 0;
  const offer = (report: object = {}): void =>
    sender.offer({
      kind: 'report',
      report: { sequence: ++sequence, nodes: [], events: [], routed: { messages: 0, dropped: 0 }, ...report },
    });
  const deliver = (): HostReport =>
    (receiver.receive(inFlight.shift() ?? Buffer.alloc(0)) as unknown as ReportNotice).report;
  return { inFlight, link, receiver, offer, deliver };
}

const eventOf = (code: string) => ({ atMs: 1, detail: { code } });

test('one report is in flight, and the next one has all news since then', () => {
  const { inFlight, offer, deliver } = setUp();
  offer();
  const report = (writes: number) => ({ writes, writeLatency: [[3, writes]] });
  offer({ nodes: [{ facts: { node: 0 }, report: report(1) }], links: ['link'], events: [eventOf('one')] });
  offer({ nodes: [{ facts: { node: 0 }, report: report(2) }, { facts: { node: 1 } }] });
  offer({ nodes: [{ facts: { node: 0, state: 'down' } }], events: [eventOf('two')] });
  assert.is(inFlight.length, 1);
  assert.is(deliver().sequence, 1);
  const { sequence, nodes, links, events } = deliver();
  assert.equal([sequence, links, events, inFlight], [4, ['link'], [eventOf('one'), eventOf('two')], []]);
  assert.equal(
    nodes.map(({ facts }) => facts),
    [{ node: 0, state: 'down' }, { node: 1 }],
  );
  const { writes, writeLatency } = decodeNodeReport(nodes[0]?.report ?? stub({}));
  assert.equal([writes, writeLatency?.[3]], [2, 3]);
});

test('the report of a bug does not wait, because its host may end', () => {
  const { inFlight, offer } = setUp();
  offer();
  offer({ events: [eventOf('bug')] });
  assert.is(inFlight.length, 2);
});

test('a report that repeats the earlier ones takes few bytes, also after many of them', () => {
  const { inFlight, offer, deliver } = setUp();
  const links = Array.from({ length: 200 }, (_, at) => Math.imul(at + 1, 2_654_435_761));
  for (let count = 0; count < 50; count++) {
    offer({ links });
    assert.is((inFlight[0]?.length ?? 0) < 100, count > 0);
    assert.equal(deliver().links, links);
  }
});

test('a report that a full link refuses joins the next one', () => {
  const { link, offer, deliver } = setUp();
  link.isFull = true;
  offer({ events: [eventOf('one')] });
  link.isFull = false;
  offer();
  assert.equal(deliver().events, [eventOf('one')]);
});

test('the reports go on after a full link has refused their acknowledgements', () => {
  const { inFlight, link, receiver, offer, deliver } = setUp();
  const reportBack = (): void => receiver.offer({ kind: 'report', report: stub({ nodes: [], events: [] }) });
  offer();
  offer({ events: [eventOf('bug')] });
  link.isFullBackwards = true;
  assert.equal([deliver().sequence, deliver().sequence], [1, 2]);
  offer();
  reportBack();
  assert.is(inFlight.length, 0);
  link.isFullBackwards = false;
  reportBack();
  offer();
  reportBack();
  assert.is(inFlight.length, 1);
  assert.equal([deliver().sequence, deliver().sequence], [3, 4]);
});

test('a damaged report ends the link', () => {
  assert.throws(
    () => setUp().receiver.receive(Buffer.from([0xff, 0xff])),
    (error: { code: string }) => error.code === 'garbage',
  );
});

test.run();
