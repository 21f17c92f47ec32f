import { runToEnd } from '../../src/run/run-to-end';
import { Expectations } from '../../src/analysis/checks/expectations';
import { SHIPPED_YAML, scenarioOf } from '../support/yaml-files';

const [, shipped] = SHIPPED_YAML.find(([file]) => file === 'retries.yaml')!;

function failed(text: string, seed: string): string[] {
  const scenario = scenarioOf(text, seed);
  const expectations = new Expectations(scenario);
  const expected = expectations.finish(runToEnd(scenario, seed, expectations.sinks));
  return expected.flatMap(({ verdict }) => (verdict.verdict === 'fail' ? [verdict.check] : []));
}

test.each([
  ['18', 'acknowledgedWritesSurvive', shipped],
  ['487', 'deletesStayDeleted', `realistic: false\n${shipped}`],
])(
  'a retry that gets a new version can overwrite a later write: seed %s, %s',
  (seed, check, text) => {
    expect(failed(text.replace('retries: 5', '$&\n  stamp: coordinator'), seed)).toContain(check);
    expect(failed(text, seed)).toEqual([]);
  },
);
