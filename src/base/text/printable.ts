/**
 * Escapes control characters. Stored values, quoted files and replies of servers may contain codes that set the title of a terminal, clear its
 * screen, fill its clipboard, or reverse the direction of the text after them.
 *
 * @module
 */
import { hideSecrets, jsonWithoutSecrets } from './secrets.ts';

/** Scripts whose spelling needs U+200C or U+200D after a letter, such as that of Persian. */
const JOINING_LETTER = `[${'Arab Syrc Mong Deva Beng Guru Gujr Orya Taml Telu Knda Mlym Sinh'.replace(/(\w+) ?/g, String.raw`\p{scx=$1}`)}]`;

/** Format characters in places where they only shape the visible text. Elsewhere they would hide a difference between two texts. */
export const READABLE = [
  String.raw`\u200d(?<=\p{Extended_Pictographic}[\ufe0f\p{Emoji_Modifier}]?.)(?=\p{Extended_Pictographic})`,
  String.raw`[\u200c\u200d](?<=(?=[\p{L}\p{M}])${JOINING_LETTER}.)`,
  // Persian also joins a suffix to a number.
  String.raw`\u200c(?<=\p{Nd}.)(?=\p{L})(?=${JOINING_LETTER})`,
  // The flags of England, Scotland and Wales.
  String.raw`\u{1f3f4}\u{e0067}\u{e0062}[\u{e0061}-\u{e007a}]{3}\u{e007f}`,
].join('|');

const UNPRINTABLE = new RegExp(String.raw`(${READABLE})|[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}\p{Cn}\p{Co}]`, 'gu');

const hex = (code: number, digits: number): string => code.toString(16).padStart(digits, '0');

/** Characters that may occur unescaped in JSON are replaced with an equivalent JSON escape. */
const escaped = (character: string): string => {
  if (character === '\t') return '\\t';
  if (character === '\n') return '\\n';
  if (character < ' ') return `\\x${hex(character.charCodeAt(0), 2)}`;
  return Array.from({ length: character.length }, (_, at) => `\\u${hex(character.charCodeAt(at), 4)}`).join(
    '',
  );
};

/** Escapes all control characters, including line breaks. */
export const printableLine = (text: string): string =>
  text.replace(UNPRINTABLE, (character, readable?: string) => readable ?? escaped(character));

/** Escapes control characters except line breaks and tabs. */
export const printable = (text: string): string =>
  text.replace(UNPRINTABLE, (character, readable?: string) =>
    readable !== undefined || character === '\n' || character === '\t' ? character : escaped(character),
  );

/** GitHub Actions runs a line that begins with `::name::`. It, Azure Pipelines and TeamCity also run `##name[…]` anywhere in a line. */
const CI_COMMAND = /(?<=^[^\S\n\r]{0,200}):(?=:[a-z][\w-]*(?: .*)?::)|#(?=#(?:vso|teamcity)?\[)/gim;

/** Escapes control characters if the stream is a terminal. Pipes and files receive them unchanged. */
export const dataFor = (stream: { readonly isTTY?: boolean }, text: string): string =>
  stream.isTTY === true ? printable(text) : text;

/** The filter for all messages: like `dataFor`, but also hides secrets, and escapes what a CI server would run as a command. */
export const textFor = (stream: { readonly isTTY?: boolean }, text: string): string =>
  dataFor(stream, hideSecrets(text).replace(CI_COMMAND, escaped));

/** Like `textFor`, for a value that is printed as JSON. */
export const jsonFor = (stream: { readonly isTTY?: boolean }, value: unknown, indent: number): string =>
  dataFor(stream, jsonWithoutSecrets(value, indent, hideSecrets).replace(CI_COMMAND, escaped));
