/** The `coverage` option of a search in a test. */

import { resolve } from 'node:path';
import { InputError } from '../../common/input-error';
import type { Scenario } from '../../scenario/model/scenario';
import { type CodeCoverage, mergeCoverage } from '../../search/coverage/code-coverage';
import { formatLcov, validateCoverage } from '../../search/coverage/lcov';
import { COVERAGE_FORMAT } from '../../outputs/output-formats';
import { requireMayOverwrite, writeOutput } from '../../outputs/overwrite-rule';

/** The searches of a test file often share their options, so those that name one file add up. */
const totals = new Map<string, CodeCoverage>();

export class CoverageFile {
  private readonly path: string;

  /** @throws InputError if the option is invalid */
  constructor(path: unknown, scenario: Scenario) {
    if (typeof path !== 'string' || path === '')
      throw new InputError('coverage', "must be the path of a file, such as 'lcov.info'");
    validateCoverage('coverage', path, scenario);
    requireMayOverwrite('coverage', path, COVERAGE_FORMAT);
    this.path = resolve(path);
  }

  add(seed: CodeCoverage): void {
    totals.set(this.path, mergeCoverage(totals.get(this.path) ?? {}, seed));
  }

  /** @throws InputError if the file cannot be written */
  write(): void {
    const text = formatLcov(totals.get(this.path)?.code?.counts ?? []);
    writeOutput('coverage', this.path, COVERAGE_FORMAT, text);
  }
}
