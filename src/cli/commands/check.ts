/** `check`: checks recordings, or the histories of other tools, for linearizability. */

import type { Argv } from 'yargs';
import {
  checkLinearizability,
  type LinearizabilityOptions,
} from '../../analysis/linearizability/check';
import { formatConflict } from '../../analysis/linearizability/format-conflict';
import type { HistoryOperation } from '../../analysis/linearizability/model';
import { escapeControlCharacters, InputError } from '../../common/input-error';
import { decodeText } from '../../common/decode-text';
import { parseEdnValue } from '../../inputs/history-file/edn';
import { MODEL_NAMES } from '../../inputs/history-file/file-models';
import {
  FAILED_CAS_RULES,
  type HistoryOptions,
  readHistory,
} from '../../inputs/history-file/read-history';
import { readLimited } from '../../inputs/load-scenario';
import { parseIntegerFlag } from '../flags/integer-flag';
import { CLI_NAME } from '../terminal/cli-name';
import { formatJson } from '../terminal/json';
import { loadColors, printLine, printProse, warn } from '../terminal/terminal';
import { collectPositionals, command, requirePositionals } from '../flags/command';
import { areRecordings } from './recordings/arguments';
import { checkRecordings } from './recordings/check-recordings';
import { switchFlag, textFlag } from '../flags/flag-types';
import { pluralize } from '../../common/pluralize';
import { yieldToEventLoop } from '../../os/event-loop';

const FILE_MIB_MAX = 128;
const BUDGET_MAX = 1e14;
/** Completes the error message "is a directory, not ...". */
const DIRECTORY_ADVICE =
  'a history file, and contains no recordings; pass a directory written by --record';
const JSON_VERSION = 1;

/** The possible results of a file. The first one that occurs determines the exit code. */
const RESULTS = {
  error: { exitCode: 2, label: 'unreadable' },
  fail: { exitCode: 1, label: 'not linearizable' },
  unknown: { exitCode: 3, label: 'undecided' },
  pass: { exitCode: 0, label: 'linearizable' },
} as const;
type Result = keyof typeof RESULTS;

interface FileReport {
  /** The file's element in the JSON output. */
  readonly data: { readonly verdict: Result } & Readonly<Record<string, unknown>>;
  readonly lines: readonly string[];
}

export const check = command({
  name: 'check',
  words: '[files..]',
  describe: 'Check recordings or Jepsen histories for linearizability',
  flags: (flags: Argv) =>
    flags
      .positional('files', {
        type: 'string',
        array: true,
        describe:
          "Recordings written by --record, or history files in EDN, JSON or Jepsen's log format",
      } as const)
      .options({
        model: {
          choices: MODEL_NAMES,
          requiresArg: true,
          describe:
            'Data model to check the history against (default: inferred from the operations)',
        } as const,
        initial: textFlag(
          'Initial value of the object, in EDN (default: nil for registers, 0 for counters, an empty string for the kv model)',
        ),
        'failed-cas': {
          choices: FAILED_CAS_RULES,
          requiresArg: true,
          describe:
            'Meaning of a failed cas: none, as in Jepsen (ignore, the default), or that the register held another value, as in Porcupine (mismatch)',
        } as const,
        budget: textFlag(
          'Maximum number of search steps per file (default: 20 million, plus 200 per operation)',
        ),
        json: switchFlag('Print the result as one JSON document'),
      })
      .example('$0 check recordings', 'Check the client operations of a real cluster')
      .example('$0 check testcases/histories/stale-read.edn', 'Check one history')
      .example(
        '$0 check --model cas-register --initial 0 *.edn',
        'Check histories of a register whose initial value is 0',
      ),
  modes: {
    names: { histories: 'history files', recordings: 'recordings' },
    select: ({ files, _: rest }) =>
      areRecordings(collectPositionals(files, rest, 'check')) ? 'recordings' : 'histories',
    accepting: {
      files: 'all',
      budget: 'all',
      json: 'all',
      model: ['histories'],
      initial: ['histories'],
      'failed-cas': ['histories'],
    },
  },
  run: ({ files, _: rest, model, initial, 'failed-cas': failedCas, budget, json }, mode) => {
    const example = `${CLI_NAME} check history.edn`;
    const given = requirePositionals(collectPositionals(files, rest, 'check'), 'history', example);
    const options = {
      model,
      failedCas,
      initial: initial === undefined ? undefined : parseEdnValue(initial, '--initial'),
      budget:
        budget === undefined ? undefined : parseIntegerFlag('--budget', budget, 1, BUDGET_MAX),
    };
    if (mode === 'histories') return checkFiles(given, options, json);
    return checkRecordings(given, options.budget, json);
  },
});

