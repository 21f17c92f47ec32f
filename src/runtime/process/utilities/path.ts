/** The package `path-browserify`, whose `format` on its own adds no dot to an extension. */

import type { FormatInputPathObject } from 'node:path';

export const path = require('path-browserify') as { format: (parts: unknown) => string };

const { format } = path;

path.format = (parts) => {
  const { root, dir, base, name, ext } = Object(parts) as FormatInputPathObject;
  return format(ext && !ext.startsWith('.') ? { root, dir, base, name, ext: `.${ext}` } : parts);
};
