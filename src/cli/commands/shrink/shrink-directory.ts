/**
 * Writes the output of `shrink`: the scenario, an explanation, a viewer page and a regression test.
 */

import { globSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { explainCheck } from '../../../explain/explain-failure';
import { wrapLine } from '../../../analysis/wrap-line';
import { formatTitle } from '../../../analysis/summary/run-summary';
import { escapeControlCharacters, InputError } from '../../../common/input-error';
import type { FailureIdentity } from '../../../run/failure-identity';
import type { ShrunkFailure } from '../../../search/shrink/needed-faults';
import type { ExplainedFailure } from '../../../search/report/explain-shrunk';
import { analyzeRun, driveCommand } from '../../runs/drive-command';
import { unlessAborted } from '../../../run/async/turns';
import { muted } from '../../../run/task';
import { withFingerprint } from '../../runs/viewer-exception';
import { OutputFiles, type Outputs, requireWritable } from '../../files/output-files';
import { renderViewer, whyNotShown } from '../../../outputs/viewer-html';
import { describeSecrets, outputMode, secretsUsedBy } from '../../../outputs/secrets/run-secrets';
import { renderExplanationSvg } from '../../charts/explanation-svg';
import { formatCommand } from '../../files/scenario-file';
import { formatVerdictLine } from '../../terminal/verdict-line';
import { warn } from '../../terminal/terminal';
import { formatExplanation } from '../../../explain/render/format-explanation';
import type { SeededScenario } from '../../../scenario/model/seeding';
import {
  EXPLANATION_FORMAT,
  PAGE_FORMAT,
  REPRODUCER_FORMAT,
  SVG_FORMAT,
  TEST_FORMAT,
} from '../../../outputs/output-formats';

const SCENARIO = 'shrunk.yaml';
const EXPLANATION = 'shrunk.txt';
const PICTURE = 'shrunk.svg';
const PAGE = 'shrunk.html';
const TEST = 'shrunk.test.js';

const ALL: Outputs = {
  [SCENARIO]: REPRODUCER_FORMAT,
  [EXPLANATION]: EXPLANATION_FORMAT,
  [PICTURE]: SVG_FORMAT,
  [PAGE]: PAGE_FORMAT,
  [TEST]: TEST_FORMAT,
};

/**
 * Checks the numbered subdirectories of a search, since it may shrink a failure into any of them.
 * @throws InputError if one has a file that cannot be replaced
 */
export function requireShrinkDirectories(parent: string, flag: string, inputs: readonly string[]) {
  for (const name of globSync('[1-9]*-*/shrunk.*', { cwd: parent }))
    requireWritable(join(parent, dirname(name)), ALL, `${flag} ${parent}`, inputs);
}

type Advised = Pick<ExplainedFailure, 'advice'>;

export class ShrinkDirectory {
  /**
   * Creates the output directory immediately, so that a bad path is reported before anything runs.
   * @param inputs input files, which must not be overwritten
   * @throws InputError if the files cannot be written
   */
  constructor(
    readonly path: string,
    private readonly inputs: readonly string[],
    private readonly includeSecrets = false,
  ) {
    this.open(Object.keys(ALL), inputs).discard();
  }

  /**
   * Writes all output files for a shrunk scenario.
   * @param seeded the shrunk scenario, and the seed with which it fails
   * @param text the scenario as YAML
   * @param signal omits the files that need further runs
   * @returns the path of the scenario file, and the command that runs it
   */
  async write(
    seeded: ShrunkFailure & Advised,
    failure: FailureIdentity,
    text: string,
    signal?: AbortSignal,
  ) {
    const unlessUrgent = async <T>(render: () => Promise<T[]>) =>
      seeded.isUrgent === true ? [] : ((await unlessAborted(signal ? [signal] : [], render)) ?? []);
    const explanation = await unlessUrgent(() => explainFailure(seeded, failure));
    // An explanation quotes what the program read, sent and logged.
    const secrets = secretsUsedBy(seeded.scenario);
    const isWithheld = secrets.length > 0 && !this.includeSecrets;
    if (isWithheld)
      describeSecrets('warning: no page or explanation was written', secrets).forEach(warn);
    const texts = new Map([
      [SCENARIO, text],
      [TEST, generateTest(failure)],
      ...(isWithheld ? [] : explanation),
      ...(isWithheld ? [] : await unlessUrgent(() => renderPage(seeded, this.includeSecrets))),
    ]);
    const files = this.open([...texts.keys()]);
    files.setMode(outputMode(this.includeSecrets || isWithheld, this.inputs));
    for (const [name, content] of texts) files.write(name, content);
    files.commit();
    const file = join(this.path, SCENARIO);
    return { file, again: formatCommand('run', file) };
  }

  private open(names: readonly string[], inputs: readonly string[] = []): OutputFiles {
    const outputs = Object.fromEntries(names.map((name) => [name, ALL[name]!]));
    const others = Object.entries(ALL).filter(([name]) => !names.includes(name));
    const flag = `--out ${this.path}`;
    return new OutputFiles(this.path, outputs, flag, inputs, Object.fromEntries(others));
  }
}

/** Returns the viewer page, unless the scenario or one of its plug-ins cannot run in a browser. */
async function renderPage(
  seeded: SeededScenario,
  includeSecrets: boolean,
): Promise<(readonly [name: string, content: string])[]> {
  if (whyNotShown(seeded.scenario) !== undefined) return [];
  try {
    return [[PAGE, renderViewer([await withFingerprint(seeded)], includeSecrets).html]];
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    for (const line of `warning: ${PAGE} was not written: ${error.message}`.split('\n')) warn(line);
    return [];
  }
}

/** Explains the failure as text and, if a diagram is available, as SVG. */
async function explainFailure(
  { advice = [], ...seeded }: SeededScenario & Advised,
  { check }: FailureIdentity,
): Promise<(readonly [name: string, content: string])[]> {
  const title = escapeControlCharacters(`${formatTitle(seeded.scenario)}, seed ${seeded.seed}`);
  if (check === 'crash') {
    const { findCause } = await import('../../../search/report/cause.js');
    return [[EXPLANATION, wrapText([title, '', ...(await driveCommand(findCause(seeded)))])]];
  }
  const found = await driveCommand(muted(analyzeRun(seeded, explainCheck(seeded.scenario, check))));
  if (found.length === 0) return [];
  const paragraphs = found.flatMap(({ verdict, explanation }) => {
    const lines = formatExplanation(explanation, seeded.scenario);
    const verdictLine = escapeControlCharacters(`${formatVerdictLine(verdict, seeded.scenario)}.`);
    return ['', ...lines, ...(lines.length > 0 ? [''] : []), verdictLine];
  });
  let svg: string | undefined;
  for (const { explanation, verdict } of found)
    svg ??= await driveCommand(
      analyzeRun(seeded, renderExplanationSvg(explanation, seeded.scenario, title, verdict.reason)),
    );
  return [
    [EXPLANATION, wrapText([title, ...paragraphs, ...(advice.length > 0 ? ['', ...advice] : [])])],
    ...(svg === undefined ? [] : [[PICTURE, svg] as const]),
  ];
}

function wrapText(lines: readonly string[]): string {
  return `${lines.flatMap(wrapLine).join('\n')}\n`;
}

/** Generates a Jest regression test, which fails until the bug is fixed. */
function generateTest({ check }: FailureIdentity): string {
  const run = 'runScenario(scenario)';
  return `const { join } = require('node:path');
const { test } = require('ringsim/jest');
const { loadScenario, runScenario } = require('ringsim');

const scenario = loadScenario(join(__dirname, '${SCENARIO}'));

test('${check === 'crash' ? 'runs without crashing' : check}', () => {
  ${check === 'crash' ? run : `expect(${run}).toMeetExpectations()`};
});
`;
}