async function checkFiles(
  files: readonly string[],
  options: HistoryOptions & LinearizabilityOptions,
  isJson: boolean,
): Promise<number> {
  if (!isJson)
    printLine(
      `Checking ${files.length} ${files.length === 1 ? 'history' : 'histories'} for linearizability`,
    );
  const histories: FileReport['data'][] = [];
  for (const file of files) {
    try {
      const { data, lines } = checkFile(file, options);
      histories.push(data);
      if (!isJson) for (const line of lines) printLine(line);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      histories.push({ file, verdict: 'error', error: error.message });
      warn(error.message);
    }
    await yieldToEventLoop();
  }
  const counts = Object.entries(RESULTS)
    .map(([result, about]) => ({
      ...about,
      count: histories.filter(({ verdict }) => verdict === result).length,
    }))
    .filter(({ count }) => count > 0);
  const { exitCode, label } = counts[0]!;
  if (isJson) printLine(formatJson({ version: JSON_VERSION, histories }));
  else {
    const summary =
      files.length === 1
        ? `The history is ${label}.`
        : counts.length === 1
          ? `All ${files.length} histories are ${label}.`
          : `Of ${files.length} histories: ${counts.map((each) => `${each.count} ${each.label}`).join(', ')}.`;
    printProse((await loadColors())[exitCode === 0 ? 'green' : 'red'](summary));
  }
  return exitCode;
}

function checkFile(file: string, options: HistoryOptions & LinearizabilityOptions): FileReport {
  const history = readHistory(file, readText(file), options);
  const { modelName, model, operations, locate, failedCas, hasObservation } = history;
  const result = checkLinearizability(model, operations, { budget: options.budget });
  const { steps } = result;
  const verdict = hasObservation || result.verdict === 'fail' ? result.verdict : 'unknown';
  const notes = [...history.notes];
  // Checking more operations cannot remove a violation, so the rule matters only without one.
  if (verdict !== 'fail' && failedCas > 0 && options.failedCas === undefined)
    notes.push(
      `Ignored ${failedCas} failed cas, as Jepsen does. Porcupine's rule is --failed-cas mismatch.`,
    );
  if (verdict === 'unknown')
    notes.push(
      hasObservation
        ? `The search stopped after ${steps} steps. Increase --budget to search longer.`
        : 'No read or cas succeeded, so there is nothing to check.',
    );
  const data = {
    file,
    verdict,
    model: modelName,
    operations: operations.length,
    steps,
    ...(notes.length === 0 ? {} : { notes }),
  };
  const size = pluralize(operations.length, 'operation');
  const title = `${file}: ${RESULTS[verdict].label} (${modelName}, ${size})`;
  const head = [title, ...notes].map(escapeControlCharacters);
  if (result.verdict !== 'fail') return { data, lines: head };
  const { conflict } = result;
  const toData = ({ client, input, output, invokedAt, completedAt }: HistoryOperation) => ({
    client,
    operation: model.describe!(input, output),
    invoked: locate(invokedAt),
    completed: completedAt === undefined ? null : locate(completedAt),
  });
  return {
    data: {
      ...data,
      conflict: {
        ...conflict,
        operations: conflict.operations.map(toData),
        context: conflict.context.map(toData),
      },
    },
    lines: [...head, ...formatConflict(model, conflict, locate), ''],
  };
}

function readText(file: string): string {
  const bytesMax = FILE_MIB_MAX * 1024 * 1024;
  const bytes = readLimited(file, bytesMax, DIRECTORY_ADVICE);
  if (bytes.length <= bytesMax) return decodeText(file, bytes);
  throw new InputError(
    file,
    `the file is larger than ${FILE_MIB_MAX} MiB; split the history into one file per key`,
  );
}
