import { createApplication } from '../../../src/application/create-application';
import { History } from '../../../src/history/history';
import { readBundledScenarios } from '../../../src/inputs/bundled-scenarios';
import { drive } from '../../../src/run/drive';
import { runAndCheck } from '../../../src/run/run-and-check';
import { simulated } from '../../../src/run/sources/simulated';
import { isTransparent } from '../../../src/scenario/model/cluster-plugins';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { readDraft } from '../../../src/viewer/playground/parse-draft';
import { builtInCopies, transparentCopies } from '../../../src/viewer/worker/copies';
import { KeyHoldings } from '../../../src/viewer/worker/key-holdings';
import { MemberTimers } from '../../../src/viewer/worker/member-timers';
import { NodeInspector } from '../../../src/viewer/worker/node-inspector';
import { RecordLog } from '../../../src/viewer/worker/record-log';
import { scenarioOf } from '../../support/yaml-files';
import type { Application } from '../../../src/application/application';

/** The text of each example in the playground's menu, by its path in `testcases`. */
export const EXAMPLES = readBundledScenarios();

/** Reads an example as the playground does. */
export function exampleRun(file: string): { scenario: Scenario; seed: string } {
  const { scenario, seed = '1' } = readDraft({ file, text: EXAMPLES[file]!, seed: '1' });
  return { scenario: scenario!, seed };
}

/** Runs a scenario, and returns what the viewer's worker keeps of it. */
export function viewedRun(given: string | Scenario, seed = '1') {
  const scenario = typeof given === 'string' ? scenarioOf(given) : given;
  const history = new History('messages');
  let records!: RecordLog;
  const onStart = (application: Application) => {
    application.subscribe((records = new RecordLog(application)));
  };
  const { run } = drive(
    runAndCheck(scenario, simulated({ scenario, seed }, { onStart }), [history]),
  );
  const inspector = new NodeInspector((sinks) => createApplication(scenario, seed, sinks));
  const reader = isTransparent(scenario.cluster)
    ? transparentCopies(inspector)
    : builtInCopies(records);
  const keys = new KeyHoldings(history, scenario, reader);
  return { history, run, keys, timers: new MemberTimers(history, scenario, inspector) };
}
