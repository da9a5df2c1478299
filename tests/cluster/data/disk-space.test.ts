/** @module Tests the unit in which a file system counts its free space. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { freeBytesOf } from '../../../src/cluster/data/disk-space.ts';

test('the fragment size counts where Node.js reports it, and a file system without a size has no figure', () => {
  assert.is(freeBytesOf({ blocks: 100, bavail: 10, bsize: 1 << 20, frsize: 4096 }), 40_960);
  assert.is(freeBytesOf({ blocks: 100, bavail: 10, bsize: 512 }), 5_120);
  assert.is(freeBytesOf({ blocks: 0, bavail: 0, bsize: 4096 }), null);
});

test.run();
