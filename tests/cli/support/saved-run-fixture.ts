import { cpSync } from 'node:fs';
import { runCli } from '../../support/run-cli';
import { TempDirectory } from '../../support/cli-program';

/** Saves a run once, and copies it to `kept` in each test's directory. */
export function savedRunPerTest(
  perTest: { readonly here: TempDirectory },
  ...args: string[]
): void {
  let source: TempDirectory;
  beforeAll(async () => {
    source = new TempDirectory();
    await runCli(source, ...args, '--save', 'kept');
  });
  beforeEach(() => {
    cpSync(source.at('kept'), perTest.here.at('kept'), { recursive: true });
  });
  afterAll(() => {
    source.remove();
  });
}
