import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { matchers } from '../../src/jest/matchers';
import { CHECK_TRAITS } from '../../src/scenario/model/check-traits';
import { DEFINITIONS as CLIENT_DEFINITIONS } from './clients/definitions';
import { CLUSTER_SEEDS, COSTLY_SEEDS } from './explanations/seeds';
import { MATCHER_DEFINITIONS } from './matchers/definitions';
import { MEMBERSHIP_DEFINITIONS } from './membership/membership';
import { RING_DEFINITIONS } from './membership/ring';
import { recovers } from './overload/recovers';
import { DEFINITIONS as REPLICA_DEFINITIONS } from './replicas/definitions';
import { stabilizes } from './replicas/stabilizes';
import { STORE_RULES } from './replicas/store-rules';

/** These checks are compared with models of their own. */
const MODELED = ['linearizable', 'lemmasHold'];
/** These checks report what the user's own code asserts. */
const ASSERTED_BY_USER = ['invariants', 'eventually', 'appsPass', 'assertion'];
/** The built-in store cannot fail these, so `tests/search/store-rules.integration.ts` explains them. */
const OF_CUSTOM_STORES = ['coordinatorsAnswer', 'placementsAgree'];
/** It cannot fail in one run, so `clients/examples.integration.ts` compares its evidence instead. */
const COVERAGE = 'sometimes';

test('every check and every matcher has a definition', () => {
  const defined = Object.keys({
    ...MEMBERSHIP_DEFINITIONS,
    ...RING_DEFINITIONS,
    ...REPLICA_DEFINITIONS,
    ...CLIENT_DEFINITIONS,
    ...MATCHER_DEFINITIONS,
    ...STORE_RULES,
    recovers,
    stabilizes,
  });
  const covered = [...defined, ...MODELED, ...ASSERTED_BY_USER, COVERAGE];
  const names = Object.keys({ ...CHECK_TRAITS, ...matchers });
  expect(names.filter((name) => !covered.includes(name))).toEqual([]);
});

test('the explanations of every built-in check are compared with reruns', () => {
  const covered = [
    ...Object.keys({ ...CLUSTER_SEEDS, ...COSTLY_SEEDS }),
    ...OF_CUSTOM_STORES,
    ...ASSERTED_BY_USER,
    COVERAGE,
  ];
  expect(Object.keys(CHECK_TRAITS).filter((name) => !covered.includes(name))).toEqual([]);
});

test('no definition imports the code of the checks', () => {
  const importers = readdirSync(__dirname, { recursive: true, encoding: 'utf8' })
    .filter((file) => /(?<!\.test|\.integration|\.slow)\.ts$/.test(file))
    .filter((file) => readFileSync(join(__dirname, file), 'utf8').includes('/src/analysis/'));
  expect(importers).toEqual(['logs.ts']);
});
