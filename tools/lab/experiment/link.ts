/**
 * Encodes a run as a short text for a URL. Everybody who opens the link sees the same run.
 *
 * @module
 */
import { DEFAULT_WORKLOADS } from '../../../src/harness/workloads/workload-names.ts';
import type { PlanOptions } from '../../../src/sim/plan/draw-plan.ts';
import { FAULT_NAMES, type Plan } from '../../../src/sim/plan/plan.ts';
import { formatPlan, PlanFileError, parsePlan } from '../../../src/sim/plan/plan-file.ts';
import { type Act, DEFAULT_EXPERIMENT, type Experiment, MAX_NODES } from './experiment.ts';

/** An experiment, and the time at which to show it. */
export interface LinkTarget {
  readonly experiment: Experiment;
  readonly atMs: number;
  /** The lab that made the link, and the fingerprint of its run at that time. Absent in links of version 0.2.0. */
  readonly origin?: Origin;
}

export interface Origin {
  readonly version: string;
  readonly fingerprint: string;
}

export class LinkError extends Error {
  override readonly name = 'LinkError';
  readonly code = 'bad-link';
}

/** Each version has only added fields. */
const VERSION = 4;
/** Limit for the unpacked text, because a short link can unpack to a huge text. */
const MAX_BYTES = 1_000_000;
const MAX_ACTS = 5_000;
const MAX_CHARACTERS = 2_000;
const LATEST_MS = 3_600_000;
const MAX_SEED = 4_294_967_295;

/** Field names are short so that the link fits into a chat message. */
interface Packed {
  readonly v: number;
  readonly s: number;
  readonly n: number;
  readonly t: number;
  readonly o?: readonly [version: string, fingerprint: string];
  readonly r?: string;
  readonly d?: PlanOptions;
  readonly p?: string;
  /** Set for a directed scene: whether it sends single entries. */
  readonly k?: boolean;
  /** Name of a story. */
  readonly y?: string;
  readonly c?: string;
  readonly e?: string;
  readonly a?: readonly (readonly [number, string])[];
}

export async function codeOf({ experiment, atMs, origin }: LinkTarget): Promise<string> {
  const { seed, nodes, rule, plan, script, scene, acts } = experiment;
  const packed: Packed = {
    v: VERSION,
    s: seed,
    n: nodes,
    // Time often stops exactly at an event. A rounded time could lie before it.
    t: atMs,
    ...(origin === undefined ? {} : { o: [origin.version, origin.fingerprint] as const }),
    ...(rule === null ? {} : { r: rule }),
    ...packedPlan(plan),
    ...(script === null ? {} : { c: script }),
    ...(scene === null ? {} : { e: scene }),
    ...(acts.length === 0 ? {} : { a: acts.map(act => [act.atMs, act.line] as const) }),
  };
  const text = new TextEncoder().encode(JSON.stringify(packed)) as Uint8Array<ArrayBuffer>;
  return toText(await through(new CompressionStream('deflate-raw'), text));
}

function packedPlan(plan: Experiment['plan']): Partial<Packed> {
  if (plan === null) return {};
  if ('story' in plan) return { y: plan.story };
  if ('directed' in plan) return { k: plan.directed.sendsSingleEntries };
  return 'drawn' in plan ? { d: plan.drawn } : { p: formatPlan({ plan, mutant: null }) };
}

/** @throws LinkError with the reason if the link is invalid */
export async function momentOf(code: string): Promise<LinkTarget> {
  if (!/^[\w-]+$/.test(code))
    throw new LinkError('this link is damaged: it has other characters than it can have');
  let packed: unknown;
  try {
    const bytes = await through(new DecompressionStream('deflate-raw'), fromText(code));
    packed = JSON.parse(new TextDecoder().decode(bytes));
  } catch (error) {
    if (error instanceof LinkError) throw error;
    throw new LinkError('this link is damaged: perhaps its end is missing');
  }
  return checked(packed);
}

/** The part of the stream interface that is needed here. Node.js and browsers declare its type differently. */
interface Stream {
  readonly readable: {
    getReader(): { read(): Promise<{ readonly done: boolean; readonly value?: Uint8Array | undefined }> };
  };
  readonly writable: {
    getWriter(): { write(bytes: Uint8Array<ArrayBuffer>): Promise<void>; close(): Promise<void> };
  };
}

async function through(stream: Stream, bytes: Uint8Array<ArrayBuffer>): Promise<Uint8Array> {
  const writer = stream.writable.getWriter();
  // Errors in the data are reported by the reader below.
  writer.write(bytes).catch(() => undefined);
  writer.close().catch(() => undefined);
  const parts: Uint8Array[] = [];
  let length = 0;
  const reader = stream.readable.getReader();
  for (;;) {
    const { value, done } = await reader.read();
    if (done || value === undefined) break;
    parts.push(value);
    length += value.length;
    if (length > MAX_BYTES) throw new LinkError('this link holds too much');
  }
  const whole = new Uint8Array(length);
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

const toText = (bytes: Uint8Array): string =>
  btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replaceAll('=', '');

const fromText = (text: string): Uint8Array<ArrayBuffer> =>
  Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), character => character.charCodeAt(0));

