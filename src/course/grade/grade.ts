/** Grades a dbg.log against the course rubric. */

import type { LogEntry } from '../dbg-log';
import type { Rubric } from '../../scenario/model/scenario';
import { MembershipGrader } from './membership-rubric';
import type { RubricRow } from './rubric-row';
import type { CourseTest } from '../../scenario/sections/workload';
import { createRows, deleteRows } from './create-delete-tests';
import { failureRows } from './read-update-tests';
import { StoreLines } from './store-lines';

/** A log's grade: one row per test, the total `points` earned, and the maximum possible in `of`. */
export interface Grade {
  readonly rows: readonly RubricRow[];
  readonly points: number;
  readonly of: number;
}

/** The parts of a course scenario that grading depends on. */
export interface GradedScenario {
  readonly rubric: Rubric;
  readonly cluster: { readonly nodes: number };
}

/** Grades a log incrementally. Call `add` with each log entry in order, then call `grade`. */
export class Grader {
  private readonly grader: MembershipGrader | StoreGrader;
  private readonly sizeNote: string;

  constructor({ rubric, cluster }: GradedScenario) {
    this.grader =
      rubric.part === 'membership'
        ? new MembershipGrader(rubric, cluster.nodes)
        : new StoreGrader(rubric.test);
    this.sizeNote = rubric.part === 'store' ? describeTooFewNodes(rubric.test, cluster.nodes) : '';
  }

  add(entry: LogEntry): void {
    this.grader.add(entry);
  }

  grade(): Grade {
    const rows = this.grader
      .rows()
      .map((row) => (row.points < row.of ? { ...row, found: row.found + this.sizeNote } : row));
    const points = rows.reduce((sum, graded) => sum + graded.points, 0);
    const of = rows.reduce((sum, graded) => sum + graded.of, 0);
    return { rows, points, of };
  }
}

/**
 * Returns a note if no store can earn full points in a cluster of this size. The tests with failures
 * crash four nodes, and are meant to leave three replicas; five nodes still leave a quorum.
 */
function describeTooFewNodes(test: CourseTest, nodes: number): string {
  const [possible, intended] = test === 'READ' || test === 'UPDATE' ? [5, 7] : [3, 3];
  if (nodes >= possible) return '';
  return `; the test is meant for at least ${intended} nodes, and no store passes it with ${nodes}`;
}

/** Grades a store scenario's dbg.log like the course's MP2 grader. */
export class StoreGrader {
  private readonly lines: StoreLines;

  constructor(private readonly test: CourseTest) {
    this.lines = new StoreLines(test);
  }

  add(entry: LogEntry): void {
    this.lines.add(entry);
  }

  rows(): RubricRow[] {
    switch (this.test) {
      case 'CREATE':
        return createRows(this.lines);
      case 'DELETE':
        return deleteRows(this.lines);
      case 'READ':
        return failureRows('read', this.lines);
      case 'UPDATE':
        return failureRows('update', this.lines);
    }
  }
}
