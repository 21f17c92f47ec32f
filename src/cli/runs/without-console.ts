import { consoleOutput } from '../../simulation/leak-guard';

/** Discards the console output of plug-ins during runs that the user does not see. */
export async function withoutConsoleAsync<T>(work: () => Promise<T>): Promise<T> {
  consoleOutput.mutes++;
  try {
    return await work();
  } finally {
    consoleOutput.mutes--;
  }
}
