/** Tests the flags of `status` that pace a rolling restart. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { freePorts } from '../helpers/free-ports.ts';
import { eventually, raftkv, startServer, workspace } from '../helpers/serve.ts';

const PORT = await freePorts(5);

test('--need-all fails while a node is down, although the cluster has a leader', async () => {
  using place = workspace(3, PORT);
  await using _server = await startServer([place.config, '--memory']);
  const exitCodeOf = (flag: string) => raftkv('status', place.config, flag).code;
  const untilSuccess = (flag: string) => eventually(flag, async () => exitCodeOf(flag) === 0 || undefined);
  await untilSuccess('--need-all');
  raftkv('chaos', place.config, 'kill', '2');
  await untilSuccess('--need-leader');
  assert.is(exitCodeOf('--need-all'), 1);
  raftkv('chaos', place.config, 'revive', '2');
  await untilSuccess('--need-all');
});

test.run();
