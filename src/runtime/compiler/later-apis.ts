/** Finds the APIs that the running Node.js has added since the release that the runtime describes. */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { IS_BUNDLE, PACKAGE_ROOT } from '../../common/bundle';
import type { Additions } from '../optional-apis';
import type { Shape } from '../process/complete-api';
import { cached } from './disk-cache';

type Description = Record<string, Shape> & { global: Shape & { version: string } };

// eslint-disable-next-line @typescript-eslint/no-require-imports -- the file needs no inferred type
export const DESCRIBED = require('../process/node-api.json') as Description;

const DESCRIBER = IS_BUNDLE ? 'dist/apps/node-api.js' : 'scripts/build/node-api.js';

let known: Additions | undefined;

export function laterApis(): Additions {
  return (known ??=
    process.version === DESCRIBED.global.version
      ? { members: {}, optional: [] }
      : cached(findAdditions, process.execPath));
}

/** Asks a new process, because a test runner or a package may have changed the modules of this one. */
function findAdditions(executable: string): Additions {
  const text = execFileSync(executable, ['--no-warnings', join(PACKAGE_ROOT, DESCRIBER)], {
    encoding: 'utf8',
    env: { ...process.env, NODE_OPTIONS: '' },
  });
  const added = Object.entries(JSON.parse(text) as Description).flatMap(([path, shape]) =>
    addedMembers(path, DESCRIBED[path], shape),
  );
  const members: Record<string, Record<string, string>> = {};
  for (const { path, flags, name } of added) {
    const lists = (members[path] ??= {});
    lists[flags] = `${lists[flags] ?? ''} ${name}`.trim();
  }
  const taken = new Set(JSON.stringify(DESCRIBED).match(/\w+/g));
  return { members, optional: [...new Set(added.map(({ name }) => name)).difference(taken)] };
}

function addedMembers(path: string, before: Shape | undefined, now: Shape): Member[] {
  // All of a new module or class is unsupported.
  if (before === undefined) return [];
  const old = new Set(membersOf(path, before).map((each) => `${each.path} ${each.name}`));
  return [
    ...membersOf(path, now).filter((each) => !old.has(`${each.path} ${each.name}`)),
    ...Object.entries(now.parts ?? {}).flatMap(([key, part]) =>
      addedMembers(path === 'global' ? key : `${path}.${key}`, before.parts?.[key], part),
    ),
  ];
}

interface Member {
  readonly path: string;
  readonly flags: string;
  readonly name: string;
}

/** None is enumerable, so that the keys of a module are the same under every release. */
function membersOf(path: string, { members = {}, constants = {} }: Shape): Member[] {
  const own = Object.entries(members).flatMap(([flags, list]) =>
    list === '*'
      ? []
      : list.split(' ').map((name) => ({ path, flags: flags.replace('e', ''), name })),
  );
  const inTables = Object.entries(constants).flatMap(([key, table]) =>
    typeof table !== 'object' || Array.isArray(table)
      ? []
      : Object.keys(table ?? {}).map((name) => ({ path: `${path}.${key}`, flags: 'c', name })),
  );
  return [...own, ...inTables];
}
