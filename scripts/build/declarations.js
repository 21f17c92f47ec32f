/**
 * Writes the declarations of the package's entry points, and of the files that they refer to. This
 * is several times faster than `tsc`, which checks and declares every file that the code imports.
 */

const { rmSync } = require('node:fs');
const ts = require('typescript');
const { exports: entries } = require('../../package.json');

const { config } = ts.readConfigFile('tsconfig.json', ts.sys.readFile);
const options = {
  ...ts.convertCompilerOptionsFromJson(config.compilerOptions, process.cwd()).options,
  paths: {},
  noCheck: true,
  noEmit: false,
  declaration: true,
  emitDeclarationOnly: true,
  rootDir: 'src',
  outDir: 'types',
};
const roots = Object.values(entries).flatMap(
  ({ types }) => types?.replace('./types', 'src').replace('.d.', '.') ?? [],
);
const host = ts.createCompilerHost(options);
const program = ts.createProgram(roots, options, host);
const sources = new Set(roots.map((name) => program.getSourceFile(name)));
const declarations = new Map();
for (const source of sources) {
  const { diagnostics } = program.emit(source, (file, text) => {
    declarations.set(file, text);
    for (const { fileName } of ts.preProcessFile(text).importedFiles) {
      if (!fileName.startsWith('.')) continue;
      const { resolvedModule } = ts.resolveModuleName(fileName, source.fileName, options, host);
      sources.add(program.getSourceFile(resolvedModule.resolvedFileName));
    }
  });
  if (diagnostics.length > 0) throw new Error(ts.formatDiagnostics(diagnostics, host));
}
rmSync('types', { recursive: true, force: true });
for (const [file, text] of declarations) ts.sys.writeFile(file, text);
