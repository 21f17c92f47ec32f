import { readFileSync } from 'node:fs';
import { compileFunction } from 'node:vm';
import { CASES } from '../../../src/application/conformance/cases';
import { CaseChecker, scenarioOfCase } from '../../../src/application/conformance/conformance';
import { createPlugins } from '../../../src/scenario/builder/plugins';
import { explainedCheck, unwrap } from '../../support/explained-runs';
import { runWith } from '../../support/random-plans';

test('a protocol that omits its own joined event is told what to record', () => {
  const code = readFileSync('tests/compatibility/version-0.5/beats.js', 'utf8').replace(
    "this.tell('joined', host.self, incarnation);",
    '',
  );
  const module = { exports: {} };
  (compileFunction(code, ['module']) as (module: object) => void)(module);
  const { protocols } = createPlugins({ protocol: module.exports });
  const scenario = scenarioOfCase(CASES[0]!, 'beats', protocols, '1');
  const checker = new CaseChecker(scenario);
  const { unmet } = checker.finish(runWith(scenario, '1', checker.sinks));
  const fix = "its own view. In start(), call host.record({ kind: 'joined', member: host.self";
  expect(unmet.find(({ check }) => check === 'selfJoined')?.reason).toContain(fix);
  expect(unwrap(explainedCheck(scenario, '1', 'viewsAgree')[0]!.lines)).toContain(fix);
});
