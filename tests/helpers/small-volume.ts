/** @module A small file system in memory that a test can fill. */
import { spawnSync } from 'node:child_process';

/** Returns the function that unmounts the volume. Returns null and prints the reason if this user may not mount one. */
export function mountSmallVolume(path: string, sizeMb: number): (() => void) | null {
  const options = `size=${sizeMb}m,mode=700`;
  if (spawnSync('mount', ['-t', 'tmpfs', '-o', options, 'tmpfs', path], { stdio: 'ignore' }).status === 0)
    return () => void spawnSync('umount', ['-l', path], { stdio: 'ignore' });
  process.stdout.write('skipped: mounting a small file system needs root\n');
  return null;
}
