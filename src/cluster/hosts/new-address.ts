/**
 * Lets a host start at the address that `raftkv hosts readdress` has given it while it was down. Its directory still has the old one, so it
 * first asks the other hosts for their list.
 *
 * @module
 */
import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import { hostNamed, namesOf } from '../../store/kv/host-list.ts';
import { DataDirectory } from '../data/data-directory.ts';
import type { DirectoryFiles } from '../data/directory-files.ts';
import { newNamesIn } from '../data/host-names.ts';
import type { HostsSpec } from '../runtime/hosts-spec.ts';
import { hearGreetings } from './hear-greetings.ts';
import { takeLoggedAddress } from './logged-address.ts';

/** Running hosts answer at once, and connect at least once per second. */
const ANSWER_WITHIN_MS = 3_000;

/** Stores the address in the directory if a committed list has it. Otherwise the start refuses the directory. */
export async function confirmNewAddress(
  files: DirectoryFiles | null,
  config: ClusterConfig,
  hosts: HostsSpec,
): Promise<void> {
  if (files === null || files.read() === null) return;
  const { self, join } = hosts;
  const directory = DataDirectory.existing(files);
  const list = directory.currentHosts;
  if (directory.host === self || list?.nodes === undefined || hostNamed(list, directory.host) === undefined)
    return;
  if (newNamesIn(directory, config).get(directory.host) === self) return;
  const known = new Set([...namesOf(list), join ?? self]);
  const asked = [...known].filter(name => name !== self && name !== directory.host);
  await hearGreetings({ config, links: hosts, asked, withinMs: ANSWER_WITHIN_MS }, identity => {
    takeLoggedAddress(directory, self, identity);
    return directory.host === self;
  });
}
