/**
 * Reads what the adapter's service reports from inside a node: applied entries, snapshots, persisted bytes and deadlocks.
 *
 * @module
 */
import { noteBug } from '../../../src/base/text/bug-log.ts';
import {
  type Erasure,
  erasureText,
  type Stall,
  type StuckLock,
  stuckLocksOf,
  warningOf,
} from '../course/observations.ts';
import { ownPlaceIn } from '../program/go-trace.ts';
import type { Program } from '../program/program.ts';
import type { RuleId } from '../scenes/diagnosis/rules.ts';
import type { Evidence } from '../scenes/node-host.ts';

/** The calls of `reportService` in `course/go/0node`. */
type ServiceReport =
  | Stall
  | Erasure
  | { readonly kind: 'applied'; readonly index: number; readonly command: string; readonly term: number }
  /** `Start` has accepted the command. */
  | { readonly kind: 'started'; readonly index: number; readonly command: string }
  | { readonly kind: 'start-term'; readonly returned: number; readonly term: number }
  | { readonly kind: 'again'; readonly index: number; readonly applied: number }
  | { readonly kind: 'unexported'; readonly owner: string; readonly field: string }
  | { readonly kind: 'installed'; readonly index: number }
  /** `isFirst`: it is the first entry after a restart. */
  | { readonly kind: 'gap'; readonly index: number; readonly applied: number; readonly isFirst: boolean }
  /** `isOwn`: no peer has sent this node a snapshot. */
  | {
      readonly kind: 'old-snapshot';
      readonly index: number;
      readonly applied: number;
      readonly isOwn: boolean;
    }
  /** `content`: the index at which the service took these bytes, or 0. */
  | { readonly kind: 'wrong-snapshot'; readonly index: number; readonly content: number }
  | { readonly kind: 'damaged-snapshot' }
  /** The node has confirmed an entry that is not in its persisted bytes. */
  | { readonly kind: 'unpersisted'; readonly command: string }
  | { readonly kind: 'persisted' }
  /** `campaignTerm`: the last term in which the leader asked for votes. */
  | { readonly kind: 'unelected'; readonly term: number; readonly campaignTerm: number }
  /** For each goroutine: what it waits for, then its places, innermost first. */
  | {
      readonly kind: 'deadlock';
      readonly call: string;
      readonly stacks: readonly (readonly string[])[];
      /** The locks for which goroutines wait. They are known only in virtual time. */
      readonly locks?: readonly StuckLock[];
    };

const PREFIX = 'raft-service ';
const SHOWN_PLACES = 3;
const MAX_OPEN_COMMANDS = 2_000;

interface ReportOptions {
  /** Collects sentences about mistakes that are no failure by themselves, such as a busy loop. */
  readonly warnings?: Set<string> | undefined;
  /** Whether no two commands share a number, as in a scene. */
  readonly isNumbered?: boolean;
}

export class ServiceReports {
  readonly #options: ReportOptions;
  /** The index that `Start` returned for each command, and the index at which a node applied it. Either can be known first. */
  readonly #indexes = new Map<string, { started?: number; applied?: number }>();
  readonly #program: Program;
  readonly #unpersisted = new Map<string, string>();
  /** Names the first `Save` of any node that erased a stored snapshot. A leader passes that loss on to its followers. */
  #erasure: string | null = null;

  constructor(program: Program, options: ReportOptions = {}) {
    this.#options = options;
    this.#program = program;
  }

  /** @returns null if the line is no report */
  read(node: string, line: string): readonly Evidence[] | null {
    // In real time, a line of the student that lacks its newline can stand before the report.
    const at = line.indexOf(`${PREFIX}{"`);
    if (at === -1) return null;
    try {
      return this.#evidenceOf(node, JSON.parse(line.slice(at + PREFIX.length)) as ServiceReport) ?? null;
    } catch (error) {
      noteBug(error);
      return null;
    }
  }

  /** An entry that is persisted late does no harm unless the node is killed before that. */
  killed(node: string): readonly Evidence[] {
    const command = this.#unpersisted.get(node);
    if (command === undefined) return [];
    this.#unpersisted.delete(node);
    const text = `${node} replied Success to the AppendEntries with ${this.#commandText(command)}, but that entry was not in its persisted bytes when it was killed`;
    return [{ kind: 'broken', node, rule: 'store-log', text }];
  }

