/**
 * Executes the calls that the test's thread sends, and sends the results back.
 *
 * @module
 */

import { parentPort } from 'node:worker_threads';
import { passBugsTo } from '../../../../src/base/text/bug-log.ts';
import { asControlError } from '../../../../src/cluster/common/rpc/control-failure.ts';
import { describeError } from '../../../../src/cluster/common/rpc/rpc.ts';
import type { Answer, StoreApi, StoreMessage, StoreRequest } from '../entry/protocol.ts';

type Method = (...args: readonly unknown[]) => Promise<unknown>;

/** Runs in the thread of the store. */
export function answerCalls(store: StoreApi): void {
  const send = (message: StoreMessage): void => parentPort?.postMessage(JSON.stringify(message));
  passBugsTo(found => send({ found }));
  const answer = async (text: string): Promise<void> => {
    const { id, method, args } = JSON.parse(text) as StoreRequest;
    const reported: Answer = await asControlError(Reflect.apply(store[method] as Method, store, args)).then(
      value => ({ id, value }),
      (error: unknown) => ({ id, ...describeError(error) }),
    );
    send(reported);
  };
  parentPort?.on('message', (text: string) => void answer(text));
}
