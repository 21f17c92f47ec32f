/** Lua scripts that give large, negative and boundary numbers to every library function. */

import { sweep } from '../../support/trials';

const MAGNITUDES = `0 0.5 1 1.5 2 3 10 16 31 32 33 65 127 128 255 256 2^15 2^16 2^31-1 2^31-0.5 2^31
  2^31+1 2^32-1 2^32 2^32+2 2^32+16 2^32+65 1700000000123 2^51+1 2^53-1 2^53 2^53+2 1e15 1e17
  2^63-1024 2^63 2^63+2048 2^64-2048 2^64 2^65 1e100 1.7976931348623157e308 5e-324 1/0 0/0`;
/** `tonumber` keeps the compiler from merging the constants 0 and -0. */
const NUMBERS = MAGNITUDES.split(/\s+/).flatMap((each) => [each, `-tonumber(${each})`]);
/** Each second argument is paired with every first one, in a script of its own. */
const PINNED = ['0', '2', '-tonumber(1.5)', '33', '2^31', '-tonumber(2^32+2)', '2^63', '0/0'];
const SECOND_NUMBERS = sweep(
  PINNED,
  NUMBERS.filter((each) => !PINNED.includes(each)),
);

const DIGITS = `7fffffff 80000000 ffffffff 100000000 2147483648 4294967296 1700000000123
  9007199254740993 7fffffffffffffff 8000000000000000 ffffffffffffffff 10000000000000000
  9223372036854775807 9223372036854775808 18446744073709551615 18446744073709551616
  0x100000000 0xffffffffffffffffff 1e400 1e-400 1e4294967297 1x`;
const NUMERALS = DIGITS.split(/\s+/).flatMap((each) => [`'${each}'`, `'-${each}'`]);

/** `show` omits the sign of a NaN, which depends on the processor and the C library. */
const HELPERS = String.raw`
local s = 'abcdef'
local function list() return {'p', 'q', 'r'} end
local function echo(...) return ... end
local function between(x, low, high)
  local int = math.abs(x) < 2^63 and bit.tobit(math.modf(x) % 2^32) or 0
  return int >= low and int <= high
end
local function bytes(x) return struct.pack('>d', x) .. struct.pack('<d', x) .. ('\200'):rep(16) end
local function near(x) return x == x and string.format('%.13g', x) end
local function masked(isOk, ...) if isOk then return ... end return (...):gsub('offset.*', '') end
local function show(x)
  if x ~= x then return 'nan' end
  if type(x) == 'number' then return string.format('%.17g', x) end
  if type(x) ~= 'table' then return tostring(x):gsub('[^ -~]', function(c) return '\\' .. c:byte() end) end
  local items = {}
  for k, v in pairs(x) do items[#items + 1] = show(k) .. '=' .. show(v) end
  table.sort(items)
  return '{' .. table.concat(items, ' ') .. '}'
end`;

const each = (names: string, call: (name: string) => string) => names.split(' ').map(call);

/**
 * Function bodies or expressions. `a` and `b` take every number, and `n` every numeral. `between`
 * skips counts that would occupy redis-server for minutes or that its unpatched versions mishandle.
 */
