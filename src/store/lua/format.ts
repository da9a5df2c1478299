/**
 * `string.format`.
 *
 * @module
 */
import { type Args, type ArgumentReader, toInteger } from './arguments.ts';
import { replaceCharged } from './long-texts.ts';
import type { Machine } from './machine.ts';
import { formatExponent, formatFixed, formatGeneral, untilZero } from './number-text.ts';

const CONVERSION = /%([-+ #0]*)(\d*)(?:(\.)(\d*))?([\s\S]?)/y;
const TWO_64 = 2n ** 64n;

/** Number of steps charged for a call, and for each conversion in the format. */
const CALL_STEPS = 10;
/** `CALL_STEPS` pays for this many digits of a float. */
const USUAL_PRECISION = 14;

interface Conversion {
  readonly flags: string;
  readonly width: number;
  /** Precision of the conversion; null if none was given. */
  readonly precision: number | null;
  readonly letter: string;
}

export function format(reader: ArgumentReader, args: Args): string {
  const { machine } = reader.operations;
  machine.takeSteps(CALL_STEPS);
  const template = reader.text(args, 0);
  machine.chargeRead(template);
  let text = '';
  let next = 0;
  let at = 0;
  for (;;) {
    const percent = template.indexOf('%', at);
    if (percent < 0) break;
    text += template.slice(at, percent);
    at = percent + 2;
    if (template[percent + 1] === '%') {
      machine.chargeSteps(1);
      text += '%';
      continue;
    }
    next++;
    if (next >= args.length) throw reader.error(next, 'no value');
    const conversion = readConversion(reader, template, percent);
    at = conversion.end;
    const shown = convert(reader, args, next, conversion);
    machine.takeSteps(CALL_STEPS);
    machine.takeText(shown.length);
    text += shown;
  }
  machine.takeText(template.length);
  return text + template.slice(at);
}

function readConversion(reader: ArgumentReader, template: string, at: number): Conversion & { end: number } {
  CONVERSION.lastIndex = at;
  const match = CONVERSION.exec(template);
  const [whole = '', flags = '', width = '', point, precision = '', letter = ''] = match ?? [];
  const { machine } = reader.operations;
  if (flags.length > 5) throw machine.error('invalid format (repeated flags)');
  if (width.length > 2 || precision.length > 2)
    throw machine.error('invalid format (width or precision too long)');
  return {
    flags,
    width: Number(width),
    precision: point === undefined ? null : Number(precision),
    letter,
    end: at + whole.length,
  };
}

function convert(reader: ArgumentReader, args: Args, at: number, conversion: Conversion): string {
  const { letter, precision, flags } = conversion;
  switch (letter) {
    case 'c':
      return untilZero(pad(String.fromCharCode(reader.integer(args, at) & 255), conversion, false));
    case 'd':
    case 'i':
      return padNumber(
        digitsOf(BigInt(toInteger(reader.number(args, at))), precision),
        conversion,
        precision === null,
      );
    case 'u':
    case 'o':
    case 'x':
    case 'X':
      return padNumber(
        unsigned(reader.number(args, at), conversion),
        { ...conversion, flags: flags.replace(/[+ ]/g, '') },
        precision === null,
      );
    case 'e':
    case 'E':
    case 'f':
    case 'g':
    case 'G':
      if (precision !== null && precision > USUAL_PRECISION) reader.operations.machine.surcharge(precision);
      return padNumber(floating(reader.number(args, at), conversion), conversion, true);
    case 'q':
      return quoted(reader.operations.machine, reader.text(args, at));
    case 's': {
      const value = reader.text(args, at);
      if (precision === null && value.length >= 100) return value;
      reader.operations.machine.chargeRead(value);
      const shown = untilZero(value);
      return pad(precision === null ? shown : shown.slice(0, precision), conversion, false);
    }
    default:
      throw reader.operations.machine.error(`invalid option '%${letter}' to 'format'`);
  }
}

function digitsOf(value: bigint, precision: number | null): string {
  const digits = String(value < 0n ? -value : value);
  const shown = precision === 0 && value === 0n ? '' : digits.padStart(precision ?? 0, '0');
  return value < 0n ? `-${shown}` : shown;
}

function unsigned(value: number, { letter, precision, flags }: Conversion): string {
  const integer = BigInt(value >= 2 ** 63 && value < 2 ** 64 ? Math.trunc(value) : toInteger(value));
  const size = integer < 0n ? integer + TWO_64 : integer;
  const radix = letter === 'u' ? 10 : letter === 'o' ? 8 : 16;
  const digits = precision === 0 && size === 0n ? '' : size.toString(radix).padStart(precision ?? 0, '0');
  const shown = letter === 'X' ? digits.toUpperCase() : digits;
  if (!flags.includes('#') || size === 0n) return shown;
  if (letter === 'o') return shown.startsWith('0') ? shown : `0${shown}`;
  return letter === 'u' ? shown : `0${letter}${shown}`;
}

function floating(value: number, { letter, precision, flags }: Conversion): string {
  const places = precision ?? 6;
  const isAlternative = flags.includes('#');
  let text: string;
  if (letter === 'f') text = formatFixed(value, places);
  else if (letter === 'e' || letter === 'E') text = formatExponent(value, places);
  else text = formatGeneral(value, places, isAlternative);
  if (isAlternative && Number.isFinite(value) && !text.includes('.')) text = text.replace(/(?=e|$)/, '.');
  return letter === 'E' || letter === 'G' ? text.toUpperCase() : text;
}

/** `mayFill` says whether the flag `0` applies. */
function padNumber(text: string, conversion: Conversion, mayFill: boolean): string {
  const { flags } = conversion;
  let signed = text;
  if (!text.startsWith('-')) {
    if (flags.includes('+')) signed = `+${text}`;
    else if (flags.includes(' ')) signed = ` ${text}`;
  }
  return pad(signed, conversion, mayFill && !/inf|nan/i.test(text));
}

function pad(text: string, { flags, width }: Conversion, mayFill: boolean): string {
  if (text.length >= width) return text;
  if (flags.includes('-')) return text.padEnd(width);
  if (!mayFill || !flags.includes('0')) return text.padStart(width);
  const head = /^(?:[-+ ]?0[xX]|[-+ ]?)/.exec(text)?.[0] ?? '';
  return head + text.slice(head.length).padStart(width - head.length, '0');
}

/** Quotes a text so that Lua can read it back (`%q`). */
function quoted(machine: Machine, text: string): string {
  const inner = replaceCharged(machine, text, /["\\\n\r\0]/g, char => {
    if (char === '\r') return '\\r';
    return char === '\0' ? '\\000' : `\\${char}`;
  });
  return `"${inner}"`;
}
