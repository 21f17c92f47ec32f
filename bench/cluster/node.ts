/** `make bench-node`: measures one real node with each storage engine. */

import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { randomBytes, randomInt } from 'node:crypto';
import { join } from 'node:path';
import { RespClient } from '../../src/server/client/resp-client';
import { loadRocksDb } from '../../src/server/host/rocksdb';
import { formatNumber, IS_QUICK, printHeader, printRow, ROUNDS, withRanges } from '../report';
import { freePorts, listens, Processes, until } from './processes';
import { HOST } from './systems';

const ENGINES = ['log', 'lsm'];
const KEYS = IS_QUICK ? 500 : 500_000;
const READS = KEYS / 5;
const VALUE_BYTES = 100;
const IN_FLIGHT = 100;
const MIB = 2 ** 20;

/** Loaded into the node. On SIGUSR2, it collects garbage and writes the memory in use to `file`. */
const probe = (file: string) => `process.on('SIGUSR2', () => {
  gc();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  const usage = { live: heapUsed + arrayBuffers, peak: 1024 * process.resourceUsage().maxRSS };
  require('fs').writeFileSync(${JSON.stringify(file)}, JSON.stringify(usage));
});`;

/** Returns a 16-byte key. */
function keyOf(i: number): string {
  return `user:${String(i).padStart(11, '0')}`;
}

function bytesIn(directory: string): number {
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  return files.reduce((sum, file) => sum + statSync(join(directory, file)).size, 0);
}

/** Starts a node, and resolves once it serves reads. */
async function start(processes: Processes, engine: string) {
  const [port] = await freePorts(1);
  const at = (name: string) => join(processes.directory('files'), name);
  writeFileSync(at('cluster.yaml'), `cluster: { storage: { kind: ${engine} } }\n`);
  writeFileSync(at('probe.js'), probe(at('usage')));
  const child = processes.start(process.execPath, [
    ...['--expose-gc', '--require', at('probe.js'), join(__dirname, '../dist/ringsim.js'), 'serve'],
    ...['--node-id', 'node1', '--host', HOST, '--port', String(port)],
    ...['--data-dir', processes.directory('data'), '--config', at('cluster.yaml')],
  ]);
  await listens(port!);
  let client!: RespClient;
  // A request times out if the node takes long to replay its log.
  await until('the node to serve reads', async () => {
    try {
      client = await RespClient.connect({ host: HOST, port: port! });
      await client.send('GET', keyOf(0));
      return true;
    } catch {
      return false;
    }
  });
  const memory = async () => {
    rmSync(at('usage'), { force: true });
    child.kill('SIGUSR2');
    await until('the memory probe', () =>
      Promise.resolve(existsSync(at('usage')) && statSync(at('usage')).size > 0),
    );
    return JSON.parse(readFileSync(at('usage'), 'utf8')) as { live: number; peak: number };
  };
  const kill = async () => {
    client.close();
    child.kill('SIGKILL');
    await once(child, 'exit');
  };
  return { client, memory, kill };
}

/** Returns the node's CPU time per call. */
async function cpuPerCall(processes: Processes, count: number, call: (i: number) => Promise<void>) {
  const before = processes.cpuTimeUs();
  let next = 0;
  const caller = async () => {
    while (next < count) await call(next++);
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, caller));
  return `${formatNumber((processes.cpuTimeUs() - before) / count)} µs`;
}

async function measure(processes: Processes, engine: string): Promise<Record<string, string>> {
  const node = await start(processes, engine);
  const empty = await node.memory();
  const set = await cpuPerCall(processes, KEYS, async (i) => {
    const value = randomBytes(VALUE_BYTES).toString('latin1');
    const reply = String((await node.client.send('SET', keyOf(i), value)).bytes);
    if (reply !== 'OK') throw new Error(`SET failed: ${reply}`);
  });
  const get = await cpuPerCall(processes, READS, async () => {
    const { bytes } = await node.client.send('GET', keyOf(randomInt(KEYS)));
    if (bytes?.length !== VALUE_BYTES) throw new Error(`GET failed: ${String(bytes)}`);
  });
  const { peak } = await node.memory();
  await node.kill();
  const disk = bytesIn(processes.directory('data'));
  const killedAt = performance.now();
  const restarted = await start(processes, engine);
  const seconds = (performance.now() - killedAt) / 1000;
  // After a restart, the heap has no receipts of recent writes.
  const { live } = await restarted.memory();
  await restarted.kill();
  return {
    'CPU time per SET of a new key': set,
    'CPU time per GET of a random key': get,
    'Peak RSS': `${formatNumber(peak / MIB)} MiB`,
    'Data directory': `${formatNumber(disk / MIB)} MiB`,
    'Restart after SIGKILL': `${seconds.toFixed(1)} s`,
    'Heap per key after the restart': `${formatNumber((live - empty.live) / KEYS)} bytes`,
  };
}

async function main(): Promise<void> {
  await loadRocksDb();
  const results = ENGINES.map(() => new Array<Record<string, string>>());
  for (let round = 0; round < ROUNDS; round++) {
    for (const [i, engine] of ENGINES.entries()) {
      const processes = new Processes();
      results[i]!.push(await measure(processes, engine).finally(() => processes.end()));
    }
  }
  printHeader(['Measurement', ...ENGINES.map((engine) => `\`${engine}\``)]);
  for (const name of Object.keys(results[0]![0]!))
    printRow([name, ...results.map((rounds) => withRanges(rounds.map((round) => round[name]!)))]);
}

main().catch((error: unknown) => {
  console.error((error as Error).message);
  process.exitCode = 1;
});
