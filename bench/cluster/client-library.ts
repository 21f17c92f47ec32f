/** `make bench-client`: compares the client library with ioredis. docs/internals/benchmarks.md describes the method. */

import { Redis } from 'ioredis';
import { connect } from '../../src/api/client';
import { IS_QUICK, printHeader, printRow, ROUNDS, withRanges } from '../report';
import { Processes } from './processes';
import { HOST, startRingsim } from './systems';

const VALUE = 'v'.repeat(100);
const [KEYS, TURN_MS, WARM_UP_MS] = IS_QUICK ? [100, 50, 50] : [10_000, 500, 10_000];
/** The machine's speed drifts within seconds, so the contenders take many turns in a round. */
const TURNS = IS_QUICK ? 1 : 12;

interface Contender {
  get(key: string): Promise<string | null | undefined>;
  put(key: string, value: string): Promise<unknown>;
}

interface Load {
  readonly reads: number;
  readonly callers: number;
}

const READ_SHARES = { Reads: 1, Writes: 0 };
const CALLERS = [1, 16, 64];

/** Returns the operations per second. */
async function measure(contender: Contender, load: Load, ms: number): Promise<number> {
  const start = performance.now();
  let operations = 0;
  const caller = async () => {
    for (; performance.now() - start < ms; operations++) {
      const key = `key${Math.floor(Math.random() * KEYS)}`;
      if (Math.random() >= load.reads) await contender.put(key, VALUE);
      else if ((await contender.get(key)) !== VALUE) throw new Error(`${key} has a wrong value`);
    }
  };
  await Promise.all(Array.from({ length: load.callers }, caller));
  return (1000 * operations) / (performance.now() - start);
}

/** Returns the first contender's throughput divided by the second's. */
async function ratio(contenders: readonly Contender[], load: Load): Promise<string> {
  const ratios: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const rates = [0, 0];
    for (let turn = 0; turn < TURNS; turn++)
      for (const i of turn % 2 === 0 ? [0, 1] : [1, 0])
        rates[i]! += await measure(contenders[i]!, load, TURN_MS);
    ratios.push(rates[0]! / rates[1]!);
  }
  return withRanges(ratios.map((each) => each.toFixed(2)));
}

async function compare(contenders: readonly Contender[]): Promise<void> {
  for (let key = 0; key < KEYS; key += 100)
    await Promise.all(
      Array.from({ length: 100 }, (_, i) => contenders[0]!.put(`key${key + i}`, VALUE)),
    );
  for (const contender of contenders)
    await measure(contender, { reads: 0.5, callers: 64 }, WARM_UP_MS);
  printHeader(['Concurrent callers', ...CALLERS.map(String)]);
  for (const [name, reads] of Object.entries(READ_SHARES)) {
    const row = [name];
    for (const callers of CALLERS) row.push(await ratio(contenders, { reads, callers }));
    printRow(row);
  }
}

async function main(): Promise<void> {
  const nodes = new Processes();
  try {
    const [port] = await startRingsim(nodes);
    const library = await connect(`${HOST}:${port}`);
    const redis = new Redis(port!, HOST);
    const ioredis: Contender = {
      get: (key) => redis.get(key),
      put: (key, value) => redis.set(key, value),
    };
    await compare([library, ioredis]).finally(() => {
      library.close();
      redis.disconnect();
    });
  } finally {
    await nodes.end();
  }
}

main().catch((error: unknown) => {
  console.error((error as Error).message);
  process.exitCode = 1;
});
