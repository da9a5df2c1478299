/**
 * The changes that the sweep interrupts, each with the state that it must reach.
 *
 * @module
 */
import { incarnationOf, nodeOf } from '../../../src/store/node/peer-id.ts';
import type { Layout, Stage } from './stage.ts';

const MOST_VOTERS = 5;
/** A new host has as many nodes as the first one. */
const MOST_VOTERS_BEFORE_GROWTH = 3;
const NEW_HOST = '127.0.0.9';

export interface Change {
  readonly name: string;
  readonly layout: Layout;
  readonly voters: number;
  /** The voters afterwards. */
  readonly wanted: readonly number[];
  /** A node on which no majority can count meanwhile: it is replaced, or it shares its host. */
  readonly unreliable?: number;
  readonly prepare?: (stage: Stage) => Promise<void>;
  /** Absent for a change that the cluster makes by itself. */
  readonly line?: string;
  /** The reply to a repetition that finds the change finished. */
  readonly already?: RegExp;
  /** A host that starts when the command has succeeded. */
  readonly newHost?: { readonly address: string; readonly nodes: readonly number[] };
  /** Whether the sweep interrupts only the steps before the reply, because another change has the later ones. */
  readonly endsWithReply?: boolean;
  /** What the operator waits for after the command. */
  readonly isFinished?: (stage: Stage) => boolean;
}

const upTo = (count: number): readonly number[] => Array.from({ length: count }, (_, node) => node);

/** Whether a later incarnation of the node votes. */
const hasJoined =
  (node: number) =>
  (stage: Stage): boolean => {
    const leader = stage.room.leader?.driver;
    if (leader?.configuration.voters.some(id => nodeOf(id) === node && incarnationOf(id) > 0) !== true)
      return false;
    const members = stage.server.isOpen
      ? stage.server.host.runtime.board.lastReport(leader.node)?.raft?.progress
      : [];
    return (
      members?.some(each => each.node === node && each.incarnation !== undefined) === true &&
      stage.votes(node)
    );
  };

const loseFiles =
  (node: number) =>
  async (stage: Stage): Promise<void> => {
    const { disk, server } = stage.machineOf(node);
    const id = server?.nodes.get(node)?.member.id;
    if (id !== undefined) stage.room.checks.harmed.add(id);
    await stage.crash(node);
    disk.putNodeImage(node, new Map());
    await stage.signal(node, 'revive');
    await stage.startAll();
  };

function changesOf(voters: number): readonly Change[] {
  const last = voters - 1;
  const lastHost = `127.0.0.${voters}`;
  const one = { layout: 'one host', voters } as const;
  const several = { layout: 'a host per node', voters } as const;
  const leadsLast = (stage: Stage): Promise<void> => stage.repeat(`transfer ${last}`);
  const remove = { line: `remove ${last}`, already: /is removed already/, wanted: upTo(last) };
  const removeHost = {
    line: `host remove ${lastHost}`,
    already: /expected one of the hosts/,
    wanted: upTo(last),
  };
  const rebuild = {
    unreliable: last,
    prepare: loseFiles(last),
    isFinished: hasJoined(last),
    wanted: upTo(voters),
  };
  const joins = (node: number) => ({
    newHost: { address: NEW_HOST, nodes: [node] },
    isFinished: hasJoined(node),
    wanted: upTo(node + 1),
  });
  const fromOne = [
    { name: 'add', ...one, line: `add ${voters}`, already: /exists already/, wanted: upTo(voters + 1) },
    {
      name: 'add a host',
      ...several,
      line: `host add ${NEW_HOST}`,
      already: /is a host of the cluster already/,
      ...joins(voters),
    },
  ];
  const fromTwo = [
    {
      name: 'add a node to a host',
      ...several,
      line: `add ${voters} ${lastHost}`,
      already: /exists already/,
      wanted: upTo(voters + 1),
      unreliable: voters,
    },
    { name: 'remove a follower', ...one, ...remove },
    { name: 'remove the leader', ...one, ...remove, prepare: leadsLast },
    { name: 'remove by force', ...one, ...remove, line: `remove ${last} force` },
    { name: 'transfer', ...one, line: `transfer ${last}`, wanted: upTo(voters) },
    { name: 'remove a host', ...several, ...removeHost, prepare: leadsLast },
    {
      name: 'replace a host',
      ...several,
      ...removeHost,
      line: `host replace ${lastHost} ${NEW_HOST}`,
      unreliable: last,
      ...joins(last),
    },
  ];
  // A rebuild needs a majority without the node.
  const fromThree = [
    { name: 'rebuild', ...one, ...rebuild },
    { name: 'rebuild a host', ...several, ...rebuild },
  ];
  const newNodes = upTo(2 * voters).slice(voters);
  const grows = {
    name: 'a single host grows',
    ...one,
    line: `host add ${NEW_HOST}`,
    already: /is a host of the cluster already/,
    newHost: { address: NEW_HOST, nodes: newNodes },
    isFinished: (stage: Stage) => newNodes.every(node => hasJoined(node)(stage)),
    wanted: upTo(2 * voters),
    endsWithReply: voters > 1,
  };
  const changes = [fromOne, fromTwo, fromThree].slice(0, voters).flat();
  return voters <= MOST_VOTERS_BEFORE_GROWTH ? [...changes, grows] : changes;
}

export const CHANGES: readonly Change[] = upTo(MOST_VOTERS).flatMap(count => changesOf(count + 1));
