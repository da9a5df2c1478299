/**
 * Describes a step of the specification, for counterexamples and violations.
 *
 * @module
 */
import type { Log, Members } from './log.ts';
import type { Step } from './protocol.ts';

export type NameOf = (node: number) => string;

export function membersText({ voters, outgoing }: Members, nameOf: NameOf): string {
  const halves = outgoing.length === 0 ? [voters] : [voters, outgoing];
  return halves.map(half => `{${half.map(nameOf).join(' ')}}`).join(' and ');
}

const logText = ({ index, term }: Log): string =>
  index === 0 ? 'an empty log' : `a log up to entry ${index} of term ${term}`;

export function stepText(step: Step, nameOf: NameOf): string {
  const term = step.term === 0 ? '' : ` in term ${step.term}`;
  const voters = 'applied' in step ? `, counting ${membersText(step.applied.members, nameOf)}` : '';
  return `${nameOf(step.node)}${term} ${actionText(step, nameOf)}${voters}`;
}

function actionText(step: Step, nameOf: NameOf): string {
  switch (step.kind) {
    case 'vote':
      return step.candidate === step.node ? 'campaigns' : `votes for ${nameOf(step.candidate)}`;
    case 'store':
      return `has ${logText(step.log)} on its disk`;
    case 'request':
      return `sends a vote request that claims ${logText(step.log)}`;
    case 'grant':
      return `sends a vote to ${nameOf(step.candidate)}`;
    case 'acknowledge':
      return `acknowledges entry ${step.index}`;
    case 'lead':
      return `becomes the leader with ${logText(step.log)}`;
    case 'append': {
      const { index, lastChange, members } = step.log;
      const change = lastChange === step.log ? `, with the voters ${membersText(members, nameOf)}` : '';
      return `appends entry ${index}${change}`;
    }
    case 'commit':
      return `commits entry ${step.index}`;
    case 'learn':
      return `has the commit index ${step.prefix.index} in ${logText(step.log)}`;
    case 'recover':
      return 'restarts, and takes all changes but the last for committed';
    case 'hear':
      return 'hears the leader';
    case 'expire':
      return 'reaches the end of its promise';
    case 'transfer':
      return 'tells another node to campaign';
    case 'begin':
      return 'gets a read from a client';
    case 'confirm':
      return `confirms a read at index ${step.index} by its ${step.by}`;
  }
}
