/** A single output file named by a flag, written atomically. */

import { basename, dirname } from 'node:path';
import { OutputFiles } from './output-files';
import type { OutputFormat } from '../../outputs/overwrite-rule';

export class SingleOutputFile {
  private readonly name: string;
  private readonly files: OutputFiles;

  /**
   * Opens the file immediately, so that a bad path is reported before anything runs.
   * @param inputs input files, which must not be overwritten
   * @param mode the mode of the file, before the umask is applied
   * @throws InputError if the file cannot be written
   */
  constructor(
    flag: string,
    readonly path: string,
    format: OutputFormat,
    inputs: readonly string[],
    mode?: number,
  ) {
    this.name = basename(path);
    const outputs = { [this.name]: format };
    this.files = new OutputFiles(dirname(path), outputs, `${flag} ${path}`, inputs, {}, mode);
  }

  /** Writes the entire content and commits the file. The content may call for another mode. */
  write(text: string, mode?: number): void {
    this.files.setMode(mode);
    this.files.write(this.name, text);
    this.files.commit();
  }

  /** Adds to the content, which stays in a temporary file until `commitDurably`. */
  append(text: string): void {
    this.files.write(this.name, text);
  }

  commitDurably(): void {
    this.files.commitDurably();
  }

  /** Removes the temporary file. Does nothing after a commit. */
  discard(): void {
    this.files.discard();
  }
}
