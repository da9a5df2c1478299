/**
 * Tests that a client never receives the reply of one command in place of another, whatever faults occur. The received data must always be
 * the beginning of the correct replies in the correct order.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../../../src/base/random.ts';
import { FaultList } from '../../../../src/cluster/control/clients/fault-list.ts';
import type { ClientEffect } from '../../../../src/contract/calls/client-fault.ts';
import { bulk, encode, RawClient, startGateway, until } from '../helpers.ts';

const test = suite("never another's answer");
const ROUNDS = 60;
const COMMANDS = 40;

const EFFECTS: readonly ClientEffect[] = [
  { kind: 'lose-reply' },
  { kind: 'lose-command' },
  { kind: 'break', at: 'before' },
  { kind: 'break', at: 'amid' },
  { kind: 'break', at: 'after' },
  { kind: 'delay', delayMs: 3 },
  { kind: 'silence' },
  { kind: 'error', code: 'OOM' },
  { kind: 'error', code: 'TIMEOUT' },
];

/** Creates a pipeline whose commands all have different replies, whatever happened to the earlier commands. */
function pipelineOf(random: Random): { readonly text: string; readonly answers: readonly string[] } {
  const words: string[][] = [];
  const answers: string[] = [];
  for (let number = 0; number < COMMANDS; number++) {
    const name = `v${number}`;
    switch (random.below(4)) {
      case 0:
        words.push(['echo', name]);
        answers.push(bulk(name));
        break;
      case 1:
        words.push(['append', name, 'y'.repeat(number + 1)]);
        answers.push(`:${number + 1}\r\n`);
        break;
      case 2:
        words.push(['blpop', `missing:${name}`, '0.001'], ['echo', name]);
        answers.push('*-1\r\n', bulk(name));
        break;
      default:
        words.push(['eval', `return {"${name}", redis.call("incr", KEYS[1])}`, '1', `n:${name}`]);
        answers.push(`*2\r\n${bulk(name)}:1\r\n`);
    }
  }
  return { text: words.map(encode).join(''), answers };
}

/** Compares the received data with the expected replies. Errors from faults may replace replies. */
function judge(received: string, answers: readonly string[]): 'whole' | 'beginning' | 'wrong' {
  let rest = received;
  for (const answer of answers) {
    const refusal = /^-(OOM|TIMEOUT) [^\r]*\r\n/.exec(rest)?.[0];
    const due = refusal ?? answer;
    if (!rest.startsWith(due)) {
      return answer.startsWith(rest) || /^-[^\r]*\r?$/.test(rest) ? 'beginning' : 'wrong';
    }
    rest = rest.slice(due.length);
  }
  return rest === '' ? 'whole' : 'wrong';
}

test('at any time a client has the beginning of its answers', async () => {
  const verdicts = new Set<string>();
  for (let round = 0; round < ROUNDS; round++) {
    const random = new Random(round);
    const server = await startGateway();
    const spread = (): void => server.gateway.clients.setClientFaults(list.shared);
    const list = new FaultList({ seed: round, onExpired: spread });
    const { text, answers } = pipelineOf(random);
    for (let fault = random.below(3); fault >= 0; fault--) {
      const effect = EFFECTS[random.below(EFFECTS.length)] ?? { kind: 'lose-reply' };
      const commands = { name: null, key: null };
      const moment = { next: null, probability: random.below(10) / 100, forMs: 20 };
      list.add({ clients: {}, commands, effect, ...moment });
    }
    spread();
    const client = await RawClient.open(server.port);
    for (let at = 0; at < text.length;) {
      const length = 1 + random.below(400);
      client.send(text.slice(at, at + length));
      at += length;
    }
    await until('an end', () => client.closed || judge(client.received, answers) !== 'beginning').finally(
      () => {
        const verdict = judge(client.received, answers);
        if (verdict === 'wrong') process.stdout.write(`round ${round}: ${JSON.stringify(client.received)}\n`);
        verdicts.add(client.closed ? `${verdict}, closed` : verdict);
      },
    );
    client.close();
    list.dispose();
    await server.gateway.close();
  }
  assert.not.ok([...verdicts].some(verdict => verdict.startsWith('wrong')));
  assert.ok(verdicts.has('whole') && verdicts.has('beginning, closed'), 'faults struck in some rounds');
});

test.run();
