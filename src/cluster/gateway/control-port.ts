/**
 * The port of the server process itself. It accepts commands for the whole cluster, whatever the state of the nodes.
 *
 * The control port is a gateway like those of the nodes, with the same users and certificates, but without a store.
 *
 * @module
 */

import { controlEndpointsOf } from '../../base/config/cluster-config.ts';
import { messageOf } from '../../base/text/errors.ts';
import type { Engine, Outcome } from '../../store/engine/engine.ts';
import { NEWEST_LEVEL } from '../../store/kv/level.ts';
import type { SharedCertificates } from '../common/certificates/shared-certificates.ts';
import { THIS_SYSTEM } from '../common/threads/this-system.ts';
import { type ControlPort, NO_KEYS } from '../control/control-port.ts';
import type { RuntimeSpec } from '../runtime/runtime-protocol.ts';
import { Gateway } from './gateway.ts';
import type { GatewayAdmin } from './gateway-command.ts';

const RETRY_MS = 2_000;

/**
 * Opens the control port. The promise resolves after the first attempt. If another program uses the port, the server runs without it and
 * retries until `close`.
 *
 * @param say called once with the reason why the port cannot be opened, and with other messages for the operator
 */
export async function openControlPort(
  spec: RuntimeSpec,
  admin: GatewayAdmin,
  say: (text: string) => void,
  tls: SharedCertificates | null,
): Promise<ControlPort> {
  let isClosed = false;
  let timer: NodeJS.Timeout | null = null;
  const report = (text: string): void => say(`control port: ${text}`);
  let gateway = createGateway(spec, admin, report, tls);
  const open = async (onFailure: (text: string) => void): Promise<void> => {
    try {
      await gateway.listen();
      if (isClosed) await gateway.close();
    } catch (error) {
      onFailure(`no control port: ${messageOf(error)}`);
      gateway = createGateway(spec, admin, report, tls);
      if (!isClosed) timer = setTimeout(() => void open(() => {}), RETRY_MS);
    }
  };
  await open(say);
  return {
    async close() {
      isClosed = true;
      if (timer !== null) clearTimeout(timer);
      await gateway.close();
    },
  };
}

function createGateway(
  { config, users, hosts }: RuntimeSpec,
  admin: GatewayAdmin,
  report: (text: string) => void,
  tls: SharedCertificates | null,
): Gateway {
  const [own] = controlEndpointsOf(hosts === null ? config : { ...config, servers: [hosts.self] });
  if (own === undefined) throw new RangeError('the config has no control port');
  const options = {
    node: 0,
    system: THIS_SYSTEM,
    ...own,
    listen: config.listen,
    nodes: [],
    controlledNodes: config.servers.length * config.nodesPerServer,
    users,
    limits: { clients: config.maxClients },
    notify: report,
  };
  return new Gateway(tls === null ? options : { ...options, tls }, withoutStore(), admin);
}

/** Returns an engine that refuses every command on keys. */
function withoutStore(): Engine {
  let report: (outcome: Outcome) => void = () => {};
  const refuse = (id: Outcome['id']): void => {
    setImmediate(() => report({ kind: 'refused', id, code: 'not-offered', message: NO_KEYS }));
  };
  return {
    submit: refuse,
    read: refuse,
    onOutcome: listener => {
      report = listener;
    },
    observe: () => false,
    unixMs: () => Date.now(),
    databases: 1,
    leader: () => null,
    level: () => NEWEST_LEVEL,
    describe: () => ({ engine: 'control' }),
  };
}
