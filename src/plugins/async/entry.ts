/** The entry point of the runtime's bundle. An app does not evaluate the code for plug-ins. */

import type { PluginLoader } from './loader';

export { virtualProcess } from '../../runtime/process/virtual-process';

export const loadPlugin: PluginLoader = (...args) =>
  (require('./load') as typeof import('./load')).loadPlugin(...args);
