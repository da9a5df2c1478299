/**
 * Further operations on deployed hosts: stop the servers, read their state, and read their logs.
 *
 * @module
 */

import { checkHosts, type DeployTarget, type HostResult, onEachHost, runOn } from './deployment.ts';
import { askServer, healthIn, problemOfHost } from './host-health.ts';
import { LOGS_SCRIPT, STOP_SCRIPT } from './scripts.ts';

/** `absent`: nothing was ever deployed to the host. */
export type Stopped = 'stopped' | 'was-stopped' | 'absent';

export interface HostState {
  readonly directory: string;
  /** Release that `current` links to; null: nothing was deployed. */
  readonly release: string | null;
  readonly config: string | null;
  readonly pid: number | null;
  readonly ready: string | null;
  /** Why a running server cannot serve now. Null if it can, or is still starting. */
  readonly problem: string | null;
}

/** Stops the servers of every host and waits until they have ended. Nothing is deleted. */
export function stopHosts(target: DeployTarget): Promise<readonly HostResult<Stopped>[]> {
  return each(target, async host => {
    const answers = await runOn(target, host, STOP_SCRIPT);
    const [was] = answers.get('was') ?? [];
    if (was === 'absent') return 'absent';
    return was === 'running' ? 'stopped' : 'was-stopped';
  });
}

export function hostStates(target: DeployTarget): Promise<readonly HostResult<HostState>[]> {
  return each(target, async host => {
    const answers = await askServer(target, host, 'health');
    const health = healthIn(answers);
    const answer = (name: string): string | null => answers.get(name)?.[0] ?? null;
    return {
      directory: answer('directory') ?? '',
      release: answer('release'),
      config: answer('config'),
      pid: answer('pid') === null ? null : Number(answer('pid')),
      ready: answer('ready'),
      problem: health.state === 'stopped' || health.state === 'starting' ? null : problemOfHost(health, host),
    };
  });
}

/** Returns the last `lines` lines of the servers' output on each host. */
export function hostLogs(
  target: DeployTarget,
  lines: number,
): Promise<readonly HostResult<readonly string[]>[]> {
  return each(target, async host => {
    const answers = await runOn(target, host, LOGS_SCRIPT, { lines: String(lines) });
    return answers.get('log') ?? [];
  });
}

function each<T>(
  target: DeployTarget,
  work: (host: string) => Promise<T>,
): Promise<readonly HostResult<T>[]> {
  checkHosts(target);
  return onEachHost(target.hosts, work);
}
