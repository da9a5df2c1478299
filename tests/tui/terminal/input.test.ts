import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { fc } from '../../helpers/properties.ts';
import { KeyReader, type ReadEvent } from '../key-reader.ts';

const test = suite('input decoder');

/** Formats events as one line of text: `x`, `<enter>`, `{pasted}`. */
function describe(events: readonly ReadEvent[]): string {
  return events
    .map(event => {
      if (event.kind === 'answer') return `[${event.says}]`;
      if (event.kind === 'paste') return `{${event.text}}`;
      if (event.kind === 'mouse') return `(${event.button} ${event.column},${event.row})`;
      return event.name.length === 1 || event.text.length === 2 ? event.name : `<${event.name}>`;
    })
    .join('');
}

function decode(...chunks: readonly string[]): string {
  const decoder = new KeyReader();
  return describe([...chunks.flatMap(chunk => decoder.push(chunk)), ...decoder.flush()]);
}

const TABLE: readonly (readonly [string, string])[] = [
  ['a', 'a'],
  [' ', '<space>'],
  ['\r', '<enter>'],
  ['\n', '<enter>'],
  ['\t', '<tab>'],
  ['\x1b[Z', '<shift-tab>'],
  ['\x7f', '<backspace>'],
  ['\b', '<backspace>'],
  ['\x1b[3~', '<delete>'],
  ['\x03', '<ctrl-c>'],
  ['\x1a', '<ctrl-z>'],
  ['\x1b', '<escape>'],
  ['\x1b\x1b', '<escape><escape>'],
  ['\x1b[A\x1b[B\x1b[C\x1b[D', '<up><down><right><left>'],
  ['\x1bOA\x1bOB', '<up><down>'],
  ['\x1b[H\x1b[F\x1b[1~\x1b[4~\x1b[7~\x1b[8~', '<home><end><home><end><home><end>'],
  ['\x1b[5~\x1b[6~', '<page-up><page-down>'],
  ['\x1b[1;5C\x1b[1;3D\x1b[1;2A', '<ctrl-right><alt-left><shift-up>'],
  ['\x1bb\x1bf', '<alt-b><alt-f>'],
  ['\x1b1', '<alt-1>'],
  ['\x1b:x', '<escape>:x'],
  ['\x1b\x7f', '<alt-backspace>'],
  ['é√漢😀', 'é√漢😀'],
  ['put a 1\rget a\r', 'put<space>a<space>1<enter>get<space>a<enter>'],
  ['\x1b[200~put a 1\nget a\x1b[201~q', '{put a 1\nget a}q'],
  ['\x1b[200~\x1b[201~x', 'x'],
  ['\x1b[<0;10;5Mx', '(left 9,4)x'],
  ['\x1b[<0;10;5mx', 'x'],
  ['\x1b[<64;1;1M\x1b[<65;300;200M', '(wheel-up 0,0)(wheel-down 299,199)'],
  ['\x1b[<35;4;4Mx', 'x'],
  ['\x1b[?1;2cx', '[done]x'],
  ['\x1b]11;rgb:ffff/fafa/e0e0\x07x', '[light]x'],
  ['\x1b]11;rgb:1e/1e/2e\x1b\\x', '[dark]x'],
  ['\x1b[?997;2nx', '[light]x'],
  ['\x1b]4;1;rgb:00/00/00\x07\x1bP>|xterm(370)\x1b\\x', 'x'],
  ['\x1b]', '<alt-]>'],
  ['\x1bPy', '<alt-P>y'],
  ['\x1bOP\x1bOS\x1b[15~\x1b[24~x', '<f1><f4><f5><f12>x'],
  ['\x1b[34~x', 'x'],
  ['\x1b[9;5~\x1b[1;5Ex', 'x'],
  ['\x1b[3;5~\x1b[2~\x1bOM', '<ctrl-delete><insert><enter>'],
  ['K\x00\x1c\x85', 'K<code-0><code-28><code-133>'],
];

for (const [bytes, expected] of TABLE) {
  test(`${JSON.stringify(bytes)} is ${expected}`, () => assert.is(decode(bytes), expected));
}

test('a sequence cut anywhere gives the same key', () => {
  for (const bytes of ['\x1b[1;5C', '\x1bOA', '\x1b[5~', '\x1b[200~ab\x1b[201~']) {
    for (let at = 1; at < bytes.length; at++) {
      const events = decode(bytes.slice(0, at), bytes.slice(at)).replaceAll('}{', '');
      assert.is(events, decode(bytes), JSON.stringify([bytes.slice(0, at), bytes.slice(at)]));
    }
  }
});

