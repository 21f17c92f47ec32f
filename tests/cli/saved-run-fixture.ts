import { cpSync } from 'node:fs';
import { ask } from '../support/ask-program';
import { Folder } from '../support/cli-program';

/** Saves a run once, and copies it to `kept` in each test's directory. */
export function savedRunPerTest(perTest: { readonly here: Folder }, ...args: string[]): void {
  let source: Folder;
  beforeAll(async () => {
    source = new Folder();
    await ask(source, ...args, '--save', 'kept');
  });
  beforeEach(() => {
    cpSync(source.at('kept'), perTest.here.at('kept'), { recursive: true });
  });
  afterAll(() => {
    source.remove();
  });
}
