/**
 * Scene against the misconception that any value that was once written is a correct read.
 *
 * The scene records its few calls itself, because the history of the cluster must not contain replies that are wrong on
 * purpose.
 *
 * @module
 */

import type { KvResult } from '../../cluster/common/actions/action.ts';
import { checkLinearizable, type Operation } from '../../harness/check.ts';
import { contradictionIn, contradictionText } from '../../harness/linearizability/explain.ts';
import { followersOf, type Scene, SceneFailure, type Stage } from './stage.ts';

const KEY = 'tour:price';

let lastNs = 0;

/** Returns the time. Every call returns a later one, because the clock of a simulation can stand still between two calls. */
function laterNs(): number {
  lastNs = Math.max(lastNs + 1, performance.now() * 1e6);
  return lastNs;
}

/** Runs a command and records it as the operation of a client. */
async function call(
  stage: Stage,
  line: string,
  operation: Pick<Operation, 'client' | 'op'> & Partial<Operation>,
): Promise<Operation> {
  const callNs = laterNs();
  const result = await stage.ask(`as client${operation.client} ${line}`);
  if (result.kind !== 'done') throw new SceneFailure(`${line}: ${result.text}`);
  const output = operation.op === 'get' ? { output: (result.data as KvResult).value ?? null } : {};
  return { key: KEY, ok: true, ...operation, ...output, callNs, returnNs: laterNs() };
}

/** Returns the checker's explanation of the contradiction. @throws SceneFailure if the checker finds no violation */
function proofOf(history: readonly Operation[]): string {
  const [violation] = checkLinearizable(history).violations;
  const reason = violation === undefined ? 'none' : contradictionIn(violation.operations, () => false);
  if (typeof reason === 'string') throw new SceneFailure('the checker found nothing wrong');
  return contradictionText(reason);
}

export const STALE_READ: Scene = {
  name: 'stale-read',
  title: 'A read at a follower that is cut off',
  minNodes: 3,
  panel: 'nodes',
  visible: ['values'],
  key: KEY,
  end: 'a read succeeded, but its outdated value was a wrong reply',
  play: stage => {
    let behind = 0;
    let proof = '';
    /** Index of the first write. */
    let written = 0;
    const history: Operation[] = [];
    return [
      {
        caption: () =>
          'A call is one put or get. Calls are linearizable if a single server could have given their replies, one at a time. A call that ended ' +
          'before another began must come first. Next, client 2 sends READONLY: it accepts a node’s own copy. Client 0 writes a price.',
        result: () => 'Client 0 got its OK, and the price is 1.',
        act: async () => {
          await stage.restore();
          const status = await stage.status();
          behind = followersOf(status).at(-1) ?? 0;
          await stage.run(`as client2 via ${behind} readonly`);
          history.push(await call(stage, `via leader put ${KEY} 1`, { client: 0, op: 'put', value: '1' }));
          await stage.until(`value of ${KEY} at ${behind} is 1`);
          written = status.commit + 1;
          await stage.until(`commit >= ${written}`);
        },
      },
      {
        claims: () => [{ committed: written }],
        caption: () =>
          `Next, n${behind} will be cut off, and the price changes from 1 to 2. Then client 2 reads the price from n${behind}, which does not ask the leader.`,
        result: () =>
          `The price is 2, but n${behind} has replied 1. The client saw no error (✓), so it cannot tell that the value is old.`,
        act: async () => {
          await stage.run(`isolate ${behind}`);
          history.push(await call(stage, `via leader put ${KEY} 2`, { client: 1, op: 'put', value: '2' }));
          const read = await call(stage, `via ${behind} get ${KEY}`, { client: 2, op: 'get' });
          if (read.output !== '1') throw new SceneFailure(`n${behind} replied ${read.output} instead of 1`);
          history.push(read);
          proof = proofOf(history);
          // The next heartbeat tells the other followers to apply the write.
          await stage.run('wait 400ms');
        },
      },
      {
        claims: () => [{ node: behind, isCutOff: true }],
        question: {
          text: () =>
            `n${behind} replied 1, the last price that it had committed. Are the two writes and this read linearizable?`,
          answer: false,
          belief: 'any value once written is a correct read',
        },
        caption: () => `The calls are not linearizable. ${proof} Next, client 1 asks the leader.`,
        result: () => 'A read through the leader returns 2, the only correct reply.',
        act: async () => {
          const { output } = await call(stage, `via leader get ${KEY}`, { client: 1, op: 'get' });
          if (output !== '2') throw new SceneFailure(`the leader replied ${output} instead of 2`);
        },
      },
      {
        claims: () => [{ node: behind, isCutOff: true }],
        caption: () =>
          'A node returns its own copy only to clients that have sent READONLY. For other clients, it first asks the leader how far the log ' +
          'is committed, and waits for those entries. Next, the partition ends.',
        result: () => `n${behind} is connected again, and has the price 2.`,
        act: async () => {
          await stage.restore();
          await stage.run(`expect value of ${KEY} at ${behind} is 2`);
        },
      },
    ];
  },
};
