/**
 * The steps of which scenes consist: partitions, calls of clients, and elections with a chosen winner.
 *
 * @module
 */
import { Random } from '../../../src/base/random.ts';
import { isOk } from '../checkers/call.ts';
import { isAnswered } from '../checkers/check-result.ts';
import { replicatorOf } from '../traffic/leader-reader.ts';
import { guessProtocol, type ProtocolGuess } from '../traffic/protocol-guess.ts';
import { arePrompt, carries, isDelivered, type PeerMessage, valuesOf } from '../traffic/traffic.ts';
import { FIRST_SMALL_VALUE, FIRST_VALUE } from '../traffic/values.ts';
import { BUSY_SHARE } from './node-host.ts';
import { listed, without } from './node-names.ts';
import { hasReply, type SceneCall } from './scene-clients.ts';
import type { SceneCluster } from './scene-cluster.ts';
import { SceneEnd, Stalled } from './scene-end.ts';
import { writeName } from './wording.ts';

export interface Write {
  readonly key: number;
  readonly value: number;
  readonly call: SceneCall;
}

/** What earlier scenes have found out about the program. */
export interface Knowledge {
  /** Number of writes after which a leader sends a snapshot to a follower that missed them, or null. */
  writesForSnapshot: number | null;
}

/** The interval between probes grows with the time waited. A steady stream of writes keeps some leaders from finding the end of a conflict. */
const PROBE_INTERVAL = { minMs: 100, maxMs: 1_000, shareOfWait: 0.125 } as const;
/** Limits of the time in which a connected majority must acknowledge a write. The longest one applies. */
const PROGRESS = { minMs: 15_000, heartbeats: 150, firstElections: 8 } as const;
/** Nodes that have sent each other nothing for this long after their start are not merely slow. */
const SILENT_START_MS = 120_000;
/** Number of messages that show that the nodes ran, and had many chances to elect a leader. */
const MANY_MESSAGES = 100;
/** Number of messages that show that the leader and its followers ran while a request waited. */
const FLOWING_MESSAGES = 20;
const OBSERVED_HEARTBEATS = 4;
const READ_ATTEMPTS = 5;
/** More entries than most programs put into one message. A leader that sends all of them again and again reaches `bytes` first. */
const BACKLOG = { writes: 1_100, atOnce: 50, bytes: 8 * 1024 * 1024 } as const;

/** Writes that a leader gets at the same time. */
const BATCH = 30;

const NO_GUESS: ProtocolGuess = {
  leader: '',
  leaderKinds: [],
  snapshotKinds: [],
  campaignKinds: [],
  showsValues: false,
  heartbeatMs: 100,
};

export class Director {
  readonly cluster: SceneCluster;
  readonly knowledge: Knowledge;
  /** Lets a scene vary its terms, counts and order with the seed. */
  readonly random: Random;
  protocol = NO_GUESS;
  /** Order at which the scene began, after the first election and some heartbeats. */
  faultsFrom: number | null = null;
  /** The leader at the beginning of the scene, then its followers. */
  cast: readonly [leader: string, a: string, b: string, c: string, d: string] = ['', '', '', '', ''];
  /** Duration of the first election. */
  electionMs = 0;
  /** Whether the scene injects no fault, so that a working program replies to every request at its leader. */
  readonly #isFaultless: boolean;
  /** A key that was written before the faults. */
  firstKey = 0;
  /** Keys that `readAll` reads. */
  readonly #keys = new Set<number>();
  readonly #writes: Write[] = [];
  readonly #reads: SceneCall[] = [];
  #lastKey = 0;
  #lastValue: number;

  constructor(cluster: SceneCluster, knowledge: Knowledge, seed: number, isFaultless = false) {
    // The course's own tests judge the progress of a lab.
    this.#isFaultless = isFaultless && !cluster.host.isLab;
    this.random = new Random(seed);
    this.knowledge = knowledge;
    this.cluster = cluster;
    this.#lastValue = cluster.hasSmallValues ? FIRST_SMALL_VALUE : FIRST_VALUE;
  }

  /** Time limit for a step that a working program does at once, or after one election timeout. */
  get stepMs(): number {
    return Math.max(10_000, 40 * this.protocol.heartbeatMs, 3 * this.electionMs);
  }