test('Escape waits for what may follow, and only then', () => {
  const decoder = new KeyReader();
  assert.equal(decoder.push('\x1b'), []);
  assert.ok(decoder.splitter.pending);
  assert.is(describe(decoder.flush()), '<escape>');
  assert.not.ok(decoder.splitter.pending);
});

const ANSWERS = '\x1b]11;rgb:ffff/ffff/ffff\x1b\\\x1b[?62;22c';

test('no part of an answer is typed, wherever it is cut, and however late the rest comes', () => {
  for (let at = 1; at < ANSWERS.length; at++) {
    for (const isAwaited of [true, false]) {
      const decoder = new KeyReader();
      if (isAwaited) decoder.splitter.awaitAnswer();
      const events = [
        ...decoder.push(ANSWERS.slice(0, at)),
        ...decoder.flush(),
        ...decoder.push(`${ANSWERS.slice(at)}q`),
        ...decoder.flush(),
      ];
      const [first = '', ...others] = describe(events).split('[light]');
      // A single Escape byte can be the key or the beginning of a sequence. The program waits for more bytes only if it has sent a request.
      assert.match(first, isAwaited ? /^$/ : /^(<escape>|<alt-.>)?$/, `cut at ${at}`);
      assert.match(others.join(), /^(<escape>|<alt-.>)?(\[done\])?q$/, `cut at ${at}`);
    }
  }
});

test('one that comes byte by byte is held together while it is waited for', () => {
  const decoder = new KeyReader();
  decoder.splitter.awaitAnswer();
  const events = [...ANSWERS].flatMap(byte => [...decoder.push(byte), ...decoder.flush()]);
  assert.is(describe(events), '[light][done]');
  assert.not.ok(decoder.splitter.isAwaiting);
});

test('an answer that never ends is forgotten, and a key that was held for it comes', () => {
  const decoder = new KeyReader();
  assert.is(describe([...decoder.push('\x1b]11;rgb:ff'), ...decoder.flush(), ...decoder.giveUp()]), '');
  assert.is(describe(decoder.push('x')), 'x');
  decoder.splitter.awaitAnswer();
  assert.is(describe([...decoder.push('\x1b'), ...decoder.flush()]), '');
  assert.is(describe(decoder.giveUp()), '<escape>');
});

test('a sequence that never ends is given up, and what it held is typed', () => {
  assert.is(decode(`\x1b[${'1'.repeat(100)}`).slice(0, 8), '<escape>');
});

test('keys typed come out one for one, however the chunks are cut', async () => {
  const key = fc.constantFrom(
    'a',
    'Z',
    '7',
    ' ',
    '\r',
    '\t',
    '\x7f',
    '\x01',
    '\x1b[A',
    '\x1b[1;5D',
    '\x1bOB',
    '漢',
    '😀',
  );
  await fc.assert(
    fc.property(fc.array(key, { maxLength: 40 }), fc.array(fc.nat(60), { maxLength: 12 }), (keys, cuts) => {
      const bytes = keys.join('');
      const places = [...new Set(cuts.map(cut => Math.min(cut, bytes.length)))].sort((a, b) => a - b);
      const chunks = [...places, bytes.length].map((end, index) => bytes.slice(places[index - 1] ?? 0, end));
      const expected = keys.map(one => decode(one)).join('');
      assert.is(decode(...chunks), expected);
    }),
  );
});

test('whatever arrives, nothing throws and all printable text outside of sequences is kept', async () => {
  await fc.assert(
    fc.property(fc.array(fc.string({ unit: 'binary', maxLength: 20 }), { maxLength: 8 }), chunks => {
      decode(...chunks);
      const plain = chunks.map(chunk => chunk.replace(/[^ -~]/g, ''));
      const typed = new KeyReader();
      const events = plain.flatMap(chunk => typed.push(chunk));
      assert.is(
        events.map(event => (event.kind === 'mouse' || event.kind === 'answer' ? '' : event.text)).join(''),
        plain.join(''),
      );
    }),
  );
});

test('a paste keeps every character, whatever it holds and however it is cut', async () => {
  const text = fc.string({
    unit: fc.constantFrom('a', '\n', '\r', '\x1b', '[', '2', '0', '1', '~', ' '),
    maxLength: 40,
  });
  await fc.assert(
    fc.property(text, fc.nat(50), (pasted, cut) => {
      fc.pre(!pasted.includes('\x1b[201~'));
      const bytes = `\x1b[200~${pasted}\x1b[201~`;
      const decoder = new KeyReader();
      const events = [...decoder.push(bytes.slice(0, cut)), ...decoder.push(bytes.slice(cut))];
      assert.is(events.map(event => (event.kind === 'paste' ? event.text : '?')).join(''), pasted);
    }),
  );
});

test.run();
