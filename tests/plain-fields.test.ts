/**
 * The build turns the private members in a node's bundle into plain properties. These tests check that nothing else changes.
 *
 * @module
 */
import {
  appendFileSync,
  copyFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { runInNewContext } from 'node:vm';
import { type AnyNode, parse } from 'acorn';
import { Redis } from 'ioredis';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SAMPLES, sampleData, sampleWords } from '../bench/loads/command-samples.ts';
import { shippedFile } from '../src/base/config/load-config.ts';
import type { Cluster } from '../src/cluster/library/cluster.ts';
import { startCluster } from '../src/cluster/library/start-cluster.ts';
import { DEBUG_VARIABLES } from '../src/store/node/status/debug.ts';

const { withPlainFields } = (await import(pathToFileURL(shippedFile('scripts/plain-fields.js')).href)) as {
  withPlainFields(text: string): string;
};

test('members of the same name stay apart, in subclasses, inner classes and beside public ones', () => {
  const program = `
    class Base { #x = 1; x = 2; static#count = 3; get#y() { return 4 } #f() { return 5 }
      base() { return [this.#x, this.x, Base.#count, this?.#y, this.#f(), '#x'] } }
    class Derived extends Base { #x = 6; #z = 7; #f() { return 8 }
      own() { const outer = this; return [this.#x, this.#f(), new class { #x = 9; both = [this.#x, outer.#z] }().both] } }
    String([new Derived().base(), new Derived().own()])`;
  const plain = withPlainFields(program);
  assert.equal(plain.match(/#\w+/g), ['#x']);
  assert.is(runInNewContext(plain), '1,2,3,4,5,#x,6,8,9,7');
});

test('the build stops at a brand check, and at a name that is in use', () => {
  assert.throws(() => withPlainFields('class A { #x; static is(a) { return #x in a } }'), /use instanceof/);
  assert.throws(() => withPlainFields('class A { #x; x$0 }'), /x\$0 is in use/);
});

/** Whatever copies or serializes an instance reads its getter. Functions that read no value are wrapped. */
const trapsReportingWith = (report: string): string => `
  const reportLeak = instance => { (${report})(new Error(instance.constructor.name).stack) };
  const setTrap = instance => Object.defineProperty(instance, 'trap$',
    { enumerable: true, configurable: true, get: () => reportLeak(instance) });
  for (const name of ['keys', 'getOwnPropertyNames', 'freeze']) {
    const original = Object[name];
    Object[name] = value => {
      if (value != null && Object.hasOwn(value, 'trap$')) reportLeak(value);
      return original(value);
    };
  }`;

/** Gives a trap to each instance with a renamed field. */
function withTraps(program: string): string {
  const starts: number[] = [];
  const isRenamed = (member: AnyNode): boolean =>
    member.type === 'PropertyDefinition' &&
    member.key.type === 'Identifier' &&
    /\$\d+$/.test(member.key.name);
  const visit = (node: AnyNode): void => {
    if (node.type === 'ClassBody' && node.body.some(isRenamed)) starts.push(node.start + 1);
    for (const child of Object.values(node).flat()) if (child?.type) visit(child);
  };
  visit(parse(program, { ecmaVersion: 'latest' }));
  assert.ok(starts.length > 0, 'the program has plain fields');
  starts.sort((a, b) => a - b);
  return [0, ...starts].map((start, at) => program.slice(start, starts[at])).join('#trap=setTrap(this);');
}

test('the traps notice each way in which a field could escape', () => {
  const leaksOf = (use: string): number => {
    let leaks = 0;
    const program = withTraps(
      withPlainFields(`class A { #x = 1; x() { return this.#x } }; const a = new A(); ${use}`),
    );
    const { port1: port } = new MessageChannel();
    runInNewContext(trapsReportingWith('report') + program, { report: () => leaks++, port });
    port.close();
    return leaks;
  };
  assert.is(leaksOf('a.x()'), 0);
  const uses = [
    '({ ...a })',
    'Object.assign({}, a)',
    'JSON.stringify([a])',
    'port.postMessage(new Map([[1, { a }]]))',
    'Object.entries(a)',
    'Object.keys(a)',
    'Object.freeze(a)',
  ];
  for (const use of uses) assert.ok(leaksOf(use) > 0, use);
});

/** Copies the node's bundle into the folder, with traps that write to the file. Returns the entry of the thread. */
function trappedNode(folder: string, leaksFile: string): URL {
  const threads = shippedFile('dist/threads');
  const name = readdirSync(threads).find(file => /^node-.*\.js$/.test(file)) ?? '';
  const report = `text => process.getBuiltinModule('fs').appendFileSync(${JSON.stringify(leaksFile)}, text)`;
  writeFileSync(join(folder, name), `${trapsReportingWith(report)};`);
  appendFileSync(join(folder, name), withTraps(readFileSync(join(threads, name), 'utf8')));
  copyFileSync(join(threads, 'node.cjs'), join(folder, 'node.cjs'));
  return pathToFileURL(join(folder, 'node.cjs'));
}

/** These commands describe the node or the connection. */
const GATEWAY_COMMANDS = [
  'info everything',
  'client list',
  'client tracking on',
  'config get *',
  'config set slowlog-log-slower-than 0',
  'slowlog get',
  'memory stats',
  'command docs get',
  'acl list',
  'watch a',
  'multi',
  'set a 1',
  'exec',
  'publish news a',
  'subscribe news',
];

async function callEveryCommand(cluster: Cluster): Promise<void> {
  const { nodes, leader } = await cluster.status();
  const client = new Redis({ port: nodes.find(({ node }) => node !== leader)?.port ?? 0 });
  const commands = [
    ...sampleData(200),
    ...Object.values(SAMPLES).flatMap(sample => sampleWords(sample, 0)),
    ...GATEWAY_COMMANDS.map(line => line.split(' ')),
  ];
  const replies = await Promise.allSettled(commands.map(([name = '', ...words]) => client.call(name, words)));
  client.disconnect();
  assert.ok(replies.some(({ status }) => status === 'fulfilled'));
}

const SETTLE = 'wait until converged within 120s';
const LINES = [
  SETTLE,
  'workload all clients 2 rate 50',
  'clients lose reply of next get',
  'delay 0 1 1ms',
  'clock 1 +1s',
  'disk 1 slow 1ms',
  'kill leader',
  'wait 1s',
  'try snapshot leader',
  'revive all',
  'heal',
  'workload stop',
  SETTLE,
  'try transfer follower',
  'speed 0',
  'try step event',
  'speed 1',
  ...DEBUG_VARIABLES.map(name => `try debug ${name.replace('KEY', 'hash').replace(/[A-Z]{2,}/g, '0')} 0`),
];

test('a node spreads, posts and serializes no instance with plain fields', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-plain-'));
  const leaksFile = join(folder, 'leaks');
  writeFileSync(leaksFile, '');
  try {
    const cluster = await startCluster({
      nodes: 3,
      dataDirectory: join(folder, 'data'),
      traceFile: join(folder, 'trace.jsonl'),
      testNodeEntry: trappedNode(folder, leaksFile),
    });
    try {
      await callEveryCommand(cluster);
      for (const line of LINES) {
        const { kind, text } = await cluster.execute(line);
        // A busy machine may delay an election, so a line may fail.
        assert.is.not(kind, 'invalid', `${line}: ${text}`);
      }
    } finally {
      await cluster.stop();
    }
    assert.is(readFileSync(leaksFile, 'utf8'), '');
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

test.run();
