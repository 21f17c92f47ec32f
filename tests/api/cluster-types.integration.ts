import { join } from 'node:path';
import ts from 'typescript';
import { ROOT } from '../support/cli-program';
import { writeFiles } from '../runtime/process/test-machine';

test('a mistyped option of cluster() gives one short error', () => {
  const source = `import { cluster } from ${JSON.stringify(join(ROOT, 'src/api/cluster'))};
    cluster({ duration: '4s', nodes: 3, network: { latncy: '1ms' } });
    cluster({ nodes: 3, duraton: '4s' });`;
  const file = join(writeFiles({ 'typo.ts': source }), 'typo.ts');
  const program = ts.createProgram([file], { module: ts.ModuleKind.Preserve, strict: true });
  const errors = program
    .getSemanticDiagnostics(program.getSourceFile(file))
    .map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, '\n').split('\n'));
  expect(errors).toEqual([
    [expect.stringContaining("'latncy' does not exist")],
    [expect.stringContaining("Did you mean to write 'duration'?")],
  ]);
});
