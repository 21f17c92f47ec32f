/** A process that cannot load the Lua engine. */

import { runProgram } from '../../src/application/simulated-server/run-program';
import { readLuaBinary } from '../../src/lua/binary';
import { encodeProcedure } from '../../src/node/redis/procedures/procedure-encoding';
import { UnsupportedError } from '../../src/simulation/execution-context';
import { RealNodes } from '../support/real-nodes';
import { exchange, request, splitReplies } from '../support/resp-servers';

jest.mock('../../src/lua/binary', () => ({
  readLuaBinary: jest.fn(() => {
    throw new RangeError('WebAssembly.Instance(): Out of memory: Cannot allocate Wasm memory');
  }),
}));

const EVAL = ['EVAL', "return redis.call('set', KEYS[1], 'script')", '1', 'a'];
const FIX = 'NODE_OPTIONS=--disable-wasm-trap-handler';

test('a node rejects scripts without effect, logs once, tries once and keeps serving', async () => {
  const nodes = new RealNodes();
  const onNotice = jest.fn();
  try {
    await nodes.start(1, { onNotice });
    const commands = [
      ...[['SET', 'a', 'old'], EVAL, ['SCRIPT', 'LOAD', 'return 1']],
      ...[['MULTI'], ['SET', 'a', 'new'], EVAL, ['EXEC'], ['GET', 'a']],
    ];
    const sent = Buffer.concat(commands.map((words) => request(...words)));
    const [, script, load, , , , exec, value] = splitReplies(await exchange(nodes.ports[0]!, sent));
    expect(script).toMatch(new RegExp(`^-ERR the script did not run.*${FIX}`));
    expect(load).toBe(script);
    expect(exec).toMatch(new RegExp(`^-EXECABORT .*${FIX}`));
    expect(value).toBe('$3\r\nold\r\n');
    expect(onNotice.mock.calls).toEqual([['luaFailed', expect.stringContaining(FIX)]]);
    expect(readLuaBinary).toHaveBeenCalledTimes(1);
  } finally {
    await nodes.end();
  }
});

test('a simulation ends, because an error reply would change the run', () => {
  const procedure = encodeProcedure({ kind: 'command', protocol: 2, commands: [EVAL] });
  const run = () => runProgram({ program: procedure, key: 'a', entry: undefined, now: 0 });
  expect(run).toThrow(UnsupportedError);
  expect(run).toThrow(FIX);
});
