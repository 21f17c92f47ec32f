/** Types for the scenario that is being edited. */

/** The editor's text and the seed to run it with. */
export interface Draft {
  /** The file name. It determines the format and the default scenario name. */
  readonly file: string;
  readonly text: string;
  readonly seed: string;
}

/** An error or a warning in the text. Lines and columns start at 1. */
export interface EditorDiagnostic {
  readonly line: number;
  readonly column: number;
  readonly text: string;
  readonly isError: boolean;
}

/** Whether the file uses the course's `.conf` format instead of YAML. */
export function isConfFile(file: string): boolean {
  return file.endsWith('.conf');
}
