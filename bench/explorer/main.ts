/** `make bench-explorer`: the explorer's speed on correct protocols, in Node.js and in Jest's sandbox. */

import { execFileSync } from 'node:child_process';
import { dirname } from 'node:path';
import { loadModule } from '../../src/plugins/loading/load-plugin';
import { readScenarioFile } from '../../src/io/load-scenario';
import { NO_PLUGINS, withPlugin } from '../../src/scenario/builder/plugins';
import { Explorer } from '../../src/search/order/explorer';
import { scheduleSourceOf } from '../../src/search/order/schedule-source';
import { TUNED, writeCase } from '../../tests/search/order/cases';
import { timed } from '../cpu-time';
import { formatNumber, IS_QUICK, printHeader, printRow, ROUNDS, withRanges } from '../report';

const STEPS = IS_QUICK ? 1000 : 400_000;

function correct(protocol: string) {
  const found = TUNED.find(({ name }) => name === `${protocol}-none`)!;
  return readScenarioFile(writeCase(found, `.build/protocols/${found.name}`), undefined);
}

function register(style: string) {
  const plugins = withPlugin(NO_PLUGINS, 'store', loadModule(`bench/explorer/${style}.js`));
  return readScenarioFile('bench/explorer/register.yaml', undefined, plugins);
}

const PROTOCOLS: Record<string, () => ReturnType<typeof readScenarioFile>> = {
  Paxos: () => correct('paxos'),
  VR: () => correct('vr'),
  Raft: () => correct('raft'),
  'ABD with callbacks': () => register('callbacks'),
  'ABD with `await`': () => register('await'),
};

function printSpeed(protocol: string): void {
  const scenario = PROTOCOLS[protocol]!().scenarioFor('1');
  const source = scheduleSourceOf({ scenario, seed: '1' }, 'survivable')!;
  const explorer = new Explorer(source.scenario, '1', source);
  const exploreUpTo = (steps: number) => {
    while (explorer.steps < steps) if (explorer.explore()) throw new Error(`${protocol} failed`);
  };
  // The first half warms up the JIT compiler.
  exploreUpTo(STEPS);
  const { seconds } = timed(exploreUpTo.bind(undefined, 2 * STEPS));
  process.stdout.write(formatNumber(1000 * Math.round(STEPS / seconds / 1000)));
}

/** Each measurement runs this bundle again, as a program or as a test file. */
function printTable(): void {
  const config = { rootDir: dirname(__filename), testMatch: [__filename], transform: {} };
  const inJest = ['node_modules/jest/bin/jest.js', '--config', JSON.stringify(config)];
  const measure = (PROTOCOL: string, args: string[]) =>
    String(
      execFileSync(process.execPath, args, { env: { ...process.env, PROTOCOL }, stdio: 'pipe' }),
    );
  const names = Object.keys(PROTOCOLS);
  const rounds = Array.from({ length: ROUNDS }, (_, i) => {
    console.error(`Round ${i + 1} of ${ROUNDS}`);
    return names.map((name) => `${measure(name, [__filename])} | ${measure(name, inJest)}`);
  });
  printHeader(['Protocol', 'Node.js', 'Jest']);
  for (const [i, name] of names.entries())
    printRow([name, withRanges(rounds.map((round) => round[i]!))]);
}

const { PROTOCOL: only, JEST_WORKER_ID } = process.env;
if (only === undefined) printTable();
else if (JEST_WORKER_ID === undefined) printSpeed(only);
else test(only, printSpeed.bind(undefined, only));
