import { detectShell } from '../../src/shell/detect-shell';

const WINDOWS_PATHS = 'C:\\Program Files\\WindowsPowerShell\\Modules;C:\\WINDOWS\\Modules';

test.each([
  ['linux', {}, 'posix'],
  ['darwin', { PSModulePath: '/a;/b;/c' }, 'posix'],
  ['win32', {}, 'cmd'],
  ['win32', { PSModulePath: WINDOWS_PATHS }, 'cmd'],
  ['win32', { PSModulePath: `${WINDOWS_PATHS};` }, 'cmd'],
  ['win32', { PSModulePath: `C:\\Users\\me\\Modules;${WINDOWS_PATHS}` }, 'powershell'],
  ['win32', { MSYSTEM: 'MINGW64', PSModulePath: `C:\\x;${WINDOWS_PATHS}` }, 'posix'],
  ['win32', { SHELL: '/usr/bin/bash' }, 'posix'],
] as const)('on %s with %j, detects %s', (platform, env, shell) => {
  expect(detectShell(platform, env)).toBe(shell);
});

test('defaults to the current platform and environment', () => {
  expect(['posix', 'cmd', 'powershell']).toContain(detectShell());
});
