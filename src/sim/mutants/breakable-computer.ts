/**
 * The computer of nodes that can break the rules of Raft. Its disks are in memory, and lose what was not synced.
 *
 * @module
 */
import type { Computer } from '../../cluster/node-worker/computer.ts';
import { openMemoryDisk, sendFileChange, THIS_COMPUTER } from '../../cluster/node-worker/this-computer.ts';
import { VolatileDisk } from '../../store/storage/disk/volatile-disk.ts';
import type { RuleSwitch } from './rule-switch.ts';

export const breakableComputer = (rules: RuleSwitch): Computer => ({
  ...THIS_COMPUTER,
  setRules: broken => rules.set(broken),
  openDisk(user) {
    const { disk } = user.spec;
    if (disk.kind !== 'memory') throw new TypeError('a node that can break rules must not open real files');
    return new VolatileDisk(
      onChange => openMemoryDisk(user, disk.files, onChange),
      change => sendFileChange(user, change),
    );
  },
});
