/** Keeps the result file of a running search up to date, so that a killed search can be resumed. */

import type { SearchResults } from '../../../search/results/outcomes';
import { type SavedSearch, searchFile } from '../../../search/results/saved-search';
import { SingleOutputFile } from '../../files/single-output-file';
import { formatJson } from '../../terminal/json';
import { SEARCH_FORMAT } from '../../../outputs/output-formats';
import { describeSecrets, outputMode } from '../../../outputs/secrets/run-secrets';
import { withholdSearch } from '../../../outputs/secrets/withheld';
import { warn } from '../../terminal/terminal';

const INTERVAL_SECONDS_MIN = 1;
/** The share of the time that periodic saves may take, however large the file or slow the disk. */
const TIME_SHARE_MAX = 0.01;

export interface ResultFile {
  /** The flag that names the file, for error messages. */
  readonly flag: string;
  readonly path: string;
  readonly includeSecrets?: boolean;
}

export class SearchSaver {
  private dueAt = 0;
  private hasSecrets = false;

  /** @param now returns the real time in seconds */
  constructor(
    private readonly file: ResultFile,
    private readonly begun: Omit<SavedSearch, 'found'>,
    private readonly now = () => process.uptime(),
  ) {}

  /** Whether it is time for the next periodic save. */
  get isDue(): boolean {
    return this.now() >= this.dueAt;
  }

  /** Makes all later saves withhold what could quote the secrets that a run has used. */
  noteSecrets(secrets: readonly string[]): void {
    if (secrets.length === 0 || this.hasSecrets || this.file.includeSecrets === true) return;
    this.hasSecrets = true;
    describeSecrets('warning: reasons will not be saved', secrets).forEach(warn);
  }

  /**
   * Replaces the file atomically.
   * @throws InputError if the file cannot be written
   */
  save(results: SearchResults): void {
    const startedAt = this.now();
    const { search, part } = this.begun;
    const { flag, path, includeSecrets = false } = this.file;
    const found = this.hasSecrets ? withholdSearch(results) : results;
    // A resumed search may have saved secrets before.
    const mode = outputMode(includeSecrets || this.hasSecrets, [path, search.file]);
    const text = `${formatJson(searchFile({ search, part, found }))}\n`;
    new SingleOutputFile(flag, path, SEARCH_FORMAT, [search.file], mode).write(text);
    const cost = this.now() - startedAt;
    this.dueAt = startedAt + Math.max(INTERVAL_SECONDS_MIN, cost / TIME_SHARE_MAX);
  }
}
