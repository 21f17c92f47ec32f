/** `grade --program`: runs a student's program repeatedly and shows how its score varies. */

import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { ASSIGNMENTS, type CourseName } from '../../../course/grade/detect-scenario';
import { type NamedScenario, type Part, PARTS } from '../../../scenario/formats/conf/read';
import { InputError, escapeControlCharacters } from '../../../common/input-error';
import { parseIntegerFlag } from '../../flags/integer-flag';
import { StudentProgram, RUN_LIMITS } from '../../../course/submissions/student-program';
import { formatJson } from '../../terminal/json';
import { readCourseFile } from '../../../inputs/load-scenario';
import type { ProcessLimits } from '../../../os/process-group';
import { printProgramReport, buildProgramReport } from './program-report';
import { runRoundRobin, ScenarioRuns } from '../../../course/submissions/program-runs';
import { formatCommand, formatFlag } from '../../files/scenario-file';
import { printLine, Progress } from '../../terminal/terminal';

export interface GradeProgramFlags {
  /** The directory that contains the program's Makefile. */
  readonly program: string;
  readonly runs: string | undefined;
  /** The assignment to grade (membership or key-value store). It is detected if undefined. */
  readonly part: Part | undefined;
  readonly json: boolean;
}

const RUNS = '20';
const RUNS_MAX = 1000;

/** Runs `grade --program`. Returns exit code 0 if every run earned full points, otherwise 1. */
export async function gradeProgramCommand(
  { program: folder, runs = RUNS, part: given, json }: GradeProgramFlags,
  limits: ProcessLimits = RUN_LIMITS,
): Promise<number> {
  const count = parseRunCount(runs);
  const { part, confs } = findScenarios(folder, given);
  const names = confs.map(({ name }) => name).join(', ');
  if (!json)
    printLine(
      escapeControlCharacters(
        `Building a copy of ${folder}, then running ${names} (${count} ${count === 1 ? 'run' : 'runs'}, about 1 s each)`,
      ),
    );
  const program = new StudentProgram(folder);
  try {
    await program.build();
    const logs = join(program.directory, 'logs');
    const scenarios = confs.map(({ name, conf }) => new ScenarioRuns(name, conf, logs));
    const progress = new Progress(count * scenarios.length, 'runs', true);
    try {
      await runRoundRobin(program, scenarios, count, limits, (done) => progress.update(done));
    } finally {
      progress.stop();
    }
    const report = buildProgramReport(scenarios, logs);
    const which = given === undefined ? '' : ` --part ${given}`;
    const flags = `${formatFlag('program', folder)} ${formatFlag('runs', runs)}${which}`;
    const again = `${formatCommand('grade')} ${flags}`;
    const { runs: done, passed } = report.total;
    if (json) printLine(formatJson({ program: folder, part, ...report, again }));
    else {
      if (done < count)
        printLine(`Stopped after ${done} of ${count} runs because of repeated timeouts.`);
      await printProgramReport(report, part, again);
    }
    return passed === done ? 0 : 1;
  } finally {
    program.remove();
  }
}

function parseRunCount(runs: string): number {
  return parseIntegerFlag('--runs', runs, 1, RUNS_MAX);
}

interface ProgramScenarios {
  readonly part: Part;
  readonly confs: readonly { readonly name: CourseName; readonly conf: NamedScenario }[];
}

/**
 * Finds the scenarios to grade in a student's `testcases` directory. If the directory has scenarios
 * for both assignments, picks the key-value store if MP2Node.cpp exists, and membership otherwise.
 */
function findScenarios(directory: string, given: Part | undefined): ProgramScenarios {
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true) {
    throw new InputError(
      directory,
      'not a directory: pass the directory that contains the Makefile',
    );
  }
  const fileOf = (name: CourseName) => join(directory, 'testcases', `${name}.conf`);
  const namesOf = (part: Part) => ASSIGNMENTS[part].filter((name) => existsSync(fileOf(name)));
  const isStore = existsSync(join(directory, 'MP2Node.cpp')) || namesOf('membership').length === 0;
  const part = given ?? (isStore && namesOf('store').length > 0 ? 'store' : 'membership');
  const confs = namesOf(part).map((name) => {
    const file = fileOf(name);
    return { name, conf: { file, scenario: readCourseFile(file, part).scenario } };
  });
  if (confs.length > 0) return { part, confs };
  const wanted = (given === undefined ? PARTS : [given]).flatMap((each) => ASSIGNMENTS[each]);
  const files = wanted.map((name) => `${name}.conf`).join(', ');
  throw new InputError(
    join(directory, 'testcases'),
    `the directory contains none of the course's scenario files (${files})`,
  );
}
