/** The user's programs that a scenario runs on simulated client machines. */

import { type Address, clientAddress } from '../../host/base/address';

/** One entry of `apps`: a program and the machines that run it. Times are in ticks. */
export interface AppOptions {
  /** Path of the program. A relative path starts at the working directory. */
  readonly run: string;
  /** Number of machines that run the program. */
  readonly copies: number;
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** The path of the file that takes the place of each module, in the form of `run`. */
  readonly replace?: Readonly<Record<string, string>>;
  /** Delay before a process that crashed or failed starts again. Default: it stays down. */
  readonly restartAfter?: number;
  /** Nonzero exit codes that do not fail `appsPass`. */
  readonly allowedExitCodes?: readonly number[];
  /** The tick at which the processes start. Default: as soon as the cluster accepts clients. */
  readonly at?: number;
  /** Whether `appsPass` fails unless the program has exited by the end of the run. */
  readonly mustFinish?: boolean;
  /** A digest of the compiled program, including its dependencies. */
  readonly digest?: string;
}

/** A client machine that runs one copy of a program. */
export interface AppMachine {
  readonly address: Address;
  readonly app: AppOptions;
}

/** Assigns addresses to the copies of programs. They follow those of the workload's clients. */
export function placeApps(apps: readonly AppOptions[], workloadClients: number): AppMachine[] {
  return apps
    .flatMap((app) => Array.from({ length: app.copies }, () => app))
    .map((app, i) => ({ address: clientAddress(workloadClients + 1 + i), app }));
}

export const APP_VARIABLES = ['NAME', 'REDIS_URL', 'ADDRESSES'] as const;

/** Other names in braces stay as they are, because a program may expand them itself. */
const VARIABLE = new RegExp(`\\$(\\$|[A-Z][A-Z0-9_]*|\\{(?:${APP_VARIABLES.join('|')})\\})`, 'g');

/** Replaces each `$VARIABLE` in an argument or environment value, and each `$$` with `$`. */
export function expandVariables(text: string, valueOf: (name: string) => string): string {
  return text.replace(VARIABLE, (_, name: string) =>
    name === '$' ? name : valueOf(name.replace(/[{}]/g, '')),
  );
}
