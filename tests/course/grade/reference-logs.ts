/**
 * Reference logs that earn full marks, with the cost of losing each line. They are derived only
 * from the course's description of its logs and graders, not from the simulator.
 */

/** Points lost, by rubric row. */
export type Costs = Readonly<Record<string, number>>;

export interface ReferenceLine {
  readonly text: string;
  /** The keyword that the course's graders match. */
  readonly word: string;
  /** The cost if the line is missing or its keyword is corrupted. */
  readonly costs: Costs;
}

export interface ReferenceLog {
  readonly of: number;
  readonly lines: readonly ReferenceLine[];
}

const FREE: Costs = {};
const NODES = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];

/** Builds a dbg.log. A newline precedes each entry, so the line after the `131` header is empty. */
export function fileOf(lines: readonly string[]): string {
  return ['131\n', ...lines].join('\n');
}

/** Line number of the first entry. */
export const FIRST_LINE = 3;

function line(node: number, tick: number, text: string, word: string, costs: Costs): ReferenceLine {
  return { text: ` ${node}.0.0.0:0 [${tick}] ${text}`, word, costs };
}

function starts(part: 'MP1' | 'MP2'): ReferenceLine[] {
  return [
    ...NODES.map((node) => line(node, 0, 'APP', 'APP', FREE)),
    ...(part === 'MP2' ? NODES.map((node) => line(node, 0, 'APP MP2', 'MP2', FREE)) : []),
    line(1, 0, 'Starting up group...', 'Starting', FREE),
    ...NODES.slice(1).map((node) => line(node, 1, 'Trying to join...', 'Trying', FREE)),
  ];
}

/**
 * 100 pairs of observer and member. Losing a self-join costs nothing, because ten nodes still log
 * exactly nine others each.
 */
function joins(costs: Costs): ReferenceLine[] {
  return NODES.flatMap((node) =>
    NODES.map((other) =>
      line(
        node,
        6,
        `Node ${other}.0.0.0:0 joined at time 6`,
        'joined',
        node === other ? FREE : costs,
      ),
    ),
  );
}

function removed(node: number, failed: number, costs: Costs): ReferenceLine {
  const tick = 121 + ((node + failed) % 3);
  return line(node, tick, `Node ${failed}.0.0.0:0 removed at time ${tick}`, 'removed', costs);
}

const clock = line(1, 500, '@@time=500', '@@time', FREE);

/** All nine survivors must log the removal. Only the failure line identifies the failed node. */
function single(join: Costs, removal: Costs, failure: Costs): ReferenceLine[] {
  return [
    ...starts('MP1'),
    ...joins(join),
    line(4, 100, 'Node failed at time=100', 'failed', failure),
    ...NODES.filter((node) => node !== 4).map((node) => removed(node, 4, removal)),
    clock,
  ];
}

/**
 * Five nodes fail, so there are 25 removals. Losing one costs 2 completeness points for that node.
 * It also costs 4 x 2 accuracy points, because for each other failed node only 19 removals, not 20,
 * name a different node. Losing a failure line costs 2 points in each row.
 */
function multi(): ReferenceLine[] {
  const failed = [3, 4, 5, 6, 7];
  return [
    ...starts('MP1'),
    ...joins({ join: 10 }),
    ...failed.map((node) =>
      line(node, 100, 'Node failed at time = 100', 'failed', { completeness: 2, accuracy: 2 }),
    ),
    ...[1, 2, 8, 9, 10].flatMap((node) =>
      failed.map((other) => removed(node, other, { completeness: 2, accuracy: 8 })),
    ),
    clock,
  ];
}

interface LoggedOperation {
  readonly op: 'create' | 'read' | 'update' | 'delete';
  readonly tick: number;
  readonly key: string;
  readonly value: string;
  readonly id: number;
}

function operation({ op, tick, key, value }: LoggedOperation, costs: Costs): ReferenceLine {
  const part = value === '' ? '' : ` VALUE: ${value}`;
  const text = `${op.toUpperCase()} OPERATION KEY: ${key}${part} at time: ${tick}`;
  return line(9, tick, text, 'OPERATION', costs);
}

function outcome(
  who: number | 'coordinator',
  result: 'success' | 'fail',
  { op, tick, key, value, id }: LoggedOperation,
  costs: Costs,
): ReferenceLine {
  const [role, node, after] = who === 'coordinator' ? [who, 9, 2] : ['server', who, 1];
  const hasNoValue = op === 'delete' || (op === 'read' && result === 'fail');
  const rest = hasNoValue ? `key=${key}` : `key=${key}, value=${value}`;
  const at = tick + after;
  const text = `${role}: ${op} ${result} at time ${at}, transID=${id}, ${rest}`;
  return line(node, at, text, result, costs);
}

function outcomes(
  servers: readonly number[],
  result: 'success' | 'fail',
  asked: LoggedOperation,
  costs: Costs,
): ReferenceLine[] {
  return [...servers, 'coordinator' as const].map((who) => outcome(who, result, asked, costs));
}

function keyOf(i: number): string {
  return `Zq${String.fromCharCode(65 + Math.floor(i / 26), 65 + (i % 26))}x`;
}