  /** Waits for the first leader and observes its messages. */
  async begin(): Promise<void> {
    const { cluster } = this;
    const startedAt = cluster.host.nowMs();
    const leader = await this.leaderAmong(cluster.nodes);
    this.electionMs = cluster.host.nowMs() - startedAt;
    const followers = without(cluster.nodes, leader);
    const mark = cluster.traffic.length;
    const { key, value } = await this.commit(leader);
    this.firstKey = key;
    const committedAt = cluster.traffic.length;
    const isIdle = (follower: string): boolean =>
      this.sentSince(committedAt, leader).filter(({ to }) => to === follower).length >= OBSERVED_HEARTBEATS;
    if (!(await cluster.until(() => followers.every(isIdle), this.stepMs))) {
      const { length } = cluster.traffic;
      const { order, atMs } = cluster.traffic.at(-1) ?? cluster.now();
      const leftMs = atMs + PROGRESS.minMs - cluster.host.nowMs();
      if (!(await cluster.until(() => cluster.traffic.length > length, leftMs)))
        this.#blameSilence(followers, order, PROGRESS.minMs);
      throw new SceneEnd('not-reached', `${leader} sent no heartbeats`);
    }
    const [election, steady] = [cluster.traffic.slice(0, mark), cluster.traffic.slice(mark)];
    // The guess would take an election for the way in which this program always talks.
    const ownKinds = new Set(this.sentSince(mark, leader).map(({ kind }) => kind));
    if (steady.some(({ from, to, kind }) => from !== leader && to !== leader && ownKinds.has(kind)))
      throw new SceneEnd('not-reached', `${leader} was replaced as the leader before the scene began`);
    this.protocol = guessProtocol({ leader, followers: followers.length, election, steady, value });
    this.recast(leader);
    this.faultsFrom = cluster.now().order;
  }

