/**
 * Makes the gateway tests that are loaded after this module use a real etcd with three members. Each gateway has its own key prefix.
 *
 * @module
 */
import { EtcdEngine } from '../../../src/store/engine/etcd/etcd-engine.ts';
import { replaceEngine } from '../../cluster/gateway/helpers.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { EtcdMembers } from '../../helpers/servers/etcd-members.ts';

let starting: Promise<EtcdMembers> | null = null;
const engines: EtcdEngine[] = [];

/** Returns the members, and starts them on the first call. */
export function etcdMembers(): Promise<EtcdMembers> {
  starting ??= EtcdMembers.start();
  return starting;
}

export async function openEngine(): Promise<EtcdEngine> {
  const { endpoints } = await etcdMembers();
  const engine = new EtcdEngine({ endpoints, prefix: `test ${engines.length}\0` });
  engines.push(engine);
  await engine.start();
  await engine.untilLed(HANG_MS);
  return engine;
}

export async function stopEtcd(): Promise<void> {
  for (const engine of engines) engine.close();
  const members = await starting;
  await members?.stop();
}

replaceEngine(async () => {
  const engine = await openEngine();
  return { engine, setGateway: front => engine.setGateway(front), close: () => engine.close() };
});
