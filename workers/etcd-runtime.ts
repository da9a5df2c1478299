/**
 * Entry of the thread for a spawned etcd: supervisor, links, gateways and command interpreter.
 *
 * @module
 */
import { workerData } from 'node:worker_threads';
import { createInterpreter } from '../src/cluster/chaos/interpreter.ts';
import type { EtcdClusterData } from '../src/cluster/external/etcd/etcd-cluster-spec.ts';
import { hostEtcd } from '../src/cluster/external/etcd/host-etcd.ts';
import { controlPortOpener, interpreterOptionsOf } from './later-parts.ts';

const data = workerData as EtcdClusterData;

hostEtcd(
  data,
  control => createInterpreter(control, interpreterOptionsOf(data.spec.config)),
  controlPortOpener(data.spec),
);
