import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { readLuaBinary } from '../../src/lua/binary';
import { luaEngine } from '../../src/lua/engine';
import { sha1Hex } from '../../src/host/base/sha1';
import type { ScriptCall } from '../../src/host/lua';
import { withLeakGuard } from '../../src/simulation/leak-guard';

const bulk = (text: string) => `$${text.length}\r\n${text}\r\n`;

/** `echo` returns its argument, and any other command returns its name as the encoded reply. */
const fakeCall: ScriptCall = ([name, text]) => (name === 'echo' ? bulk(text!) : `${name!}\r\n`);

function run(source: string, args: string[] = [], protocol: 2 | 3 = 2) {
  return luaEngine.run({ source, keys: ['k'], args, protocol }, fakeCall);
}

test('the engine loads and runs under the leak guard', () => {
  expect(withLeakGuard(() => run('return 2^0.5 * math.exp(3)').reply)).toBe(':28\r\n');
});

test('the module is the build whose function numbers the binding uses', () => {
  expect(createHash('sha256').update(readLuaBinary()).digest('hex')).toBe(
    'c95b450f963b03479fe34da98bfecff67f277708dff89893ce2e40f898a0b42a',
  );
});

test('strings are binary-safe in arguments, commands, digests and replies', async () => {
  const check = (bytes: Uint8Array) => {
    const text = Buffer.from(bytes).toString('latin1');
    const digest = createHash('sha1').update(bytes).digest('hex');
    const { reply } = run("return {redis.call('echo', ARGV[1]), redis.sha1hex(ARGV[1])}", [text]);
    expect(reply).toBe(`*2\r\n${bulk(text)}${bulk(digest)}`);
  };
  await fc.assert(fc.property(fc.uint8Array({ maxLength: 200, size: 'max' }), check), { seed: 1 });
  check(Uint8Array.from({ length: 1 << 19 }, (_, i) => i));
});

test.each([
  ['return {1.9, -1.9, 1e30, true, false, nil, 2}', 2, '*5 :1 :-1 :-9223372036854775808 :1 $-1'],
  ['return {true, false}', 3, '*2 :1 _'],
  ['redis.setresp(3) return {true, false}', 3, '*2 #t #f'],
  ['return {{double = 0.1}, {map = {a = 1}}}', 3, '*2 ,0.10000000000000001 %1 $1 a :1'],
  ['return {{double = 0.5}, {set = {a = 1}}}', 2, '*2 $3 0.5 *1 $1 a'],
  ["return redis.call('echo', 1700000000123456)", 2, '$16 1700000000123456'],
  ["return {redis.call('$-1') == false, redis.call('_') == nil}", 2, '*2 :1 :1'],
  ["return {redis.call('+OK').ok, redis.call('*1\\r\\n:7')[1]}", 2, '*2 $2 OK :7'],
  ["return {pcall(redis.call, '-BAD x')}", 2, '*2 $-1 $5 BAD x'],
  ["return redis.pcall('-BAD x')", 2, '-BAD x'],
  ["return redis.error_reply('x')", 2, '-ERR x'],
  ["return redis.status_reply('a\\r\\nb')", 2, '+a  b'],
  ['return tostring(0/0)', 2, '$4 -nan'],
  ["return cjson.decode(cjson.encode({a = {'b'}})).a", 2, '*1 $1 b'],
  ["return string.format('%d %x', 1700000000123, 2^40)", 2, '$25 1700000000123 10000000000'],
  ["return tonumber('18bcfe5687b', 16)", 2, ':1700000000123'],
  ["return {struct.unpack('>l', struct.pack('>i8', -2^40))}", 2, '*2 :-1099511627776 :9'],
  ['return cjson.encode({[2^40] = 1})', 2, '$19 {"1099511627776":1}'],
  ['return tostring(cmsgpack.unpack(cmsgpack.pack(1e30)))', 2, '$5 1e+30'],
  ['return tostring(math.random())', 2, '$16 0.17082803611217'],
  ['#!lua\nreturn KEYS[1]', 2, '$1 k'],
] as const)('%j in RESP%d returns %s', (source, protocol, reply) => {
  expect(run(source, [], protocol).reply.replaceAll('\r\n', ' ')).toBe(`${reply} `);
});

test.each([
  ["\nreturn redis.call('-BAD x')", 'BAD x', 2],
  ["error('x')", 'ERR user_script:1: x', 1],
  ["error({err = 'MY x'})", 'MY x', 1],
  ['error({})', 'ERR unknown error', 1],
  ['local function f() return 1 + f() end f()', 'ERR user_script:1: stack overflow', 1],
])('%j fails with its digest and line, and is not aborted', (source, message, line) => {
  expect(run(source)).toEqual({
    reply: `-${message} script: ${sha1Hex(source)}, on @user_script:${line}.\r\n`,
    aborted: false,
  });
});

test('check compiles a script without running it', () => {
  expect(luaEngine.check('while true do end')).toBeUndefined();
  expect(luaEngine.check('return )')).toBe(
    "-ERR Error compiling script (new function): user_script:1: unexpected symbol near ')'\r\n",
  );
  expect(run('return )').reply).toBe(luaEngine.check('return )'));
});

test('pcall cannot catch an exception of a command', () => {
  const call = jest.fn(() => {
    throw new Error('another key');
  });
  const source = "pcall(redis.pcall, 'a') redis.call('b')";
  expect(() => luaEngine.run({ source, keys: [], args: [], protocol: 2 }, call)).toThrow('another');
  expect(call).toHaveBeenCalledTimes(1);
  expect(run('return 1').reply).toBe(':1\r\n');
});

