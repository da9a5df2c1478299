import { type ClusterConfig, DEFAULT_CONFIG } from '../../base/config/cluster-config.ts';

/** Timings for nodes that run as threads of one machine. */
export const LOCAL_CONFIG: ClusterConfig = {
  ...DEFAULT_CONFIG,
  servers: ['127.0.0.1'],
  nodesPerServer: 3,
  portStart: 0,
  heartbeatMs: 50,
  electionTimeoutMinMs: 150,
  electionTimeoutMaxMs: 300,
  rpcTimeoutMs: 2_000,
};
