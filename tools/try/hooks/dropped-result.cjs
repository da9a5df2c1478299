/**
 * Tells from the source whether the program uses the result of a call. The hooks run inside any program, so they have no parser.
 *
 * @module
 */
'use strict';

const TEXTS_AND_COMMENTS =
  /\/\/.*|\/\*[\s\S]*?\*\/|'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\[\s\S]|[^`\\])*`/g;
const TOKENS = /[\w$#]+|&&|\?\.|=>|\n|\S/g;
const CALL = /^(?!(?:async|function|if|for|while|switch|catch|return|await|yield)\b)[\w$#.?!]+(?:<[^(]*>)?\(/;
const WORD = /^[\w$#]/;
const TAKES_VALUE = /^(?:return|await|yield|new|throw|typeof|async|function|in|of|case)$/;

/** Removes a pair of brackets, with its contents, from the end. @param {string[]} tokens */
function popGroup(tokens) {
  for (let depth = 0; tokens.length > 0;) {
    const token = tokens.pop() ?? '';
    depth += Number(')]}'.includes(token)) - Number('([{'.includes(token));
    if (depth === 0) return;
  }
}

/** @param {string[]} tokens */
function lastOf(tokens) {
  while (tokens[tokens.length - 1] === '\n') tokens.pop();
  return tokens[tokens.length - 1] ?? ';';
}

/** Removes an operand such as `a.b(c)[0]!` from the end, as far as its last dot. @param {string[]} tokens */
function popOperand(tokens) {
  for (let last = lastOf(tokens); ')]!'.includes(last); last = tokens[tokens.length - 1] ?? ';')
    if (last === '!') tokens.pop();
    else popGroup(tokens);
  const word = tokens[tokens.length - 1] ?? '';
  if (WORD.test(word) && !TAKES_VALUE.test(word)) tokens.pop();
}

/** @param {string} source @param {number} line @param {number} column of the name of the called function. Both count from 1 on */
function isResultDropped(source, line, column) {
  const lines = source.split('\n').slice(0, line);
  const own = lines.pop() ?? '';
  if (!CALL.test(own.slice(column - 1))) return false;
  const before = [...lines, own.slice(0, column - 1)].join('\n');
  /** @type {string[]} */
  const tokens =
    before.replace(TEXTS_AND_COMMENTS, text => (text[0] === '/' ? ' ' : ' 0 ')).match(TOKENS) ?? [];
  while (['.', '?.', '&&'].includes(lastOf(tokens))) {
    tokens.pop();
    popOperand(tokens);
  }
  const last = lastOf(tokens);
  // Without semicolons, a statement follows the last word or bracket of the one before.
  return WORD.test(last) ? !TAKES_VALUE.test(last) : ';{})]'.includes(last);
}

module.exports = { isResultDropped };
