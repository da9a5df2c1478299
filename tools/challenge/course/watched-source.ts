/**
 * Rewrites a copy of a student's Go file for virtual time, so that `go/0watch` sees its calls, locks, loops, sleeps and readings of the clock.
 * Each line keeps its number.
 *
 * @module
 */
import { basename } from 'node:path';
import { codeOf, importsOf } from './go-source.ts';

/** The name under which a rewritten file imports `0watch`. */
const WATCH = 'raftkvWatch';

interface Edit {
  readonly at: number;
  /** The number of characters that the text replaces. */
  readonly length: number;
  readonly text: string;
}

/** Returns the position of the brace that opens the body of the loop or function that begins at `start`, or -1. */
function bodyOf(code: string, start: number): number {
  let depth = 0;
  for (let at = start; at < code.length; at++) {
    const character = code.charAt(at);
    if (character === '{' && depth === 0) return at;
    if ('([{'.includes(character)) depth++;
    else if (')]}'.includes(character)) depth--;
  }
  return -1;
}

/** Returns the position of a loop's label, which must stay directly before the loop. Without a label, returns the loop's position. */
function startOfLoop(code: string, keywordAt: number): number {
  const before = code.slice(0, keywordAt).trimEnd();
  const label = before.endsWith(':') ? /\w+(?=:$)/.exec(before.slice(-200))?.[0] : undefined;
  if (label === undefined) return keywordAt;
  const isLabel = new RegExp(`\\b(?:break|continue)[ \\t]+${label}\\b`).test(code);
  return isLabel ? before.length - label.length - 1 : keywordAt;
}

function loopEdits(code: string): readonly Edit[] {
  // Go forbids a jump over the declaration of a loop's counter.
  if (/\bgoto\b/.test(code)) return [];
  return [...code.matchAll(/\bfor\b/g)].flatMap(({ index }, number) => {
    const body = bodyOf(code, index);
    const header = code.slice(index, body);
    if (body === -1 || /\b(?:range|func)\b|\[\]/.test(header)) return [];
    const hasPostStatement = (header.split(';')[2] ?? '').trim() !== '';
    const counter = `raftkvLoop${number}`;
    const declaration = `${counter} := ${WATCH}.${hasPostStatement ? 'Counted' : 'While'}(); `;
    return [
      { at: startOfLoop(code, index), length: 0, text: declaration },
      { at: body + 1, length: 0, text: ` ${counter}.Next();` },
    ];
  });
}

/** The functions that the course's tests call. */
const ENTRY_POINT = /^func\s*(?:\([^)]*\bRaft\s*\)\s*(?:GetState|Start|Kill)|Make)\s*\(/gm;

const entryEdits = (code: string): readonly Edit[] =>
  [...code.matchAll(ENTRY_POINT)]
    .map(({ index }) => bodyOf(code, index))
    .filter(body => body !== -1)
    .map(body => ({ at: body + 1, length: 0, text: ` defer ${WATCH}.Returned(${WATCH}.Called());` }));

/** Returns the names by which a file refers to a package. */
const namesOf = (source: string, packages: readonly string[]): readonly string[] =>
  importsOf(source)
    .filter(({ path }) => packages.includes(basename(path)))
    .map(({ path, alias }) => alias ?? basename(path).replace(/^go-/, ''))
    .filter(name => name !== '_');

function replacements(code: string, pattern: string, textOf: (name: string) => string): readonly Edit[] {
  return [...code.matchAll(new RegExp(pattern, 'gm'))].map(({ index, 0: found, 1: name = '' }) => ({
    at: index,
    length: found.length,
    text: textOf(name),
  }));
}

/** Adds an import to the line of the package clause. */
export function withImport(source: string, name: string, path: string): string {
  const clause = /\bpackage\s+\w+/.exec(codeOf(source));
  const end = clause === null ? 0 : clause.index + clause[0].length;
  return `${source.slice(0, end)}; import ${name} "${path}"${source.slice(end)}`;
}

/** @param module the name of the Go module that contains `0watch` */
export function watchedSource(source: string, module: string): string {
  const code = codeOf(source);
  const ofWatch = (name: string): string => `${WATCH}.${name}`;
  const lockPackages = namesOf(source, ['sync', 'go-deadlock']);
  const timePackages = namesOf(source, ['time']);
  const edits = [
    ...entryEdits(code),
    ...loopEdits(code),
    ...lockPackages.flatMap(name => replacements(code, `(?<![\\w.])${name}\\.((?:RW)?Mutex)\\b`, ofWatch)),
    ...timePackages.flatMap(name => [
      ...replacements(code, `(?<![\\w.])${name}\\.(Sleep|AfterFunc|Now|Since|Until)\\b`, ofWatch),
      ...replacements(code, `(?<=^[ \\t]*|[{;][ \\t]*)<-[ \\t]*${name}\\.After\\b`, () => ofWatch('Sleep')),
    ]),
  ];
  if (edits.length === 0) return source;
  const edited = edits
    .toSorted((one, other) => one.at - other.at)
    .reduceRight(
      (text, edit) => text.slice(0, edit.at) + edit.text + text.slice(edit.at + edit.length),
      source,
    );
  // The edits may have removed the last use of an import. An import that the student never used must stay an error.
  const isUsed = (name: string): boolean => new RegExp(`(?<![\\w.])${name}\\.`).test(code);
  const uses = [
    ...lockPackages.filter(isUsed).map(name => `var _ ${name}.Locker`),
    ...timePackages.filter(isUsed).map(name => `var _ ${name}.Duration`),
  ];
  return `${withImport(edited, WATCH, `${module}/0watch`)}\n${uses.join('\n')}\n`;
}
