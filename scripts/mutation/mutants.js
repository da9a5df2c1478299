/**
 * Lists the one-line changes of a built module: those of Stryker's mutators, and the removal of a statement.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { Instrumenter } from '@stryker-mutator/instrumenter';
import { parse } from 'acorn';
import { digestOf, recall, remember } from './workspace.js';

/** Most texts are messages, so a change of a text says little about data. `findMutants` itself removes calls, like every other statement. */
const OPTIONS = {
  plugins: null,
  ignorers: [],
  excludedMutations: ['StringLiteral', 'Regex', 'CallExpression'],
};
/** The replacements of these mutators may bind less tightly than the original. */
const NEED_PARENTHESES = new Set(['LogicalOperator', 'ArithmeticOperator', 'BitwiseOperator']);
const NO_LOG = { debug() {}, info() {}, warn() {}, isDebugEnabled: () => false };
const THIS_FILE = readFileSync(import.meta.filename, 'utf8');

function* nodesOf(node) {
  yield node;
  for (const child of Object.values(node).flat()) if (typeof child?.type === 'string') yield* nodesOf(child);
}

/** A weaker assertion or check changes nothing in a correct program, and the arguments of an error only describe it. */
const isExempt = ({ type, callee, key }) =>
  (type === 'MethodDefinition' && key.name === 'verify') ||
  (type === 'CallExpression' && ['assert', 'violated'].includes(callee.name)) ||
  (type === 'NewExpression' && callee.name?.endsWith('Error') === true);

async function strykerChanges(module, text, lineStarts) {
  const file = { name: module, content: text, mutate: true };
  const { mutants } = await new Instrumenter(NO_LOG).instrument([file], OPTIONS);
  const offsetOf = ({ line, column }) => lineStarts[line] + column;
  return mutants
    .filter(({ status }) => status !== 'Ignored')
    .map(({ location, mutatorName, replacement }) => ({
      start: offsetOf(location.start),
      end: offsetOf(location.end),
      replacement: NEED_PARENTHESES.has(mutatorName) ? `(${replacement})` : replacement,
    }));
}

async function findMutants(module, text) {
  const lineStarts = [0, ...Array.from(text.matchAll(/\n/g), ({ index }) => index + 1)];
  const nodes = [...nodesOf(parse(text, { ecmaVersion: 'latest', sourceType: 'module' }))];
  const exempt = nodes.filter(isExempt);
  const removals = nodes
    .filter(({ type }) => type === 'ExpressionStatement')
    .map(({ start, end }) => ({ start, end, replacement: ';' }));
  const counts = new Map();
  return [...(await strykerChanges(module, text, lineStarts)), ...removals]
    .filter(({ start, end }) => !text.slice(start, end).includes('\n'))
    .filter(({ start }) => !exempt.some(node => node.start <= start && start < node.end))
    .map(({ start, end, replacement }) => {
      const row = lineStarts.findLastIndex(offset => offset <= start);
      const before = text.slice(lineStarts[row], start).trimStart();
      const after = text.slice(end, lineStarts[row + 1]).trimEnd();
      const original = before + text.slice(start, end) + after;
      const changed = before + replacement + after;
      // The id survives edits of other lines.
      const kind = digestOf(module, original, changed);
      counts.set(kind, (counts.get(kind) ?? 0) + 1);
      const id = digestOf(kind, counts.get(kind)).slice(0, 8);
      return { id, module, line: row + 1, start, end, replacement, original, changed };
    });
}

export async function mutantsOf(workspace, module) {
  const text = workspace.read(module);
  const name = `mutants-${digestOf(THIS_FILE, module, text)}`;
  return recall(name) ?? remember(name, await findMutants(module, text));
}

/** Draws `count` mutants. Each mutant has the same chance, and the same seed draws the same ones as long as their lines stay. */
export function drawSample(mutants, seed, count) {
  return mutants
    .map(mutant => ({ mutant, lot: digestOf(seed, mutant.id) }))
    .sort((one, other) => (one.lot < other.lot ? -1 : 1))
    .slice(0, count)
    .map(({ mutant }) => mutant);
}
