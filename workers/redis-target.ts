/**
 * Entry of the thread for the gateway in front of an existing Redis server.
 *
 * @module
 */
import { workerData } from 'node:worker_threads';
import { createInterpreter } from '../src/cluster/chaos/interpreter.ts';
import { hostTarget } from '../tools/try/proxy/host-target.ts';
import type { TargetData } from '../tools/try/proxy/target-spec.ts';
import { controlPortOpener, workloadOpener } from './later-parts.ts';

const data = workerData as TargetData;

hostTarget(
  data,
  control => createInterpreter(control, { openWorkload: workloadOpener(data.spec.config) }),
  controlPortOpener(data.spec),
);
