/** Simulates nodes without processes. One state machine answers for all of them, correctly unless a test adds a bug. */

import type { NodeWorkloadName } from '../../../src/harness/workloads/node-workload-names.ts';
import { createServices } from '../../../tools/challenge/nodes/services.ts';
import type { Answer, ClientPort } from '../../../tools/challenge/protocol/client-port.ts';
import { isDefinite, type Json, type RpcBody } from '../../../tools/challenge/protocol/message.ts';

/** Returns the answer of a node to a request; null if there is none. */
export type Machine = (body: RpcBody, node: string) => RpcBody | null;

/** @param delayMs average time between a request and its answer */
export function machinePort(
  machine: Machine,
  nodes = 3,
  delayMs = 1,
  keysOfOthers: readonly string[] = [],
): ClientPort {
  const nodeIds = Array.from({ length: nodes }, (_, node) => `n${node}`);
  const pause = (): Promise<void> => new Promise(resolve => setTimeout(resolve, Math.random() * delayMs));
  let requests = 0;
  return {
    nodeIds,
    request: async (_client, node, body, timeoutMs): Promise<Answer> => {
      requests += 1;
      await pause();
      const reply = machine(JSON.parse(JSON.stringify(body)) as RpcBody, node);
      await pause();
      if (reply === null) {
        await new Promise(resolve => setTimeout(resolve, timeoutMs));
        return { kind: 'nothing' };
      }
      if (reply.type !== 'error') return { kind: 'reply', body: reply };
      const code = reply.code as number;
      return { kind: 'error', code, text: String(reply.text), isDefinite: isDefinite(code) };
    },
    greet: async body => {
      for (const node of nodeIds) machine(body, node);
    },
    brokenRules: async () => [],
    past: async () => ({ firstNew: requests === 0 ? 0 : 10_000 + requests, keysOfOthers }),
    counts: async () => ({ betweenServers: 100, withClients: 0, withServices: 0 }),
  };
}

type Steps = readonly (readonly [string, Json, Json])[];

function transactions(): Machine {
  const values = new Map<Json, Json>();
  return ({ txn }) => {
    const done = (txn as Steps).map(([f, key, value]) => {
      if (f === 'r') return [f, key, values.get(key) ?? null];
      values.set(key, f === 'w' ? value : [...((values.get(key) ?? []) as readonly Json[]), value]);
      return [f, key, value];
    });
    return { type: 'txn_ok', txn: done };
  };
}

function logs(): Machine {
  const messages = new Map<string, Json[]>();
  const committed: Record<string, number> = {};
  return body => {
    if (body.type === 'send') {
      const log = messages.get(body.key as string) ?? [];
      messages.set(body.key as string, log);
      return { type: 'send_ok', offset: log.push(body.msg as Json) - 1 };
    }
    if (body.type === 'poll') {
      const offsets = Object.entries(body.offsets as Record<string, number>);
      const told = offsets.map(([key, from]) => {
        const log = messages.get(key) ?? [];
        return [key, log.slice(from, from + 5).map((message, index) => [from + index, message])];
      });
      return { type: 'poll_ok', msgs: Object.fromEntries(told) };
    }
    if (body.type === 'commit_offsets') Object.assign(committed, body.offsets);
    return { type: `${body.type}_ok`, offsets: { ...committed } };
  };
}

/** Creates a machine that meets all requirements of the workload. */
export function rightMachine(name: NodeWorkloadName): Machine {
  const elements: Json[] = [];
  let sum = 0;
  let id = 0;
  const [store] = createServices(1);
  switch (name) {
    case 'echo':
      return ({ echo }) => ({ type: 'echo_ok', echo });
    case 'unique-ids':
      return () => ({ type: 'generate_ok', id: id++ });
    case 'broadcast':
    case 'g-set':
      return body => {
        if (body.type === 'read') return { type: 'read_ok', messages: [...elements], value: [...elements] };
        if (body.type !== 'topology') elements.push((body.message ?? body.element) as Json);
        return { type: `${body.type}_ok` };
      };
    case 'g-counter':
    case 'pn-counter':
      return body => {
        if (body.type === 'read') return { type: 'read_ok', value: sum };
        sum += body.delta as number;
        return { type: 'add_ok' };
      };
    case 'lin-kv':
      return body => store?.handle({ src: 'c1', dest: 'lin-kv', body }) ?? null;
    case 'kafka':
      return logs();
    case 'txn-list-append':
    case 'txn-rw-register':
      return transactions();
  }
}