function demand(holds: boolean, what: string): asserts holds {
  if (!holds) throw new LinkError(`this link cannot be used: ${what}`);
}

const isWithin = (value: unknown, min: number, max: number): value is number =>
  typeof value === 'number' && value >= min && value <= max;
const isText = (value: unknown, max: number): value is string =>
  typeof value === 'string' && value.length <= max;

function checked(given: unknown): LinkTarget {
  demand(typeof given === 'object' && given !== null, 'it holds no experiment');
  const { v, s, n, t, o, r, d, p, k, y, c, e, a } = given as Readonly<Record<keyof Packed, unknown>>;
  const directed =
    typeof k === 'boolean'
      ? { directed: { sendsSingleEntries: k } }
      : isText(y, MAX_CHARACTERS)
        ? { story: y }
        : null;
  demand(Number.isInteger(v) && isWithin(v, 1, VERSION), 'a newer version made it');
  demand(Number.isInteger(s) && isWithin(s, 0, MAX_SEED), 'its seed is none');
  demand(Number.isInteger(n) && isWithin(n, 1, MAX_NODES), `it needs 1 to ${MAX_NODES} nodes`);
  demand(isWithin(t, 0, LATEST_MS), 'its moment is too late');
  demand(r === undefined || isText(r, MAX_CHARACTERS), 'its rule is none');
  demand(c === undefined || isText(c, MAX_BYTES), 'its script is none');
  demand(e === undefined || isText(e, MAX_CHARACTERS), 'its scene is none');
  return {
    atMs: t,
    ...(o === undefined ? {} : { origin: originIn(o) }),
    experiment: {
      ...DEFAULT_EXPERIMENT,
      seed: s,
      nodes: n,
      rule: r ?? null,
      plan: p !== undefined ? planIn(p) : d !== undefined ? { drawn: optionsIn(d) } : directed,
      script: c ?? null,
      scene: e ?? null,
      acts: a === undefined ? [] : actsIn(a),
    },
  };
}

function originIn(given: unknown): Origin {
  const [version, fingerprint] = Array.isArray(given) ? (given as unknown[]) : [];
  demand(isText(version, 40) && isText(fingerprint, 80), 'it does not say which version made it');
  return { version, fingerprint };
}

function planIn(text: unknown): Plan {
  demand(isText(text, MAX_BYTES), 'its plan is none');
  try {
    return parsePlan(text).plan;
  } catch (error) {
    if (error instanceof PlanFileError) throw new LinkError(`this link cannot be used: ${error.message}`);
    throw error;
  }
}

function optionsIn(given: unknown): PlanOptions {
  demand(typeof given === 'object' && given !== null, 'its plan is none');
  const { nodes, safetyMs, operationsPerSecond, faults, allFaults, workloads, everyType, observers } =
    given as PlanOptions;
  demand(
    workloads === undefined ||
      (Array.isArray(workloads) && workloads.every(name => DEFAULT_WORKLOADS.includes(name))),
    'its plan has unknown workloads',
  );
  demand(nodes === undefined || (Number.isInteger(nodes) && isWithin(nodes, 1, 9)), 'its plan has no nodes');
  demand(safetyMs === undefined || isWithin(safetyMs, 1, LATEST_MS), 'its plan is too long');
  demand(
    operationsPerSecond === undefined || isWithin(operationsPerSecond, 0.1, 100_000),
    'its load is none',
  );
  const areFaults = Array.isArray(faults) && faults.every(name => FAULT_NAMES.includes(name));
  demand(faults === undefined || areFaults, 'its plan has faults that nobody knows');
  return {
    ...(nodes === undefined ? {} : { nodes }),
    ...(safetyMs === undefined ? {} : { safetyMs }),
    ...(operationsPerSecond === undefined ? {} : { operationsPerSecond }),
    ...(faults === undefined ? {} : { faults }),
    ...(allFaults === true ? { allFaults } : {}),
    ...(workloads === undefined ? {} : { workloads }),
    ...(everyType === true ? { everyType } : {}),
    ...(observers === true ? { observers } : {}),
  };
}

/** @throws LinkError */
export function actsIn(given: unknown): readonly Act[] {
  demand(Array.isArray(given) && given.length <= MAX_ACTS, 'too much was done in it');
  let lastMs = 0;
  return given.map((act: unknown) => {
    const [atMs, line] = Array.isArray(act) ? (act as unknown[]) : [];
    demand(isWithin(atMs, lastMs, LATEST_MS), 'what was done in it is in no order');
    demand(isText(line, MAX_BYTES), 'one of its commands is no text');
    lastMs = atMs;
    return { atMs, line };
  });
}
