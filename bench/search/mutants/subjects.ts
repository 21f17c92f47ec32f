/** The scenarios that are searched for mutants, each with the code that it runs. */

export interface Area {
  /** Part of each mutant's rank, so renaming an area changes the published samples. */
  readonly name: string;
  readonly directory: string;
  readonly includes: (file: string) => boolean;
}

export interface Subject {
  readonly scenario: string;
  /** Each gets an equal share of the mutants. */
  readonly areas: readonly Area[];
}

/** Other protocols and engines, and offline tools, which the production preset never runs. */
const OTHER_MODES = /heartbeat\/|phi\/|lsm\/|salvage|auto-ring|course-hash|memory-storage/;
const STABILIZER = /^(repair\/(stabilizer|offers|copy-sender)|ring\/auto-ring)\.ts$/;

export const SUBJECTS: Readonly<Record<string, Subject>> = {
  production: {
    scenario: 'testcases/production.yaml',
    areas: ['repair', 'streaming', 'ring', 'storage', 'membership'].map((name) => ({
      name,
      directory: name === 'membership' ? 'src/membership' : `src/hash-table/${name}`,
      includes: (file) => !OTHER_MODES.test(file),
    })),
  },
  ring: {
    scenario: 'bench/search/mutants/auto-ring.yaml',
    areas: [
      {
        name: 'stabilizer',
        directory: 'src/hash-table',
        includes: (file) => STABILIZER.test(file),
      },
      { name: 'heartbeat', directory: 'src/membership/heartbeat', includes: () => true },
      { name: 'eventual', directory: 'src/hash-table/requests/eventual', includes: () => true },
    ],
  },
};
