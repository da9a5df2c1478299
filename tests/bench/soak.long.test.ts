/**
 * The short form of `npm run bench -- soak`: snapshots of 40 MB on a real disk, with scripts, a slow follower, backups and kills.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Sample, soak } from '../../bench/soak/soak.ts';
import { freePorts } from '../helpers/free-ports.ts';

const onLinux = process.platform === 'linux' ? test : test.skip;

onLinux('a short soak raises no alarm, loses no write, and levels off', async () => {
  const plan = {
    port: await freePorts(4),
    smallKeys: 20_000,
    largeKeys: 4_000,
    rate: 400,
    snapshotEntries: 400,
    warmUpRestarts: 0,
    rounds: 5,
    limitMs: 600_000,
    roundMs: 3_000,
    roundsAFault: 1,
    faultMs: 1_000,
    slowLinkMs: 100,
  };
  // The runner kills a silent file, and all rounds together take minutes on a busy machine.
  const { samples, problems } = await soak(plan, ({ fault }) => process.stdout.write(`${fault}\n`));
  assert.equal(problems, []);
  assert.is(samples.length, 5);
  // Both halves contain a transfer and two backups. A snapshot that stays behind takes 40 MB, and each of its descriptors counts.
  const growth = (figure: keyof Sample & ('residentMiB' | 'descriptors' | 'diskMiB')): number =>
    Math.min(...samples.slice(3).map(sample => sample[figure])) -
    Math.max(...samples.slice(0, 3).map(sample => sample[figure]));
  const figures = JSON.stringify(samples);
  assert.ok(growth('residentMiB') < 200, figures);
  assert.ok(growth('descriptors') < 8, figures);
  assert.ok(growth('diskMiB') < 120, figures);
});

test.run();
