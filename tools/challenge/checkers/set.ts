/**
 * Judges sets that only grow (g-set and broadcast): no element may be lost or invented, and after all faults are removed every node must
 * have all elements.
 *
 * As in Jepsen's `set-full` checker (jepsen/src/jepsen/checker.clj, 0.3), an element is known once its add was acknowledged or a read
 * returned it. The last read of each node shows which nodes have it at the end.
 *
 * @module
 */
import type { Json } from '../protocol/message.ts';
import { brief, canonical, isOk, type NodeCall } from './call.ts';
import {
  type Before,
  type Figure,
  faultOf,
  quantile,
  result,
  silentNodes,
  type WorkloadCheck,
} from './check-result.ts';

interface Element {
  readonly value: Json;
  readonly add: NodeCall;
  /** First reply that shows that the element exists. */
  known: NodeCall | null;
  /** The latest read that contains the element, and the latest read that lacks it, by start time. */
  present: NodeCall | null;
  absent: NodeCall | null;
}

/** Numbers are the usual case and are faster to compare than text. */
type ElementId = number | string;
const idOf = (value: Json): ElementId => (typeof value === 'number' ? value : canonical(value));

const later = (known: NodeCall | null, read: NodeCall): NodeCall =>
  known === null || known.callNs < read.callNs ? read : known;

const elementsOf = (read: NodeCall): readonly Json[] => read.output as readonly Json[];

/** @param before null if the sets were empty */
export function checkSet(calls: readonly NodeCall[], before: Before | null = null): WorkloadCheck {
  const isOfOthers = othersIn(before);
  const adds = calls.filter(({ f }) => f !== 'read').sort((a, b) => a.callNs - b.callNs);
  const reads = calls.filter(call => call.f === 'read' && isOk(call)).sort((a, b) => a.returnNs - b.returnNs);
  const elements = new Map<ElementId, Element>();
  const invented: (readonly [NodeCall, Json])[] = [];
  let next = 0;
  let repeated = 0;
  for (const read of reads) {
    for (let add = adds[next]; add !== undefined && add.callNs < read.returnNs; add = adds[++next]) {
      elements.set(idOf(add.value), {
        value: add.value,
        add,
        known: isOk(add) ? add : null,
        present: null,
        absent: null,
      });
    }
    const reported = new Set(elementsOf(read).map(idOf));
    if (reported.size < elementsOf(read).length) repeated += 1;
    for (const [id, element] of elements) {
      if (!reported.delete(id)) element.absent = later(element.absent, read);
      else {
        element.present = later(element.present, read);
        if (element.known === null || element.known.returnNs > read.returnNs) element.known = read;
      }
    }
    for (const value of elementsOf(read)) {
      if (reported.has(idOf(value)) && !isOfOthers(value)) invented.push([read, value]);
    }
  }
  const all = [...elements.values()];
  const ends = endsOf(reads);
  const lost = all.filter(element => isLost(element, ends));
  const missing = all.flatMap(element => {
    const nodes = lacking(element, ends);
    return nodes.length === ends.length ? [] : nodes.map(read => [element, read] as const);
  });
  return result(
    [
      faultOf('lost', lost, ({ value, add, present }) => ({
        text: `${brief(value)} was acknowledged or read earlier, but no node has it now`,
        calls: present === null ? [add] : [add, present],
      })),
      faultOf('invented', invented, ([read, value]) => ({
        text: `${read.node} returned ${brief(value)}, which no client had sent`,
        calls: [],
      })),
      faultOf(
        'refused-but-there',
        all.filter(({ add, present }) => add.outcome === 'failed' && present !== null),
        ({ value, add }) => ({
          text: `${brief(value)} is in the set, although the request that added it was refused`,
          calls: [add],
        }),
      ),
      faultOf('not-converged', missing, ([element, read]) => ({
        text: `${read.node} still lacks ${brief(element.value)} after all faults have ended`,
        calls: [element.add],
      })),
      silentNodes(calls),
    ],
    figuresOf(all, repeated),
  );
}

/** Returns a function that recognises elements from before the load, including late ones. */
function othersIn(before: Before | null): (value: Json) => boolean {
  if (before === null) return () => false;
  const known = new Set(before.reads.filter(isOk).flatMap(elementsOf).map(idOf));
  return value => known.has(idOf(value)) || (typeof value === 'number' && value < before.first);
}

/** Last final read of each node, with its elements. */
type Ends = readonly (readonly [NodeCall, ReadonlySet<ElementId>])[];

const endsOf = (reads: readonly NodeCall[]): Ends =>
  [...new Map(reads.filter(({ isFinal }) => isFinal).map(read => [read.node, read])).values()].map(read => [
    read,
    new Set(elementsOf(read).map(idOf)),
  ]);

/** Returns the nodes that lack an element although it was known before their last read. */
const lacking = ({ known, value }: Element, ends: Ends): readonly NodeCall[] =>
  ends.flatMap(([read, told]) =>
    known !== null && known.returnNs < read.callNs && !told.has(idOf(value)) ? [read] : [],
  );

/** Returns whether no node has the element any more. Without final reads, the last reads decide. */
function isLost(element: Element, ends: Ends): boolean {
  const { known, present, absent } = element;
  if (ends.length > 0) return lacking(element, ends).length === ends.length;
  if (known === null || absent === null) return false;
  return (present?.callNs ?? -1) < absent.callNs && known.returnNs < absent.callNs;
}

/** Returns how long some node still lacked an element after it was known. */
function stableMs({ known, absent }: Element): number {
  return known === null || absent === null ? 0 : Math.max(0, (absent.callNs - known.returnNs) / 1e6);
}

function figuresOf(elements: readonly Element[], repeated: number): readonly Figure[] {
  const stable = elements.filter(
    ({ present, absent }) => present !== null && present.callNs > (absent?.callNs ?? -1),
  );
  const waits = stable.map(stableMs).sort((a, b) => a - b);
  if (waits.length === 0) return [];
  const points: readonly (readonly [string, number])[] = [
    ['median', 0.5],
    ['99 %', 0.99],
    ['longest', 1],
  ];
  return [
    {
      name: 'elements seen late',
      value: waits.filter(ms => ms > 0).length,
      unit: `of ${waits.length}`,
      isCount: true,
    },
    ...points.map(([name, share]) => ({
      name: `until all have it, ${name}`,
      value: quantile(waits, share),
      unit: 'ms',
    })),
    ...(repeated === 0 ? [] : [{ name: 'reads with repetitions', value: repeated, unit: '' }]),
  ];
}