  /** @throws Stalled, unless the nodes are a lab, whose elections have a test of their own */
  #blameSilence(nodes: readonly string[], since: number, silentMs: number): void {
    if (this.cluster.host.isLab) return;
    const text = `${listed(nodes)} heard no leader for ${Math.round(silentMs / 1_000)} s, but none of them asked for votes`;
    throw new Stalled(text, { nodes, since, outlastsLoad: true, rule: 'start-election' });
  }

  /** @throws SceneEnd `harmed` if the nodes serve clients without any message to each other, or never begin to send one */
  async #needTraffic(isServing: boolean, waitedMs: number): Promise<void> {
    const { cluster } = this;
    const mayTalk = (): boolean => cluster.traffic.length > 0 || cluster.firstProtocolError !== null;
    if (cluster.host.isLab || (await cluster.until(mayTalk, isServing ? 0 : SILENT_START_MS - waitedMs)))
      return;
    if (!isServing && cluster.host.load().stalledShare >= BUSY_SHARE) return;
    const when = isServing ? 'although they acknowledged a write' : `in ${SILENT_START_MS / 1_000} s`;
    const text = `the nodes sent each other no message ${when}`;
    throw cluster.fail({ ...cluster.now(), kind: 'state', node: 'n0', rule: 'start-election', text });
  }

  recast(leader: string): void {
    const [a = '', b = '', c = '', d = ''] = without(this.cluster.nodes, leader);
    this.cast = [leader, a, b, c, d];
  }

  /** Gives the followers other roles, as the seed decides. Some mistakes show only for certain node numbers. */
  shuffleCast(): void {
    const [leader, ...followers] = this.cast;
    const draw = (): string => followers.splice(this.random.below(followers.length), 1)[0] ?? '';
    this.cast = [leader, draw(), draw(), draw(), draw()];
  }

  /** Lets up to two elections pass, as the seed decides, so that the scene begins in another term. */
  async varyTerm(): Promise<void> {
    const { nodes } = this.cluster;
    for (let left = this.random.below(3); left > 0; left--) {
      await this.replaceLeader(nodes, this.cast[0]);
      this.connect(nodes);
      // The old leader catches up, and may cause one more election.
      await this.allow(3);
      this.recast(await this.leaderAmong(nodes));
      await this.allow(2);
    }
  }

  /** @throws SceneEnd `not-visible` if the scene could not tell which message contains a write */
  needValues(): void {
    if (!this.protocol.showsValues)
      throw new SceneEnd(
        'not-visible',
        'the messages do not show the written values, as digits or as binary numbers',
      );
  }

  /** Removes all faults, and reads every key again. */
  async finish(): Promise<void> {
    const { nodes } = this.cluster;
    this.connect(nodes);
    const leader = await this.leaderAmong(nodes);
    await this.readAll(leader);
    // A write without an acknowledgement may take effect at any time. It proves damage only if it disappears again.
    const isRead = ({ value }: Write): boolean => this.#reads.some(({ record }) => record.output === value);
    if (this.#writes.some(write => !isOk(write.call.record) && isRead(write)))
      await this.readAll(await this.replaceLeader(nodes, leader));
  }

  /** Isolates the leader, and returns its successor among the nodes. The new one knows nothing about the logs of its followers. */
  replaceLeader(nodes: readonly string[], leader: string): Promise<string> {
    const others = without(nodes, leader);
    this.connect(others);
    return this.leaderAmong(others);
  }

  /** @throws SceneEnd `not-reached` if the condition does not come true */
  async expect(condition: () => boolean, otherwise: string): Promise<void> {
    if (!(await this.cluster.until(condition, this.stepMs))) throw new SceneEnd('not-reached', otherwise);
  }

  /** Waits for the replies of a leader. @throws Stalled, or SceneEnd `not-reached` */
  async replied(calls: readonly SceneCall[]): Promise<void> {
    await this.cluster.until(() => calls.every(hasReply), this.stepMs);
    const open = calls.find(call => !hasReply(call));
    if (open !== undefined)
      throw this.#endOf(calls, `${open.record.node} did not answer a ${open.request.type}`);
  }

  /** Returns a stall if a call has no reply on a network without faults, although the messages of the nodes flow. */
  #endOf(calls: readonly SceneCall[], text: string): SceneEnd {
    const { cluster } = this;
    const call = calls.find(one => !hasReply(one));
    const since = call?.called.order ?? Infinity;
    const meanwhile = cluster.traffic.filter(({ order }) => order > since);
    if (!this.#isFaultless || call === undefined || meanwhile.length < FLOWING_MESSAGES)
      return new SceneEnd('not-reached', text);
    const { node, client } = call.record;
    const seconds = Math.round((cluster.host.nowMs() - call.called.atMs) / 1_000);
    // Followers talk to each other only in an election, which a busy machine can cause.
    const isUnchallenged = meanwhile.every(({ from, to }) => from === node || to === node);
    return new Stalled(
      `${node} did not answer a ${call.request.type} in ${seconds} s on a network without faults, while the nodes exchanged ${meanwhile.length} messages`,
      {
        nodes: cluster.nodes,
        since,
        client,
        isOfOneRequest: true,
        outlastsLoad: isUnchallenged && arePrompt(meanwhile),
      },
    );
  }

  /** Gives the nodes the time of some heartbeats for something that a correct program never does. */
  async allow(heartbeats: number, condition: () => boolean = () => false): Promise<void> {
    await this.cluster.until(condition, 100 + heartbeats * this.protocol.heartbeatMs);
  }

  /** @param mark length of the traffic at an earlier time */
  sentSince(mark: number, node: string): readonly PeerMessage[] {
    return this.cluster.traffic.slice(mark).filter(({ from }) => from === node);
  }

  isOfLeader = ({ kind }: PeerMessage): boolean => this.protocol.leaderKinds.includes(kind);

  /** @throws SceneEnd `not-reached` if a vote request has reached the leader since the mark, as happens after a stall of the machine */
  needUnchallenged(leader: string, mark: number): void {
    const request = this.protocol.campaignKinds.at(-1);
    const isChallenge = (message: PeerMessage): boolean =>
      message.to === leader && isDelivered(message) && message.kind === request;
    if (this.cluster.traffic.slice(mark).some(isChallenge))
      throw new SceneEnd('not-reached', `an election began while ${leader} was the leader`);
  }

  /** Delivers messages only within each group. A node in no group is isolated. */
  connect(...groups: readonly (readonly string[])[]): void {
    const { cluster } = this;
    cluster.admits = ({ from, to }) => groups.some(group => group.includes(from) && group.includes(to));
    const parts = [...groups.map(listed), ...without(cluster.nodes, ...groups.flat())];
    cluster.note(parts.length === 1 ? 'all nodes are connected' : `partition: ${parts.join(' | ')}`, groups);
  }

  /** Kills the nodes, and starts them again with their files. */
  async restart(nodes: readonly string[]): Promise<void> {
    await this.cluster.kill(nodes);
    this.cluster.note(`${listed(nodes)}: killed and started again`);
    await this.cluster.start(nodes);
  }

  newValue(): number {
    return ++this.#lastValue;
  }

  /** Sends a write without waiting for its reply. Default: to a new key. */
  write(node: string, key = ++this.#lastKey): Write {
    const value = this.newValue();
    this.#keys.add(key);
    const write = { key, value, call: this.cluster.call(node, { type: 'write', key, value }) };
    this.#writes.push(write);
    return write;
  }

  /** Writes at the leader, and waits for the acknowledgement. */
  async commit(node: string, key?: number): Promise<Write> {
    const mark = this.cluster.traffic.length;
    const write = this.write(node, key);
    await this.acknowledged([write]);
    // A deposed leader may have forwarded the write. The scene would then go on with the wrong roles, and test nothing.
    const leader = this.protocol.showsValues
      ? replicatorOf(this.cluster.traffic.slice(mark), write.value)
      : null;
    if (leader !== null && leader !== node)
      throw new SceneEnd('not-reached', `${leader} has replaced ${node} as the leader`);
    this.noteAcknowledged(write);
    return write;
  }

  noteAcknowledged({ call }: Write): void {
    const { cluster } = this;
    if (isOk(call.record))
      cluster.note(`${call.record.node} ${cluster.words.acknowledges} ${writeName(call)}`);
  }

  /** Commits many writes. `readAll` reads only the first and the last key of each batch. */
  async commitMany(leader: string, count: number): Promise<void> {
    for (let left = count; left > 0; left -= BATCH) {
      const writes = Array.from({ length: Math.min(BATCH, left) }, () => this.write(leader));
      for (const { key } of writes.slice(1, -1)) this.#keys.delete(key);
      await this.acknowledged(writes);
    }
    const { acknowledges, write } = this.cluster.words;
    this.cluster.note(`${leader} ${acknowledges} ${count} ${write}s`);
  }

  async acknowledged(writes: readonly Write[]): Promise<void> {
    await this.cluster.until(() => writes.every(({ call }) => hasReply(call)), this.stepMs);
    const { record } = writes.find(({ call }) => !isOk(call.record))?.call ?? {};
    if (record === undefined) return;
    const { acknowledge, write } = this.cluster.words;
    const text = `${record.node} did not ${acknowledge} a ${write}: ${record.problem ?? 'no reply'}`;
    throw this.#endOf(
      writes.map(({ call }) => call),
      text,
    );
  }

  /** Sends writes to a leader that has no majority, and waits until it tries to replicate them. */
  async propose(leader: string, count = 1): Promise<Write> {
    const mark = this.cluster.traffic.length;
    const first = this.write(leader);
    for (let more = 1; more < count; more++) this.write(leader);
    const isSent = (): boolean => this.sentSince(mark, leader).some(message => carries(message, first.value));
    // Some leaders send no new entries until the previous message has a reply.
    await this.allow(3, () => isSent() || hasReply(first.call));
    const { write } = this.cluster.words;
    if (first.call.record.outcome === 'failed')
      throw new SceneEnd('not-reached', `${leader} refused a ${write}: ${first.call.record.problem}`);
    const what = count === 1 ? writeName(first.call) : `${count} ${write}s`;
    this.cluster.note(`${leader} receives ${what}, but reaches no majority`);
    return first;
  }

  /** Makes the log of a leader without a majority too long for one message. Nobody reads these keys. */
  async fillLog(leader: string): Promise<void> {
    const { cluster } = this;
    let [count, sendsAll] = [0, true];
    while (count < BACKLOG.writes && cluster.trafficBytes < BACKLOG.bytes) {
      const value = this.newValue();
      cluster.call(leader, { type: 'write', key: ++this.#lastKey, value });
      if (++count % BACKLOG.atOnce !== 0) continue;
      // A leader that sends its whole log after each write would otherwise fall behind by minutes.
      if (sendsAll) sendsAll = await this.#replicates(leader, value);
      else await cluster.until(() => false, 1);
    }
    cluster.note(`${leader} receives ${count} more ${cluster.words.write}s`);
  }

  /** Sends a read of every written key, without waiting for the replies. */
  sendReads(node: string, keys: Iterable<number> = this.#keys): readonly SceneCall[] {
    const reads = [...keys].map(key => this.cluster.call(node, { type: 'read', key }));
    this.#reads.push(...reads);
    return reads;
  }

  /** Reads every written key. The cluster checks each reply. */
  async readAll(node: string): Promise<void> {
    this.cluster.note(this.cluster.words.reads(node));
    let keys = [...this.#keys];
    const sent: SceneCall[] = [];
    for (let attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
      const calls = this.sendReads(node, keys);
      sent.push(...calls);
      await this.cluster.until(() => calls.every(hasReply), this.stepMs / READ_ATTEMPTS);
      keys = calls.filter(({ record }) => !isAnswered(record)).map(({ request }) => request.key);
      if (keys.length === 0) return;
      await this.allow(2);
    }
    throw this.#endOf(sent, `${node} did not complete the calls that check its state`);
  }

  /**
   * Sends writes to the nodes in turn until one is acknowledged, and returns the leader. The nodes must be a connected majority.
   *
   * @throws Stalled
   */
  async leaderAmong(nodes: readonly string[]): Promise<string> {
    const { cluster, protocol } = this;
    const mark = cluster.traffic.length;
    const since = cluster.now().order;
    const { acknowledged, write } = cluster.words;
    const minMs = Math.max(PROBE_INTERVAL.minMs, protocol.heartbeatMs / 2);
    const limitMs = Math.max(
      PROGRESS.minMs,
      PROGRESS.heartbeats * protocol.heartbeatMs,
      PROGRESS.firstElections * this.electionMs,
    );
    const probes: { readonly call: SceneCall; readonly value: number; readonly mark: number }[] = [];
    const lastAcknowledged = () => probes.findLast(({ call }) => isOk(call.record));
    const delivered = (): readonly PeerMessage[] =>
      cluster.traffic.slice(mark).filter(message => isDelivered(message) && nodes.includes(message.to));
    for (let waitedMs = 0, intervalMs = 0; waitedMs < 2 * limitMs; waitedMs += intervalMs) {
      intervalMs = Math.max(minMs, Math.min(PROBE_INTERVAL.maxMs, PROBE_INTERVAL.shareOfWait * waitedMs));
      const [node = '', value] = [nodes[probes.length % nodes.length], this.newValue()];
      const before = lastAcknowledged();
      const call = cluster.call(node, { type: 'write', key: ++this.#lastKey, value });
      probes.push({ call, value, mark: cluster.traffic.length });
      await cluster.until(() => before === undefined && lastAcknowledged() !== undefined, intervalMs);
      const probe = lastAcknowledged();
      if (probe !== undefined) {
        const sent = cluster.traffic.slice(probe.mark).filter(({ from }) => nodes.includes(from));
        const leader = cluster.leaders.leaderOfWrite(nodes, sent, probe.value) ?? this.#loggedLeader(nodes);
        if (leader !== null) {
          cluster.note(`${leader} leads`);
          return leader;
        }
        if (waitedMs >= limitMs / 2) break;
      } else if (waitedMs >= limitMs && delivered().length >= MANY_MESSAGES) {
        const text = `${listed(nodes)} are a connected majority and exchanged ${delivered().length} messages, but ${acknowledged} no ${write} in ${Math.round(waitedMs / 1_000)} s`;
        const outlastsLoad = !delivered().some(this.isOfLeader) && arePrompt(delivered());
        const leader = this.#isFaultless ? cluster.leaders.leaderAmong(nodes) : null;
        const stuck = probes.find(({ call }) => call.record.node === leader && !hasReply(call))?.call.record;
        throw new Stalled(text, { nodes, since, outlastsLoad, ...(stuck && { client: stuck.client }) });
      }
    }
    await this.#needTraffic(lastAcknowledged() !== undefined, 2 * limitMs);
    const isAmongNodes = ({ from, to }: PeerMessage): boolean => nodes.includes(from) && nodes.includes(to);
    if (lastAcknowledged() === undefined && mark > 0 && !cluster.traffic.slice(mark).some(isAmongNodes))
      this.#blameSilence(nodes, since, 2 * limitMs);
    if (lastAcknowledged() !== undefined)
      throw new SceneEnd(
        'not-reached',
        `${write}s are ${acknowledged}, but no node replicates them as a leader does`,
      );
    const reason =
      cluster.firstProtocolError ?? probes.findLast(({ call }) => hasReply(call))?.call.record.problem;
    throw new SceneEnd(
      'not-reached',
      `${listed(nodes)} ${acknowledged} no ${write}: ${reason ?? 'no reply'}`,
    );
  }

  /** Waits until the leader sends a value, as long as it keeps sending newer ones. @returns whether it has sent the value */
  async #replicates(leader: string, value: number): Promise<boolean> {
    const newest = (): number => {
      const last = this.cluster.traffic.findLast(one => one.from === leader && valuesOf(one).size > 0);
      return last === undefined ? 0 : Math.max(...valuesOf(last));
    };
    for (let before = newest(); before < value; before = newest()) {
      await this.allow(2, () => newest() > before);
      if (newest() <= before) return false;
    }
    return true;
  }

  #loggedLeader(nodes: readonly string[]): string | null {
    const [leader = null, other] = nodes.filter(node => this.cluster.stateOf(node)?.role === 'leader');
    return other === undefined ? leader : null;
  }
}
