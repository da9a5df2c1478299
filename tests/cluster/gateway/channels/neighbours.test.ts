/** Tests how long a gateway waits for the other gateways. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Neighbours } from '../../../../src/cluster/gateway/channels/neighbours.ts';
import type { OtherGateways } from '../../../../src/cluster/node-worker/node-gateway.ts';

test('after a timeout, questions do not wait for the silent node until it answers again', async () => {
  let number = 0;
  let receive: Parameters<OtherGateways['listen']>[0] = () => {};
  const others: OtherGateways = {
    broadcast: () => ({ number: ++number, to: [1, 2] }),
    answer: () => {},
    listen: listener => {
      receive = listener;
    },
  };
  const neighbours = new Neighbours(others, (question, answer) => answer(question));
  /** Returns the nodes whose answers the question waited for. */
  const ask = async (...answering: readonly number[]): Promise<readonly unknown[]> => {
    const asked = neighbours.ask(new Uint8Array());
    for (const from of answering)
      receive({ kind: 'answer', from, number, bytes: Uint8Array.of(from) } as Parameters<typeof receive>[0]);
    return (await asked).map(([from]) => from);
  };
  assert.equal(await ask(1), [1]);
  assert.equal(await ask(1, 2), [1], 'the question ended before node 2 answered');
  assert.equal(await ask(1, 2), [1, 2]);
});

test.run();
