/**
 * Lists the keys of the store, and compares their values on all replicas.
 *
 * @module
 */
import { isDeepStrictEqual } from 'node:util';
import { nodeNames } from '../../src/base/display/format.ts';
import { messageOf } from '../../src/base/text/errors.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import type { StoreView } from '../../src/explain/view/activity-views.ts';
import { isForeign } from '../../src/explain/view/status-facts.ts';
import type { KeyFilter } from '../../src/store/node/status/key-sample.ts';
import {
  type Replicas,
  type ReplicatedKey,
  type Standing,
  standingOf,
  storedKeyOf,
} from '../state/replicas.ts';
import { keyReport } from './key-report.ts';
import { KeySearch, type SearchResult } from './key-search.ts';
import type { KeySources, ReadValues, Replica } from './key-sources.ts';

/** Maximum number of keys that stay listed because only some replicas have them. */
const MAX_LAGGING_KEYS = 50;

export interface KeyInterest {
  readonly status: ClusterStatus;
  /** The key of database 0 that the ring shows. It is read even if the filter does not list it. */
  readonly followed: string | null;
  /** The selected key stays listed while it exists, even if there are too many keys. */
  readonly selected: string | null;
  readonly before: Replicas | null;
  /** Whether the screen shows the values of all nodes. Otherwise the values of one node are enough. */
  readonly isCompared: boolean;
  /** Whether the user steps through time. A value then waits for the status that has its entry, because the screen shows both. */
  readonly isStepped?: boolean;
}

export interface KeysView {
  readonly store: StoreView;
  readonly replicas: Replicas;
}

const runningNodes = ({ nodes }: ClusterStatus): readonly number[] =>
  nodes.filter(({ state }) => state === 'up').map(({ node }) => node);

/** Returns the node that has applied the most. The leader is preferred to its equals. */
function newestOf(
  status: ClusterStatus,
  nodes: readonly number[],
  applied: (node: number) => number,
): number | null {
  const rank = (node: number): number => 2 * applied(node) + Number(node === status.leader);
  return nodes.toSorted((one, other) => rank(other) - rank(one))[0] ?? null;
}

/** Returns the node whose keys are listed. */
const listedNode = (status: ClusterStatus): number | null =>
  status.leader ?? newestOf(status, runningNodes(status), node => status.nodes[node]?.raft?.applied ?? 0);

const present = (...keys: readonly (string | null)[]): readonly string[] => keys.filter(key => key !== null);

/** Says how the replicas of one key compare. */
function comparisonText(status: ClusterStatus, replicas: Replicas, key: ReplicatedKey): string {
  const members = status.nodes.filter(({ state }) => state !== 'removed').map(({ node }) => node);
  const nodesThat = (standing: Standing): readonly number[] =>
    members.filter(node => standingOf(replicas, key, node) === standing);
  const different = nodesThat('differs');
  const unknown = nodesThat('unknown');
  if (different.length === 0 && unknown.length === 0) return 'All replicas have the same value.';
  const verb = different.length === 1 ? 'has' : 'have';
  return [
    different.length === 0
      ? ''
      : `${nodeNames(different)} ${verb} another value or expiry time: press w to compare.`,
    unknown.length === 0 ? '' : `${nodeNames(unknown)} could not be compared.`,
  ]
    .join(' ')
    .trim();
}

