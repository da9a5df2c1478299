import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { encodeRequest } from '../../../src/base/client/request.ts';

const ARGUMENTS = ['', 'Zoë', '😀', '\ud83d', 'a\r\nb', 42, 'é'.repeat(5000), Uint8Array.of(0, 255)];

for (const encoding of ['utf8', 'latin1'] as const) {
  test(`text, large and binary arguments keep their bytes in any order, in ${encoding}`, () => {
    const bulk = (arg: (typeof ARGUMENTS)[number]): string => {
      const bytes = arg instanceof Uint8Array ? Buffer.from(arg) : Buffer.from(String(arg), encoding);
      return `$${bytes.length}\r\n${bytes.toString('latin1')}\r\n`;
    };
    for (const first of ARGUMENTS) {
      for (const second of ARGUMENTS) {
        const request = encodeRequest([first, second], encoding);
        assert.is(request.toString('latin1'), `*2\r\n${bulk(first)}${bulk(second)}`);
      }
    }
  });
}

test.run();
