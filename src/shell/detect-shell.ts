/** Detects the user's shell, so that printed commands can be quoted for it. */

import type { Shell } from './shell-quote';

/**
 * The shell is assumed to be PowerShell if PSModulePath has at least this many entries. Windows
 * itself sets one or two, and PowerShell adds the user's module directory.
 */
const POWERSHELL_PATHS_MIN = 3;

export function detectShell(
  platform: NodeJS.Platform = process.platform,
  env: NodeJS.ProcessEnv = process.env,
): Shell {
  if (platform !== 'win32') return 'posix';
  // These variables are set by POSIX shells on Windows: Git Bash, MSYS2 and Cygwin.
  if (env['SHELL'] !== undefined || env['MSYSTEM'] !== undefined) return 'posix';
  const modulePaths = (env['PSModulePath'] ?? '').split(';').filter((path) => path !== '');
  return modulePaths.length >= POWERSHELL_PATHS_MIN ? 'powershell' : 'cmd';
}
