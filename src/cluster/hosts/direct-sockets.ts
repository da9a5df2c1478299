/**
 * The direct links of one node: sockets in its own thread to the nodes of other hosts. They are only a shortcut. Each frame that they do not
 * take goes through the router and the link between the hosts.
 *
 * The node decides nothing. Its host names the runs that may connect, and the forwarding table decides about each frame in both directions.
 *
 * @module
 */
import type { Socket } from 'node:net';
import { listenHost } from '../../base/addresses/listen-addresses.ts';
import { bodyBytes, type Frame } from '../../store/node/wire/frame.ts';
import { ForwardingTable } from '../router/forwarding-table.ts';
import { messageCount } from '../router/frame-pack.ts';
import type {
  NodeSockets,
  RemoteRun,
  SocketParts,
  SocketSettings,
  SocketTls,
} from '../router/node-sockets.ts';
import { AddressBook } from './address-book.ts';
import { DEFAULT_LINK_TIMES, DEFAULT_QUEUED_BYTES, LinkConnection } from './link-connection.ts';
import { LinkError } from './link-error.ts';
import { certificateRefusal } from './link-security.ts';
import { connectLink, LinkListener, MAX_STRANGERS } from './link-sockets.ts';
import { decodeMessages, encodeMessagesHead, hasBulk, splitByLane } from './messages-codec.ts';
import { type FrameType, type Lane, objectIn } from './wire.ts';

/** Snapshots stay on the link between the hosts, which compresses them. */
const DIRECT_LANES: readonly Lane[] = ['urgent', 'log'];
/** The hosts have compared their format levels. */
const VERSIONS = { newest: 1, oldest: 1 };
const FIRST_RETRY_MS = 100;
const LONGEST_RETRY_MS = 30_000;
/** By then, the hosts would have noticed that the other node has ended. */
const REPORTED_ATTEMPT = 7;

interface NodeGreeting {
  readonly host: string;
  readonly node: number;
  readonly run: string;
  /** The run that the sender expects at the other end. */
  readonly peerRun: string;
}

/** @throws LinkError `garbage` */
function decodeGreeting(bytes: Buffer): NodeGreeting {
  const { host, node, run, peerRun } = objectIn(bytes);
  if (
    typeof host === 'string' &&
    typeof node === 'number' &&
    typeof run === 'string' &&
    typeof peerRun === 'string'
  )
    return { host, node, run, peerRun };
  throw new LinkError('garbage', 'its greeting is not that of a node');
}

type Connection = LinkConnection<NodeGreeting>;

interface Peer {
  readonly remote: RemoteRun;
  readonly lanes: Map<Lane, Connection>;
  /** The lanes whose connection this node is opening or has opened. */
  readonly dialled: Set<Lane>;
  /** Attempts since all lanes were last open. */
  attempts: number;
  retryAtMs: number;
}

const isLinked = ({ lanes }: Peer): boolean => lanes.size === DIRECT_LANES.length;

/** Each connection removes itself when it closes. */
function closeLanes({ lanes }: Peer): void {
  for (const connection of [...lanes.values()]) connection.close(null);
}

export class DirectSockets implements NodeSockets {
  readonly #parts: SocketParts;
  readonly #table: ForwardingTable;
  readonly #peers = new Map<number, Peer>();
  /** Connections before their greeting. */
  readonly #strangers = new Set<Connection>();
  readonly #book = new AddressBook();
  #settings: SocketSettings | null = null;
  #listener: LinkListener | null = null;
  #isClosed = false;

  constructor(parts: SocketParts) {
    this.#parts = parts;
    this.#table = new ForwardingTable(parts.forwarding);
  }