  #evidenceOf(node: string, report: ServiceReport): readonly Evidence[] {
    const broken = (rule: RuleId, text: string): readonly Evidence[] => [
      { kind: 'broken', node, rule, text: `${node} ${text}` },
    ];
    const lacksSnapshot = (rule: RuleId, text: string): readonly Evidence[] =>
      this.#erasure === null
        ? broken(rule, text)
        : broken('keep-snapshot', `${text}. Before that, ${this.#erasure}`);
    switch (report.kind) {
      case 'erased-snapshot':
        this.#erasure ??= erasureText(report, this.#program);
        return [];
      case 'applied':
        return report.command === ''
          ? [{ kind: 'applied', node, index: report.index, command: 'no-op' }]
          : [
              {
                kind: 'applied',
                node,
                index: report.index,
                command: `${this.#commandText(report.command)}, started in term ${report.term}`,
              },
              ...this.#compareIndexes(node, report),
            ];
      case 'started':
        return this.#compareIndexes(node, report);
      case 'start-term':
        return broken(
          'start-result',
          `returned term ${report.returned} from Start(), but GetState() says term ${report.term}`,
        );
      case 'again':
        return broken(
          'apply-in-order',
          `sent index ${report.index} on applyCh again, after index ${report.applied}`,
        );
      case 'unexported':
        this.#options.warnings?.add(
          `The field ${report.owner}.${report.field} begins with a lower-case letter, so labgob never sends or persists it.`,
        );
        return [];
      case 'busy-loop':
      case 'short-sleep':
      case 'sleep-under-lock':
      case 'call-under-lock': {
        const warning = warningOf(report, this.#program);
        if (warning !== null) this.#options.warnings?.add(warning);
        return [];
      }
      case 'installed':
        return [{ ...report, node }];
      case 'gap': {
        const { index, applied, isFirst } = report;
        if (!isFirst)
          return lacksSnapshot('apply-in-order', `sent index ${index} on applyCh after index ${applied}`);
        const stored = applied === 0 ? 'no snapshot' : `a snapshot only up to index ${applied}`;
        return lacksSnapshot(
          'restore-state',
          `began with index ${index} after its restart, but had persisted ${stored}: the service lacks the entries before that index`,
        );
      }
      case 'old-snapshot':
        return broken(
          report.isOwn ? 'apply-in-order' : 'late-snapshot',
          `sent ${report.isOwn ? 'its own' : 'a'} snapshot of index ${report.index} on applyCh, after it had applied index ${report.applied}`,
        );
      case 'wrong-snapshot': {
        const content =
          report.content === 0 ? 'no snapshot of the service' : `the snapshot of index ${report.content}`;
        return (report.content === 0 ? lacksSnapshot : broken)(
          'install-snapshot',
          `sent SnapshotIndex ${report.index} on applyCh, but the bytes are ${content}`,
        );
      }
      case 'damaged-snapshot':
        return broken('restore-state', 'has persisted other bytes as its snapshot than those of the service');
      case 'unpersisted':
        this.#unpersisted.set(node, report.command);
        return [];
      case 'persisted':
        this.#unpersisted.delete(node);
        return [];
      case 'unelected':
        return broken(
          'step-down',
          `leads in term ${report.term} according to GetState(), but last asked for votes in term ${report.campaignTerm}`,
        );
      case 'deadlock': {
        const holders = stuckLocksOf(report.locks ?? [], this.#program);
        const cause = holders === null ? this.#waitsOf(report.stacks) : `, because ${holders.text}`;
        return broken('no-deadlock', `is deadlocked: ${report.call}() does not return${cause}`);
      }
    }
  }

  /** @param id the node, the number of its start and the number of the command, as in `#n4.1.3` */
  #commandText(id: string): string {
    const [node, starts, number] = id.slice(1).split('.');
    if (this.#options.isNumbered) return `command ${number}`;
    return `command ${number} of ${node}${starts === '1' ? '' : ` after restart ${Number(starts) - 1}`}`;
  }

  #compareIndexes(
    node: string,
    { kind, index, command }: Extract<ServiceReport, { kind: 'started' | 'applied' }>,
  ): readonly Evidence[] {
    const known = { ...this.#indexes.get(command), [kind]: index };
    const { started, applied } = known;
    if (started === undefined || applied === undefined) {
      this.#indexes.set(command, known);
      // A cluster that people watch runs without end.
      if (this.#indexes.size > MAX_OPEN_COMMANDS)
        this.#indexes.delete(this.#indexes.keys().next().value ?? '');
      return [];
    }
    this.#indexes.delete(command);
    const text = `Start() returned index ${started} for ${this.#commandText(command)}, but applyCh delivered that command at index ${applied}`;
    return started === applied ? [] : [{ kind: 'broken', node, rule: 'start-result', text }];
  }

  /** The goroutine that holds the lock mostly waits on a channel, or for the same lock deeper in its stack. */
  #waitsOf(stacks: readonly (readonly string[])[]): string {
    const waits = stacks.flatMap(([state = '', ...places]) => {
      const isSend = state.startsWith('chan send');
      const place = ownPlaceIn(places, this.#program);
      if (place === null || !(isSend || /Mutex|semacquire|WaitGroup/.test(state))) return [];
      const depth = places.filter(one => ownPlaceIn([one], this.#program) !== null).length;
      const isOfService = places.some(one => one.includes('/service.go:'));
      const rank = 100 * Number(isSend) + 2 * depth + Number(isOfService);
      return [{ rank, text: `${isSend ? 'to send' : 'for a lock'} at ${place}` }];
    });
    const texts = new Set(
      waits.sort((a, b) => b.rank - a.rank || (a.text < b.text ? -1 : 1)).map(({ text }) => text),
    );
    return texts.size === 0 ? '' : `. Goroutines wait ${[...texts].slice(0, SHOWN_PLACES).join(', ')}`;
  }
}
