/** The files of a TypeScript project in which a user writes a protocol or a store. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../io/bundled-scenarios';
import { SCENARIO } from './starter-scenario';

/** Each template's own files are in the directory of the same name under `templates`. */
const TEMPLATES = {
  membership: {
    plugin: 'protocol',
    graded: ['singlefailure', 'multifailure', 'msgdropsinglefailure'],
    guide: 'custom-protocols.md',
    solution: 'gossip-membership.ts',
  },
  store: {
    plugin: 'store',
    graded: ['create', 'delete', 'read', 'update'],
    guide: 'custom-stores.md',
    solution: 'quorum-store.ts',
  },
};

type TemplateName = keyof typeof TEMPLATES;
type Template = (typeof TEMPLATES)[TemplateName];

export const TEMPLATE_NAMES = Object.keys(TEMPLATES) as TemplateName[];

const COMPILER_OPTIONS = {
  target: 'ES2023',
  module: 'node20',
  types: ['jest'],
  strict: true,
  isolatedModules: true,
  skipLibCheck: true,
  noEmit: true,
};

const TOOLS = ['@types/jest', 'jest', 'ts-jest', 'typescript'];

/** Returns the text of each file by its name. */
export function projectFiles(name: TemplateName): Map<string, string> {
  const directory = join(PACKAGE_ROOT, 'templates', name);
  const json = (value: object) => `${JSON.stringify(value, null, 2)}\n`;
  const files = new Map([
    ['README.md', readme(TEMPLATES[name])],
    ['package.json', json(manifest(TEMPLATES[name]))],
    ['tsconfig.json', json({ compilerOptions: COMPILER_OPTIONS })],
    ['.gitignore', 'node_modules\n*.log\n*.run.html\n'],
  ]);
  for (const file of readdirSync(directory).sort())
    files.set(file, readFileSync(join(directory, file), 'utf8'));
  return files;
}

function manifest({ plugin, graded }: Template): object {
  const own = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'package.json'), 'utf8')) as {
    devDependencies: Record<string, string>;
  };
  const flag = `--${plugin} ${plugin}.ts`;
  const scenarios = graded.map((name) => `testcases/${name}.conf`).join(' ');
  return {
    name: `my-${plugin}`,
    private: true,
    scripts: {
      check: 'tsc',
      test: 'jest',
      grade: `ringsim grade ${scenarios} --seeds 5 ${flag}`,
      search: `ringsim search ${SCENARIO} --faults --seeds 100 ${flag}`,
    },
    jest: { preset: 'ts-jest' },
    devDependencies: {
      ...Object.fromEntries(TOOLS.map((tool) => [tool, own.devDependencies[tool]])),
      // The project depends on this copy by path, because ringsim is not published on npm.
      ringsim: `file:${PACKAGE_ROOT}`,
    },
  };
}

function readme({ plugin, guide, solution }: Template): string {
  return `# My ${plugin}

Complete the TODO comments in \`${plugin}.ts\`. Until you do, \`grade\` and \`search\` fail.

| Command | Purpose |
| --- | --- |
| \`npm install\` | Installs ringsim, TypeScript and Jest |
| \`npm run check\` | Checks types |
| \`npm test\` | Runs \`${plugin}.test.ts\` |
| \`npm run grade\` | Runs the course's scenarios, which are worth 90 points |
| \`npm run search\` | Runs \`${SCENARIO}\` with many seeds and random faults |

The guide is \`node_modules/ringsim/docs/guides/${guide}\`, and
\`node_modules/ringsim/examples/${solution}\` is a complete solution.

\`package.json\` refers to ringsim by its path on this computer. On another computer, run
\`npm install --save-dev PATH\` with the path of a ringsim clone.
`;
}
