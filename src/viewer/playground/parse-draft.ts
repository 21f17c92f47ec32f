/** Parses the editor's text into a scenario and diagnostics. */

import { readConf } from '../../scenario/formats/conf/read';
import { InputError } from '../../common/input-error';
import type { Scenario } from '../../scenario/model/scenario';
import { readYaml } from '../../scenario/formats/yaml/read';
import { stringifyForEditing } from '../../scenario/formats/yaml/write';
import { findViewerLimit } from '../viewer-limits';
import { type Draft, isConfFile, type EditorDiagnostic } from './draft';

export interface ParsedDraft {
  /** The parsed scenario, or undefined if the text has errors. */
  readonly scenario?: Scenario;
  /** The seed that the text names, which replaces that of the draft. */
  readonly seed?: string | undefined;
  readonly remarks: readonly EditorDiagnostic[];
}

export function readDraft({ file, text, seed }: Draft): ParsedDraft {
  const remark = (line: string, isError: boolean): EditorDiagnostic => {
    const [, at, column, detail] = /^:(\d+):(\d+): (.*)$/.exec(line.slice(file.length)) ?? [];
    return { line: Number(at ?? 1), column: Number(column ?? 1), text: detail ?? line, isError };
  };
  const bytes = new TextEncoder().encode(text);
  try {
    const { warnings, ...parsed } = readFile(file, bytes, seed);
    const why = findViewerLimit(parsed.scenario);
    if (why !== undefined) throw new InputError(`${file}:1:1`, why);
    return { ...parsed, remarks: warnings.map((line) => remark(line, false)) };
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return { remarks: error.message.split('\n').map((line) => remark(line, true)) };
  }
}

/** Returns the same run as a YAML scenario, or undefined if the text has errors. */
export function convertToYaml(draft: Draft): Draft | undefined {
  const { scenario } = readDraft(draft);
  const file = draft.file.replace(/\.conf$/, '.yaml');
  return scenario && { ...draft, file, text: stringifyForEditing(scenario) };
}

function readFile(file: string, bytes: Uint8Array, given: string) {
  if (isConfFile(file)) return readConf(file, bytes);
  const { scenarioFor, seed, warnings } = readYaml(file, bytes);
  return { scenario: scenarioFor(seed ?? given), seed, warnings };
}
