/**
 * Links that people can read and write, such as `#rule=commit-old-term`. They name what they show, so they work in every version of the lab.
 *
 * @module
 */
import type { Act } from './experiment.ts';
import { actsIn, LinkError } from './link.ts';

/** A moment of a chapter's story in the full lab. */
export interface SceneMoment {
  readonly atMs: number;
  readonly isRuleOn: boolean;
}

const PLACES = ['lab', 'essay', 'check', 'editor', 'exercises'] as const;

export type NamedLink =
  | { readonly kind: (typeof PLACES)[number] }
  | { readonly kind: 'scene'; readonly name: string }
  /** A rule, or a chapter without one. */
  | { readonly kind: 'rule'; readonly name: string; readonly moment: SceneMoment | null }
  /** The link has no verdict: the lab judges the moves again. Without `atMs`, it opens after the last move. */
  | {
      readonly kind: 'exercise';
      readonly name: string;
      readonly acts: readonly Act[];
      readonly atMs?: number;
    };

export function chapterLink(
  { name, rule }: { readonly name: string; readonly rule?: unknown },
  moment?: SceneMoment,
): string {
  const link = `${rule === undefined ? 'chapter' : 'rule'}=${name}`;
  return moment === undefined ? link : `${link}&lab=${moment.atMs}${moment.isRuleOn ? '&on' : ''}`;
}

const DAMAGED = 'this link is damaged: its end is missing, or it was changed. Ask for the whole link';

/** FNV-1a. It detects accidents; a forged link gains nothing, because the lab judges the moves again. */
function checksumOf(moves: readonly string[]): string {
  let sum = 0x811c9dc5;
  for (const byte of new TextEncoder().encode(moves.join('\n'))) sum = Math.imul(sum ^ byte, 0x01000193);
  return (sum >>> 0).toString(36);
}

/** The checksum precedes the moves, so that a link that is cut between two moves still has it. */
export function exerciseLink(name: string, acts: readonly Act[] = [], momentMs?: number): string {
  const moves = acts.map(({ atMs, line }) => `${atMs} ${line}`);
  const fields = new URLSearchParams({ exercise: name });
  if (momentMs !== undefined) fields.append('lab', String(momentMs));
  if (moves.length > 0) fields.append('sum', checksumOf(moves));
  for (const move of moves) fields.append('move', move);
  // `repairedLink` would remove punctuation at the end of the last move.
  const link = fields.toString();
  return repairedLink(link) === link ? link : `${link}&end=1`;
}

/** Links of version 0.3.0, and links that people write, have no checksum. */
function movesIn(fields: URLSearchParams): readonly Act[] {
  const moves = fields.getAll('move');
  if (fields.has('sum') && fields.get('sum') !== checksumOf(moves)) throw new LinkError(DAMAGED);
  return actsIn(
    moves.map(move => {
      const [, atMs, line] = /^([\d.]+) (.+)$/s.exec(move) ?? [];
      if (line === undefined) throw new LinkError(DAMAGED);
      return [Number(atMs), line];
    }),
  );
}

/** Punctuation of the sentence around a link. Browsers encode spaces, `"`, `>` and typographic marks. */
const ENDS_WITH_PUNCTUATION = /(?:[.,;:!?)\]}>"'…’”»]|%20|%3E|%E2%80%(?:99|9D|A6)|%C2%(?:A0|BB))$/i;
const MAX_PUNCTUATION = 8;
/** A line break, with the indentation or quote marks of the next line. */
const LINE_BREAK = /(?:\r|\n|%0D|%0A)+(?:[ >]|%20|%3E)*/gi;

/** Undoes what mail and chat programs do to the text after `#`. A link that this lab has made stays as it is. */
export function repairedLink(code: string): string {
  let link = code.replace(LINE_BREAK, '').replace(/&(?:amp(?:;|%3B))+/gi, '&');
  // A program that wraps links may encode them once more.
  if (/^[a-z]+%3D/i.test(link))
    link = link.replace(/%(25|26|2B|3D)/gi, escaped => decodeURIComponent(escaped));
  if (/^[a-z]+=3D/.test(link)) link = link.replaceAll('=3D', '=');
  link = link.trim();
  for (let rest = MAX_PUNCTUATION; rest > 0; rest--) link = link.replace(ENDS_WITH_PUNCTUATION, '');
  // A quote that has no partner in the link belongs to the sentence.
  return link.split('%22').length % 2 === 0 ? link.replace(/[.,]?%22$/, '') : link;
}

/** Returns null if the text after `#` is not such a link. @throws LinkError */
export function namedLinkOf(code: string): NamedLink | null {
  const place = code === '' ? 'lab' : PLACES.find(known => known === code);
  if (place !== undefined) return { kind: place };
  const fields = new URLSearchParams(code);
  const isCut = code.includes('=') && [...fields].some(([name, value]) => value === '' && name !== 'on');
  if (isCut || code.endsWith('&')) throw new LinkError(DAMAGED);
  const scene = fields.get('scene');
  if (scene !== null) return { kind: 'scene', name: scene };
  const atMs = Number(fields.get('lab') ?? Number.NaN);
  const hasMoment = atMs >= 0 && atMs <= 3_600_000;
  const exercise = fields.get('exercise');
  if (exercise !== null)
    return { kind: 'exercise', name: exercise, acts: movesIn(fields), ...(hasMoment && { atMs }) };
  const name = fields.get('rule') ?? fields.get('chapter');
  if (name === null) return null;
  return { kind: 'rule', name, moment: hasMoment ? { atMs, isRuleOn: fields.has('on') } : null };
}
