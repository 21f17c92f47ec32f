/** `cluster`: what it plans, and the processes that it starts. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { planNodes } from '../../src/cli/commands/cluster/cluster-plan';
import { writeIdentity } from '../../src/server/host/identity-file';
import { RespClient } from '../../src/server/client/resp-client';
import { ask } from '../support/ask-program';
import { APPLICATION, type Folder, folderPerTest } from '../support/cli-program';
import { freePorts } from '../support/free-port';

const a = folderPerTest();
const programs: ChildProcess[] = [];

afterAll(() => {
  for (const program of programs) program.kill('SIGKILL');
});

/** Leaves what a node leaves that knows of others. */
function store(
  here: Folder,
  number: number,
  peers: readonly number[],
  id = `node${number}`,
): Promise<void> {
  return writeIdentity(here.at('data', String(number)), {
    cluster: 'c',
    number,
    id,
    founders: [1],
    history: [],
    restores: 0,
    boot: 1,
    storageId: number,
    isMember: true,
    peers: peers.map((peer) => {
      return { number: peer, id: `node${peer}`, host: 'localhost', port: 7000 + peer, boot: 1 };
    }),
  });
}

/** Names, ports and whom they join. */
async function planIn(here: Folder, count: number, first = 7001): Promise<string[]> {
  const plan = await planNodes(here.at('data'), count, first);
  return plan.map(({ id, port, join }) => [id, port, ...join].join(' '));
}

test('every node gets the same join list, and stored nodes keep their ids on new ports', async () => {
  expect(await planIn(a.here, 2)).toEqual(['node1 7001 7001 7002', 'node2 7002 7001 7002']);
  await store(a.here, 1, [2], 'my1');
  expect(await planIn(a.here, 2, 81)).toEqual(['my1 81 81 82', 'node2 82 81 82']);
});

test('rejects fewer nodes than the directory holds', async () => {
  await store(a.here, 1, [2]);
  await store(a.here, 2, [1]);
  await expect(planIn(a.here, 1)).rejects.toThrow(
    /^cluster: cannot be of 1: .*data has 2 nodes, which/,
  );
});

test('what is stored there is refused where it is damaged', async () => {
  await store(a.here, 1, []);
  a.here.write('data/1/node.json', '{');
  const { code, stderr } = await ask(a.here, 'cluster');
  expect(stderr).toMatch(/^data\/1\/node.json: cannot be read: .*JSON.*\n$/);
  expect(code).toBe(2);
});

test('a port that is taken is told of before anything starts', async () => {
  const taken = createServer().listen(0, 'localhost');
  await once(taken, 'listening');
  const { port } = taken.address() as { readonly port: number };
  const { code, stderr } = await ask(a.here, 'cluster', '--port', String(port));
  taken.close();
  expect(stderr).toBe(`localhost:${port}: another program listens there\n`);
  expect(code).toBe(2);
  expect(a.here.list()).toEqual([]);
});

test.each([
  [['0'], 'nodes: cannot be "0": a whole number from 1 to 20'],
  [['3', '4'], './Application: cluster takes one number of nodes'],
  [['--port', '65535'], '--port: cannot be "65535": a whole number from 1 to 65533'],
])('%j is refused', async (args, problem) => {
  expect(await ask(a.here, 'cluster', ...args)).toMatchObject({ code: 2, stderr: `${problem}\n` });
});

interface Started {
  readonly program: ChildProcess;
  readonly lines: string[];
  /** Resolves once it has printed such a line. */
  readonly printed: (pattern: RegExp) => Promise<void>;
}

function start(here: Folder, count: number, port: number): Started {
  const args = ['cluster', String(count), '--port', String(port)];
  const program = spawn(process.execPath, [APPLICATION, ...args], { cwd: here.path });
  programs.push(program);
  const lines: string[] = [];
  const output = createInterface({ input: program.stdout });
  output.on('line', (line) => lines.push(line));
  const printed = async (pattern: RegExp) => {
    while (!lines.some((line) => pattern.test(line))) await once(output, 'line');
  };
  return { program, lines, printed };
}

async function isAnswered(port: number): Promise<boolean> {
  try {
    (await RespClient.connect({ host: 'localhost', port })).close();
    return true;
  } catch {
    return false;
  }
}

test('nodes go on with their data, with new ones, and end with the command, however it ends', async () => {
  const port = await freePorts(2);
  const first = start(a.here, 1, port);
  await first.printed(/^To talk to them: /);
  const client = await RespClient.connect({ host: 'localhost', port });
  await client.send('SET', 'k', 'v');
  client.close();
  first.program.kill('SIGKILL');
  await once(first.program, 'close');
  while (await isAnswered(port));

  const second = start(a.here, 2, port);
  await second.printed(/^To talk to them: /);
  const other = await RespClient.connect({ host: 'localhost', port: port + 1 });
  expect(String((await other.send('GET', 'k')).bytes)).toBe('v');
  other.close();
  second.program.kill('SIGTERM');
  expect(await once(second.program, 'close')).toEqual([0, null]);
  expect(second.lines.join('\n')).toMatch(/^node2: .*node2 stopped\./m);
  expect(second.lines.at(-1)).toMatch(/^All stopped. To go on with their data: .* cluster 2 /);
}, 30_000);
