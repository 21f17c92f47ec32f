import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runAsWritten } from '../../../../src/api/simulation/create-simulation';
import { IdentityRecord } from '../../../../src/hash-table/store/identity-record';
import { readYaml } from '../../../../src/scenario/formats/yaml/read';
import type { SearchEvaluation } from '../../../../src/search/runs/generated-run';
import { runGenerated } from '../../../search/run-generated';
import { ROOT } from '../../../support/cli-program';
import { patchMethod } from '../../../support/patch-method';
import { pinned } from '../../../support/pinned-settings';

const FILE = join(ROOT, 'bench/search/planted/damaged-replicas.yaml');
const ALL = readFileSync(FILE, 'utf8');
const SCENARIOS = {
  'all replicas': ALL,
  'two replicas': ALL.replaceAll('[n1, n2, n3]', '[n1, n2]'),
  'three of five nodes': ALL.replace('nodes: 3', 'nodes: 5'),
  'the only replica': ALL.replace('nodes: 3', 'nodes: 4, replication: { n: 1, r: 1, w: 1 }'),
  'lsm replicas': ALL.replace('nodes: 3', 'nodes: 3, storage: { kind: lsm }'),
};

const scenarioOf = (text: string) => readYaml(FILE, Buffer.from(pinned(text)), []).scenarioFor('2');
const verdictOf = ({ expected = [] }: Pick<SearchEvaluation, 'expected'>) =>
  expected.find(({ verdict }) => verdict.check === 'damageIsNotHidden')!.verdict;

afterEach(() => jest.restoreAllMocks());

test.each(Object.entries(SCENARIOS))('damage to %s is not hidden', (_, text) => {
  expect(verdictOf(runAsWritten(scenarioOf(text))).verdict).toBe('pass');
  expect(verdictOf(runGenerated(scenarioOf(text), '2')).verdict).not.toBe('fail');
});

test.each([ALL, SCENARIOS['the only replica']])(
  'the check fails if nodes treat damaged files like a new disk (%#)',
  (text) => {
    patchMethod(
      IdentityRecord,
      'markDataMissing',
      (original) =>
        function (this: IdentityRecord) {
          this.isDamaged = false;
          original.call(this);
        },
    );
    expect(verdictOf(runAsWritten(scenarioOf(text)))).toMatchObject({
      verdict: 'fail',
      reason: expect.stringContaining('held its acknowledged write') as unknown,
    });
  },
);
