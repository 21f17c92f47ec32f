/** Sends the same scripts to redis-server and to a cluster, and compares the replies. */

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { RandomRoot } from '../../src/simulation/random';
import { boundaryScripts, CALLS, FUNCTIONS_SCRIPT, NOT_COMPARED } from './support/boundary-scripts';
import { freePort } from '../support/free-port';
import { randomScript } from './support/random-scripts';
import { RealNodes } from '../support/real-nodes';
import { startRedis } from '../support/redis-server';
import { exchange, request } from '../support/resp-servers';
import { scaledTrials } from '../support/trials';

const SCRIPTS_PER_SEED = 200;
/** Four commands per script. They run one at a time, and all have a deadline from their arrival. */
const PIPELINE_LENGTH = 4 * 25;

const nodes = new RealNodes();
let redis: ChildProcess;
let redisPort: number;

beforeAll(async () => {
  redisPort = await freePort();
  redis = await startRedis(redisPort);
  await nodes.startSettled(3);
});

afterAll(async () => {
  redis.kill();
  await Promise.all([once(redis, 'exit'), nodes.end()]);
});

/** Returns each script with its reply and with the key's state afterward. */
async function transcript(port: number, protocol: number, scripts: string[]): Promise<string[][]> {
  const commands = scripts.flatMap((script) => [
    ['PING'],
    ['EVAL', script, '1', 'k', 'aÿ', '10'],
    ['GET', 'k'],
    ['PEXPIRETIME', 'k'],
  ]);
  const replies: string[] = [];
  for (let at = 0; at < commands.length; at += PIPELINE_LENGTH) {
    const reset = at === 0 ? [['DEL', 'k']] : [];
    const sent = [
      ['HELLO', String(protocol)],
      ...reset,
      ...commands.slice(at, at + PIPELINE_LENGTH),
    ];
    const text = await exchange(port, Buffer.concat(sent.map((words) => request(...words))));
    replies.push(...text.split('+PONG\r\n').slice(1));
  }
  return scripts.map((script, i) => [script, replies[i]!]);
}

test.each(Array.from({ length: scaledTrials(60, 3) }, (_, seed) => seed))(
  'seed %i',
  async (seed) => {
    const random = new RandomRoot(String(seed)).stream('scripts');
    const scripts = Array.from({ length: SCRIPTS_PER_SEED }, () => randomScript(random));
    const protocol = 2 + (seed % 2);
    const expected = await transcript(redisPort, protocol, scripts);
    const actual = await transcript(nodes.ports[seed % 3]!, protocol, scripts);
    for (const [i, each] of expected.entries()) expect(actual[i]).toEqual(each);
  },
);

describe('large, negative and boundary numbers', () => {
  test('reach every library function', async () => {
    const reply = await exchange(nodes.ports[0]!, request('EVAL', FUNCTIONS_SCRIPT, '0'));
    const names = reply.split('\r\n')[1]!.split(' ');
    const compared = new Set(CALLS.flatMap((call) => call.match(/[\w.]+(?=\()/g) ?? []));
    expect(names.filter((name) => !compared.has(name)).sort()).toEqual(NOT_COMPARED);
  });

  test.each(CALLS)('%s', async (call) => {
    const scripts = boundaryScripts(call);
    const expected = await transcript(redisPort, 3, scripts);
    const actual = await transcript(nodes.ports[0]!, 3, scripts);
    const lines = (replies: string[][]) => replies.flatMap(([, reply]) => reply!.split('\r\n'));
    // A script that fails as a whole would compare nothing.
    expect(expected.filter(([, reply]) => reply!.startsWith('-'))).toEqual([]);
    expect(lines(actual)).toEqual(lines(expected));
  });
});
