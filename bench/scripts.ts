/** Measures how long a runaway Lua script blocks its node before a limit stops it. */

import { luaEngine } from '../src/lua/engine';
import { timed } from './cpu-time';
import { formatNumber } from './report';

const RUNAWAYS = [
  'while true do end',
  'while true do pcall(function() while true do end end) end',
  'while true do xpcall(error, error) end',
  "while true do redis.call('GET', KEYS[1]) end",
  "string.find(('a'):rep(100), ('a*'):rep(30) .. 'b')",
  "local s = ('x'):rep(1000):rep(1000) while true do local copy = s .. 1 end",
  "local s = ('x'):rep(1e5) while true do redis.sha1hex(s) end",
  'local t = {} for i = 1, 1e9 do t[i * 1.37] = i end',
  'local t = {} for i = 1, 50 do t = {t, t} end return t',
];

function run(source: string) {
  return luaEngine.run({ source, keys: ['k'], args: [], protocol: 2 }, () => ':1\r\n');
}

export function runawayScripts(): string {
  const load = timed(() => run('return 1')).seconds;
  const times = RUNAWAYS.map(
    (source) =>
      timed(() => {
        if (!run(source).aborted) throw new Error(`This script was not stopped: ${source}`);
      }).seconds,
  );
  const ms = (seconds: number) => formatNumber(1000 * seconds);
  return `${ms(Math.max(...times))} ms, after ${ms(load)} ms to load the engine`;
}
