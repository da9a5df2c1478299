/**
 * Tests the live check that runs while the screen is shown. It detects a store that loses acknowledged data, and does not accuse a store
 * that a user has emptied.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { EndedCall } from '../../../src/cluster/control/handle.ts';
import { wholeReply } from '../../../src/contract/calls/recorded-reply.ts';
import { type LiveReport, NOTHING_CHECKED } from '../../../src/explain/view/activity-views.ts';
import type { Operation } from '../../../src/harness/check.ts';
import { type Cluster, startCluster } from '../../../src/index.ts';
import { clockNs } from '../../../tui/activities/live/clock.ts';
import { LiveLoad } from '../../../tui/activities/live/live-load.ts';
import { isChangedSince } from '../../../tui/activities/live/logged-changes.ts';
import { userCommand } from '../../../tui/activities/live/user-command.ts';
import { type UserCommand, UserKeys } from '../../../tui/activities/live/user-keys.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { mutantNode } from '../../helpers/mutant-node.ts';
import { eventually } from '../../helpers/serve.ts';
import { STABLE_ELECTIONS } from '../../helpers/stable-elections.ts';

const test = suite('live proof');

class Proof {
  report: LiveReport = NOTHING_CHECKED;
  readonly load: LiveLoad;
  readonly ended: Promise<boolean>;
  readonly #cluster: Cluster;
  #wake: () => void = () => {};

  constructor(
    cluster: Cluster,
    addresses: readonly { readonly host: string; readonly port: number }[],
    isApart = true,
  ) {
    this.#cluster = cluster;
    this.load = new LiveLoad({
      nodes: addresses,
      access: {},
      rate: 100,
      prefix: '~live:test',
      isNumeric: false,
      isApart,
      before: null,
      begun: () => {},
      isChangedByOthers: changed => isChangedSince(cluster, 1, changed),
      report: report => {
        this.report = report;
        this.#wake();
      },
    });
    this.ended = this.load.run();
  }

  /** Also returns at a violation. */
  async until(holds: (report: LiveReport) => boolean): Promise<void> {
    while (!holds(this.report) && this.report.verdict !== 'not-linearizable') {
      await new Promise<void>(resolve => {
        this.#wake = resolve;
      });
    }
  }

  /**
   * Waits for further writes of the load, does the damage, and waits until the affected windows are judged. A window has no writes yet when
   * the one before it is reported, and only the loss of a write can show.
   */
  async damage(act: () => Promise<unknown>): Promise<void> {
    const { commit } = await this.#cluster.status();
    await this.#cluster.waitFor(status => status.commit >= commit + 12, {
      timeoutMs: HANG_MS,
      what: 'writes of the load',
    });
    await act();
    const { windows } = this.report;
    await this.until(report => report.windows >= windows + 2);
  }

  /** Executes a line that the user types. */
  async type(line: string): Promise<string> {
    const callNs = clockNs();
    const result = await this.#cluster.execute(line, 'tui');
    const call = result.kind === 'invalid' ? undefined : result.call;
    const command = call === undefined ? null : userCommand({ ...call, callNs, returnNs: clockNs() });
    if (command !== null) this.load.note(command);
    return result.text;
  }

  async end(): Promise<void> {
    this.load.stop();
    await this.ended;
  }
}

async function proving(testNodeEntry: URL | null, use: (cluster: Cluster, proof: Proof) => Promise<void>) {
  const cluster = await startCluster({ nodes: 3, ...(testNodeEntry === null ? {} : { testNodeEntry }) });
  const proof = new Proof(cluster, (await cluster.status()).nodes);
  try {
    await use(cluster, proof);
  } finally {
    await proof.end();
    await cluster.stop();
  }
}

test('nodes that forget what they acknowledged are caught', async () => {
  await proving(mutantNode('forget-at-restart'), async (cluster, proof) => {
    await proof.until(({ windows }) => windows > 0);
    assert.is(proof.report.verdict, 'linearizable');
    // A loss shows only if the open window has an acknowledged write that is read before it is overwritten.
    const isCaught = (): boolean => proof.report.verdict === 'not-linearizable';
    for (let restarts = 0; restarts < 10 && !isCaught(); restarts++) {
      await proof.damage(async () => {
        await cluster.execute('kill all');
        await cluster.execute('revive all');
      });
    }
    assert.match(proof.report.proof.join('\n'), /key ~live:test:\d+:\d/);
  });
});

test('with a rule off, each doubled INCR gets a proof with the calls of the user', async () => {
  await using cluster = await startCluster({ nodes: 3, breakable: true, config: STABLE_ELECTIONS });
  const proof = new Proof(cluster, (await cluster.status()).nodes);
  try {
    for (const line of ['rule execute-once off', 'duplicate * * 1']) await cluster.execute(line);
    for (const key of ['first', 'second']) {
      await proof.type(`via follower incr ${key}`);
      await eventually(key, async () => (proof.report.proof[0] === `key ${key}` ? true : undefined));
      assert.match(
        proof.report.proof.join('\n'),
        /client you .* called incr 1 .*\n.*client checker called get/,
      );
    }
  } finally {
    await proof.end();
  }
});

