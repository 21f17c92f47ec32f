/** The environment variables that a student's code sees. The grader's others may hold credentials. */

/** These find and configure build tools and libraries. */
const FOR_BUILDS =
  /^(PATH|HOME|TMPDIR|CC|CXX|CPP|AR|AS|LD|RANLIB|(C|CXX|CPP|LD)FLAGS|LDLIBS|CPATH|C(PLUS)?_INCLUDE_PATH|((DY)?LD_)?LIBRARY_PATH|PKG_CONFIG_PATH|SDKROOT|DEVELOPER_DIR|MACOSX_DEPLOYMENT_TARGET)$/;
/** A plug-in shares its process with ringsim, whose compiler and output depend on these. */
const FOR_RINGSIM =
  /^(ESBUILD_\w+|NODE_(OPTIONS|PATH)|XDG_CACHE_HOME|(NO|FORCE)_COLOR|(COLOR)?TERM|SHELL|MSYSTEM|PSModulePath|LOCALAPPDATA|SystemRoot|Path|TE?MP)$/;

/** Returns the environment of a student's build and program. */
export function buildEnvironment(): NodeJS.ProcessEnv {
  const kept = Object.entries(process.env).filter(([name]) => FOR_BUILDS.test(name));
  // Compiler errors must be in English to be recognized.
  return { ...Object.fromEntries(kept), LC_ALL: 'C' };
}

/** Removes the other variables from this process while it runs a student's plug-in. */
export async function withStudentEnvironment<T>(work: () => Promise<T>): Promise<T> {
  const hidden = Object.entries(process.env).filter(
    ([name]) => !FOR_BUILDS.test(name) && !FOR_RINGSIM.test(name),
  );
  for (const [name] of hidden) Reflect.deleteProperty(process.env, name);
  try {
    return await work();
  } finally {
    Object.assign(process.env, Object.fromEntries(hidden));
  }
}
