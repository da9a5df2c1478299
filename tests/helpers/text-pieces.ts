/**
 * Extracts the texts from a source file, to check whether the tests have caused the program to print all of them.
 *
 * @module
 */

/** Matches complete comments, plain strings and regular expressions, but only the beginning of a template. */
const TOKEN =
  /\/\/.*|\/\*[\s\S]*?\*\/|'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|(?<=[(=,:;!&|?{[]\s*)\/(?:[^/\\\n[]|\\.|\[(?:[^\]\\\n]|\\.)*\])+\/|[`{}]/g;

const TEMPLATE_PART = /(?:[^`\\$]|\\.|\$(?!\{))*/y;

/** Requires at least two words. Shorter texts are names or occur in many sentences. */
const HAS_WORDS = /[a-z’']+,? [a-z]+/i;

/** Returns the constant parts of the strings and templates in `source` that contain words, as they are printed. */
function textPieces(source: string): readonly string[] {
  const pieces: string[] = [];
  /** @returns the end of the template that begins before `from` */
  const template = (from: number): number => {
    let at = from;
    for (;;) {
      TEMPLATE_PART.lastIndex = at;
      const [part = ''] = TEMPLATE_PART.exec(source) ?? [];
      pieces.push(part);
      at += part.length;
      if (source[at] !== '$') return at + 1;
      at = code(at + 2);
    }
  };
  /** @returns the end of the block that begins before `from` */
  const code = (from: number): number => {
    let at = from;
    for (let depth = 0; ;) {
      TOKEN.lastIndex = at;
      const found = TOKEN.exec(source);
      if (found === null) return source.length;
      const [token] = found;
      at = found.index + token.length;
      if (token === '`') at = template(at);
      else if (token === '{') depth += 1;
      else if (token === '}' && depth-- === 0) return at;
      else if (/^['"]/.test(token)) pieces.push(token.slice(1, -1));
    }
  };
  code(0);
  return pieces.map(piece => piece.replace(/\\(.)/g, '$1')).filter(piece => HAS_WORDS.test(piece));
}

/** Returns the texts of `source` that do not occur in `said`. */
export function unsaidPieces(source: string, said: Iterable<string>): readonly string[] {
  const all = [...said].join('\n');
  return textPieces(source).filter(piece => !all.includes(piece));
}
