/**
 * Runs the simulation of hosts. `raftkv sim --hosts --mutants` checks that it notices broken rules.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemorySocket } from '../../src/cluster/common/memory-socket.ts';
import { DirectSockets } from '../../src/cluster/hosts/direct-sockets.ts';
import { simulateHosts } from '../../src/sim/hosts/host-simulation.ts';
import { Patches } from '../../src/sim/mutants/mutant.ts';
import { ForwardingFile } from '../../src/store/storage/disk/disk.ts';
import { withThreeHosts } from '../cluster/hosts/simulated-hosts.ts';
import { casesOf, inLongForm, isLong } from '../helpers/long-form.ts';

const WITH_EVERY_STEP = [3, 23, 31, 34, 53, 54, 88];
const SEEDS = new Set([
  ...casesOf(WITH_EVERY_STEP, 1),
  ...Array.from({ length: isLong ? 30 : 0 }, (_, at) => at + 1),
]);

const kinds = new Set<string>();

for (const seed of SEEDS) {
  test(`seed ${seed} has one history, and stops no voter`, async () => {
    const { violation, steps, acknowledged } = await simulateHosts(seed);
    assert.equal(violation, null, `raftkv sim --hosts --seed ${seed}`);
    assert.ok(acknowledged > 0);
    for (const { kind } of steps) kinds.add(kind);
  });
}

inLongForm(test)('in these seeds, hosts join, leave, move and lose their disks', () => {
  const expected =
    'add cut-removal damage-disk damage-node end found harm-cache lose-disk move-all readdress reinstall remove return-volume revert-disk revive-founders sleep unmount-all upgrade wake';
  assert.equal([...kinds].sort(), expected.split(' '));
});

/** Returns a run with a hash of every write to a disk, and of the time and size of every write to a socket. Only the nonces of the links differ. */
async function recordedRun(seed: number) {
  const hash = createHash('sha256');
  const patches = new Patches();
  patches.method(
    MemorySocket,
    'write',
    write =>
      function (data, encoding) {
        hash.update(`${performance.now()} ${this.localPort} ${data.length}`);
        return write.call(this, data, encoding);
      },
  );
  patches.method(
    ForwardingFile,
    'write',
    write =>
      function (bytes, position) {
        hash.update(bytes);
        write.call(this, bytes, position);
      },
  );
  const run = await simulateHosts(seed).finally(() => patches.undo());
  return { run, hash: hash.digest('hex') };
}

inLongForm(test)('a seed gives the same run again', async () => {
  assert.equal(await recordedRun(52), await recordedRun(52));
});

test('the nodes of simulated hosts open direct links', () =>
  withThreeHosts({}, async ({ room }) => {
    let hasForwarded = false;
    const patches = new Patches();
    patches.method(
      DirectSockets,
      'forward',
      forward =>
        function (frame) {
          const isSent = forward.call(this, frame);
          hasForwarded ||= isSent;
          return isSent;
        },
    );
    // Each restart draws anew whether the host has direct links.
    room.hasFaults = true;
    await room.until('a frame takes a direct link', () => hasForwarded).finally(() => patches.undo());
  }));

test.run();
