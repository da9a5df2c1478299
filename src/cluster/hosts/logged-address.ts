/**
 * Decides whether a data directory may start at another address than the one that it has stored.
 *
 * @module
 */
import { hostNamed } from '../../store/kv/host-list.ts';
import type { DataDirectory } from '../data/data-directory.ts';
import { validMoves } from '../data/host-moves.ts';
import type { HostIdentity } from './identity.ts';

/** Stores the list of a greeting, if that list is newer and has the host of the directory at `self`. */
export function takeLoggedAddress(
  directory: DataDirectory,
  self: string,
  { clusterId, hosts }: HostIdentity,
): void {
  const known = directory.currentHosts;
  if (
    known === null ||
    hosts === undefined ||
    clusterId !== directory.clusterId ||
    hosts.version <= known.version
  )
    return;
  const id = hostNamed(known, directory.host)?.id;
  if (id === undefined || hostNamed(hosts, self)?.id !== id) return;
  directory.storeHosts(
    hosts,
    validMoves(
      hosts,
      directory.moves.filter(move => move.id !== id),
    ),
  );
}
