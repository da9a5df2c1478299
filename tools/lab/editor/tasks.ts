/**
 * The exercises of the editor. Each begins with a program that runs, but has a typical mistake.
 *
 * @module
 */
import type { NodeWorkloadName } from '../../../src/harness/workloads/node-workload-names.ts';

export interface Task {
  readonly workload: NodeWorkloadName;
  readonly title: string;
  /** Description of the task that the nodes must solve. */
  readonly goal: string;
  /** Challenge of Gossip Glomers that tests the same on the bench. */
  readonly challenge: string;
  /** Whether that challenge cuts the cluster in two. A program then passes only after such a run. */
  readonly hasPartition: boolean;
  /** Requests per second of all clients together. */
  readonly rate: number;
  readonly start: string;
}

/** The part that all programs share: it reads requests, and writes the replies. */
const program = (about: string, state: string, handlers: string): string => `#!/usr/bin/env node
// ${about}
import { createInterface } from 'node:readline';

let me = ''; // the name of this node: n0, n1 …
let nodes = []; // the names of all nodes
${state}
// Standard output is the network. Write debug output with console.error.
const send = (dest, body) => console.log(JSON.stringify({ src: me, dest, body }));

// The reply to each type of request.
const handlers = {
  init({ node_id, node_ids }) {
    me = node_id;
    nodes = node_ids;
    return { type: 'init_ok' };
  },
${handlers}};

createInterface({ input: process.stdin }).on('line', line => {
  const { src, body } = JSON.parse(line);
  const reply = handlers[body.type]?.(body, src);
  if (reply) send(src, { ...reply, in_reply_to: body.msg_id });
});
`;

export const TASKS: readonly Task[] = [
  {
    workload: 'echo',
    title: 'Echo',
    goal: 'Reply to each "echo" request with "echo_ok" and the same text.',
    challenge: '1',
    hasPartition: false,
    rate: 20,
    start: program(
      'Replies to each request with the text of the request. Something is wrong with the text.',
      '',
      `  echo({ echo }) {
    return { type: 'echo_ok', echo: echo.toUpperCase() };
  },
`,
    ),
  },
  {
    workload: 'unique-ids',
    title: 'Unique ids',
    goal: 'Reply to each "generate" request with an id that no node ever returns again.',
    challenge: '2',
    hasPartition: true,
    rate: 1_000,
    start: program(
      'Returns a new id for each request. Do all nodes together return each id only once?',
      'let count = 0;\n',
      `  generate() {
    count += 1;
    return { type: 'generate_ok', id: count };
  },
`,
    ),
  },
  {
    workload: 'broadcast',
    title: 'Broadcast',
    goal: 'Each message that a client sends to one node must reach all nodes, also when messages between nodes get lost.',
    challenge: '3c',
    hasPartition: true,
    rate: 20,
    start: program(
      'Keeps the messages of its clients. The other nodes never hear of them.',
      'let neighbours = []; // the nodes to which this node should send\nconst messages = new Set();\n',
      `  topology({ topology }) {
    neighbours = topology[me];
    return { type: 'topology_ok' };
  },
  broadcast({ message }) {
    messages.add(message);
    return { type: 'broadcast_ok' };
  },
  read() {
    return { type: 'read_ok', messages: [...messages] };
  },
`,
    ),
  },
  {
    workload: 'g-counter',
    title: 'Counter',
    goal: 'Each node must return the sum of all numbers that clients have added at any node, also when messages between nodes get lost.',
    challenge: '4',
    hasPartition: true,
    rate: 20,
    start: program(
      'Adds the numbers of its own clients. What do the other nodes know?',
      'let sum = 0;\n',
      `  add({ delta }) {
    sum += delta;
    return { type: 'add_ok' };
  },
  read() {
    return { type: 'read_ok', value: sum };
  },
`,
    ),
  },
];
