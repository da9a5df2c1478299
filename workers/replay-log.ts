/**
 * Entry of the thread that replays the log of a stopped cluster.
 *
 * @module
 */
import { parentPort, workerData } from 'node:worker_threads';
import { type ReplayTask, replayHere } from '../src/cluster/data/replayed-state.ts';

const replayed = replayHere(workerData as ReplayTask);
parentPort?.postMessage(
  replayed,
  replayed.state.parts.map(({ buffer }) => buffer as ArrayBuffer),
);