export const CALLS = [
  'a + 1, a - 1, a * 3, a / 3, a % 7, 7 % a, a ^ 2, 2 ^ a',
  ...["-a, a .. ''", 'n + 0'],
  ...['a < b, a == b, a % b', 'local t = {1, 2} t[a] = 3 return t, #t, t[a + 1]'],
  'local t = {} for i = a, a + 2 do t[#t + 1] = i if #t > 3 then break end end return t',
  ...each('assert tostring tonumber type getmetatable', (name) => `${name}(a)`),
  ...['tonumber(n)', "tonumber('11', a)", 'tonumber(a, 16)'],
  ...each('2 8 11 16 36', (base) => `tonumber(n, ${base})`),
  ...[
    "loadstring('return ' .. n)()",
    'local t = {"return " .. n} return load(function() return table.remove(t) end)()',
  ],
  ...['select(a, 1, 2, 3)', 'unpack(list(), a, a)', 'select("#", unpack(list(), 1, a))'],
  ...["error('x', between(a, 2, 9) and 1 or a)", 'error(a)', 'pcall(echo, a)'],
  ...['xpcall(function() error(a, 0) end, echo)', 'next({1, 2, 3}, a)', 'rawequal(a, a + 1)'],
  ...['rawget(list(), a)', 'rawset(list(), a, 1)', 'ipairs({})(list(), a)', 'pairs({})(list(), a)'],
  'setmetatable({}, {__index = function(_, k) return k end})[a]',
  "collectgarbage('setpause', a) return collectgarbage('setpause', 200)",
  'coroutine.resume(coroutine.create(echo), a)',
  'coroutine.wrap(function() coroutine.yield(a) end)()',

  ...['string.sub(s, a, b)', 'string.sub(s, a)', 'string.byte(s, a, b)', 'string.byte(s, a)'],
  ...["string.find(s, 'c', a)", "string.find(s, '', a, true)", "string.match(s, '().?', a)"],
  ...["string.gsub(s, '.', 'x', a)", "string.gsub(s, 'a', a)", "string.gmatch(a, '%d+')()"],
  "not between(a, 999, 2^31) and string.rep('x', a)",
  ...each('char len lower upper reverse gfind', (name) => `string.${name}(a)`),
  ...each('d i u o x X c e E f g G s q', (type) => `string.format('%${type}', a)`),
  ...each(
    '+d 25d -25d 025d .25d #x #o 020X .0f .99f #g',
    (type) => `string.format('%${type}|', a)`,
  ),
  ...["string.format('%d %s %x %c %d', a, a, a, 65, -a)", "string.format('%d', n)"],

  ...["table.concat(list(), ',', a, b)", 'table.concat({a, a}, a)', 'table.maxn({[a] = 1})'],
  'local t = list() if not between(a, -2^31, -999) then table.insert(t, a, 1) end return t',
  'local t = list() return table.remove(t, a), t',
  'local t = {a, 1, 2^40, -2^40} table.sort(t) return t',
  ...['table.getn({[a] = 1})', 'table.setn({}, a)'],
  ...['table.foreach({[a] = 1}, echo)', 'table.foreachi({a}, function(_, x) return x end)'],

  ...each('abs ceil floor modf frexp deg rad sqrt', (name) => `math.${name}(a)`),
  ...each('min max ldexp fmod mod', (name) => `math.${name}(a, b)`),
  // The last digits of these depend on the C library that Redis uses.
  ...each(
    'sin cos tan asin acos atan sinh cosh tanh exp log log10',
    (name) => `near(math.${name}(a))`,
  ),
  ...each('pow atan2', (name) => `near(math.${name}(a, b))`),
  'math.randomseed(a) return math.random(), math.random(100)',
  'math.randomseed(1) return math.random(a)',
  'math.randomseed(1) return math.random(a, b)',

  ...each('tobit bnot bswap tohex', (name) => `bit.${name}(a)`),
  ...each('band bor bxor lshift rshift arshift rol ror', (name) => `bit.${name}(a, b)`),
  'bit.tobit(a) ~= -2^31 and bit.tohex(-2, a)',

  ...['cjson.encode(a)', 'cjson.encode({[a] = 1})', 'cjson.encode({1, 2, [a] = 1})'],
  ...['cjson.decode(n)', 'cjson.decode(a)'],
  ...each(
    'encode_max_depth decode_max_depth encode_number_precision encode_keep_buffer encode_invalid_numbers decode_invalid_numbers',
    // A new instance keeps the setting from later scripts in Redis.
    (name) => `local cjson = cjson.new() return cjson.${name}(a)`,
  ),
  'local cjson = cjson.new() return cjson.encode_sparse_array(true, a, b)',

  ...['cmsgpack.pack(a)', 'cmsgpack.pack({[a] = 1})', 'cmsgpack.unpack(cmsgpack.pack(a))'],
  ...each(
    '202 203 204 205 206 207 208 209 210 211 219 221 223',
    (type) => `cmsgpack.unpack_one('\\${type}' .. bytes(a))`,
  ),
  // Their errors quote the offset, which Redis cuts to its low 32 bits.
  "masked(pcall(function() return cmsgpack.unpack_one('abc', a) end))",
  "masked(pcall(function() return cmsgpack.unpack_limit('abc', a, b) end))",

  ...'b B h H i I l L T i0 i3 I3 i5 I6 i7 i8 I8 i9 i16 I32 f d'
    .split(' ')
    .flatMap((type) => [
      `struct.pack('<${type}>${type}', a, a), struct.pack('!b${type}', 1, a), struct.size('!b${type}')`,
      `{struct.unpack('<${type}', bytes(a))}, {struct.unpack('>${type}', bytes(a))}`,
    ]),
  ...["struct.unpack('b', s, a)", "struct.unpack('!h', s, a)", "struct.unpack('', s, a)"],
  ...["struct.unpack('>dc0', bytes(a))", "struct.size(('c' .. a):rep(3))", "struct.size('!' .. a)"],
  ...["struct.pack('c' .. a, s)", "struct.unpack('i' .. a, s)"],

  ...["redis.call('echo', a)", "redis.pcall('incrby', KEYS[1], a), redis.call('del', KEYS[1])"],
  "redis.call('set', KEYS[1], n) return redis.pcall('incr', KEYS[1])",
  ...each(
    'sha1hex setresp set_repl status_reply error_reply replicate_commands',
    (name) => `redis.${name}(a)`,
  ),
  ...["redis.log(a, '')", "redis.acl_check_cmd('get', a)"],
];

/** Functions that take no number, and one that Redis 7 lacks. */
export const NOT_COMPARED = [
  'cjson.decode_array_with_array_mt',
  'coroutine.running',
  'coroutine.status',
  'gcinfo',
  'string.dump',
];

/** Returns the names of all library functions, separated by spaces. */
export const FUNCTIONS_SCRIPT = `local names = {}
  local function collect(prefix, library)
    for name, value in pairs(library) do
      if type(value) == 'function' then names[#names + 1] = prefix .. name
      elseif type(value) == 'table' and value ~= _G then collect(prefix .. name .. '.', value) end
    end
  end
  collect('', _G)
  return table.concat(names, ' ')`;

/** Returns scripts whose replies have one line for each choice of arguments, with its results. */
export function boundaryScripts(call: string): string[] {
  const uses = (name: string) => new RegExp(`\\b${name}\\b`).test(call.replace(/'.*?'/g, ''));
  const values = uses('n') ? NUMERALS : NUMBERS;
  return (uses('b') ? SECOND_NUMBERS : ['0']).map(
    (b) => `${HELPERS}
      local function call(a, b, n) ${/(^| )return [^']/.test(call.replace(/function\(.*? end/g, '')) ? '' : 'return'} ${call} end
      local lines, b = {}, ${b}
      for i, a in ipairs({${values.join(', ')}}) do
        lines[i] = {ok = show(a) .. ', ' .. show(b) .. ': ' .. show({pcall(call, a, b, a)})}
      end
      return lines`,
  );
}
