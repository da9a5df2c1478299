/**
 * Decides how a page lays out text that runs from right to left, such as Persian or Hebrew.
 *
 * @module
 */

const RIGHT_TO_LEFT = /[\p{sc=Arab}\p{sc=Hebr}\p{sc=Syrc}\p{sc=Thaa}\p{sc=Nkoo}\p{sc=Adlm}]/u;
/** A quoted text is one word. A cut may have removed its closing quote. */
const WORD = /("(?:[^"\\\n]|\\.)*"?|[^\s",«»[\]]+)/;

/**
 * Splits a command or a reply, so that the caller can isolate each word that runs from right to left. Without that, a browser swaps such a word with
 * its neighbours.
 */
export function isolateWords<Part>(
  text: string,
  plain: (text: string) => Part,
  isolated: (word: string) => Part,
): Part[] {
  if (!RIGHT_TO_LEFT.test(text)) return [plain(text)];
  return text.split(WORD).map(part => (RIGHT_TO_LEFT.test(part) ? isolated(part) : plain(part)));
}

/** Words that run from right to left, with the spaces, signs and numbers between them. */
const PHRASE = new RegExp(
  String.raw`(${RIGHT_TO_LEFT.source}(?:[\P{L}${RIGHT_TO_LEFT.source}]*${RIGHT_TO_LEFT.source})?\p{M}*)`,
  'v',
);

/**
 * Splits a sentence that runs from left to right, so that the caller can isolate each phrase of the other direction. Without that, a browser moves a
 * number that follows the phrase in front of it.
 */
export function isolatePhrases<Part>(
  sentence: string,
  plain: (text: string) => Part,
  isolated: (phrase: string) => Part,
): Part[] {
  const direction = directionOf(sentence);
  const first = direction === 'auto' ? (/\p{L}/u.exec(sentence)?.[0] ?? '') : '';
  if (direction === 'rtl' || RIGHT_TO_LEFT.test(first)) return [plain(sentence)];
  return sentence.split(PHRASE).map((part, at) => (at % 2 === 1 ? isolated(part) : plain(part)));
}

/** Returns the direction of most words of a sentence. Its first word may be a name such as `n0`, and quoted values do not count. */
export function directionOf(sentence: string): 'ltr' | 'rtl' | 'auto' {
  if (!RIGHT_TO_LEFT.test(sentence)) return 'ltr';
  const words = sentence.split(WORD).filter(word => /^[^"]*\p{L}{2}/u.test(word));
  const lead = words.reduce((sum, word) => sum + (RIGHT_TO_LEFT.test(word) ? 1 : -1), 0);
  return lead === 0 ? 'auto' : lead > 0 ? 'rtl' : 'ltr';
}
