/** Tests that the file `witness` survives torn writes, and that version 0.7 can share it. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { Random } from '../../../src/base/random.ts';
import { WITNESS_FILE, WitnessFile } from '../../../src/cluster/data/witness-file.ts';
import {
  type DiskFile,
  type FileUse,
  ForwardingFile,
  readWholeFile,
} from '../../../src/store/storage/disk/disk.ts';
import { MemoryDisk } from '../../../src/store/storage/disk/memory-disk.ts';
import { sealedLine, unsealedLine } from '../../../src/store/storage/sealed-line.ts';

const POWER_CUT = new Error('power cut');

/** Loses power instead of one of its syncs. */
class DoomedDisk extends MemoryDisk {
  syncsLeft = 0;

  override create(name: string, use: FileUse): DiskFile {
    return this.#doom(super.create(name, use));
  }

  override open(name: string, use: FileUse): DiskFile {
    return this.#doom(super.open(name, use));
  }

  override syncDirectory(): void {
    if (this.syncsLeft-- === 0) throw POWER_CUT;
    super.syncDirectory();
  }

  #doom(file: DiskFile): DiskFile {
    const syncNow = (): void => {
      if (this.syncsLeft-- === 0) throw POWER_CUT;
      file.syncNow();
    };
    return Object.assign(new ForwardingFile(file), { syncNow });
  }
}

test('after each of many power cuts, the file has the last synced line or a later one', () => {
  for (let seed = 1; seed <= 50; seed++) {
    const random = new Random(seed);
    const disk = new DoomedDisk();
    let written = 0;
    let synced = 0;
    for (let cut = 0; cut < 20; cut++) {
      const file = new WitnessFile(disk);
      assert.ok(Number.parseInt(file.read() ?? '0', 10) >= synced, `seed ${seed}, cut ${cut}`);
      disk.syncsLeft = Math.floor(4 * random.unit());
      assert.throws(() => {
        for (;;) {
          const mustSync = random.unit() < 0.5;
          written++;
          file.write(`${written} `.repeat(500 + 50 * written * random.unit()), mustSync);
          if (mustSync) synced = written;
        }
      }, POWER_CUT);
      disk.crash({ keeps: () => random.unit() < 0.5 });
    }
  }
});

test('this version and version 0.7 read what the other has written last', () => {
  const disk = new MemoryDisk();
  disk.create(WITNESS_FILE, 'log').close();
  for (const line of ['short', 'again', 'long'.repeat(1_500)]) {
    disk.open(WITNESS_FILE, 'log').write(sealedLine(line), 0);
    const file = new WitnessFile(disk);
    assert.equal(file.read(), line);
    for (const mustSync of [true, false]) {
      file.write(`${line} ${mustSync}`, mustSync);
      assert.equal(unsealedLine(readWholeFile(disk, WITNESS_FILE)), `${line} ${mustSync}`);
    }
  }
});

test.run();
