/**
 * Mutants of the hosts: of their decisions, their links and their runtime.
 *
 * @module
 */

import { DiskWitness } from '../../cluster/data/disk-witness.ts';
import { EmptyHost } from '../../cluster/hosts/empty-host.ts';
import { HostCluster } from '../../cluster/hosts/host-cluster.ts';
import { HostLinks } from '../../cluster/hosts/host-links.ts';
import { LANES } from '../../cluster/hosts/wire.ts';
import { DiskWatch } from '../../cluster/runtime/disk-watch.ts';
import { hostNamed } from '../../store/kv/host-list.ts';
import { Membership } from '../../store/node/membership/membership.ts';
import { Raft } from '../../store/raft/raft.ts';
import { NodeStorage } from '../../store/storage/node-storage.ts';
import { SyncedFile } from '../../store/storage/synced-file.ts';
import type { Mutant } from '../mutants/mutant.ts';

export const HOST_MUTANTS: readonly Mutant[] = [
  {
    name: 'incarnation-without-log',
    breaks: 'A host without data takes the listed incarnation, and does not ask the log for a new one.',
    source: 'Raft dissertation, 3.8',
    install: patches =>
      patches.method(
        HostCluster,
        'learnFrom',
        original =>
          function (identity) {
            const { hosts } = identity;
            if (this.founded !== null || hosts?.nodes === undefined) return original.call(this, identity);
            const nodes = hosts.nodes.map(listed => ({ ...listed, instance: this.instance }));
            return original.call(this, { ...identity, hosts: { ...hosts, nodes } });
          },
      ),
  },
  {
    name: 'removed-by-greeting',
    breaks: 'A host stops its nodes if a returning host does not know its address.',
    source: 'version 0.5.0',
    install: patches =>
      patches.method(
        HostCluster,
        'learnFrom',
        original =>
          function (identity) {
            original.call(this, identity);
            const roster = this.founded?.roster;
            if (roster === undefined || identity.clusterId === '' || identity.hosts === undefined) return;
            const isKnown = hostNamed(identity.hosts, this.identity().host) !== undefined;
            for (const node of isKnown ? [] : roster.nodes) if (roster.isLocal(node)) roster.remove(node);
          },
      ),
  },
  {
    name: 'epoch-is-counter',
    breaks: 'The epoch counts the starts on the disk, so an older copy repeats it.',
    source: 'version 0.6.0',
    install: patches =>
      patches.staticMethod(
        NodeStorage,
        'open',
        open => (disk, options) => open(disk, { ...options, chance: 0 }),
      ),
  },
  {
    name: 'synced-end-unknown',
    breaks:
      'Nothing records how far a log is durable, so a node takes a shortened log for a torn write, and votes.',
    source: 'Alagappan and others, 2018',
    install: patches => {
      patches.method(SyncedFile, 'note', () => () => {});
      patches.method(DiskWitness, 'applied', () => () => {});
    },
  },
  {
    name: 'witness-unheard',
    breaks: 'A node votes although another host has seen more than its disk has.',
    source: 'version 0.6.0',
    install: patches => patches.method(DiskWitness, 'hear', () => () => {}),
  },
  {
    name: 'witness-untold',
    breaks: 'The runtime never tells the witness how far a node has applied the log.',
    source: 'a planted bug that passed the tests of version 0.7.0',
    install: patches => patches.method(DiskWatch, 'reported', () => () => {}),
  },
  {
    name: 'dials-by-own-list',
    breaks:
      'Each host dials by the order of the first list that it has, so two hosts may wait for each other.',
    source: 'version 0.7.0',
    install: patches =>
      patches.method(
        HostLinks,
        'setHosts',
        original =>
          function (hosts) {
            const known = this.peers;
            original.call(this, hosts);
            const own = hosts.findIndex(({ host }) => this.peer(host) === null);
            for (const [at, { host }] of hosts.entries()) {
              const peer = this.peer(host);
              if (peer === null || known.includes(host)) continue;
              Object.defineProperty(peer, 'greeting', { get: () => null, set: () => {} });
              // The host never begins to dial later.
              if (at < own) for (const lane of LANES) peer.dialled.add(lane);
            }
          },
      ),
  },
  {
    name: 'voter-discarded',
    breaks: 'A host moves the files of an intact voter as soon as the list has a newer incarnation.',
    source: 'version 0.6.0',
    install: patches =>
      patches.method(
        HostCluster,
        'receiveList',
        original =>
          function (list) {
            original.call(this, list);
            for (const { node, incarnation } of this.replaced) this.markRetired(node, incarnation);
          },
      ),
  },
  {
    name: 'removal-without-demotion',
    breaks: 'A removed voter stops before a majority has stored the commit of its removal.',
    source: 'version 0.6.0',
    install: patches => {
      let removedAt = 0;
      const answers = new WeakMap<Membership, (index: number) => void>();
      patches.method(
        Membership,
        'remove',
        original =>
          function (request, rollCall, deadlineTick, done) {
            // A forced removal takes one entry if nobody answers the roll call.
            Object.defineProperties(rollCall, { poll: { value: () => [] }, hasTimedOut: { value: true } });
            answers.set(this, index => done({ ok: true, index }));
            original.call(this, { ...request, force: true }, rollCall, deadlineTick, result => {
              if (answers.delete(this)) done(result);
            });
          },
      );
      // The leader answers at once, and no empty entry confirms the removal.
      patches.method(
        Membership,
        'changed',
        original =>
          function (configuration, index) {
            original.call(this, configuration, index);
            answers.get(this)?.(index);
            if (answers.delete(this)) removedAt = index;
          },
      );
      patches.method(
        Raft,
        'propose',
        original =>
          function (data) {
            if (data.length > 0 || this.lastIndex !== removedAt) original.call(this, data);
          },
      );
    },
  },
  {
    name: 'cluster-forgotten',
    breaks: 'A host without data forgets a cluster that has rejected it, and founds another one.',
    source: 'version 0.5.0',
    install: patches => patches.method(EmptyHost, 'hearOf', () => () => false),
  },
];
