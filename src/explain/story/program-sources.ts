/** Answers a report's questions about the text of programs and of their packages. */

import type { CompiledProgram } from '../../runtime/process-types';
import type { Code } from './passing-runs';
import type { Source } from '../model/story';

/** A longer block does more than pass an error on. */
const ERROR_BLOCK_LINES_MAX = 12;

export class ProgramSources {
  private readonly files = new Map<string, readonly string[]>();

  constructor(private readonly programs: readonly CompiledProgram[]) {}

  textOf({ file, line }: Source): string | undefined {
    return this.linesOf(file)[line - 1]?.trim();
  }

  /** Whether one file imports another, which makes the other a library to it. */
  imports({ file }: Source, library: Source): boolean {
    const nameOf = (path: string) => path.replace(/(\/index)?(\.\w+)?$/, '').replace(/.*\//, '');
    const paths = this.linesOf(file).flatMap(
      (text) => /\b(?:from|require|import)\W+(\.[^'"]*)['"]/.exec(text)?.[1] ?? [],
    );
    return file !== library.file && paths.map(nameOf).includes(nameOf(library.file));
  }

  /**
   * Returns the last line of the block that a branch entered, if the block only passes an error on:
   * it ends by throwing, or by handing what it caught to something other than a log.
   */
  endOfErrorBlock({ file, line, isTaken }: Code): number | undefined {
    const [head = '', ...rest] = this.linesOf(file).slice(line - 1, line + ERROR_BLOCK_LINES_MAX);
    const depthOf = (text: string) => text.search(/\S/);
    const length = rest.findIndex((text) => /\S/.test(text) && depthOf(text) <= depthOf(head));
    if (isTaken !== true || !/\{\s*$/.test(head) || length < 1) return undefined;
    const body = rest.slice(0, length).filter((text) => /^\s*[^\s/]/.test(text));
    const last = body.findLast((text) => depthOf(text) === depthOf(body[0]!) && /\w/.test(text));
    const words = last?.match(/[\w$]+/g) ?? [''];
    const [, caught = ' '] = /\bcatch\s*\(([\w$]+)/.exec(head) ?? [];
    const isHandedOn = words.includes(caught) && !/^(if|console|log.*)$/.test(words[0]);
    return words[0] === 'throw' || isHandedOn ? line + length : undefined;
  }

  private linesOf(file: string): readonly string[] {
    if (!this.files.has(file)) {
      const texts = this.programs.map(
        (each) => each.sources[file] ?? each.project.readPackage?.(file),
      );
      this.files.set(file, texts.find(Boolean)?.split('\n') ?? []);
    }
    return this.files.get(file)!;
  }
}