/** Shows the state that an earlier script could have changed. */
const PROBE = `return {tostring({}), gcinfo(), math.random(1e9), cjson.encode(1/3), #ARGV, false,
  ('a'):upper(), type(getmetatable(KEYS)), tostring(coroutine.create(function() end))}`;

describe('limits', () => {
  const SPIN = 'function() while true do end end';
  test.each([
    ['steps', `while true do pcall(${SPIN}) end`],
    ['steps', `xpcall(error, ${SPIN})`],
    ['steps', 'while true do xpcall(error, error) end'],
    ['steps', `while true do coroutine.resume(coroutine.create(${SPIN})) end`],
    ['steps', `return setmetatable({}, {__index = ${SPIN}}).a`],
    ['steps', "return pcall(string.find, ('a'):rep(100), ('a*'):rep(30) .. 'b')"],
    ['steps', "return pcall(string.rep, 'x', 2^30)"],
    ['steps', "local s = ('x'):rep(1000):rep(1000) for i = 1, 1000 do local copy = s .. i end"],
    ['steps', "local s = ('x'):rep(1e5) for i = 1, 100 do redis.sha1hex(s) end"],
    ['steps', "for i = 1, 2000 do redis.call(':1') end"],
    ['steps', 'local t = {} for i = 1, 50 do t = {t, t} end return t'],
    ['memory', 'local t = {} pcall(function() for i = 1, 1e9 do t[i * 1.37] = i end end)'],
    ['stack', "return pcall(string.find, ('a'):rep(1e5), ('a?'):rep(1e5))"],
    ['stack', "cjson.decode_max_depth(1e8) return pcall(cjson.decode, ('['):rep(1e5))"],
    ['stack', "return pcall(cmsgpack.unpack, ('\\145'):rep(1e5))"],
    ['nested', 'local t = {} t[1] = t return t'],
    ['nested', 'local t = {} t.map = {a = t} return t'],
    ['returned more', "local s = ('x'):rep(1000):rep(1000) return {s, s}"],
    ['returned more', "local s = ('x'):rep(1000):rep(1000) error(s .. s)"],
  ])('%s: %s', (limit, source) => {
    const before = run(PROBE);
    const { reply, aborted } = run(source);
    expect(reply).toMatch(new RegExp(`^-ERR Script aborted without effect: .*${limit}.*\r\n$`));
    expect(aborted).toBe(true);
    expect(run(PROBE)).toEqual(before);
  });

  test.each([
    ['local n = 0 for i = 1, 1e6 do n = n + 1 end return n', 1e6],
    ["local n for i = 1, 1000 do n = redis.call(':' .. i, KEYS[1], i) end return n", 1000],
    [
      "local t = {} for i = 1, 9000 do t[i] = {id = i, n = 'abcdef'} end return #cjson.decode(cjson.encode(t))",
      9000,
    ],
    ["return #redis.call('echo', ('x'):rep(1024):rep(1024))", 1 << 20],
    ['local t = {} for i = 1, 999 do t = {t} end return #cjson.decode(cjson.encode(t))', 1],
  ])('allow %s', (source, result) => {
    expect(run(source).reply).toBe(`:${result}\r\n`);
  });

  test('a runaway script always stops at the same point', () => {
    const countCalls = () => {
      const call = jest.fn(() => ':1\r\n');
      const source = "while true do redis.call('a') pcall(error, ('x'):rep(math.random(999))) end";
      luaEngine.run({ source, keys: [], args: [], protocol: 2 }, call);
      return call.mock.calls.length;
    };
    const first = countCalls();
    run('local t = {} for i = 1, 1e4 do t[i] = {} end math.random()');
    expect(first).toBeGreaterThan(100);
    expect(countCalls()).toBe(first);
  });
});

describe('isolation', () => {
  test('no global gives access to files, the process or the debugger', () => {
    const list =
      "local t = {} for k in pairs(_G) do t[#t + 1] = k end table.sort(t) return {ok = table.concat(t, ' ')}";
    expect(run(list).reply).toBe(
      '+ARGV KEYS _G _VERSION assert bit cjson cmsgpack collectgarbage coroutine error gcinfo ' +
        'getmetatable ipairs load loadstring math next pairs pcall rawequal rawget rawset redis ' +
        'select setmetatable string struct table tonumber tostring type unpack xpcall\r\n',
    );
    expect(run('return os').reply).toContain("nonexistent global variable 'os'");
    expect(run('return type(loadstring(string.dump(function() end)))').reply).toBe(bulk('nil'));
  });

  test.each([
    'x = 1',
    'redis.call = 1',
    "rawset(_G, 'x', 1)",
    "getmetatable('').__index = {}",
    'getmetatable(_G).__index = nil',
  ])('%s is rejected', (source) => {
    expect(run(source).reply).toContain('Attempt to modify a readonly table');
  });

  test.each([
    'math.randomseed(7) math.random()',
    'cjson.encode_number_precision(3)',
    "collectgarbage('stop') local t = {} for i = 1, 1000 do t[i] = {} end",
    'redis.setresp(3)',
    'ARGV[1] = 1 setmetatable(KEYS, {})',
  ])('%s does not affect the next script', (source) => {
    const before = run(PROBE);
    expect(run(source).reply).toBe('$-1\r\n');
    expect(run(PROBE)).toEqual(before);
  });
});
