/**
 * Tests the explanations of the user's own node programs. They describe the programs and their messages in the programs' own terms.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeStatus } from '../../../src/contract/status/status.ts';
import { explainMessage } from '../../../src/explain/texts/explain-message.ts';
import { explainNode } from '../../../src/explain/texts/explain-node.ts';
import { explainLink } from '../../../tui/explain/explain-link.ts';
import { answer, ask, messages, programStatus } from '../program-fixtures.ts';
import { has, say, withNode } from './said.ts';

test('a message is shown with its JSON, and with what answered it', () => {
  const { lines } = explainMessage(ask, messages, programStatus());
  assert.equal(lines, [
    'It was delivered.',
    'Reply: ask_ok after 1.0 ms.',
    'n0 to n1:',
    '"type": "ask"',
    '"msg_id": 7',
    '"value": [1]',
  ]);
  say(explainMessage(ask, messages, programStatus()));
  has(say(explainMessage(answer, messages, programStatus())), 'Reply to ask, sent 1.0 ms later.');
  has(
    say(explainMessage({ ...ask, fields: { ...ask.fields, body: '{"cut…' } }, messages, programStatus())),
    '{"cut…',
  );
});

test('a node is a process, whose last words are told', () => {
  const told = (change: Partial<NodeStatus>): string => {
    const status = withNode(programStatus(), 0, change);
    const [node] = status.nodes;
    return node === undefined ? '' : say(explainNode(node, status));
  };
  has(told({}), 'has been running', 'if it is a lin-kv program', 'The end of its standard error:', 'ready');
  has(told({ state: 'starting', lines: [] }), 'has not replied to init', 'nothing to standard error');
  has(told({ state: 'paused' }), 'its process is stopped');
  has(told({ state: 'down', lastError: 'out of luck' }), 'out of luck', 'only the files of the old one');
  has(told({ state: 'removed' }), 'n0 does not exist');
});

test('the link of a node to itself is that of its clients', () => {
  const status = programStatus();
  const [link] = status.links;
  assert.ok(link);
  has(say(explainLink(link, status)), 'Between n0, its clients and the services');
});
