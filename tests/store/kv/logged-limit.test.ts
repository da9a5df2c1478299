import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ByteReader } from '../../../src/store/kv/bytes/byte-reader.ts';
import { ByteWriter } from '../../../src/store/kv/bytes/byte-writer.ts';
import { LOGGED_LIMIT_LEVEL } from '../../../src/store/kv/level.ts';
import { LoggedLimit } from '../../../src/store/kv/logged-limit.ts';

test('the record of the limit opens with and without its last field', () => {
  const out = new ByteWriter(64, 64);
  out.f64(1000);
  out.f64(20);
  out.text('0:1000:fixed');
  const shortEnd = out.length;
  out.f64(900);
  const read = (end: number) => {
    const limit = new LoggedLimit();
    limit.noteLevel(LOGGED_LIMIT_LEVEL);
    limit.read(new ByteReader(out.copy()), end);
    return [limit.reserveFromBytes(LOGGED_LIMIT_LEVEL), limit.members, limit.lastLimitBytes];
  };
  assert.equal(read(shortEnd), [1000, '0:1000:fixed', Number.POSITIVE_INFINITY]);
  assert.equal(read(out.length), [1000, '0:1000:fixed', 900]);
});

test.run();
