/** Writes the optional outputs of `run`: the events file, run.json, CSV and the HTML viewer. */

import { basename, dirname } from 'node:path';
import type { RunRecord } from '../../../history/run';
import { RunChecks } from '../../../analysis/checks/run-checks';
import { EventLogWriter } from '../../../history/event-log';
import { EVENTS_FILE, RUN_FILE, RUN_BYTES_MAX, createSavedRun } from '../../../history/saved-run';
import type { EventLevel } from '../../../history/history';
import { InputError, escapeControlCharacters } from '../../../common/input-error';
import type { EventSink } from '../../../host/base/events';
import type { SeededScenario } from '../../../scenario/model/seeding';
import { formatJson } from '../../terminal/json';
import { OutputFiles } from '../../files/output-files';
import { withPathsFrom } from '../../../inputs/app-programs';
import { OperationsCsv } from './operations-csv';
import { VERSION } from '../../../common/bundle';
import { EVENTS_FORMAT, OPERATIONS_FORMAT, PAGE_FORMAT } from '../../../outputs/output-formats';
import { withholdRun } from '../../../outputs/secrets/withheld';
import { warn } from '../../terminal/terminal';
import type { OutputFormat } from '../../../outputs/overwrite-rule';

export interface SaveOptions {
  /** The file given to `--events`. */
  readonly events: string | undefined;
  /** The directory given to `--save`, which also receives the logs. */
  readonly save: string | undefined;
  /** The HTML file given to `--page`. */
  readonly page: string | undefined;
  /** The file given to `--operations-csv`. */
  readonly operationsCsv?: string | undefined;
  readonly level: EventLevel;
  /** Maximum number of events to write; further events are only counted. */
  readonly maxLog: number;
  readonly includeSecrets: boolean;
}

/** Identifies an output file by its name and the `OutputFiles` set that it belongs to. */
interface Target {
  readonly files: OutputFiles;
  readonly name: string;
}

export class RunSaver {
  readonly sinks: readonly EventSink[];
  private readonly checks: RunChecks | undefined;
  private readonly lines: EventLogWriter | undefined;
  private readonly csv: OperationsCsv | undefined;
  private readonly flagFiles: OutputFiles[] = [];
  private readonly pageFile: OutputFiles | undefined;
  private readonly targets: readonly Target[];
  /** Lines are kept apart, because those with large values can exceed the limit on a string. */
  private readonly buffered: string[] = [];
  /** False if the only event log was withheld. */
  private hasEvents = true;

  /**
   * Opens the output files that the flags request.
   * @param directory the files in the run's output directory
   * @param inputs input files, which must not be overwritten
   */
  constructor(
    private readonly seeded: SeededScenario,
    private readonly options: SaveOptions,
    private readonly directory: OutputFiles,
    private readonly inputs: readonly string[],
  ) {
    const { events, page, save, level, maxLog, operationsCsv } = options;
    const eventsFile = this.openFlagFile('--events', events, EVENTS_FORMAT, inputs);
    this.pageFile = this.openFlagFile('--page', page, PAGE_FORMAT, inputs);
    const csvFile = this.openFlagFile('--operations-csv', operationsCsv, OPERATIONS_FORMAT, inputs);
    this.csv =
      csvFile &&
      new OperationsCsv(seeded.scenario, (text) => {
        csvFile.write(basename(operationsCsv!), text);
      });
    this.targets = [
      ...(save === undefined ? [] : [{ files: directory, name: EVENTS_FILE }]),
      ...(eventsFile === undefined ? [] : [{ files: eventsFile, name: basename(events!) }]),
    ];
    if (save !== undefined) directory.keepPrivate();
    for (const file of this.flagFiles) file.keepPrivate();
    if (save !== undefined) this.checks = new RunChecks(seeded.scenario);
    if (this.targets.length > 0) {
      const header = { scenario: seeded.scenario.name, seed: seeded.seed, level };
      this.lines = new EventLogWriter(header, maxLog, (line) => this.buffered.push(line));
    }
    const writers = [this.lines, this.csv?.sink].filter((sink) => sink !== undefined);
    this.sinks = [...writers, ...(this.checks?.sinks ?? [])];
  }

