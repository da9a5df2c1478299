/**
 * Commands that change the connection matrix: the drop probabilities of all links.
 *
 * @module
 */
import type { ClusterAction } from '../../../common/actions/action.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import { readMatrixRows } from '../matrix-argument.ts';
import { quoteText, words } from '../quote.ts';
import { type CommandRow, command } from './command-row.ts';
import { type OnLink, onLink, printEnds, readEnds } from './link-ends.ts';

export interface ShownMatrix {
  readonly kind: 'show-matrix';
}

type Edit = OnLink<'edit', { readonly drop: number }>;

/** The part of a row that `edit`, `loss` and `cut` share. */
const EDIT: Pick<CommandRow<Edit>, 'change' | 'print' | 'run' | 'logs'> = {
  change: 'links',
  print: ({ from, to, drop }) => words('edit', printEnds(from, to), drop),
  run: (action, context) => {
    const { drop } = action;
    return onLink(action, { drop }, drop === 1 ? 'drops every message' : `drops ${drop}`, context);
  },
  logs: { edit: 'fault' },
};

export const MATRIX_COMMANDS = {
  upload: command<{ readonly kind: 'upload'; readonly path: string }>({
    group: 'matrix',
    forms: { FILE: 'Replaces the whole matrix with the one in a file, one row per line.' },
    examples: ['upload matrix'],
    change: 'links',
    parse: reader => ({ kind: 'upload', path: reader.text('a file name') }),
    print: ({ path }) => words('upload', quoteText(path)),
    run: () => {
      throw new ControlError(
        'unsupported',
        'upload reads a file where it is typed; here, give the rows: matrix 0 1; 1 0',
      );
    },
    logs: { upload: 'command' },
  }),
  matrix: command<ShownMatrix | ClusterAction<'matrix'>>({
    group: 'matrix',
    forms: {
      ROWS: 'Replaces the whole matrix, rows separated by «;».',
      '': 'Prints the matrix.',
    },
    examples: ['matrix 0 0.1 0; 0.1 0 0; 0 0 0', 'matrix'],
    change: 'links',
    parse: reader =>
      reader.atEnd ? { kind: 'show-matrix' } : { kind: 'matrix', rows: readMatrixRows(reader) },
    print: action =>
      action.kind === 'matrix' ? words('matrix', action.rows.map(row => row.join(' ')).join('; ')) : 'matrix',
    run: async (action, { control }) => {
      if (action.kind === 'show-matrix') {
        const rows = control.matrix();
        return { text: rows.map(row => row.join(' ')).join('\n'), data: rows };
      }
      await control.perform(action);
      return { text: 'the matrix is replaced' };
    },
    logs: { 'show-matrix': null, matrix: 'fault' },
  }),
  edit: command<Edit>({
    ...EDIT,
    group: 'matrix',
    forms: { 'FROM TO P': 'Sets the probability that a message from FROM to TO is dropped.' },
    examples: ['edit 3 4 0.6', 'edit leader * 1'],
    parse: reader => ({ kind: 'edit', ...readEnds(reader), drop: reader.probability() }),
  }),
  loss: command<Edit>({
    ...EDIT,
    group: 'matrix',
    forms: { 'FROM TO P': 'The same as edit.' },
    examples: ['loss 3 4 0.6'],
    parse: reader => ({ kind: 'edit', ...readEnds(reader), drop: reader.probability() }),
  }),
  cut: command<Edit>({
    ...EDIT,
    group: 'matrix',
    forms: { 'FROM TO': 'Cuts the link from FROM to TO: every message on it is dropped.' },
    examples: ['cut 0 1', 'cut leader *'],
    parse: reader => ({ kind: 'edit', ...readEnds(reader), drop: 1 }),
  }),
  reset: command<{ readonly kind: 'reset' }>({
    group: 'matrix',
    forms: { '': 'Sets the whole matrix to 0. Other link faults stay.' },
    examples: ['reset'],
    change: 'links',
    parse: () => ({ kind: 'reset' }),
    print: () => 'reset',
    run: async (_, { control }) => {
      await control.perform({ kind: 'link', from: null, to: null, faults: { drop: 0 } });
      return { text: 'the matrix is all 0' };
    },
    logs: { reset: 'fault' },
  }),
};
