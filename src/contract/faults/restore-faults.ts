/**
 * Brings a cluster back to a given set of faults.
 *
 * @module
 */
import { linkSettings, PERFECT_LINK } from '../link-faults.ts';
import type { ClusterStatus } from '../status/status.ts';
import { type ActiveFaults, activeFaultsOf, faultsOf, lineOf, linesOf } from './active-faults.ts';
import type { ClusterControls } from './controls.ts';

/** Leaves the wanted faults of links in place. After a `heal`, a clog would have lost its messages, and a lease would take them for new. */
export async function restoreLinks(
  controls: ClusterControls,
  wanted: ActiveFaults,
  nodes: number,
): Promise<void> {
  const faults = faultsOf(wanted, 'links');
  const status = faults.length === 0 ? null : await controls.status();
  const lines = status === null ? ['heal', ...linesOf(faults, nodes)] : linkChanges(status, wanted);
  for (const line of lines) await controls.execute(line);
}

function linkChanges(status: ClusterStatus, wanted: ActiveFaults): readonly string[] {
  const nodes = status.nodes.map(({ node }) => node);
  const rows = nodes.map(from => nodes.map(to => wanted.get(`edit ${from} ${to}`)?.value ?? 0).join(' '));
  const unwanted = status.links.flatMap(({ from, to, faults }) =>
    linkSettings(PERFECT_LINK, faults)
      .map(setting => ({ domain: 'links', target: `${from} ${to}`, ...setting }) as const)
      .filter(
        fault =>
          !wanted.has(`${fault.name} ${fault.target}`) && !wanted.has(lineOf(fault).replace(/off$/, 'on')),
      ),
  );
  const others = [...unwanted, ...faultsOf(wanted, 'links')].filter(({ name }) => name !== 'edit');
  return [`matrix ${rows.join('; ')}`, ...linesOf(others, nodes.length)];
}

/** Revives and resumes the nodes that have no wanted fault, and sets the wanted faults that are missing. */
export async function restoreNodes(controls: ClusterControls, wanted: ActiveFaults): Promise<void> {
  const status = await controls.status();
  const active = status === null ? [] : [...activeFaultsOf(status).values()];
  const lines = faultsOf(wanted, 'nodes').map(lineOf);
  const lifts = (name: string, lift: string): readonly string[] => {
    if (status === null) return [`try ${lift} all`];
    const unwanted = active.filter(fault => fault.name === name && !lines.includes(lineOf(fault)));
    return unwanted.map(({ target }) => `try ${lift} ${target}`);
  };
  const missing = faultsOf(wanted, 'nodes')
    .filter(({ isOutage }) => isOutage !== true)
    .map(lineOf)
    .filter(line => !active.map(lineOf).includes(line));
  for (const line of [...lifts('kill', 'revive'), ...lifts('pause', 'resume'), ...missing])
    await controls.execute(line);
}
