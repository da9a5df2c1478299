/**
 * Calls of every built-in function of Lua, with the inputs that are slowest for their steps. Each call can run any number of times.
 *
 * @module
 */

/** Defines the variables of the calls. */
export const CALL_DATA = `local ids, halves, reals, stamps, words, lists, fields, sparse = {}, {}, {}, {}, {}, {}, {}, {}
for i = 1, 100 do
  ids[i], halves[i], reals[i], stamps[i], words[i], lists[i] = i, i + 0.5, i / 7, 1.7e15 + i, 'w' .. i, {}
  fields['f' .. i], sparse[i + 1] = true, i
end
local text, mixed, slashes, digits = ('word '):rep(200), ('aB'):rep(500), ('/\\1\\n'):rep(300), ('7'):rep(15)
local numerals = {} for i = 1, 100 do numerals[i] = tostring(i) end
local json, packed = {}, {}
for name, value in pairs({ids = ids, reals = reals, words = words, lists = lists, fields = fields, slashes = slashes}) do
  json[name], packed[name] = cjson.encode(value), cmsgpack.pack(value)
end
local function nothing() end
local function forever() while true do coroutine.yield() end end
local thread, dead = coroutine.create(forever), coroutine.create(nothing)
local x, i = 0, 0`;

const each = (template: string, words: string): string[] =>
  words.split(' ').map(word => template.replaceAll('@', word));

const OTHERS = `x = 0.5 ^ (i / 1e6)|x = digits + digits|x = '0x1f' + 1|x = i .. ''|x = i / 7 .. ''|x = text .. i|x = {1, a = 2, 3}|x = {unpack(ids)}
assert(i)|collectgarbage()|gcinfo()|pcall(error, 'x')|pcall(error, 1 / 7)|xpcall(error, nothing)|getmetatable(text)|setmetatable(ids, nil)
for _ in ipairs(ids) do end|for _ in pairs(fields) do end|next(fields)|loadstring('return 1')|loadstring('(')|load(nothing)|rawequal(text, mixed)
rawget(ids, 1)|rawset(ids, 1, 1)|select(2, unpack(ids))|tonumber(digits)|tonumber(' 1 ')|tonumber('x')|tonumber('0xff')|tonumber('f', 16)
tonumber(digits, 16)|tostring(i)|tostring(i / 7)|tostring(1e300 / i)|tostring(1.7e15 + i)|tostring(ids)|type(i)|unpack(ids)|unpack(ids, 1, 7)|unpack(sparse, 2, 100)
string.byte(text)|string.byte(text, 1, -1)|string.char(65)|string.char(unpack(ids))|pcall(string.dump)|string.find(text, 'wore', 1, true)
string.find(mixed, 'aC')|string.find(text, '%d')|string.match(text, '(%a+) (%a+)')|string.match(text, '^[%a ]*$')|string.gfind(text, '.')
for _ in string.gmatch(text, '.') do end|string.gsub(text, '.', '%0%0')|string.gsub(text, '.', 'x')|string.gsub(text, '%a+', fields)|string.len(text)
string.lower(mixed)|string.upper(mixed)|string.upper(text)|string.lower('aBcDeF')|string.rep('ab', 10)|string.reverse('ab')|string.reverse(text)|string.sub(text, 2)
string.format('%d %x', i, i)|string.format('%5s', 'a')|string.format('%q', slashes)|string.format('%.2f', i / 8)|string.format('%g', i / 7)
string.format('%.17g', i + 0.5)|string.format('%.99f', 1e308)|string.format('%.99e', 1e-300)
table.foreach(fields, nothing)|table.foreachi(ids, nothing)|table.getn(ids)|table.insert(ids, 1, table.remove(ids, 1))|table.maxn(fields)
pcall(table.setn)|table.sort(ids)|table.sort(words)|table.sort(lists[1])|table.sort(ids, nothing)
math.sin(1e300)|math.fmod(1e308, 3e-300)|math.max(unpack(ids))|math.min(unpack(numerals))|bit.bor(unpack(ids))
coroutine.create(nothing)|coroutine.resume(thread)|coroutine.resume(dead)|coroutine.running()|coroutine.status(thread)|coroutine.wrap(nothing)()
cjson.new()|cjson.decode('1')|cjson.decode('{"a":1}')|cmsgpack.unpack_one(packed.ids, 5)|cmsgpack.unpack_limit(packed.ids, 50, 5)
struct.pack('>I4I4I4', i, i, i)|struct.pack('ddd', i, i, i)|struct.unpack('>I4I4I4', text)|struct.unpack('ddd', text)|struct.size('iii')
redis.call('set', 'a', i / 7)|redis.call('exists', unpack(halves))|redis.call('exists', unpack(ids))|redis.call('time')|redis.pcall('none')|redis.pcall()|redis.error_reply('a')
redis.error_reply(text)|redis.status_reply('a')|redis.sha1hex('')|redis.sha1hex(text)|redis.sha1hex(i / 7)|redis.setresp(2)|redis.set_repl(3)|redis.acl_check_cmd('get', 'a')
redis.acl_check_cmd('del', unpack(reals))|redis.replicate_commands()|redis.breakpoint()|redis.debug()|redis.log(0, 'a')`;

export const BUILT_IN_CALLS: readonly string[] = [
  ...OTHERS.split(/[|\n]/),
  ...each(
    'math.@(0.7)',
    'abs acos asin atan ceil cos cosh deg exp floor frexp log log10 modf rad randomseed sin sinh sqrt tan tanh',
  ),
  ...each('math.@(1.5, 7)', 'atan2 ldexp mod pow random'),
  ...each('bit.@(i, 3)', 'arshift band bnot bswap bxor lshift rol ror rshift tobit tohex'),
  ...each('table.concat(@)', 'ids reals words'),
  ...each('cjson.encode(@)', 'i ids halves reals stamps words lists fields slashes'),
  ...each('cjson.decode(json.@)', 'ids reals words lists fields slashes'),
  ...each('cjson.encode_@()', 'sparse_array max_depth number_precision keep_buffer invalid_numbers'),
  ...each('cjson.decode_@()', 'max_depth invalid_numbers array_with_array_mt'),
  ...each('cmsgpack.pack(@)', 'i ids reals stamps words lists fields'),
  ...each('cmsgpack.unpack(packed.@)', 'ids reals words lists fields'),
];
