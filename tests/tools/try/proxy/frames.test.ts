/**
 * Tests where requests and replies end, whatever the pieces in which they arrive.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ReplyFrames } from '../../../../src/base/client/reply-frames.ts';
import { replyText } from '../../../../src/contract/calls/reply-text.ts';
import { BROKEN, RequestFrames } from '../../../../tools/try/proxy/frames/request-frames.ts';
import { requestOf, wordsOf } from '../../../../tools/try/proxy/frames/request-words.ts';
import { SHOWN_BYTES, shownReply } from '../../../../tools/try/proxy/frames/shown-reply.ts';

const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');

/** Returns the frames that a scanner finds in `text` when it arrives in pieces of `size` bytes. */
function framesIn(
  scanner: { next(bytes: Buffer, at: number): number },
  text: string,
  size: number,
): string[] {
  const frames: string[] = [];
  let begun = '';
  for (let from = 0; from < text.length; from += size) {
    const piece = bytesOf(text.slice(from, from + size));
    let at = 0;
    for (let end = scanner.next(piece, at); end >= 0; end = scanner.next(piece, at)) {
      frames.push(begun + piece.toString('latin1', at, end));
      begun = '';
      at = end;
    }
    begun += piece.toString('latin1', at);
  }
  assert.is(begun, '');
  return frames;
}

const REQUESTS = [
  requestOf(['GET', 'k']).toString('latin1'),
  requestOf(['set', 'a\r\nb', 'x'.repeat(300)]).toString('latin1'),
  requestOf(['']).toString('latin1'),
  'ping\r\n',
  '\r\n',
  '*0\r\n',
  '*-1\r\n',
  requestOf(['subscribe', 'a', 'b', 'c']).toString('latin1'),
];

test('requests end where Redis sees their end', () => {
  for (let size = 1; size < 40; size++) {
    assert.equal(framesIn(new RequestFrames(), REQUESTS.join(''), size), REQUESTS, `pieces of ${size} bytes`);
  }
});

test('only names that matter are noted, in any case and in any pieces', () => {
  for (const [name, isNoted] of [
    ['SELECT', true],
    ['SubScribe', true],
    ['chaos', true],
    ['strlen', false],
    ['hmset', false],
    ['x'.repeat(500), false],
  ] as const) {
    for (const size of [1, 7, 1000]) {
      const frames = new RequestFrames();
      framesIn(frames, requestOf([name, 'a']).toString('latin1'), size);
      assert.is(frames.isNoted, isNoted, `${name} in pieces of ${size}`);
    }
  }
});

test('with a list of plain names, all others are noted before a byte can pass', () => {
  for (const name of ['GET', 'set', 'json.arrappend.long']) {
    const request = requestOf([name, 'a']);
    for (let cut = 1; cut < request.length; cut++) {
      const frames = new RequestFrames(new Set(['get']));
      for (const piece of [request.subarray(0, cut), request.subarray(cut)]) {
        frames.next(piece, 0);
        if (frames.hasName) assert.is(frames.isNoted, name !== 'GET', `${name}, cut at ${cut}`);
      }
    }
  }
});

test('what is no request is told at once', () => {
  for (const text of ['*1\r\nping\r\n', '*1\r\n$-1\r\n', '*1\r\n$a\r\n', '*x\r\n']) {
    assert.is(new RequestFrames().next(bytesOf(text), 0), BROKEN, JSON.stringify(text));
  }
});

test('the words of a request are its bytes', () => {
  assert.equal(wordsOf(requestOf(['set', 'k\xff\r\n', ''])), ['set', 'k\xff\r\n', '']);
  assert.equal(wordsOf(bytesOf('set k "a b"\r\n')), ['set', 'k', 'a b']);
  assert.equal(wordsOf(bytesOf('set k "a\r\n')), []);
});

const REPLIES: readonly (readonly [string, string])[] = [
  ['+OK\r\n', 'OK'],
  ['-ERR no 5\r\n', '(error) ERR no 5'],
  [':-12\r\n', '(integer) -12'],
  [':9223372036854775807\r\n', '(integer) 9223372036854775807'],
  ['$5\r\na\r\nbc\r\n', '"a\\r\\nbc"'],
  ['$0\r\n\r\n', '""'],
  ['$-1\r\n', '(nil)'],
  ['*-1\r\n', '(nil)'],
  ['_\r\n', '(nil)'],
  ['*0\r\n', '[]'],
  ['*3\r\n:1\r\n*2\r\n$1\r\na\r\n$-1\r\n+b\r\n', '[(integer) 1, ["a", (nil)], b]'],
  ['%1\r\n$1\r\na\r\n~2\r\n:1\r\n:2\r\n', '["a", [(integer) 1, (integer) 2]]'],
  [',1.5\r\n', '(double) 1.5'],
  ['#t\r\n', '(true)'],
  ['=5\r\ntxt:a\r\n', 'a'],
  ['|1\r\n+ttl\r\n:5\r\n$1\r\nv\r\n', '"v"'],
  ['>2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\nk\r\n', '["invalidate", ["k"]]'],
  ['(12345678901234567890\r\n', '(integer) 12345678901234567890'],
];

test('replies of both protocols end where they end, and are shown as they are', () => {
  const texts = REPLIES.map(([text]) => text);
  for (let size = 1; size < 30; size++) {
    assert.equal(framesIn(new ReplyFrames(), texts.join(''), size), texts, `pieces of ${size} bytes`);
  }
  for (const [text, told] of REPLIES) assert.is(replyText(shownReply(bytesOf(text))), told);
});

test('of a long reply the beginning is enough for what the record shows', () => {
  const items = Array.from({ length: 50_000 }, (_, at) => `$6\r\n${String(at).padStart(6, '0')}\r\n`);
  const list = bytesOf(`*${items.length}\r\n${items.join('')}`);
  const expected = replyText(Array.from({ length: 50_000 }, (_, at) => String(at).padStart(6, '0')));
  assert.is(replyText(shownReply(list.subarray(0, SHOWN_BYTES))), expected);
  const text = 'y'.repeat(1_000_000);
  const bulk = bytesOf(`$${text.length}\r\n${text}\r\n`);
  assert.is(replyText(shownReply(bulk.subarray(0, SHOWN_BYTES))), replyText(text));
});

test.run();
