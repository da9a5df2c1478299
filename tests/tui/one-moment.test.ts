/** Stops at random moments of random sessions, and compares the panels with what the nodes themselves have traced. */
import '../helpers/virtual/clock.ts';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../src/base/random.ts';
import { Past } from '../../src/explain/replay/past.ts';
import { parseTrace } from '../../src/explain/replay/trace-events.ts';
import { CHAOS_LANGUAGE } from '../../tui/prompt/chaos-language.ts';
import type { State } from '../../tui/state/state.ts';
import { isLong } from '../helpers/long-form.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';
import { LiveScreen } from './live-screen.ts';
import { screenLines } from './screen-lines.ts';

const SESSIONS = isLong ? 12 : 2;
const LOOKS = ['[', '[', ']', '{', '(', ',', '.', 'left', 'right'];

/** Returns each role, term and end of the log that a node has had, as `NODE ROLE TERM LAST`. */
function statesIn(trace: string, nodes: number): ReadonlySet<string> {
  const past = new Past(nodes);
  const states = new Set<string>();
  for (const event of parseTrace(trace)) {
    past.apply(event);
    const raft = past.status(event.atMs).nodes[event.node]?.raft;
    if (raft != null) states.add(`${event.node} ${raft.role} ${raft.term} ${raft.lastIndex}`);
  }
  return states;
}

/** Plays a session, and returns the moments at which it has stopped. */
async function stops(screen: LiveScreen, random: Random): Promise<readonly State[]> {
  const oneOf = <Item>(items: readonly Item[]): Item => items[random.below(items.length)] as Item;
  const seen: State[] = [];
  const look = (keys: readonly string[]): void => {
    for (const key of keys) {
      screen.press(key);
      if (screen.state.cursor !== null) seen.push(screen.state);
    }
  };
  for (let turn = 0; turn < 3; turn++) {
    await screen.reply(`put a ${turn}`);
    await screen.reply(oneOf(['kill leader', 'partition minority', 'isolate leader', 'transfer follower']));
    await sleep(2_000);
    if (screen.state.cursor !== null)
      look(['P', 'left', ...Array<string>(4 + random.below(8)).fill('right')]);
    look(Array.from({ length: 4 }, () => oneOf(LOOKS)));
    for (const line of ['heal', 'try revive all', 'wait until converged']) await screen.reply(line);
  }
  return seen;
}

function assertOneMoment(state: State, states: ReadonlySet<string>): void {
  const text = screenLines({ ...state, view: 'tables' }, CHAOS_LANGUAGE).join('\n');
  const [header = ''] = text.split('\n');
  assert.match(header, /PAST .*\d+s ago/, text);
  const rows = [
    ...text.matchAll(/n(\d) +[★●◐◌] (leader|follower|candidate|pre-cand\.) +(\d+) +(?:has \d|\S+) +(\d+) /g),
  ].map(([, node, role = '', term, last]) => ({
    node,
    role: role.replace('cand.', 'candidate'),
    term: Number(term),
    last: Number(last),
  }));
  assert.ok(rows.length >= 2, text);
  for (const { node, role, term, last } of rows)
    assert.ok(states.has(`${node} ${role} ${term} ${last}`), `n${node}\n${text}`);
  const leader = /★ n(\d)/.exec(header)?.[1];
  if (leader !== undefined) assert.is(rows.find(({ node }) => node === leader)?.role, 'leader', text);
  const newest = Math.max(...(state.status?.nodes ?? []).map(({ raft }) => raft?.term ?? 0));
  const isUndecided =
    rows.some(({ role, term }) => role === 'candidate' && term === newest) &&
    !rows.some(({ role, term }) => role === 'leader' && term === newest);
  for (const [, term] of text.matchAll(/campaigns in term (\d+)/g)) assert.ok(Number(term) <= newest, text);
  // Neither Events nor Log know the end of an election.
  const decided = newest - Number(isUndecided);
  for (const [, term] of text.matchAll(/leads in term (\d+)/g)) assert.ok(Number(term) <= decided, text);
  for (const { raft } of state.status?.nodes ?? []) assert.ok((raft?.tailTerms.at(-1) ?? 0) <= decided, text);
  // Links has the faults that Events has announced.
  const lastFault = state.events.lines.findLast(({ text }) => /^(?:heal|partition|isolate)/.test(text));
  if (lastFault?.outcome === 'done' && (state.status?.atMs ?? 0) > lastFault.atMs + 10)
    assert.is(/cut/.test(text), lastFault.text !== 'heal', text);
}

test('the header and all panels show one moment that the nodes have had', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-moment-'));
  let stages = 0;
  try {
    for (let seed = 1; seed <= SESSIONS; seed++) {
      const nodes = 3 + 2 * (seed % 2);
      const traceFile = join(folder, `${seed}.jsonl`);
      const seen = await withVirtualCluster({ nodes, seed, traceFile }, async cluster => {
        const screen = new LiveScreen(cluster, 140, 45);
        try {
          await screen.shows(/writable/);
          return await stops(screen, new Random(seed));
        } finally {
          await screen.close();
        }
      });
      const states = statesIn(readFileSync(traceFile, 'utf8'), nodes);
      for (const state of seen) assertOneMoment(state, states);
      stages += seen.filter(({ cursor }) => cursor?.stage !== undefined).length;
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
  assert.ok(stages >= 5 * SESSIONS, `only ${stages} stops were stages of an election`);
});

test.run();
