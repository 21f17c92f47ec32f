/** The files of a TypeScript project in which a user writes a protocol, a store or an app. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../common/bundle';
import { SCENARIO } from './starter-scenario';

interface Template {
  readonly name: string;
  readonly readme: string;
  readonly scripts: Readonly<Record<string, string>>;
  /** The packages that the project needs besides `TOOLS`. */
  readonly packages: readonly string[];
}

const LOCATION_NOTE = `\`package.json\` refers to ringsim by its path on this computer. On another computer, run
\`npm install --save-dev PATH\` with the path of \`ringsim.tgz\`, which \`make package\` builds in a clone.
`;

const APP_README = `# My app

\`limiter.ts\` is a rate limiter with a bug. If its process crashes between INCR and EXPIRE, the counter
never expires, and the user is blocked forever. \`test\` and \`search\` fail until you fix it.

| Command | Purpose |
| --- | --- |
| \`npm install\` | Installs ringsim, ioredis, TypeScript and Jest |
| \`npm run check\` | Checks types |
| \`npm test\` | Runs \`limiter.test.ts\`, which finds and explains the bug |
| \`npm run search\` | Runs \`${SCENARIO}\` with many seeds and random faults |

The guide is \`node_modules/ringsim/docs/guides/redis-applications.md\`, and
\`node_modules/ringsim/examples/apps/rate-limit/fix.mjs\` has the fix.
`;

/** Each template's own files are in the directory of the same name under `templates`. */
const TEMPLATES = {
  membership: pluginTemplate({
    plugin: 'protocol',
    graded: ['singlefailure', 'multifailure', 'msgdropsinglefailure'],
    guide: 'custom-membership.md',
    solution: 'gossip-membership.ts',
  }),
  store: pluginTemplate({
    plugin: 'store',
    graded: ['create', 'delete', 'read', 'update'],
    guide: 'custom-stores.md',
    solution: 'quorum-store.ts',
  }),
  app: {
    name: 'my-app',
    readme: APP_README,
    scripts: { search: `ringsim search ${SCENARIO} --faults --seeds 100` },
    packages: ['ioredis'],
  },
} satisfies Record<string, Template>;

type TemplateName = keyof typeof TEMPLATES;

export const TEMPLATE_NAMES = Object.keys(TEMPLATES) as TemplateName[];

const COMPILER_OPTIONS = {
  target: 'ES2025',
  module: 'node20',
  strict: true,
  isolatedModules: true,
  esModuleInterop: true,
  skipLibCheck: true,
  noEmit: true,
  types: ['jest', 'node'],
};

const TOOLS = ['@types/jest', '@types/node', 'jest', 'ts-jest', 'typescript'];

/** Returns the text of each file by its name. */
export function projectFiles(name: TemplateName): Map<string, string> {
  const directory = join(PACKAGE_ROOT, 'templates', name);
  const json = (value: object) => `${JSON.stringify(value, null, 2)}\n`;
  const template: Template = TEMPLATES[name];
  const files = new Map([
    ['README.md', `${template.readme}\n${LOCATION_NOTE}`],
    ['package.json', json(manifest(template))],
    ['tsconfig.json', json({ compilerOptions: COMPILER_OPTIONS })],
    ['.gitignore', 'node_modules\n*.log\n*.run.html\nshrunk\n'],
  ]);
  for (const file of readdirSync(directory).sort())
    files.set(file, readFileSync(join(directory, file), 'utf8'));
  return files;
}

function manifest({ name, scripts, packages }: Template): object {
  const own = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'package.json'), 'utf8')) as {
    devDependencies: Record<string, string>;
  };
  const versions = [...TOOLS, ...packages]
    .sort()
    .map((each) => [each, own.devDependencies[each]] as const);
  return {
    name,
    private: true,
    scripts: { check: 'tsc', test: 'jest', ...scripts },
    jest: { preset: 'ts-jest' },
    devDependencies: {
      ...Object.fromEntries(versions),
      // The project depends on this copy by path, because ringsim is not published on npm.
      ringsim: `file:${PACKAGE_ROOT}`,
    },
  };
}

function pluginTemplate({
  plugin,
  graded,
  guide,
  solution,
}: Readonly<Record<'plugin' | 'guide' | 'solution', string>> & {
  readonly graded: readonly string[];
}): Template {
  const flag = `--${plugin} ${plugin}.ts`;
  const scenarios = graded.map((name) => `testcases/${name}.conf`).join(' ');
  const scripts = {
    grade: `ringsim grade ${scenarios} --seeds 5 ${flag}`,
    search: `ringsim search ${plugin}.ts`,
  };
  const readme = `# My ${plugin}

Complete the TODO comments in \`${plugin}.ts\`. Until you do, \`test\`, \`grade\` and \`search\` fail.

| Command | Purpose |
| --- | --- |
| \`npm install\` | Installs ringsim, TypeScript and Jest |
| \`npm run search\` | Searches for a bug in \`${plugin}.ts\`, and shrinks and explains it |
| \`npm run check\` | Checks types |
| \`npm test\` | Runs \`${plugin}.test.ts\` |
| \`npm run grade\` | Runs the course's scenarios, which are worth 90 points |
| \`npx ringsim run ${SCENARIO}\` | Runs one scenario, whose faults and checks you choose |

The guide is \`node_modules/ringsim/docs/guides/${guide}\`, and
\`node_modules/ringsim/examples/${solution}\` is a complete solution.
`;
  return { name: `my-${plugin}`, readme, scripts, packages: [] };
}
