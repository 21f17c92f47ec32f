import { createApplication } from '../../../src/application/create-application';
import { History } from '../../../src/history/history';
import { runToEnd } from '../../../src/run/run-to-end';
import { MemberTimers } from '../../../src/viewer/worker/member-timers';
import { NodeInspector } from '../../../src/viewer/worker/node-inspector';
import { scenarioOf } from '../../support/yaml-files';

/** Runs a scenario, and returns what the viewer's worker keeps of it. */
export function viewedRun(text: string) {
  const scenario = scenarioOf(text);
  const history = new History('messages');
  const run = runToEnd(scenario, '1', [history]);
  const inspector = new NodeInspector((sinks) => createApplication(scenario, '1', sinks));
  return { history, run, timers: new MemberTimers(history, scenario, inspector) };
}
