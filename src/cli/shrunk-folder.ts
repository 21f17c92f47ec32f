/**
 * Writes the output of `shrink`: the scenario, an explanation, a viewer page and a regression test.
 */

import { join } from 'node:path';
import { explainCheck } from '../analysis/explain/explain-check';
import { wrapped } from '../analysis/explain/wrapped';
import { titleOf } from '../analysis/summary/run-summary';
import { onOneLine } from '../scenario/input-error';
import type { Failure } from '../search/failure';
import { runPasses, type Story } from './drive';
import { OutputFiles } from './output-files';
import { builtPart, pageText, whyNotShown } from './page-file';
import { explainedPicture } from './pictures/explained-picture';
import { protocolFlag } from './protocol-module';
import { NO_LOGS } from './run-folder';
import { replayCommand } from './scenario-file';
import { formatVerdictLine } from './verdict-line';

const SCENARIO = 'shrunk.yaml';
const EXPLANATION = 'shrunk.txt';
const PICTURE = 'shrunk.svg';
const PAGE = 'shrunk.html';
const TEST = 'shrunk.test.js';

const ALL = [SCENARIO, EXPLANATION, PICTURE, PAGE, TEST];

export class ShrunkFolder {
  /**
   * Creates the directory immediately, so that a bad path is reported before anything runs.
   * @param inputs input files, which must not be overwritten
   * @param protocol path of a custom protocol's module; if set, no test is written, because the
   * test could not load it
   * @throws InputError if the files cannot be written
   */
  constructor(
    private readonly path: string,
    inputs: readonly string[],
    private readonly protocol: string | undefined,
  ) {
    this.open(ALL, inputs).discard();
  }

  /**
   * @param story the shrunk scenario, which expects the failure, and the seed that triggers it
   * @param text the scenario as YAML
   * @returns the command that runs the scenario
   */
  async write(story: Story, failure: Failure, text: string): Promise<string> {
    const replay = replayCommand(join(this.path, SCENARIO), story.seed, undefined);
    const again = replay + protocolFlag(this.protocol) + NO_LOGS;
    const about = onOneLine(`${failure.check} fails with --seed ${story.seed}`);
    const texts = new Map([
      [SCENARIO, `# ${about}\n${text}`],
      ...(this.protocol === undefined ? [[TEST, testOf(story)] as const] : []),
      ...(await explained(story, failure)),
      ...(whyNotShown(story.scenario) === undefined ? [[PAGE, pageText(story)] as const] : []),
    ]);
    const files = this.open([...texts.keys()]);
    for (const [name, content] of texts) files.write(name, content);
    files.commit();
    return again;
  }

  private open(names: readonly string[], inputs: readonly string[] = []): OutputFiles {
    const others = ALL.filter((name) => !names.includes(name));
    return new OutputFiles(this.path, names, `--out ${this.path}`, inputs, others);
  }
}

/** Explains the failure as text and, if a diagram is available, as SVG. */
async function explained(
  story: Story,
  { check, reason }: Failure,
): Promise<(readonly [name: string, content: string])[]> {
  const title = onOneLine(`${titleOf(story.scenario)}, seed ${story.seed}`);
  if (check === 'crash') return [[EXPLANATION, textOf([title, '', `The run crashed: ${reason}`])]];
  const found = await runPasses(story, explainCheck(story.scenario, check));
  if ('names' in found) return [];
  const told = found.flatMap(({ verdict, lines }) => {
    const said = onOneLine(`${formatVerdictLine(verdict, story.scenario)}.`);
    return ['', ...lines, ...(lines.length > 0 ? [''] : []), said];
  });
  const picture = found.map((each) => each.picture).find((each) => each !== undefined);
  return [
    [EXPLANATION, textOf([title, ...told])],
    ...(picture === undefined
      ? []
      : [[PICTURE, explainedPicture(picture, title, builtPart('colours.css'))] as const]),
  ];
}

function textOf(lines: readonly string[]): string {
  return `${lines.flatMap(wrapped).join('\n')}\n`;
}

/** Generates a Jest test that passes as long as the run fails. */
function testOf({ scenario: { expectFailure }, seed }: Story): string {
  const run = `runScenario(scenario, { seed: ${JSON.stringify(seed)} })`;
  const [expected] = expectFailure;
  // A scenario without an expected failure reproduces a crash.
  const { check, ...options } = expected ?? { check: undefined };
  const given = Object.keys(options).length === 0 ? '' : JSON.stringify(options);
  return `const { join } = require('node:path');
const { test } = require('ringsim/jest');
const { loadScenario, runScenario } = require('ringsim');

const scenario = loadScenario(join(__dirname, '${SCENARIO}'));

// This test passes as long as the run fails. Remove \`.failing\` once the bug is fixed.
test.failing('${check ?? 'runs without crashing'}', () => {
  ${check === undefined ? run : `expect(${run}).${check}(${given})`};
});
`;
}
