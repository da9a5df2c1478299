/**
 * Tests the real program, attached over TLS with a password to a cluster that breaks a rule: its leaders answer reads without a majority.
 * The live check must detect the error, and the program must then show the proof.
 *
 * @module
 */

import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { programPath } from '../../src/base/system/entries.ts';
import { type Cluster, startCluster } from '../../src/index.ts';
import { PATIENTLY } from '../helpers/hang-limit.ts';
import { inLongForm } from '../helpers/long-form.ts';
import { mutantNode } from '../helpers/mutant-node.ts';
import { hasProgram } from '../helpers/serve.ts';
import { Authority } from '../helpers/servers/certificates.ts';
import { explainedEntry } from './explained-entry.ts';
import { hasTmux, TmuxTerminal } from './tmux-terminal.ts';

const test = suite('attached to a cluster elsewhere');
const isPossible = process.platform === 'linux' && hasTmux() && hasProgram('openssl');
const check = isPossible ? test : test.skip;
if (!isPossible) process.stdout.write('no tmux or no openssl here: skipped\n');

const PROGRAM = programPath('raftkv-tui');
const PASSWORD = 'a long enough secret';
const folder = mkdtempSync(join(tmpdir(), 'raftkv-attached-'));

let authority: Authority;
let cluster: Cluster;
let terminal: TmuxTerminal;

test.before(async () => {
  if (!isPossible) return;
  authority = new Authority();
  const { certFile, keyFile } = authority.issue('node', ['IP:127.0.0.1', 'DNS:localhost']);
  const passwordSha256 = createHash('sha256').update(PASSWORD).digest('hex');
  cluster = await startCluster({
    nodes: 3,
    config: {
      tlsCertFile: certFile,
      tlsKeyFile: keyFile,
      electionTimeoutMinMs: 1_000,
      electionTimeoutMaxMs: 1_500,
    },
    users: [{ name: 'default', role: 'admin', passwordSha256 }],
    testNodeEntry: mutantNode('read-without-quorum'),
  });
  terminal = new TmuxTerminal(120, 35, {
    CI: undefined,
    TERM: 'xterm-256color',
    LC_ALL: 'C.UTF-8',
    PS1: '$ ',
    XDG_STATE_HOME: folder,
    RAFTKV_PASSWORD: PASSWORD,
    RAFTKV_TLS_CA: authority.caFile,
  });
});

test.after(async () => {
  rmSync(folder, { recursive: true, force: true });
  if (!isPossible) return;
  for (const pid of terminal.children()) process.kill(pid, 'SIGKILL');
  terminal.close();
  authority.remove();
  await cluster.stop();
});

/** Escape needs a short pause after it. A key that follows immediately would count as Alt and that key. */
async function leave(): Promise<void> {
  await terminal.waitFor('what is to be left', screen => /esc (leave|close)/.test(screen));
  terminal.press('Escape');
  await terminal.waitFor('the panels', screen => screen.includes('? help'));
}

check('without the password it says so on one line and ends with exit code 1', async () => {
  const { nodes } = await cluster.status();
  terminal.run(`RAFTKV_PASSWORD= node ${PROGRAM} --connect 127.0.0.1:${nodes[0]?.port}; echo exit=$?`);
  const screen = await terminal.waitFor('the end', text => /^exit=\d+$/m.test(text));
  assert.match(screen, 'exit=1\n');
  assert.match(screen, /raftkv-tui: .*(authenticat|password|NOAUTH)/i);
});

check('it shows and controls the cluster: entries are explained, messages listed', async () => {
  const { nodes } = await cluster.status();
  terminal.run(`clear; node ${PROGRAM} --connect 127.0.0.1:${nodes[1]?.port}; echo exit=$?`);
  await terminal.waitFor('a leader', screen => /★ n\d/.test(screen) && screen.includes('3/3 up'));
  await terminal.runInPrompt('put far away');
  await terminal.waitFor('the answer', screen => /put far away → ✓ OK/.test(screen));
  terminal.type('4');
  await terminal.waitFor('the cursor', screen => screen.includes('▼'));
  await explainedEntry(terminal, 'SET far away');
  await leave();
  // Followers exchange almost no messages with each other.
  const leader = await cluster.waitForLeader(PATIENTLY);
  const follower = (Number(leader) + 1) % 3;
  await terminal.runInPrompt(`messages ${leader} ${follower}`);
  const title = `Messages ${leader}→${follower}`;
  await terminal.waitFor('messages', screen => screen.includes(title) && screen.includes('delivered'));
  terminal.press('1');
});

inLongForm(check)('a violation freezes the view, ends the load and shows the proof', async () => {
  await terminal.runInPrompt('load 200');
  await terminal.waitFor('a verdict', screen => screen.includes('ops linearizable'), 60_000);
  const leader = await cluster.waitForLeader(PATIENTLY);
  // The clock of the leader almost stands still. The leader does not notice that it was cut off, and replies with old values.
  // Its heartbeats are slow too. One paste runs both lines, so that it is cut off before it hears of a new leader.
  terminal.paste(`clock ${leader} 0 0.02\nisolate ${leader}\n`, true);
  const title = /Not linearizable: seen after [^;]+ operations; the view is frozen/;
  const screen = await terminal.waitFor('the violation', text => title.test(text), 60_000);
  assert.match(screen, ' NOT LINEARIZABLE ');
  assert.match(screen, /PAST .*\d+s ago, paused$/m, screen);
  assert.match(screen, /key ~live:\S+/);
  assert.match(screen, /client \d+ (at node \d+ )?called (get|put)/);
  terminal.press('Escape');
  await terminal.waitFor(
    'the panels',
    text => text.includes('? help') && text.includes(' NOT LINEARIZABLE '),
  );
  terminal.type('q');
  const ended = await terminal.waitFor('the shell', text => /^exit=\d+$/m.test(text));
  assert.match(ended, 'exit=0\n');
  assert.equal(terminal.children(), []);
});

test.run();
