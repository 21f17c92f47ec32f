import { anomalyDocs } from '../../scripts/docs/anomaly-docs';
import { ANOMALIES } from '../support/anomalies';
import { readDocument } from '../support/documents';

const DIAGRAM_LINES_MAX = 25;

const generated = anomalyDocs(ANOMALIES);

test('the anomalies guide is up to date (run make docs)', () => {
  expect(readDocument('docs/guides/anomalies.md')).toBe(generated);
});

test('each section names the failed check, shows the failure and gives the fix', () => {
  const sections = generated.split('\n## ').slice(1);
  expect(sections).toHaveLength(ANOMALIES.length);
  for (const section of sections) {
    expect(section).toMatch(/^`testcases\/\S+\.fault\.yaml` fails `\w+`:\n\n```text\n\w/m);
    expect(section).toMatch(/^\*\*Fix:\*\* change `\S+` from `.+` to `.+`\.\n\w/m);
    // Membership failures, and the ten crashes of the torn log, show the check's message instead.
    if (/fails `(viewsAgree|noFalseRemovals|readsWereWritten)`/.test(section)) continue;
    // A storm shows in the count of unanswered operations, and not in any single one.
    if (/-storm\.fault\.yaml.*\n\n```text\n\d+ of \d+ operations/.test(section)) continue;
    const [, diagram] = /(^time +[cn]\d.*?)\n```$/ms.exec(section)!;
    expect(diagram!.split('\n').length).toBeLessThanOrEqual(DIAGRAM_LINES_MAX);
  }
});
