/** Ranks the suites by what CI would lose without them. */

export interface RecordedSuite {
  readonly path: string;
  readonly seconds: number;
  readonly functions: ReadonlySet<string>;
}

export interface Removal {
  readonly suite: RecordedSuite;
  /** The functions that no suite executes once this one and those before it are gone. */
  readonly lost: number;
}

/** Removes the suites one by one. Each time, it takes the one that saves the most time per function lost. */
export function removalOrder(suites: readonly RecordedSuite[]): Removal[] {
  const users = new Map<string, Set<RecordedSuite>>();
  for (const suite of suites) {
    for (const name of suite.functions) users.set(name, (users.get(name) ?? new Set()).add(suite));
  }
  const unique = new Map(suites.map((suite) => [suite, 0]));
  const countIfUnique = ([first, second]: Set<RecordedSuite>) => {
    if (first && !second) unique.set(first, unique.get(first)! + 1);
  };
  users.forEach(countIfUnique);

  const order: Removal[] = [];
  const saving = (suite: RecordedSuite) => suite.seconds / (unique.get(suite)! + 1);
  let lost = 0;
  while (unique.size > 0) {
    const suite = [...unique.keys()].reduce((a, b) => (saving(b) > saving(a) ? b : a));
    lost += unique.get(suite)!;
    order.push({ suite, lost });
    unique.delete(suite);
    for (const name of suite.functions) {
      users.get(name)!.delete(suite);
      countIfUnique(users.get(name)!);
    }
  }
  return order;
}
