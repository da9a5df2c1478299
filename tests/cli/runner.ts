/**
 * Runs `raftkv` commands with one config and checks how they end.
 *
 * @module
 */
import * as assert from 'uvu/assert';
import { raftkv } from '../helpers/serve.ts';

/** Example: `good('client', 'get', '3')` runs `raftkv client CONFIG get 3`. */
export const runner = (config: string) => ({
  /** Requires exit code 0 and no output on stderr. Returns stdout. */
  good: (command: string, ...args: readonly string[]): string => {
    const { code, stdout, stderr } = raftkv(command, config, ...args);
    assert.is(code, 0, stderr);
    assert.is(stderr, '');
    return stdout.trimEnd();
  },
  /** Requires exit code 1, one line on stderr and no output on stdout. Returns stderr. */
  bad: (command: string, ...args: readonly string[]): string => {
    const { code, stdout, stderr } = raftkv(command, config, ...args);
    assert.is(code, 1, stdout + stderr);
    assert.is(stdout, '');
    assert.is(stderr.trimEnd().split('\n').length, 1, stderr);
    return stderr.trimEnd();
  },
});
