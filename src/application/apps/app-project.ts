/** The real files that are on an app's disk from the start. */

import type { ProjectFiles } from '../../runtime/process-types';
import { programOf, versionsOf } from '../../scenario/builder/programs';
import { type AppOptions, isProgram } from '../../scenario/sections/apps';

/** The disk of an app that is neither a server nor a client has only its working directory. */
const NO_PROJECT = { known: { '/': 'app/', '/app/': '' }, read: undefined };

/** A disk outlives an upgrade, so it has the files of both versions. */
export function projectOf(app: AppOptions): ProjectFiles {
  if (!isProgram(app)) return NO_PROJECT;
  const projects = versionsOf(app).map((version) => programOf(version).project);
  if (projects.length === 1) return projects[0]!;
  const read = (path: string): string => {
    const contents = projects.map(({ known, read }) => {
      if (!(path in known) && read === undefined)
        throw new Error(`this page has no copy of ${path}`);
      return (known[path] ??= read!(path));
    });
    const found = contents.filter((content) => content !== '');
    if (!path.endsWith('/')) return found[0] ?? '';
    return [...new Set(found.flatMap((names) => names.split('\0')))].join('\0');
  };
  return { known: {}, read, directory: projects[0]!.directory };
}
