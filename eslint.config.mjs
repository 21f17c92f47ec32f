import eslint from '@eslint/js';
import tseslint from 'typescript-eslint';

/** Math functions whose results differ between JavaScript engines. */
const APPROXIMATED = [
  'acos',
  'acosh',
  'asin',
  'asinh',
  'atan',
  'atan2',
  'atanh',
  'cbrt',
  'cos',
  'cosh',
  'exp',
  'expm1',
  'hypot',
  'log',
  'log10',
  'log1p',
  'log2',
  'pow',
  'sin',
  'sinh',
  'tan',
  'tanh',
];
const FORBIDDEN_GLOBALS = [
  'Date',
  'Promise',
  'WeakRef',
  'FinalizationRegistry',
  'Intl',
  'performance',
  'process',
  'crypto',
  'setTimeout',
  'setInterval',
  'setImmediate',
  'queueMicrotask',
  'fetch',
  'require',
  'console',
];
const PACKED_FIELDS = {
  selector: 'ObjectExpression > SpreadElement > ObjectExpression',
  message: 'Write these fields in the outer object.',
};
/** Forbids `[a, b] = [x, y]`, in which the reader must pair the names with the values, except in a swap. */
const noParallelAssignment = {
  create(context) {
    const textOf = (element) =>
      context.sourceCode.getText(
        element.type === 'TSNonNullExpression' ? element.expression : element,
      );
    const textsOf = ({ elements }) => elements.map((element) => element && textOf(element)).sort();
    const check = (node, names, given) => {
      const values = given?.type === 'TSAsExpression' ? given.expression : given;
      if (names.type !== 'ArrayPattern' || values?.type !== 'ArrayExpression') return;
      if (values.elements.some((element) => element?.type === 'SpreadElement')) return;
      if (textsOf(names).join() === textsOf(values).join()) return;
      context.report({ node, message: 'Assign each value in a statement of its own.' });
    };
    return {
      VariableDeclarator: (node) => check(node, node.id, node.init),
      AssignmentExpression: (node) => check(node, node.left, node.right),
    };
  },
};
const deterministic = {
  'no-restricted-globals': [
    'error',
    {
      globals: FORBIDDEN_GLOBALS.map((name) => ({
        name,
        message: 'Simulation, node and analysis code must be deterministic.',
      })),
      checkGlobalObject: true,
      globalObjects: ['global'],
    },
  ],
  'no-restricted-properties': [
    'error',
    { object: 'Math', property: 'random', message: 'Use one of the random streams of the run.' },
    ...APPROXIMATED.map((property) => ({
      object: 'Math',
      property,
      message: 'Engines approximate it differently.',
    })),
    ...['localeCompare', 'toLocaleString', 'toLocaleLowerCase', 'toLocaleUpperCase'].map(
      (property) => ({ property, message: 'It depends on the machine.' }),
    ),
  ],
  'no-restricted-imports': ['error', { patterns: ['node:*', 'fs', 'path', 'os', 'crypto'] }],
  'no-restricted-syntax': [
    'error',
    PACKED_FIELDS,
    { selector: "BinaryExpression[operator='**']", message: 'Engines approximate it differently.' },
    {
      selector: "AssignmentExpression[operator='**=']",
      message: 'Engines approximate it differently.',
    },
    { selector: ':function[async=true]', message: 'Promises order events by microtasks.' },
    { selector: 'AwaitExpression', message: 'Promises order events by microtasks.' },
    {
      selector: "Program > VariableDeclaration[kind!='const']",
      message: 'State belongs to a run, not to a module.',
    },
    {
      selector: "Program > ExportNamedDeclaration > VariableDeclaration[kind!='const']",
      message: 'State belongs to a run, not to a module.',
    },
  ],
};

