/** Tests how long a gateway waits for the other gateways. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Neighbours } from '../../../../src/cluster/gateway/channels/neighbours.ts';
import { nodeIndex } from '../../../../src/store/node/peer-id.ts';

test('after a timeout, questions do not wait for the silent node until it answers again', async () => {
  let number = 0;
  const neighbours = new Neighbours({ broadcast: () => ({ number: ++number, to: [1, 2] }) });
  /** Returns the nodes whose answers the question waited for. */
  const ask = async (...answering: readonly number[]): Promise<readonly unknown[]> => {
    const asked = neighbours.ask(new Uint8Array());
    for (const from of answering)
      neighbours.take({ from: nodeIndex(from), number, bytes: Uint8Array.of(from) });
    return (await asked).map(([from]) => from);
  };
  assert.equal(await ask(1), [1]);
  assert.equal(await ask(1, 2), [1], 'the question ended before node 2 answered');
  assert.equal(await ask(1, 2), [1, 2]);
});

test.run();