/** 100 inserts, each with an operation line and four success lines. */
function inserts(costs: Costs): ReferenceLine[] {
  return Array.from({ length: 100 }, (_, i) => i).flatMap((i) => {
    const asked: LoggedOperation = {
      op: 'create',
      tick: 100,
      key: keyOf(i),
      value: `value${i}`,
      id: i + 1,
    };
    return [operation(asked, costs), ...outcomes([2, 3, 5], 'success', asked, costs)];
  });
}

/** Deletes of 50 valid keys, with four success lines each, and of one invalid key. */
function deletes(): ReferenceLine[] {
  const valid = Array.from({ length: 50 }, (_, i) => i).flatMap((i) => {
    const key = keyOf(i + 1);
    const asked: LoggedOperation = {
      op: 'delete',
      tick: 150,
      key,
      value: `value${i + 1}`,
      id: 101 + i,
    };
    const costs = { delete: 3 };
    return [operation(asked, costs), ...outcomes([2, 3, 5], 'success', asked, costs)];
  });
  const asked: LoggedOperation = { op: 'delete', tick: 150, key: 'invalidKey', value: '', id: 151 };
  return [
    ...valid,
    operation(asked, { delete: 3 }),
    ...outcomes([2, 3, 5], 'fail', asked, { 'delete invalid': 4 }),
  ];
}

/**
 * Each test's time window runs from its operation to the next one. If an operation line is missing,
 * every later test shifts to the next window: T3 part 2 gets an empty window, because two
 * operations share a time, and T5 has no operation.
 * @param servers number of servers that respond in tests that allow 3 or 4 lines; with 3, any one
 * line is redundant
 */
function failureTests(op: 'read' | 'update', servers: 2 | 3): ReferenceLine[] {
  const value = op === 'read' ? 'value0' : 'newValue';
  const asked = (tick: number, id: number): LoggedOperation => ({
    op,
    tick,
    key: keyOf(0),
    value,
    id,
  });
  const invalidValue = op === 'read' ? '' : 'invalidValue';
  const invalid = { ...asked(285, 106), key: 'invalidKey', value: invalidValue };
  const some = [1, 2, 5].slice(0, servers);
  const unlessSpare = (costs: Costs) => (servers === 3 ? FREE : costs);
  const later = { 'T3 part 1': 9, 'T3 part 2': 10, T5: 3 };
  return [
    // Without this line, the three lines of T2 count for T1.
    operation(asked(150, 101), { T2: 9, ...later }),
    ...outcomes(some, 'success', asked(150, 101), unlessSpare({ T1: 3 })),
    line(6, 175, 'Node failed at time=175', 'failed', FREE),
    operation(asked(175, 102), { T1: 3, T2: 9, ...later }),
    ...outcomes([1, 2], 'success', asked(175, 102), { T2: 9 }),
    ...[7, 8].map((node) => line(node, 225, 'Node failed at time=225', 'failed', FREE)),
    operation(asked(225, 103), { T2: 9, ...later }),
    outcome(1, 'success', asked(225, 103), FREE),
    { ...outcome('coordinator', 'fail', asked(233, 103), { 'T3 part 1': 9 }) },
    operation(asked(275, 104), { 'T3 part 2': 10, T5: 3 }),
    ...outcomes(some, 'success', asked(275, 104), unlessSpare({ 'T3 part 2': 10 })),
    line(10, 285, 'Node failed at time=285', 'failed', FREE),
    operation(asked(285, 105), { T5: 3 }),
    ...outcomes(some, 'success', asked(285, 105), unlessSpare({ T4: 6 })),
    operation(invalid, { T5: 3 }),
    ...outcomes(some, 'fail', invalid, unlessSpare({ T5: 3 })),
  ];
}

function store(of: number, test: readonly ReferenceLine[], insert: Costs = FREE): ReferenceLog {
  return { of, lines: [...starts('MP2'), ...joins(FREE), ...inserts(insert), ...test] };
}

export const REFERENCE_LOGS = {
  singlefailure: {
    of: 30,
    lines: single({ join: 10 }, { completeness: 10 }, { completeness: 10, accuracy: 10 }),
  },
  multifailure: { of: 30, lines: multi() },
  msgdropsinglefailure: {
    of: 30,
    lines: single({ join: 15 }, { completeness: 15 }, { completeness: 15 }),
  },
  create: store(3, [], { create: 3 }),
  delete: store(7, deletes()),
  read: store(40, failureTests('read', 3)),
  update: store(40, failureTests('update', 3)),
} as const satisfies Readonly<Record<string, ReferenceLog>>;
export type ReferenceName = keyof typeof REFERENCE_LOGS;
export const REFERENCE_NAMES = Object.keys(REFERENCE_LOGS) as ReferenceName[];

/** Logs with only 3 lines in the tests that allow 3 or 4. */
export const MINIMAL_LOGS = {
  read: store(40, failureTests('read', 2)),
  update: store(40, failureTests('update', 2)),
} as const satisfies Readonly<Record<string, ReferenceLog>>;