  get linked(): readonly number[] {
    return [...this.#peers.values()]
      .filter(isLinked)
      .map(({ remote }) => remote.node)
      .sort((a, b) => a - b);
  }

  async listen(settings: SocketSettings): Promise<number> {
    this.#settings = settings;
    const listener = new LinkListener({
      self: { host: listenHost(settings, settings.host), port: settings.port },
      tls: settings.tls,
      greetingMs: DEFAULT_LINK_TIMES.greetingMs,
      onSocket: socket => {
        if (this.#isClosed || this.#strangers.size >= MAX_STRANGERS) socket.destroy();
        else this.#greet(settings, socket, null);
      },
      // The link between the hosts has the same certificates, and reports their problems.
      onRefusal: () => {},
    });
    this.#listener = listener;
    await listener.open();
    if (this.#isClosed) void listener.close();
    return listener.port;
  }

  renew(tls: SocketTls): void {
    if (this.#settings !== null) this.#settings = { ...this.#settings, tls };
    this.#listener?.renew(tls);
  }

  setRemoteRuns(runs: readonly RemoteRun[]): void {
    for (const [node, peer] of this.#peers) {
      if (runs.some(({ generation }) => generation === peer.remote.generation)) continue;
      this.#peers.delete(node);
      closeLanes(peer);
    }
    for (const remote of runs) {
      if (this.#isClosed || this.#peers.has(remote.node)) continue;
      if (remote.addresses !== undefined) this.#book.remember(remote.host, remote.addresses);
      this.#peers.set(remote.node, {
        remote,
        lanes: new Map(),
        dialled: new Set(),
        attempts: 0,
        retryAtMs: 0,
      });
    }
  }

  forward(frame: Frame): boolean {
    const { from, to } = frame;
    const peer = this.#peers.get(to);
    if (peer === undefined || this.#table.receiver(from, to) !== peer.remote.generation) return false;
    // A trace records when the frame leaves the router.
    if (frame.ids !== undefined || hasBulk(frame)) return false;
    if (!isLinked(peer)) {
      // Nodes that never talk to each other need no sockets.
      if (from < to) this.#dial(peer);
      return false;
    }
    // A long script sends heartbeats while it blocks this thread. The router's thread can still deliver them.
    if (peer.lanes.get('urgent')?.isStalled === true) return false;
    let isSent = true;
    splitByLane(frame, (lane, part) => {
      isSent &&= peer.lanes.get(lane)?.send('messages', encodeMessagesHead(part), part.body) === true;
    });
    if (isSent) this.#table.count(from, to, messageCount(frame), bodyBytes(frame));
    return isSent;
  }

  close(): void {
    this.#isClosed = true;
    this.setRemoteRuns([]);
    for (const stranger of this.#strangers) stranger.close(null);
    void this.#listener?.close();
  }

  #dial(peer: Peer): void {
    const settings = this.#settings;
    const { remote, dialled, lanes } = peer;
    if (settings === null || dialled.size > lanes.size || performance.now() < peer.retryAtMs) return;
    peer.retryAtMs = performance.now() + Math.min(LONGEST_RETRY_MS, FIRST_RETRY_MS * 2 ** peer.attempts);
    peer.attempts++;
    const options = { tls: settings.tls, book: this.#book, timeoutMs: DEFAULT_LINK_TIMES.greetingMs };
    for (const lane of DIRECT_LANES.filter(one => !dialled.has(one))) {
      dialled.add(lane);
      connectLink(remote, options, {
        onSocket: socket => {
          if (this.#peers.get(remote.node) === peer) this.#greet(settings, socket, { peer, lane });
          else socket.destroy();
        },
        onError: () => {
          dialled.delete(lane);
          if (lane === 'urgent' && peer.attempts === REPORTED_ATTEMPT) this.#parts.onUnreached(remote);
        },
      });
    }
  }

  /** @param dialled null for an incoming connection */
  #greet(
    settings: SocketSettings,
    socket: Socket,
    dialled: { readonly peer: Peer; readonly lane: Lane } | null,
  ): void {
    const { host, run } = settings;
    let peer = dialled?.peer;
    const connection: Connection = new LinkConnection({
      socket,
      role: dialled === null ? 'listener' : 'dialer',
      lane: dialled?.lane ?? null,
      secret: Buffer.from(settings.secret),
      acceptedSecrets: settings.acceptedSecrets.map(secret => Buffer.from(secret)),
      times: { ...DEFAULT_LINK_TIMES, silenceMs: settings.silenceMs },
      queuedBytes: DEFAULT_QUEUED_BYTES,
      isInNode: true,
      connectionsTo: () => peer?.lanes.values() ?? [],
      versions: () => VERSIONS,
      ownIdentity: () => ({ host, node: this.#parts.node, run, peerRun: peer?.remote.run ?? '' }),
      decodeIdentity: decodeGreeting,
      check: claim => {
        const claimed = this.#peers.get(claim.node);
        peer ??= claimed;
        const isAdmitted =
          peer === claimed && peer?.remote.run === claim.run && peer.remote.host === claim.host;
        if (!isAdmitted || claim.peerRun !== run || !DIRECT_LANES.includes(connection.lane))
          return new LinkError('host-claimed', `this run of node ${claim.node} is not expected here`);
        return certificateRefusal(socket, claim.host);
      },
      onOpen: () => {
        this.#strangers.delete(connection);
        if (peer !== undefined) addLane(peer, connection);
      },
      onFrame: (type, payload) => {
        if (peer !== undefined) this.#receive(peer.remote, type, payload);
      },
      onClose: () => {
        this.#strangers.delete(connection);
        dialled?.peer.dialled.delete(dialled.lane);
        if (peer?.lanes.get(connection.lane) === connection) peer.lanes.delete(connection.lane);
      },
    });
    this.#strangers.add(connection);
  }

  /** @throws LinkError `garbage` */
  #receive(remote: RemoteRun, type: FrameType, payload: Buffer): void {
    const { node, receive } = this.#parts;
    if (type !== 'messages') throw new LinkError('garbage', `a frame of type ${type} has no place here`);
    const frame = decodeMessages(payload);
    if (frame.from !== remote.node || frame.to !== node)
      throw new LinkError('garbage', 'a frame belongs to another link');
    // The host withdraws a run at once, for example because its files are out of date. `setRemoteRuns` follows later.
    if (this.#table.admitted(remote.node) === remote.generation && this.#table.admitted(node) !== null)
      receive(frame);
  }
}

function addLane(peer: Peer, connection: Connection): void {
  // The other node has noticed first that the old connection is broken.
  peer.lanes.get(connection.lane)?.close(null);
  peer.lanes.set(connection.lane, connection);
  if (!isLinked(peer)) return;
  peer.attempts = 0;
  peer.retryAtMs = performance.now() + FIRST_RETRY_MS;
}
