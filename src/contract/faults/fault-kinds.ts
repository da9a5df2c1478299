/**
 * The kinds of random fault, by their names in `--faults` and in the command `random`.
 *
 * @module
 */

interface KindRow {
  /** `nodes`: the state of nodes. `device`: the disk or the clock of one node. `nothing`: the fault is an event, and needs no repair. */
  readonly changes: 'nodes' | 'links' | 'device' | 'nothing';
  readonly minNodes: number;
  /** The kind of period in a report, which selects the colour. */
  readonly shownAs: string;
}

export const FAULT_TABLE = {
  kill: { changes: 'nodes', minNodes: 1, shownAs: 'kill' },
  pause: { changes: 'nodes', minNodes: 1, shownAs: 'pause' },
  partition: { changes: 'links', minNodes: 2, shownAs: 'partition' },
  isolate: { changes: 'links', minNodes: 2, shownAs: 'partition' },
  'one-way': { changes: 'links', minNodes: 2, shownAs: 'partition' },
  drop: { changes: 'links', minNodes: 2, shownAs: 'drop' },
  delay: { changes: 'links', minNodes: 2, shownAs: 'delay' },
  duplicate: { changes: 'links', minNodes: 2, shownAs: 'delay' },
  reorder: { changes: 'links', minNodes: 2, shownAs: 'delay' },
  clog: { changes: 'links', minNodes: 2, shownAs: 'delay' },
  'slow-disk': { changes: 'device', minNodes: 1, shownAs: 'disk' },
  'disk-full': { changes: 'device', minNodes: 1, shownAs: 'disk' },
  'disk-error': { changes: 'device', minNodes: 1, shownAs: 'disk' },
  // The store keeps its TTLs only while the wrong clocks are a minority.
  clock: { changes: 'device', minNodes: 3, shownAs: 'clock' },
  snapshot: { changes: 'nothing', minNodes: 1, shownAs: 'other' },
  transfer: { changes: 'nothing', minNodes: 2, shownAs: 'other' },
} as const satisfies Record<string, KindRow>;

export type RandomFaultKind = keyof typeof FAULT_TABLE;

export const FAULT_KINDS = Object.keys(FAULT_TABLE) as readonly RandomFaultKind[];

/** The default on a cluster that the test has not started, and in a series. */
export const BASIC_FAULT_KINDS: readonly RandomFaultKind[] = ['kill', 'pause', 'partition', 'drop', 'delay'];

const ALIASES: ReadonlyMap<string, RandomFaultKind> = new Map([
  ['crash', 'kill'],
  ['loss', 'drop'],
]);

export const faultKindNamed = (name: string): RandomFaultKind | undefined =>
  FAULT_KINDS.find(kind => kind === name) ?? ALIASES.get(name);

/** The faults of several steps that only `dynamic` injects, each with the colour of its period. */
const SHAPE_COLOURS = {
  'rival-candidates': 'partition',
  'power-cut-in-election': 'kill',
  'stale-candidate': 'partition',
  'leader-in-minority': 'partition',
  'sleeping-leader': 'pause',
  'unannounced-commit': 'delay',
  'old-backlog': 'delay',
  'late-messages': 'delay',
  'power-cut': 'kill',
} as const;

export type ShapeName = keyof typeof SHAPE_COLOURS;

export const SHAPE_NAMES = Object.keys(SHAPE_COLOURS) as readonly ShapeName[];

/** Returns the name of the colour for the kind of a period. */
export function colourOf(periodKind: string): string {
  if (Object.hasOwn(SHAPE_COLOURS, periodKind)) return SHAPE_COLOURS[periodKind as ShapeName];
  const kind = faultKindNamed(periodKind);
  return kind === undefined ? periodKind : FAULT_TABLE[kind].shownAs;
}

/** Returns the kinds that are possible with this number of nodes. */
export const possibleKinds = (kinds: readonly RandomFaultKind[], nodes: number): readonly RandomFaultKind[] =>
  kinds.filter(kind => nodes >= FAULT_TABLE[kind].minNodes);

/** Whether the fault needs nothing from inside a node, so that it also works on another program. */
export const isExternalFault = (kind: RandomFaultKind): boolean =>
  FAULT_TABLE[kind].changes === 'nodes' || FAULT_TABLE[kind].changes === 'links';
