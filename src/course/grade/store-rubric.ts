/** Grades a store scenario's dbg.log like the course's MP2 grader. */

import type { LogEntry } from '../dbg-log';
import type { CourseTest } from '../../scenario/parts/workload';
import { createRows, deleteRows } from './create-delete-tests';
import { failureRows } from './read-update-tests';
import type { RubricRow } from './rubric-row';
import { StoreLines } from './store-lines';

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
