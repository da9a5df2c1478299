/**
 * Runs one test file in a workspace, and ends it at its first failure.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { join } from 'node:path';

/** uvu prints this as soon as a test has failed. */
const FAILURE_MARK = '✘';

/**
 * @param limits `processorMs` ends an endless loop also on a busy machine. `elapsedMs` ends a test that waits for ever.
 * @returns 'passed', 'failed' or 'hung'
 */
export function runTest(workspace, file, limits, env = {}) {
  const script = `ulimit -c 0; ulimit -t ${Math.ceil(limits.processorMs / 1000)}; exec "$@"`;
  const child = spawn('sh', ['-c', script, 'sh', process.execPath, join(workspace.root, file)], {
    cwd: workspace.root,
    // A test that is killed cannot remove its temporary files, so they go with the workspace.
    env: {
      ...process.env,
      ...env,
      FORCE_COLOR: '0',
      NODE_EXTRA_CA_CERTS: undefined,
      TMPDIR: workspace.temporary,
    },
    stdio: ['ignore', 'pipe', 'ignore'],
    detached: true,
  });
  const endGroup = () => {
    try {
      process.kill(-child.pid, 'SIGKILL');
    } catch {
      // All processes of the test have ended.
    }
  };
  process.on('exit', endGroup);
  let hasFailed = false;
  let hasSummary = false;
  child.stdout.setEncoding('utf8').on('data', text => {
    hasSummary ||= text.includes('Total:');
    hasFailed ||= text.includes(FAILURE_MARK);
    if (hasFailed) endGroup();
  });
  const timer = setTimeout(endGroup, limits.elapsedMs);
  child.on('exit', endGroup);
  return new Promise(resolve => {
    child.on('close', (code, signal) => {
      clearTimeout(timer);
      process.off('exit', endGroup);
      if (hasFailed) resolve('failed');
      else if (signal !== null) resolve('hung');
      else resolve(code === 0 && hasSummary ? 'passed' : 'failed');
    });
  });
}
