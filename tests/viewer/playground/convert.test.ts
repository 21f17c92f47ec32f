import { runToEnd } from '../../../src/run/run-to-end';
import { convertToYaml, readDraft } from '../../../src/viewer/playground/parse-draft';
import { readBundledScenarios } from '../../../src/inputs/bundled-scenarios';
import { sweep } from '../../support/trials';

const EXAMPLES = readBundledScenarios();
const PINNED = ['singlefailure.conf'];
const others = Object.keys(EXAMPLES).filter(
  (file) => file.endsWith('.conf') && !PINNED.includes(file),
);

test.each(sweep(PINNED, others))('%s becomes YAML with no warning and the same run', (file) => {
  const draft = { file, text: EXAMPLES[file]!, seed: '1' };
  const { scenario, remarks } = readDraft(convertToYaml(draft)!);
  expect(remarks).toEqual([]);
  const { fingerprint } = runToEnd(readDraft(draft).scenario!, '1', []);
  expect(runToEnd(scenario!, '1', []).fingerprint).toBe(fingerprint);
});
