/**
 * Tests the request parser: accepted input, the errors for invalid input, and the memory that it holds.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFAULT_PARSER_LIMITS, type ParserLimits } from '../../../../src/cluster/gateway/resp/limits.ts';
import { RequestParser } from '../../../../src/cluster/gateway/resp/parser.ts';
import { ProtocolError } from '../../../../src/cluster/gateway/resp/protocol-error.ts';
import { excessOf } from '../../../../src/cluster/gateway/resp/skipped-command.ts';

const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');

function parseChunks(chunks: readonly Buffer[], limits?: ParserLimits): string[][] {
  const parser = new RequestParser(limits);
  const commands: string[][] = [];
  for (const chunk of chunks) {
    parser.feed(chunk);
    for (let next = parser.next(); next !== null; next = parser.next()) commands.push(next);
  }
  return commands;
}

const parse = (text: string, limits?: ParserLimits): string[][] => parseChunks([bytes(text)], limits);

function refusal(text: string, limits?: ParserLimits): string {
  try {
    parse(text, limits);
  } catch (error) {
    assert.instance(error, ProtocolError);
    return (error as ProtocolError).message;
  }
  throw new Error(`accepted ${JSON.stringify(text)}`);
}

const ALL_BYTES = Array.from({ length: 256 }, (_, byte) => String.fromCharCode(byte)).join('');
const encode = (args: readonly string[]): string =>
  `*${args.length}\r\n${args.map(arg => `$${arg.length}\r\n${arg}\r\n`).join('')}`;

test('commands of one chunk come out in order', () => {
  assert.equal(parse(encode(['SET', 'k', 'v']) + encode(['GET', 'k']) + encode([''])), [
    ['SET', 'k', 'v'],
    ['GET', 'k'],
    [''],
  ]);
});

test('arguments are binary safe', () => {
  assert.equal(parse(encode(['SET', ALL_BYTES, `\r\n*1\r\n${ALL_BYTES}`])), [
    ['SET', ALL_BYTES, `\r\n*1\r\n${ALL_BYTES}`],
  ]);
});

test('a stream split in two at every byte, and into single bytes, gives the same commands', () => {
  const stream = `${encode(['SET', 'key', ALL_BYTES])}PING "a b"\r\n${encode(['GET', 'key'])}*0\r\n\r\nECHO x\n${encode(['', '', 'z'])}`;
  const expected = parse(stream);
  assert.is(expected.length, 5);
  const whole = bytes(stream);
  for (let cut = 0; cut <= whole.length; cut++) {
    assert.equal(parseChunks([whole.subarray(0, cut), whole.subarray(cut)]), expected, `cut at ${cut}`);
  }
  const singles = Array.from({ length: whole.length }, (_, at) => whole.subarray(at, at + 1));
  assert.equal(parseChunks(singles), expected);
});

test('arrays of no or negative length and empty lines are skipped, as in Redis', () => {
  assert.equal(parse(`*0\r\n*-1\r\n*-10\r\n\r\n\n  \r\n${encode(['PING'])}`), [['PING']]);
});

test('inline commands know quotes and escapes', () => {
  assert.equal(parse(`set  "a \\"b\\x00\\n\\q" 'c\\'d\\n' e\r\nping\n`), [
    ['set', 'a "b\0\nq', "c'd\\n", 'e'],
    ['ping'],
  ]);
});

test('quotes that are not closed, or closed inside a word, are refused', () => {
  for (const line of ['set "a', "set 'a", 'set "a"b', "set 'a'b c", 'set "a\\']) {
    assert.is(refusal(`${line}\r\n`), 'Protocol error: unbalanced quotes in request', line);
  }
});

test('every malformed frame is refused with what was wrong', () => {
  const cases: readonly (readonly [string, RegExp])[] = [
    ['*abc\r\n', /^Protocol error: invalid multibulk length \(unexpected 'a'\)$/],
    ['*\r\n', /invalid multibulk length/],
    ['*-\r\n', /invalid multibulk length/],
    ['*1 \r\n', /invalid multibulk length \(unexpected ' '\)/],
    ['*1\rX', /CR without LF/],
    ['*99999999999999999999\r\n', /too large/],
    ['*2147483648\r\n', /invalid multibulk length \(2147483648 arguments, limit 1048576\)/],
    ['*1\r\n:5\r\n', /expected '\$', got ':'/],
    ['*1\r\n\x00', /expected '\$', got '\\x00'/],
    ['*1\r\n$-1\r\n', /invalid bulk length/],
    ['*1\r\n$x\r\n', /invalid bulk length \(unexpected 'x'\)/],
    [
      '*2\r\n$3\r\nGET\r\n$4294967296\r\n',
      /invalid bulk length \(argument 2 has 4294967296 bytes, limit 8388608\)/,
    ],
    ['*1\r\n$4\r\nPINGxx', /bulk string without CRLF at its end/],
    ['*1\r\n$4\r\nPING\rx', /bulk string without CRLF at its end/],
  ];
  for (const [text, expected] of cases) {
    assert.match(refusal(text), expected);
    const split = bytes(text);
    for (let cut = 1; cut < split.length; cut++) {
      assert.throws(() => parseChunks([split.subarray(0, cut), split.subarray(cut)]), expected);
    }
  }
});

test('limits on argument count, argument, frame and inline length are kept', () => {
  const limits = { bulkBytes: 10, frameBytes: 60, arguments: 3, inlineBytes: 8 };
  assert.equal(parse(encode(['1234567890', 'a', 'b']), limits), [['1234567890', 'a', 'b']]);
  assert.match(refusal(encode(['12345678901']), limits), /argument 1 has 11 bytes, limit 10/);
  assert.match(refusal(encode(['a', 'b', 'c', 'd']), limits), /4 arguments, limit 3/);
  assert.match(refusal(encode(['12345', '12345', '12345']), limits), /command too long \(limit 60/);
  assert.equal(parse('12345678\n', limits), [['12345678']]);
  assert.match(refusal('123456789\n', limits), /too big inline request \(limit 8 bytes\)/);
  assert.match(refusal('123456789', limits), /too big inline request/);
});

test('a command above a limit is skipped without its bytes, wherever the stream is cut', () => {
  const limits = { bulkBytes: 10, frameBytes: 70, arguments: 4, inlineBytes: 8, skippedBulkBytes: 40 };
  const cases = [
    [['SET', encode(['DEL', 'k']), 'x'], { limit: 'argument', bytes: 20 }],
    [['a', 'b', 'c', 'd', ''], { limit: 'arguments', count: 5, maxCount: 4 }],
    [['12345', '12345', '12345', '12345'], { limit: 'command', maxBytes: 70 }],
  ] as const;
  for (const [words, excess] of cases) {
    const whole = bytes(encode(['A']) + encode(words) + encode(['B']));
    const cuts = Array.from(whole.keys(), cut => [whole.subarray(0, cut), whole.subarray(cut)]);
    for (const chunks of [...cuts, Array.from(whole, byte => Buffer.of(byte))]) {
      const commands = parseChunks(chunks, limits).map(command => excessOf(command) ?? command);
      assert.equal(commands, [['A'], excess, ['B']]);
    }
  }
  assert.match(refusal('*1\r\n$41\r\n', limits), /argument 1 has 41 bytes/);
  assert.match(refusal(`*1\r\n$11\r\n${'x'.repeat(13)}`, limits), /without CRLF/);
  const parser = new RequestParser();
  parser.feed(bytes(`*2\r\n$3\r\nSET\r\n$500000000\r\n${'x'.repeat(60_000)}`));
  assert.is(parser.next(), null);
  parser.feed(Buffer.alloc(1_000_000));
  assert.equal([parser.next(), parser.heldBytes], [null, 0]);
});

test('an announced 8 MiB argument takes memory only as it arrives', () => {
  const parser = new RequestParser();
  parser.feed(bytes(`*2\r\n$3\r\nSET\r\n$${DEFAULT_PARSER_LIMITS.bulkBytes}\r\n`));
  assert.is(parser.next(), null);
  assert.ok(parser.heldBytes < 16 * 1024, `${parser.heldBytes} bytes`);
  const piece = Buffer.alloc(1000, 'x');
  for (let i = 0; i < 100; i++) {
    parser.feed(piece);
    assert.is(parser.next(), null);
  }
  assert.ok(parser.heldBytes < 300_000, `${parser.heldBytes} bytes`);
});

test('a large argument in many chunks arrives whole, and the command after it too', () => {
  const value = Buffer.alloc(3_000_000, 'abcdefg').toString('latin1');
  const stream = bytes(encode(['SET', 'k', value]) + encode(['GET', 'k']));
  const chunks: Buffer[] = [];
  for (let at = 0; at < stream.length; at += 65_521) chunks.push(stream.subarray(at, at + 65_521));
  assert.equal(parseChunks(chunks), [
    ['SET', 'k', value],
    ['GET', 'k'],
  ]);
});

test('a name that resembles the previous one stays itself, wherever the chunks are cut', () => {
  const names = [
    'GET',
    'GET',
    'SET',
    'SEt',
    'SETNX',
    'SET',
    '',
    '',
    'ZREMRANGEBYSCORE',
    'ZREMRANGEBYSCORF',
    'SET',
  ];
  const commands = names.map((name, at) => [name, `key${at}`]);
  const input = bytes(commands.map(encode).join(''));
  for (let cut = 0; cut < input.length; cut++)
    assert.equal(parseChunks([input.subarray(0, cut), input.subarray(cut)]), commands);
});

test.run();
