/** Adapts a cluster of the library to the interface of the test harness. */

import { controlsOf } from '../../src/cluster/chaos/harness-controls.ts';
import type { ClusterUnderTest } from '../../src/harness/cluster-under-test.ts';
import type { Cluster } from '../../src/index.ts';

export async function underTest(cluster: Cluster): Promise<ClusterUnderTest> {
  const { nodes } = await cluster.status();
  return {
    label: 'a cluster of its own',
    nodes: nodes.map(({ host, port }) => ({ host, port })),
    swap: 'ifeq',
    access: {},
    controls: controlsOf(cluster),
  };
}
