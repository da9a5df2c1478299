/**
 * Entry of the thread that simulates the script of `export` or `record stop`.
 *
 * @module
 */
import './pass-bugs.ts';
import { parentPort, workerData } from 'node:worker_threads';
import { messageOf } from '../src/base/text/errors.ts';
import type { Draft } from '../src/cluster/chaos/language/session-recording.ts';
import { scriptWorkloadOf } from '../src/sim/cluster/simulated-cluster.ts';
import { tryDraft } from '../src/sim/cluster/try-draft.ts';

parentPort?.postMessage(await tryDraft(workerData as Draft, scriptWorkloadOf).catch(messageOf));
