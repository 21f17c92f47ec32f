/** Keeps the result file of a running search up to date, so that a killed search can be resumed. */

import type { SearchResults } from '../../../search/outcomes';
import { type SavedSearch, searchFile } from '../../../search/saved-search';
import { SingleOutputFile } from '../../files/single-output-file';
import { formatJson } from '../../terminal/json';
import { SEARCH_FORMAT } from '../../../io/output-formats';

const INTERVAL_SECONDS_MIN = 1;
/** The share of the time that periodic saves may take, however large the file or slow the disk. */
const TIME_SHARE_MAX = 0.01;

export interface ResultFile {
  /** The flag that names the file, for error messages. */
  readonly flag: string;
  readonly path: string;
}

export class SearchSaver {
  private dueAt = 0;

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

  /**
   * Replaces the file atomically.
   * @throws InputError if the file cannot be written
   */
  save(found: SearchResults): void {
    const startedAt = this.now();
    const { search, part } = this.begun;
    const text = `${formatJson(searchFile({ search, part, found }))}\n`;
    new SingleOutputFile(this.file.flag, this.file.path, SEARCH_FORMAT, [search.file]).write(text);
    const cost = this.now() - startedAt;
    this.dueAt = startedAt + Math.max(INTERVAL_SECONDS_MIN, cost / TIME_SHARE_MAX);
  }
}
