/** `make bench-async`: the explorer's speed on one protocol, written with callbacks and with `await`. */

import { execFileSync } from 'node:child_process';
import { loadModule } from '../../src/io/load-plugin';
import { readScenarioFile } from '../../src/io/load-scenario';
import { NO_PLUGINS, withPlugin } from '../../src/scenario/builder/plugins';
import { Explorer } from '../../src/search/order/explorer';
import { scheduleSourceOf } from '../../src/search/order/schedule-source';
import { timed } from '../cpu-time';
import { formatNumber, IS_QUICK, printHeader, printRow, ROUNDS, withRanges } from '../report';

const STEPS = IS_QUICK ? 1000 : 300_000;

function exploreRegister(style: string): string {
  const plugins = withPlugin(NO_PLUGINS, 'store', loadModule(`bench/async/${style}.js`));
  const scenario = readScenarioFile('bench/async/register.yaml', undefined, plugins).scenarioFor(
    '1',
  );
  const source = scheduleSourceOf({ scenario, seed: '1' }, 'survivable')!;
  const explorer = new Explorer(source.scenario, '1', source);
  const exploreUpTo = (steps: number) => {
    while (explorer.steps < steps) if (explorer.explore()) throw new Error('the register failed');
  };
  // The first half warms up the JIT compiler.
  exploreUpTo(STEPS);
  const { seconds } = timed(exploreUpTo.bind(undefined, 2 * STEPS));
  return `${formatNumber(Math.round(STEPS / seconds))} steps per second`;
}

const [, script, only] = process.argv;
if (only === undefined) {
  printHeader(['ABD register', 'Explorer']);
  for (const style of ['callbacks', 'await']) {
    const measure = () => execFileSync(process.execPath, [script!, style], { encoding: 'utf8' });
    printRow([`With ${style}`, withRanges(Array.from({ length: ROUNDS }, measure))]);
  }
} else process.stdout.write(exploreRegister(only));
