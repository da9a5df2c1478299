/** Tests that a recording notices the writes that reach another host. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withThreeHosts } from './simulated-hosts.ts';

test('a recording judges its own keys, and names the key that a client of another host has written', () =>
  withThreeHosts({}, async ({ a, b }) => {
    for (const line of ['record session.chaos', 'put own 1', 'put shared 1']) await a.run(line);
    await b.run('put shared 2');
    const script = await a.run('record stop');
    assert.match(script, /^# Another client has written these keys.*: shared$/m);
    assert.equal(script.match(/.*value of.*/g), ['# not checked: the value of own']);
  }));

test.run();