export default tseslint.config(
  { ignores: ['dist', '.build', 'types', 'docs/api', 'node_modules'] },
  eslint.configs.recommended,
  tseslint.configs.strictTypeChecked,
  tseslint.configs.stylisticTypeChecked,
  {
    languageOptions: {
      parserOptions: {
        projectService: { allowDefaultProject: ['*.mjs', '*.js', '*.cjs'] },
        tsconfigRootDir: import.meta.dirname,
      },
    },
    plugins: { ringsim: { rules: { 'no-parallel-assignment': noParallelAssignment } } },
    rules: {
      'ringsim/no-parallel-assignment': 'error',
      // The kernel constantly indexes typed arrays within known bounds.
      '@typescript-eslint/no-non-null-assertion': 'off',
      '@typescript-eslint/restrict-template-expressions': ['error', { allowNumber: true }],
      // An annotation that could be inferred still tells the reader what is meant.
      '@typescript-eslint/no-unnecessary-type-annotations': 'off',
      // `key in Object(value)` cannot throw, but `Object` returns `any`.
      '@typescript-eslint/no-unsafe-in': 'off',
      // `as never` passes a value that is invalid on purpose, or that comes from untyped code.
      '@typescript-eslint/no-unsafe-never': 'off',
      // `{ rule: _rule, ...rest }` omits a field.
      '@typescript-eslint/no-unused-vars': ['error', { ignoreRestSiblings: true }],
      'no-restricted-syntax': ['error', PACKED_FIELDS],
    },
  },
  {
    files: ['src/**'],
    ignores: [
      'src/runtime/built-ins.ts',
      'src/runtime/create-process.ts',
      'src/runtime/modules/**',
      'src/runtime/process/**',
      'src/runtime/compiler/**',
      'src/plugins/async/**',
      'src/plugins/loading/{async-plugin,choose-loader,compile-module,load-plugin,module-syntax}.ts',
      'src/common/bundle.ts',
      'src/api/**',
      'src/cli/**',
      'src/course/submissions/**',
      'src/shell/**',
      'src/watchdog/**',
      'src/inputs/**',
      'src/outputs/**',
      'src/os/**',
      'src/run/async/**',
      'src/server/**',
      'src/jest/**',
      'src/viewer/**',
      'src/lua/binary.ts',
      'src/simulation/{leak-guard,loading-machine}.ts',
    ],
    rules: deterministic,
  },
  {
    // A dispatch table is easier to read with one line for each message.
    files: [
      'src/hash-table/replicated-store.ts',
      'src/node/cluster/active-node.ts',
      'src/plugins/async/node.ts',
    ],
    rules: {
      '@typescript-eslint/no-confusing-void-expression': ['error', { ignoreArrowShorthand: true }],
    },
  },
  {
    // Every boot of a process evaluates these files, so they load what they can on first use.
    files: ['src/runtime/process/**', 'src/plugins/async/**'],
    rules: { '@typescript-eslint/no-require-imports': 'off' },
  },
  {
    // Braces would spread each of Chord's responses over three lines.
    files: ['examples/chord/*.ts'],
    rules: { '@typescript-eslint/no-confusing-void-expression': 'off' },
  },
  {
    // A skeleton shows the parameters of the handlers that it leaves empty.
    files: ['templates/**/*.ts'],
    rules: { '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_' }] },
  },
  {
    files: ['**/*.mjs', '**/*.js', '**/*.cjs', 'Application'],
    ...tseslint.configs.disableTypeChecked,
  },
  {
    files: [
      'examples/apps/**/*.mjs',
      'examples/{existing-code,http-server,ring-store,upgrade}/*.{js,mjs}',
      'bench/{explorer,programs}/*.js',
      'bench/search/programs/*/*.{js,mjs}',
      'tests/runtime/packages/benchmarks/*',
    ],
    languageOptions: {
      globals: {
        AbortSignal: 'readonly',
        Buffer: 'readonly',
        console: 'readonly',
        exports: 'readonly',
        fetch: 'readonly',
        performance: 'readonly',
        process: 'readonly',
        setInterval: 'readonly',
        setTimeout: 'readonly',
      },
    },
  },
  {
    files: ['examples/**/*.test.js'],
    languageOptions: { globals: { describe: 'readonly', expect: 'readonly', test: 'readonly' } },
  },
  {
    files: ['**/*.js', '**/*.cjs', 'Application'],
    languageOptions: {
      globals: {
        module: 'writable',
        require: 'readonly',
        process: 'readonly',
        __dirname: 'readonly',
        __filename: 'readonly',
      },
    },
    rules: { '@typescript-eslint/no-require-imports': 'off' },
  },
);