test('a paused load writes nothing for two windows, and goes on afterwards', () =>
  proving(null, async (cluster, proof) => {
    const lastIndex = async (): Promise<number> => (await cluster.put('mine', '1')).index ?? 0;
    await proof.until(({ windows }) => windows > 0);
    proof.load.setPace('paused');
    // Calls that are under way still finish.
    await sleep(1_000);
    const { checked, windows } = proof.report;
    const before = await lastIndex();
    await sleep(4_000);
    // A busy machine may cause an election, which appends an entry. The load would append 200.
    assert.ok((await lastIndex()) - before < 20);
    proof.load.setPace('full');
    await proof.until(report => report.windows > windows + 1);
    assert.ok(proof.report.checked > checked && proof.report.verdict === 'linearizable');
  }));

test('a load among the keys of the user deletes its keys when it stops, also if a node is down', async () => {
  await using cluster = await startCluster({
    nodes: 3,
    config: { ...STABLE_ELECTIONS, rpcTimeoutMs: 10_000 },
  });
  const { nodes, leader } = await cluster.status();
  await cluster.put('mine', '1');
  await cluster.kill(leader === 0 ? 1 : 0);
  const proof = new Proof(cluster, nodes, false);
  const keys = async (): Promise<string> => (await cluster.command(['KEYS', '*'])).text;
  while (!(await keys()).includes('~live:'));
  proof.load.stop();
  assert.ok(await proof.ended);
  assert.is(await keys(), '1) "mine"');
});

test('a store that somebody has emptied is not accused, and its keys are not among those of the user', async () => {
  await proving(null, async (cluster, proof) => {
    await proof.until(({ checked }) => checked > 0);
    assert.is((await cluster.command(['DBSIZE'])).text, '(integer) 0');
    await proof.type('put mine 1');
    await proof.damage(async () => {
      await cluster.command(['FLUSHALL']);
      await cluster.execute('kill leader');
    });
    // The load may have overwritten every emptied key before it read one.
    const isOpen = (): boolean => proof.report.undecided === 0 && proof.report.verdict === 'linearizable';
    for (let left = 10; left > 0 && isOpen(); left--) await proof.damage(() => cluster.command(['FLUSHALL']));
    const { windows } = proof.report;
    await proof.until(report => report.windows >= windows + 2);
    assert.is(proof.report.verdict, 'linearizable', proof.report.proof.join('\n'));
    assert.ok(proof.report.undecided > 0, 'what was emptied is not counted');
  });
});

const AT = 1_000;
const commandOf = (op: string, value?: string, fields: Partial<Operation> = {}): UserCommand => ({
  operation: {
    client: 1,
    op,
    key: 'mine',
    ok: true,
    callNs: AT,
    returnNs: AT + 1,
    ...(value === undefined ? {} : { value }),
    ...fields,
  },
  words: ['set', 'mine', value ?? ''],
});

const readsOf = (output: string | null, callNs = AT + 10): Operation => ({
  client: 2,
  op: 'get',
  key: 'mine',
  ok: true,
  output,
  callNs,
  returnNs: callNs + 1,
});

test('a key that the user wrote and the store lost is an accusation, unless the log says who changed it', async () => {
  for (const isForeign of [false, true]) {
    const keys = new UserKeys();
    keys.note(commandOf('put', 'a'));
    const asked: (readonly string[])[] = [];
    const { violation } = await keys.check({
      read: async () => readsOf(null),
      isChangedByOthers: async (_, own) => {
        asked.push(...own);
        return isForeign;
      },
    });
    assert.equal(asked, [['set', 'mine', 'a']]);
    assert.is(violation?.key, isForeign ? undefined : 'mine');
  }
});

test('what a key held before the first command does not matter; what was read last does', async () => {
  const keys = new UserKeys();
  const nobody = async (): Promise<boolean> => false;
  keys.note(commandOf('incr', undefined, { output: 8 }));
  const first = await keys.check({ read: async () => readsOf('8'), isChangedByOthers: nobody });
  assert.is(first.violation, null);
  assert.is(first.operations, 2);
  // A write with an unknown outcome can become visible later.
  keys.note(commandOf('put', 'late', { ok: 'unknown', callNs: AT + 20, returnNs: null }));
  for (const [output, callNs] of [
    ['8', AT + 30],
    ['late', AT + 40],
  ] as const) {
    const { violation } = await keys.check({
      read: async () => readsOf(output, callNs),
      isChangedByOthers: nobody,
    });
    assert.is(violation, null, output);
  }
  const back = await keys.check({ read: async () => readsOf('8', AT + 50), isChangedByOthers: nobody });
  assert.is(back.violation?.key, 'mine', 'a value does not come back');
});

test('typed calls are judged as what they say and were told', () => {
  const judged = (line: string, outcome: EndedCall['outcome']) =>
    userCommand({
      args: line.split(' '),
      node: null,
      isPlain: true,
      mayBeStale: false,
      callNs: 1,
      returnNs: 2,
      outcome,
    })?.operation;
  const done = (line: string, reply: string | number | null) =>
    judged(line, { ok: true, reply: wholeReply(reply) });
  assert.equal(done('SET a 1', 'OK')?.value, '1');
  assert.is(done('GET a', '1')?.output, '1');
  assert.is(done('INCR n', 12)?.output, 12);
  assert.is(done('SET a 2 IFEQ 1', 'OK')?.output, true);
  assert.is(done('GET a', null)?.output, null);
  assert.is(done('RPUSH l 1', 1), undefined);
  assert.is(judged('SET a 2', null)?.ok, 'unknown');
  assert.is(judged('SET a 2 IFEQ 1', { ok: false, reply: null }), undefined, 'it certainly did not happen');
});

test.run();
