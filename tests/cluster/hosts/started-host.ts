/** @module Starts a `HostCluster` with files in memory, and records what it tells its owner. */
import { HostCluster, type HostClusterOptions } from '../../../src/cluster/hosts/host-cluster.ts';
import type { HostSurroundings } from '../../../src/cluster/hosts/host-surroundings.ts';
import { Calls } from '../../helpers/stubs.ts';
import { configOf, type MemoryFiles } from './list-fixtures.ts';

type Start = Partial<Omit<HostClusterOptions, 'surroundings'> & Pick<HostSurroundings, 'former' | 'heardOf'>>;

/** By default, the host is `a` of `a`, `b` and `c`. Its run is `this run`, and it founds cluster `drawn`. */
export function startHost(files: MemoryFiles | null, start: Start = {}, hasOperator = true) {
  const { former = null, heardOf = null, ...options } = start;
  const calls = new Calls();
  const said: string[] = [];
  const timers: (() => void)[] = [];
  const ids = ['this run'];
  const cluster = new HostCluster({
    self: 'a',
    config: configOf('abc'),
    isJoining: false,
    ...(hasOperator ? { say: (text: string) => void said.push(text) } : {}),
    ...options,
    surroundings: {
      files,
      former,
      heardOf,
      remember: clusterId => calls.add('remember', clusterId),
      drawId: () => ids.shift() ?? 'drawn',
      later: action => void timers.push(action),
    },
  });
  cluster.onFounded = () => calls.add('founded');
  cluster.onLevel = () => calls.add('level', cluster.level);
  cluster.onList = left => calls.add('list', ...left.map(host => `without ${host}`));
  cluster.onIdentity = () => calls.add('identity');
  cluster.onDismissed = dismissal => calls.add(...Object.values(dismissal));
  return {
    cluster,
    calls,
    said,
    timers,
    endWaits: (): void => {
      for (const action of timers.splice(0)) action();
    },
    names: (): string => cluster.list.hosts.map(({ name }) => name).join(''),
    residences: () => cluster.founded?.roster.residences ?? [],
    connected: () => cluster.hostsBelow(Number.POSITIVE_INFINITY),
  };
}
