import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createApplication } from '../../src/application/create-application';
import type { RunRecord } from '../../src/history/run';
import { Grader, type Grade } from '../../src/course/grade/grade';
import { appEvents } from '../../src/scenario/model/app-events';
import { clusterNodeEvents } from '../../src/node/cluster/catalogs';
import { CourseOutput } from '../../src/course/course-output';
import { DbgLog, type LogEntry } from '../../src/course/dbg-log';
import { MessageCounts } from '../../src/course/message-counts';
import { type Part, readConf } from '../../src/scenario/formats/conf/read';
import type { CourseScenario as GradedScenario, Scenario } from '../../src/scenario/model/scenario';
import { type EventView, KERNEL_EVENTS, type EventName } from '../../src/host/base/events';

export const COURSE_SCENARIOS = [
  'singlefailure',
  'multifailure',
  'msgdropsinglefailure',
  'create',
  'read',
  'update',
  'delete',
] as const;
export type CourseScenario = (typeof COURSE_SCENARIOS)[number];

export function confOf(text: string, name = 'some', part?: Part): GradedScenario {
  return readConf(`${name}.conf`, new TextEncoder().encode(text), part).scenario;
}

/** Loads one of the course's scenarios from testcases/. */
export function shipped(name: CourseScenario): GradedScenario {
  const file = join(__dirname, '..', '..', 'testcases', `${name}.conf`);
  return readConf(file, readFileSync(file)).scenario;
}

/** A membership scenario without faults, to which a test can add its own. */
export function quiet(nodes: number, durationTicks: number): GradedScenario {
  const scenario = confOf(`MAX_NNB: ${nodes}\nSINGLE_FAILURE: 1`);
  return { ...scenario, durationTicks, faults: [] };
}

/** Every event kind that a simulation records. Only real disks report `diskFull`. */
export const ALL_KINDS = [
  ...Object.keys(KERNEL_EVENTS),
  ...clusterNodeEvents.kinds().map((k) => k.name),
  ...appEvents.kinds().map((k) => k.name),
].filter((kind) => kind !== 'diskFull') as EventName[];

export interface Recorded {
  readonly run: RunRecord;
  readonly entries: readonly LogEntry[];
  readonly printed: readonly string[];
  readonly messageCounts: string;
  readonly grade: Grade;
}

/** Runs a course scenario and collects its logs, output and grade. */
export function recorded(scenario: GradedScenario, seed: string): Recorded {
  const entries: LogEntry[] = [];
  const printed: string[] = [];
  const grader = new Grader(scenario);
  const dbgLog = new DbgLog(scenario, (line) => {
    entries.push(line);
    grader.add(line);
  });
  const counts = new MessageCounts(scenario);
  const output = new CourseOutput(scenario, (line) => printed.push(line));
  const application = createApplication(scenario, seed, [dbgLog, counts, output]);
  application.advance();
  const messageCounts = [...counts.text()].join('');
  return { run: application.run(), entries, printed, messageCounts, grade: grader.grade() };
}

/** Runs a scenario and returns a copy of every event. */
export function eventsOf(scenario: Scenario, seed: string): EventView[] {
  const events: EventView[] = [];
  const sink = { kinds: ALL_KINDS, on: (event: EventView) => events.push(event.copy()) };
  createApplication(scenario, seed, [sink]).advance();
  return events;
}

/** Returns the command that replays a run, for use in failure messages. */
export function replay(name: CourseScenario, seed: string): string {
  return `./Application run testcases/${name}.conf --seed ${seed}`;
}
