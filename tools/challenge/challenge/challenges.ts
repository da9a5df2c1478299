/**
 * The Gossip Glomers challenges, with the command lines and limits published at https://fly.io/dist-sys/.
 *
 * @module
 */
import { FIGURES } from '../checkers/check-result.ts';
import { type Limit, MAXIMUM_LATENCY } from './limits.ts';

export interface Challenge {
  readonly id: string;
  readonly title: string;
  /** Options of `maelstrom test`. */
  readonly line: string;
  readonly limits: readonly Limit[];
}

/** Maelstrom's `msgs-per-op` for servers also counts messages to and from services. */
const messages = (most: number): Limit => ({
  name: 'messages per operation',
  figures: [FIGURES.betweenServers, FIGURES.withServices],
  most,
  unit: '',
});
const medianLatency = (most: number): Limit => ({
  name: 'median latency',
  figures: ['until all have it, median'],
  most,
  unit: 'ms',
});
const maximumLatency = (most: number): Limit => ({
  name: MAXIMUM_LATENCY,
  figures: ['until all have it, longest'],
  most,
  unit: 'ms',
});

const MANY_NODES = '-w broadcast --node-count 25 --time-limit 20 --rate 100 --latency 100';
const TRANSACTIONS = '-w txn-rw-register --concurrency 2n --time-limit 20 --rate 1000';

export const CHALLENGES: readonly Challenge[] = [
  { id: '1', title: 'Echo', line: '-w echo --node-count 1 --time-limit 10', limits: [] },
  {
    id: '2',
    title: 'Unique ID generation',
    line: '-w unique-ids --time-limit 30 --rate 1000 --node-count 3 --availability total --nemesis partition',
    limits: [],
  },
  {
    id: '3a',
    title: 'Single-node broadcast',
    line: '-w broadcast --node-count 1 --time-limit 20 --rate 10',
    limits: [],
  },
  {
    id: '3b',
    title: 'Multi-node broadcast',
    line: '-w broadcast --node-count 5 --time-limit 20 --rate 10',
    limits: [],
  },
  {
    id: '3c',
    title: 'Fault-tolerant broadcast',
    line: '-w broadcast --node-count 5 --time-limit 20 --rate 10 --nemesis partition',
    limits: [],
  },
  {
    id: '3d',
    title: 'Efficient broadcast, part I',
    line: MANY_NODES,
    limits: [messages(30), medianLatency(400), maximumLatency(600)],
  },
  {
    id: '3e',
    title: 'Efficient broadcast, part II',
    line: MANY_NODES,
    limits: [messages(20), medianLatency(1_000), maximumLatency(2_000)],
  },
  {
    id: '4',
    title: 'Grow-only counter',
    line: '-w g-counter --node-count 3 --rate 100 --time-limit 20 --nemesis partition',
    limits: [],
  },
  {
    id: '5a',
    title: 'Single-node Kafka-style log',
    line: '-w kafka --node-count 1 --concurrency 2n --time-limit 20 --rate 1000',
    limits: [],
  },
  {
    id: '5b',
    title: 'Multi-node Kafka-style log',
    line: '-w kafka --node-count 2 --concurrency 2n --time-limit 20 --rate 1000',
    limits: [],
  },
  {
    id: '5c',
    title: 'Efficient Kafka-style log',
    line: '-w kafka --node-count 2 --concurrency 2n --time-limit 20 --rate 1000',
    limits: [],
  },
  {
    id: '6a',
    title: 'Single-node, totally available transactions',
    line: `${TRANSACTIONS} --node-count 1 --consistency-models read-uncommitted --availability total`,
    limits: [],
  },
  {
    id: '6b',
    title: 'Totally available, read uncommitted transactions',
    line: `${TRANSACTIONS} --node-count 2 --consistency-models read-uncommitted --availability total --nemesis partition`,
    limits: [],
  },
  {
    id: '6c',
    title: 'Totally available, read committed transactions',
    line: `${TRANSACTIONS} --node-count 2 --consistency-models read-committed --availability total --nemesis partition`,
    limits: [],
  },
];