export class StoreBrowser {
  /** The key that is shown on all replicas, one below the other. */
  watched: string | null = null;
  readonly #sources: KeySources;
  /** A report can be large, so an open window reads it again only if it has changed. */
  #lastReport: {
    readonly digest: string;
    readonly lines: readonly string[];
    readonly isConfirmed: boolean;
  } | null = null;
  #database = 0;
  #search = new KeySearch({ prefix: '', contained: '' });

  constructor(sources: KeySources) {
    this.#sources = sources;
  }

  /** Whether `look` has to be called again to finish a search. */
  get isSearching(): boolean {
    return this.#search.isSearching;
  }

  /** Cancels the search, and begins a new one with this change of the filter. */
  filter(changed: Partial<KeyFilter>): void {
    this.#search = new KeySearch({ ...this.#search.filter, ...changed });
  }

  /** Selects the database. */
  choose(database: number): void {
    this.#database = database;
    this.filter({});
  }

  async look(interest: KeyInterest): Promise<KeysView> {
    const { status, before, isCompared } = interest;
    const { watched } = this;
    const search = this.#search;
    const database = this.#database;
    const { prefix, contained } = search.filter;
    const { node, found } = await this.#find(search, status, database);
    const names = typeof found === 'string' ? [] : found.names;
    const followed = database === 0 ? interest.followed : null;
    const pinned = present(followed, interest.selected);
    const earlier = (before?.keys ?? []).map(({ key }) => key).filter(key => !names.includes(key));
    const wanted = [
      ...new Set([...present(watched), ...pinned, ...names, ...earlier.slice(0, MAX_LAGGING_KEYS)]),
    ];
    const keysOf = (asked: number): readonly string[] =>
      isCompared || asked === node ? wanted : present(watched);
    const read = await this.#compare(interest, database, wanted.sort(), keysOf);
    const source = (isCompared ? read.reference : node) ?? 0;
    const isListed = ({ key, values }: ReplicatedKey): boolean => {
      const matches = key.startsWith(prefix) && key.includes(contained, prefix.length);
      const exists = values.some((value, at) => value != null && read.isRead[at] === true);
      const lags = values[source] === null;
      return matches && exists && (lags || names.includes(key) || pinned.includes(key));
    };
    const listed = read.keys.filter(isListed);
    const isKept = (one: ReplicatedKey): boolean =>
      listed.includes(one) || one.key === followed || read.reference === null;
    const progress =
      typeof found === 'string'
        ? {}
        : { search: { searched: found.searched, matches: found.matches, isDone: found.isDone } };
    const total = read.reference === null && typeof found !== 'string' ? found.total : read.total;
    const store: StoreView = {
      prefix,
      ...(contained === '' ? {} : { contained }),
      database,
      keys: listed.map(one => storedKeyOf(one, source)),
      total,
      node: isCompared ? (read.reference ?? node) : node,
      problem: typeof found === 'string' ? found : '',
      ...progress,
      watch: this.#watchOf(status, read, watched),
    };
    return { store, replicas: { ...read, keys: read.keys.filter(isKept) } };
  }

  /** Describes a key as the newest replica has it, and says how the other replicas compare. Each line is a paragraph. */
  async read(status: ClusterStatus, key: string): Promise<readonly string[]> {
    const database = this.#database;
    const replicas = await this.#compare({ status, before: null }, database, [key], () => [key]);
    const node = replicas.reference ?? listedNode(status);
    const [compared] = replicas.keys;
    if (node === null || compared === undefined) return ['No node is up.'];
    const value = compared.values[node];
    const digest = value === null ? 'no such key' : value?.digest;
    const report = await this.#report(
      { status, node, database },
      key,
      digest == null ? null : `${digest} ${key}`,
    ).catch(error => [messageOf(error)]);
    return [...report, '', `Read from n${node}. ${comparisonText(status, replicas, compared)}`];
  }

  /** The status may not know yet that the listed node has died, so a second node gets the question too. */
  async #find(
    search: KeySearch,
    status: ClusterStatus,
    database: number,
  ): Promise<{ readonly node: number | null; readonly found: SearchResult | string }> {
    const first = listedNode(status);
    if (first === null) return { node: null, found: 'no node is up' };
    let problem = `n${first} does not reply`;
    for (const node of [first, ...runningNodes(status).filter(other => other !== first)].slice(0, 2)) {
      try {
        return { node, found: await search.advance(this.#sources, { status, node, database }) };
      } catch (error) {
        // Another program may lack a command or a port, and only its error says so.
        if (isForeign(status)) problem = messageOf(error);
      }
    }
    return { node: first, found: problem };
  }

  async #report(replica: Replica, key: string, digest: string | null): Promise<readonly string[]> {
    const last = this.#lastReport?.digest === digest ? this.#lastReport : null;
    if (last?.isConfirmed) return last.lines;
    const content = await this.#sources.content(replica, key);
    const lines = keyReport(content);
    // The key may have changed between its digest and its report.
    const isConfirmed = isDeepStrictEqual(lines, last?.lines);
    this.#lastReport = digest === null || content.leftMs >= 0 ? null : { digest, lines, isConfirmed };
    return lines;
  }

  /** Reads the values on all running nodes. A node that does not reply keeps its last values. */
  async #compare(
    { status, before, isStepped }: Pick<KeyInterest, 'status' | 'before' | 'isStepped'>,
    database: number,
    names: readonly string[],
    keysOf: (node: number) => readonly string[],
  ): Promise<Replicas> {
    const running = runningNodes(status);
    const readNode = async (node: number): Promise<ReadValues | null> => {
      const keys = keysOf(node);
      if (!running.includes(node) || keys.length === 0) return null;
      return this.#sources.values({ status, node, database }, keys).catch(() => null);
    };
    const replies = await Promise.all(status.nodes.map(({ node }) => readNode(node)));
    const answering = running.filter(node => replies[node] != null);
    const reference = newestOf(status, answering, node => replies[node]?.applied ?? 0);
    const lastValues = new Map(before?.keys.map(({ key, values }) => [key, values]));
    const isAhead = ({ applied }: ReadValues, node: number): boolean =>
      isStepped === true && applied > (status.nodes[node]?.raft?.applied ?? applied);
    const valuesOf = (key: string): ReplicatedKey['values'] =>
      replies.map((reply, node) =>
        reply === null || isAhead(reply, node)
          ? lastValues.get(key)?.[node]
          : reply.values[keysOf(node).indexOf(key)],
      );
    return {
      keys: names.map(key => ({ key, values: valuesOf(key) })),
      total: replies[reference ?? -1]?.total ?? before?.total ?? 0,
      isRead: replies.map(reply => reply !== null),
      reference,
    };
  }

  #watchOf({ nodes }: ClusterStatus, replicas: Replicas, watched: string | null): StoreView['watch'] {
    const compared = replicas.keys.find(({ key }) => key === watched);
    if (compared === undefined) return null;
    const members = nodes.filter(({ state }) => state !== 'removed');
    return {
      key: compared.key,
      replicas: members.map(({ node, state }) => {
        if (replicas.isRead[node] !== true)
          return { node, value: null, problem: state === 'up' ? 'no reply' : state };
        const isDifferent = standingOf(replicas, compared, node) === 'differs';
        return { node, value: compared.values[node]?.preview ?? null, problem: '', isDifferent };
      }),
    };
  }
}
