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

/** Returns the direction of most words of a sentence. Its first word may be a name such as `n0`, and quoted values do not count. */
export function directionOf(sentence: string): 'ltr' | 'rtl' | 'auto' {
  if (!RIGHT_TO_LEFT.test(sentence)) return 'ltr';
  const words = sentence.split(WORD).filter(word => /^[^"]*\p{L}{2}/u.test(word));
  const lead = words.reduce((sum, word) => sum + (RIGHT_TO_LEFT.test(word) ? 1 : -1), 0);
  return lead === 0 ? 'auto' : lead > 0 ? 'rtl' : 'ltr';
}
