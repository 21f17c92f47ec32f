/** Generates Lua scripts on one key, whose replies do not depend on the platform or the time. */

import type { Random } from '../../../src/host/host';

const NUMBERS = '0 1 2 -1 7 2.5 -3.9 0.1 1e15 1e17 2^53 2^63 -2^63 1/3 1e-7 1/0 1700000000123456';
const STRINGS = [
  ...["''", "'a'", "'12'", "'-5'", "' 3 '", "'0x10'", "'1e2'", "'MY error'", "'-a b'"],
  ...["'a\\0b'", "'\\255\\128'", "'a\\r\\nb c\\n'", '\'[1,{"a":null}]\'', "'{'"],
  ...['KEYS[1]', 'ARGV[1]', 'ARGV[2]'],
];
/** In the templates, `$` stands for any value, `@` for a string, `#` for a number, `!` for a call. */
const VALUES = [
  ...['nil', 'true', 'false', 'ARGV[3]', 'x', 'x', '@', '@', '#', '#', '!', '!', '!', '!'],
  ...['{}', '{$}', '{$, $, $}', '{ok = @}', '{err = @}', '{err = #, $}', '{ok = @, err = @}'],
  ...['{double = #}', '{double = @}', '{big_number = @}', '{map = {[@] = $}}', '{set = {[@] = 1}}'],
  ...['{verbatim_string = {format = @, string = @}}', 'redis.error_reply($)'],
  ...['redis.status_reply($)', 'redis.sha1hex(@)', 'redis.sha1hex(#)', 'type($)', 'tostring(#)'],
  ...['tonumber(@)', '(@ .. #)', '(# + @)', '(# * #)', '($ == $)', '($ and $ or $)', '(!).ok'],
  ...['(!).err', 'cjson.encode({@, #})', 'cjson.encode(!)', 'cjson.decode(@)'],
  // How cmsgpack packs 2^63 depends on the processor that Redis runs on.
  'cmsgpack.pack(@, # / 4)',
  ...["struct.pack('>d', #)", 'bit.bxor(#, 5)', "string.format('%5.2f %q', #, @)", 'math.floor(#)'],
  ...["{string.find(@, '%a+')}", '{pcall(function() return $ end)}', '{pcall(error, $)}'],
  ...['{xpcall(function() return $ end, function(e) return e end)}'],
  ...['coroutine.wrap(function() coroutine.yield($) end)()'],
];
const COMMANDS = [
  ...["'get', K", "'GET', K", "'set', K, @", "'set', K, #", "'set', K, $", "'set', K, @, 'NX'"],
  ...["'set', K, @, 'GET'", "'del', K", "'incr', K", "'incrby', K, #", "'append', K, @"],
  ...["'exists', K", "'mget', K, K", "'type', K", "'strlen', K", "'getrange', K, 1, #"],
  ...["'pexpireat', K, 4e12", "'pexpiretime', K", "'persist', K", "'getdel', K", "'get'"],
  ...["'nonsense', K", "'multi'", ''],
];
const STATEMENTS = [
  ...['x = $', 'x = $', 'x = !', 'x = !', 'x = !', 'if $ then x = $ end', 'redis.setresp(3)'],
  ...['for i = 1, 3 do x = {x, !} end', 'if $ then return $ end'],
];
const FAILURES = ['error(@)', 'error(@, 0)', 'error({err = @})', 'error()', 'y = 1', 'x = y', 'if'];

export function randomScript(random: Random): string {
  const pick = (choices: readonly string[]) => choices[random.below(choices.length)]!;
  const expand = (template: string, depth: number): string =>
    template.replace(/[$@#!]/g, (hole) => {
      if (hole === '#') return `(${pick(NUMBERS.split(' '))})`;
      if (hole === '@' || depth > 3) return pick(STRINGS);
      if (hole === '$') return expand(pick(VALUES), depth + 1);
      return `redis.${pick(['call', 'pcall'])}(${expand(pick(COMMANDS), depth + 1)})`;
    });
  const statements = Array.from({ length: random.below(4) }, () =>
    pick(random.below(12) === 0 ? FAILURES : STATEMENTS),
  );
  return expand(['local K, x = KEYS[1]', ...statements, 'return {x, $}'].join('\n'), 0);
}
