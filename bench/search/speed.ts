/** Measures the speed of a search with generated faults on the production preset. */

import { readFileSync } from 'node:fs';
import { createApplication } from '../../src/application/create-application';
import { drive } from '../../src/run/drive';
import { readYaml } from '../../src/scenario/formats/yaml/read';
import { GeneratedRun } from '../../src/search/runs/generated-run';
import { timed } from '../cpu-time';
import { formatNumber, IS_QUICK } from '../report';

const FILE = 'testcases/production.yaml';
const [WARM_UP_SEEDS, SEEDS] = IS_QUICK ? [0, 1] : [10, 40];

export function search(): string {
  const { scenarioFor } = readYaml(FILE, readFileSync(FILE));
  let operations = 0;
  const counter = { kinds: ['asked'] as const, on: () => operations++ };
  const runSeed = (seed: string) => {
    const run = new GeneratedRun(scenarioFor(seed), seed);
    const sinks = [...run.sinks, counter];
    const application = createApplication(run.scenario, seed, sinks, { hasFingerprint: false });
    drive(run.direct(application));
  };
  for (let i = 0; i < WARM_UP_SEEDS; i++) runSeed(`warm-up ${i}`);
  operations = 0;
  const { seconds } = timed(() => {
    for (let seed = 1; seed <= SEEDS; seed++) runSeed(String(seed));
  });
  const perSeed = formatNumber((1000 * seconds) / SEEDS);
  return `${formatNumber(operations / seconds)} operations/s, ${perSeed} ms per seed`;
}
