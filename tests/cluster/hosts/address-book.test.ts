/** @module Tests that hosts connect while the lookup of their names is slow or fails. */
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import { AddressBook, type Addresses } from '../../../src/cluster/hosts/address-book.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { eventually } from '../../helpers/serve.ts';
import { A, B, LinkedHost, withHosts } from './hosts-harness.ts';

const port = await freePorts(1);
const GREETING_MS = 300;
const at = (address: string): Addresses => [{ address, family: 4 }];
const never = (): Promise<never> => new Promise(() => {});

/** Host A dials host B by a name. */
function withNamedHost(lookUp: () => Promise<Addresses>, use: (dialer: LinkedHost) => Promise<void>) {
  const hosts = [
    { host: A, port },
    { host: B, port, address: 'b.test' },
  ];
  const dialer = new LinkedHost({
    host: A,
    hosts,
    book: new AddressBook(lookUp),
    times: { greetingMs: GREETING_MS },
  });
  return withHosts([new LinkedHost({ host: B, hosts }), dialer], () => use(dialer));
}

const linked = (host: LinkedHost, times: number) =>
  eventually(`link ${times}`, async () => host.ups >= times || undefined);

test('hosts connect although each lookup takes longer than a dial may', () =>
  withNamedHost(
    () => sleep(2 * GREETING_MS, at(B)),
    async dialer => void (await linked(dialer, 1)),
  ));

for (const [name, fault] of [
  ['never ends', never],
  ['fails', () => Promise.reject(new Error('getaddrinfo EAI_AGAIN b.test'))],
] as const) {
  test(`hosts reconnect while the lookup ${name}`, () => {
    let isDown = false;
    return withNamedHost(
      async () => (isDown ? fault() : at(B)),
      async dialer => {
        await linked(dialer, 1);
        isDown = true;
        const { ups } = dialer;
        dialer.links.leave(B);
        await linked(dialer, ups + 1);
      },
    );
  });
}

test('a slow lookup runs once, and its new address counts from then on', async () => {
  const answers: ((addresses: Addresses) => void)[] = [];
  const book = new AddressBook(() => new Promise(resolve => answers.push(resolve)));
  book.remember('b.test', at(A));
  assert.deepEqual(await Promise.all([book.resolve('b.test'), book.resolve('b.test')]), [at(A), at(A)]);
  assert.equal(answers.length, 1);
  const next = book.resolve('b.test');
  answers[0]?.(at(B));
  assert.deepEqual([await next, book.known('b.test')], [at(B), at(B)]);
});

test.run();
