/**
 * Converts a log in which Raft nodes report their state into a trace that can be replayed: `go test | raftkv replay - --html page.html`.
 *
 * The lines have the format of own nodes (see `reported-state.ts`) and also name the node: `raft {"node": 1, "role": "leader", "term": 3, "log":
 * 12}`. Output of `go test` about its tests becomes captions, and each test begins with new nodes.
 *
 * @module
 */
import { RaftRules } from './checkers/raft-rules.ts';
import { changesOf } from './state/node-trace.ts';
import { type ReportedState, readReportedState } from './state/reported-state.ts';

/** Time between two events if a line contains no time. */
const STEP_MS = 10;
const CLUSTER = -1;
const TEST = /^(?:=== RUN\s+(\S+)|(Test \(.+\): .*?)\s*\.{3})/;
const RESULT = /^\s*(?:--- (PASS|FAIL): (.*)|(FAIL|PASS|ok|panic:)\b(.*))/;
/** Time format of Go's `log.Lmicroseconds` and of most loggers. */
const CLOCK = /\b(\d{2}):(\d{2}):(\d{2})[.,](\d{1,9})\b/;
const MAX_NODES = 255;

interface Reported {
  readonly node: number;
  readonly atMs: number | null;
}

function reportedBy(line: string): Reported | null {
  const json = /\braft:? (\{.*\})\s*$/.exec(line)?.[1];
  if (json === undefined) return null;
  try {
    const { node, t } = JSON.parse(json) as { readonly node?: unknown; readonly t?: unknown };
    const number = Number(/^n?(\d{1,3})$/.exec(String(node))?.[1]);
    if (!(number < MAX_NODES)) return null;
    return { node: number, atMs: typeof t === 'number' ? t : clockIn(line) };
  } catch {
    return null;
  }
}

function clockIn(line: string): number | null {
  const [, hours, minutes, seconds, fraction] = CLOCK.exec(line) ?? [];
  if (hours === undefined) return null;
  return ((Number(hours) * 60 + Number(minutes)) * 60 + Number(`${seconds}.${fraction}`)) * 1_000;
}

/** The usual ways to name a node in a log: `[2]` behind the time, `S1`, `node 3`, `server=0`. */
const NAMED =
  /^[\d/:., -]*\[(\d{1,3})\]|(?:^|[\s([{])(?:[Sn]|(?:node|server|peer|raft)[ :=#]?)(\d{1,3})(?!\w|\.\w)/i;

/** Returns the node that a line of a log is about, or -1. */
function nodeIn(line: string, nodes: number): number {
  const [, first, other] = NAMED.exec(line) ?? [];
  const number = Number(first ?? other ?? CLUSTER);
  return number < nodes ? number : CLUSTER;
}

/**
 * @param onBroken called once for each rule of Raft that the states of a test break
 * @returns JSON lines, or null if no line reports a state
 */
export function traceOfLog(text: string, onBroken: (text: string) => void = () => {}): string | null {
  const lines = text.split(/\r?\n/);
  const reported = lines.map(reportedBy);
  const nodes = reported.reduce((count, one) => Math.max(count, 1 + (one?.node ?? -1)), 0);
  if (nodes === 0) return null;
  const states = new Map<number, ReportedState>();
  const trace: string[] = [];
  let atMs = 0;
  let clockMs: number | null = null;
  const add = (node: number, fields: object): void => {
    trace.push(JSON.stringify({ t: Math.round(atMs * 1e6), node, ...fields }));
  };
  let rules = new RaftRules();
  const broken = new Set<string>();
  const begin = (): void => {
    rules = new RaftRules();
    broken.clear();
    states.clear();
    for (let node = 0; node < nodes; node++)
      add(node, { ev: 'start', term: 0, vote: 0, last: 0, snap: 0, program: 'go test' });
  };
  begin();
  const letTimePass = (toMs: number | null): void => {
    // If the time goes back, the line belongs to another run, or midnight has passed.
    const passed = toMs === null || clockMs === null ? STEP_MS : toMs - clockMs;
    atMs += passed >= 0 ? passed : STEP_MS;
    clockMs = toMs;
  };
  for (const [index, line] of lines.entries()) {
    const one = reported[index];
    if (one !== null && one !== undefined) {
      letTimePass(one.atMs);
      add(one.node, { ev: 'log', line });
      const before = states.get(one.node) ?? null;
      const state = readReportedState(line, before);
      if (state === null) continue;
      states.set(one.node, state);
      for (const change of changesOf(one.node, before, state)) add(one.node, change);
      for (const rule of rules.observe(`n${one.node}`, state).filter(found => !broken.has(found))) {
        broken.add(rule);
        add(CLUSTER, { ev: 'verdict', ok: false, text: `broken-rule: ${rule}` });
        onBroken(`line ${index + 1}: broken-rule: ${rule}`);
      }
      continue;
    }
    const [, name, title] = TEST.exec(line) ?? [];
    if (name !== undefined || title !== undefined) {
      atMs += STEP_MS;
      if (states.size > 0) begin();
      add(CLUSTER, { ev: 'caption', text: name ?? title });
    }
    const [, result, what = '', word, rest = ''] = RESULT.exec(line) ?? [];
    if (result === undefined && word === undefined) {
      if (name !== undefined || title !== undefined || line.trim() === '') continue;
      const lineMs = clockIn(line);
      if (lineMs !== null) letTimePass(lineMs);
      add(nodeIn(line, nodes), { ev: 'log', line });
      continue;
    }
    const isFailure = result === 'FAIL' || word === 'FAIL' || word === 'panic:';
    add(CLUSTER, { ev: 'verdict', ok: !isFailure, text: `${result ?? word} ${what}${rest}`.trim() });
  }
  return `${trace.join('\n')}\n`;
}
