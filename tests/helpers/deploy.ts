/**
 * Runs `raftkv deploy` with the test's own ssh server.
 *
 * @module
 */
import { execFile } from 'node:child_process';
import { HANG_MS } from './hang-limit.ts';
import { RAFTKV, type Ran } from './serve.ts';
import type { SshServer } from './servers/ssh-server.ts';

export function sshFlags(ssh: SshServer): readonly string[] {
  const access = ['--port', String(ssh.port), '--user', ssh.user, '--identity', ssh.identity];
  // The default key exchange takes many times as long.
  const quick = ['--ssh-config', '/dev/null', '--ssh-option', 'KexAlgorithms=curve25519-sha256'];
  return [...access, '--known-hosts', ssh.knownHosts, '--node', process.execPath, ...quick];
}

/** Waits for the end of the command. If an option is given twice, the last one applies. */
export function deployOver(ssh: SshServer, config: string, ...args: readonly string[]): Promise<Ran> {
  const line = [RAFTKV, 'deploy', config, ...sshFlags(ssh), ...args];
  return new Promise(resolve => {
    const child = execFile(process.execPath, line, { timeout: HANG_MS }, (_, stdout, stderr) =>
      resolve({ code: child.exitCode, stdout, stderr }),
    );
  });
}