  /** Writes the buffered events and operations. */
  flush(): void {
    this.csv?.flush();
    for (const line of this.buffered.splice(0))
      for (const { files, name } of this.targets) files.write(name, `${line}\n`);
  }

  /** Writes the HTML viewer and run.json, if requested, once the run has finished. */
  async finish(run: RunRecord): Promise<void> {
    const { lines, checks, seeded } = this;
    const { page, level, includeSecrets } = this.options;
    if (this.pageFile !== undefined) {
      const { expecting, renderViewer } = await import('../../../outputs/viewer-html.js');
      const { html } = renderViewer([expecting(seeded, run)], includeSecrets);
      this.pageFile.write(basename(page!), html);
    }
    this.csv?.flush(run);
    lines?.finish();
    this.flush();
    if (lines === undefined && this.flagFiles.length === 0) return;
    const { describeSecrets, outputMode, secretsUsedBy } =
      await import('../../../outputs/secrets/run-secrets.js');
    const secrets = secretsUsedBy(seeded.scenario);
    const mode = outputMode(includeSecrets || secrets.length > 0, this.inputs);
    for (const files of [this.directory, ...this.flagFiles]) files.setMode(mode);
    if (lines === undefined || checks === undefined) return;
    const events = { level, kept: lines.kept, leftOut: lines.leftOut };
    const results = { ...checks.finish(run), events };
    const withheld =
      secrets.length > 0 && !includeSecrets ? withholdRun(results, seeded) : undefined;
    if (withheld !== undefined) {
      this.directory.replace(EVENTS_FILE, withheld.log);
      this.hasEvents = this.options.events !== undefined;
      describeSecrets('warning: events and reasons were not saved', secrets).forEach(warn);
    }
    const stored = { ...run, scenario: withPathsFrom(this.options.save!, run.scenario) };
    const saved = createSavedRun(stored, withheld?.results ?? results, VERSION);
    const { pluginDigestOf } = await import('../../files/plugin-sources.js');
    const pluginDigest = pluginDigestOf(this.seeded.scenario);
    const text = `${formatJson({ ...saved, ...(pluginDigest && { pluginDigest }) })}\n`;
    if (Buffer.byteLength(text) > RUN_BYTES_MAX) {
      const why = `the fault plan is too large for ${RUN_FILE} (limit: ${RUN_BYTES_MAX} bytes); use fewer faults or a shorter duration`;
      throw new InputError(`--save ${this.options.save}`, `cannot save this run: ${why}`);
    }
    this.directory.write(RUN_FILE, text);
  }

  /** Returns summary lines that describe the written files. */
  summaryLines(): string[] {
    const { page, level } = this.options;
    const line = (name: string, text: string) =>
      escapeControlCharacters(`${name.padEnd(13)} ${text}`);
    const pages = page === undefined ? [] : [line('page', `${page}: open it in a browser`)];
    if (this.lines === undefined || !this.hasEvents) return pages;
    const { kept, leftOut } = this.lines;
    const out = leftOut === 0 ? '' : `, ${leftOut} omitted (--max-log)`;
    return [line('written', `${kept} events at level ${level}${out}`), ...pages];
  }

  /**
   * Renames the temporary files of the flags to their final names. The caller must commit
   * the files in the run's output directory separately.
   */
  commit(): void {
    for (const file of this.flagFiles) file.commit();
  }

  discard(): void {
    for (const file of this.flagFiles) file.discard();
  }

  /** Opens the file that a flag names. */
  private openFlagFile(
    flag: string,
    path: string | undefined,
    format: OutputFormat,
    inputs: readonly string[],
  ): OutputFiles | undefined {
    if (path === undefined) return undefined;
    const given = `${flag} ${path}`;
    if ([this.directory, ...this.flagFiles].some((files) => files.has(path))) {
      throw new InputError(
        given,
        'this path is also used for another output of this run; choose a different path',
      );
    }
    this.flagFiles.push(
      new OutputFiles(dirname(path), { [basename(path)]: format }, given, inputs),
    );
    return this.flagFiles.at(-1);
  }
}
