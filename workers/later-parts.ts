/**
 * The parts of a runtime's thread that are loaded only when a cluster needs them.
 *
 * @module
 */

import { type ClientAccess, clientAccess } from '../src/base/config/client-access.ts';
import type { ClusterConfig } from '../src/base/config/cluster-config.ts';
import { controlEndpointsOf } from '../src/base/config/cluster-config.ts';
import { writerIn } from '../src/base/config/users.ts';
import { tryDraftInThread } from '../src/cluster/chaos/export/draft-thread.ts';
import type { InterpreterOptions } from '../src/cluster/chaos/language/execution/execution-context.ts';
import type { OpenWorkload } from '../src/cluster/chaos/language/workload.ts';
import { ControlError } from '../src/cluster/common/rpc/control-error.ts';
import type { ControlPort, OpenControlPort } from '../src/cluster/control/control-port.ts';

/** The harness is loaded on first use, because most clusters never need it. */
export const workloadOpener =
  (config: ClusterConfig): OpenWorkload =>
  async (members, seed) => {
    const { ScriptWorkload } = await import('../src/harness/script-workload.ts');
    return new ScriptWorkload({ members, seed, access: () => workloadAccess(config) });
  };

/** @throws ControlError `refused` if the server knows only digests of passwords, ConfigError */
function workloadAccess(config: ClusterConfig): ClientAccess {
  const access = clientAccess(config, process.env);
  if (access.password !== undefined || config.usersFile === '') return access;
  const writer = writerIn(config.usersFile);
  if (writer !== null) return { ...access, ...writer };
  throw new ControlError(
    'refused',
    'the clients of a workload need a password: add password_file, or a read-write user without sha256: to users_file, and restart the server',
  );
}

type ControlPortSpec = Parameters<typeof import('../src/cluster/gateway/control-port.ts').openControlPort>[0];

/** Opens the control port and the sentinel ports. Their code is loaded only if the config has them. */
export const controlPortOpener =
  (spec: ControlPortSpec): OpenControlPort =>
  async (admin, say, tls) => {
    const { config, hosts, hasGateway } = spec;
    const ports: ControlPort[] = [];
    if (controlEndpointsOf(config).length > 0) {
      const { openControlPort } = await import('../src/cluster/gateway/control-port.ts');
      ports.push(await openControlPort(spec, admin, say, tls));
    }
    if (config.sentinelPort !== undefined && hasGateway) {
      const { openSentinelPorts } = await import('../src/cluster/gateway/sentinel-port/sentinel-ports.ts');
      ports.push(
        await openSentinelPorts({
          config,
          self: hosts?.self,
          status: admin.status,
          say: text => say(`sentinel port: ${text}`),
          tls,
        }),
      );
    }
    return { close: async () => void (await Promise.all(ports.map(port => port.close()))) };
  };

export const interpreterOptionsOf = (config: ClusterConfig): InterpreterOptions => ({
  config,
  openWorkload: workloadOpener(config),
  tryDraft: tryDraftInThread,
});
