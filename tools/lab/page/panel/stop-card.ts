/**
 * Explains why time has stopped: a guarantee was broken, or a plan or a script has ended.
 *
 * @module
 */
import { foreignText, html, orderedWords } from '../../../../src/explain/page/viewer/elements.ts';
import type { ViolationKind } from '../../../../src/sim/checks/violation.ts';
import type { Stop } from '../../session/lab-view.ts';
import { historyFigure } from './history-figure.ts';

/** Of a longer proof, the card first shows only the calls that its sentence names. */
const MAX_CALLS = 4;

export function stopCard(
  stop: Exclude<Stop, { readonly kind: 'card' | 'goal' }>,
  onGoOn: () => void,
): HTMLElement {
  const goOn = html('button', { type: 'button', class: 'go-on' }, 'Go on');
  goOn.addEventListener('click', onGoOn);
  switch (stop.kind) {
    case 'clients': {
      const { operations, key } = stop.violation;
      const { sentence, calls } = stop.blame;
      const isLong = operations.length > MAX_CALLS && calls.length > 0;
      const all = html(
        'details',
        {},
        html('summary', {}, `All ${operations.length} calls of the proof`),
        historyFigure(operations, calls),
      );
      return html(
        'div',
        { class: 'card bad', role: 'alert' },
        goOn,
        html('h2', {}, orderedWords(sentence)),
        html(
          'p',
          {},
          'These replies about the key ',
          html('code', {}, foreignText(key)),
          ' cannot all be true.',
        ),
        historyFigure(isLong ? calls : operations, calls),
        ...(isLong ? [all] : []),
      );
    }
    case 'promise':
      return html(
        'div',
        { class: 'card bad', role: 'alert' },
        goOn,
        html('h2', {}, `Broken: ${PROMISES[stop.violation.kind] ?? 'a promise between nodes'}`),
        html('p', {}, foreignText(stop.violation.message.split('\n', 1)[0] ?? '')),
      );
    case 'bug':
      return html(
        'div',
        { class: 'card bad', role: 'alert' },
        goOn,
        html('h2', {}, 'raftkv has a bug'),
        html('p', {}, 'Every rule is on, so this must not happen. Share makes a link for a bug report.'),
        html('p', {}, foreignText(stop.violation.message.split('\n', 1)[0] ?? '')),
      );
    case 'script':
      return html(
        'div',
        { class: stop.verdict === 'FAIL' ? 'card bad' : 'card', role: 'status' },
        goOn,
        html('h2', {}, stop.heading),
        ...stop.lines.map(line => html('p', {}, orderedWords(line))),
      );
    case 'end':
      return html('div', { class: 'card', role: 'status' }, html('p', {}, 'This run has come to its end.'));
  }
}

/** Describes the guarantees that Raft nodes give each other, by the kind of violation that the simulator reports. */
const PROMISES: Readonly<Partial<Record<ViolationKind, string>>> = {
  'election-safety': 'A term has at most one leader.',
  'election-not-durable': 'A leader has the votes of a majority, and these votes are on disk.',
  'leader-append-only': 'A leader only appends to its log.',
  'leader-completeness': 'A new leader has every entry that was committed.',
  'log-matching': 'If two logs have the same entry, all earlier entries are equal, too.',
  'state-machine-safety': 'All nodes execute the same entry at the same index.',
  'commit-not-durable': 'A committed entry is on the disks of a majority.',
  'commit-went-back': 'Committed entries stay committed.',
  'committed-entry-truncated': 'No node removes a committed entry.',
  'vote-changed': 'A node votes once per term, also after a restart.',
  'term-went-back': 'A node never goes back to an earlier term.',
  'acknowledged-entry-lost': 'Everything that a node has confirmed survives its restart.',
  'applied-twice': 'Every write takes effect once.',
  'applied-out-of-order': 'Every node executes the log in order, without gaps.',
  'state-differs': 'After the same entries, all nodes have the same data.',
  'log-time': 'No key expires early while most clocks are right.',
  'not-linearizable': 'One order of all calls explains all replies.',
  'token-twice': 'Every write takes effect once.',
  'taken-twice': 'Each list element is delivered to one client only.',
  'item-lost': 'No acknowledged write is lost.',
  'no-progress': 'After the faults, clients are served again.',
  'not-converged': 'After the faults, all nodes have the same data.',
  alarm: 'A node can read its own files after a restart.',
  crashed: 'No node crashes without a fault.',
};
