import { findFaultLines, toggleEdits } from '../../../src/viewer/playground/fault-lines';
import { readDraft } from '../../../src/viewer/playground/parse-draft';

const TEXT = `duration: 20s
cluster: { nodes: 3 }
faults: # what goes wrong
  # A first one.
  - { at: 5s, crash: n1 }
  - at: 6s
    # of three
    crash:
      - n2
  # - { at: 7s, crash: n3 }

expect:
  - viewsAgree
`;

function withToggled(text: string, index: number): string {
  const lines = text.split('\n');
  for (const { line, from, to, insert } of toggleEdits(findFaultLines(lines)[index]!)) {
    lines[line] = lines[line]!.slice(0, from) + insert + lines[line]!.slice(to);
  }
  return lines.join('\n');
}

function faultsOf(text: string): readonly string[] {
  const { scenario, remarks } = readDraft({ file: 'x.yaml', text, seed: '1' });
  expect(remarks).toEqual([]);
  return scenario!.faults.map(({ id }) => id);
}

test('toggling a fault step comments it out, and toggling it again restores it', () => {
  expect(faultsOf(TEXT)).toEqual(['crash at 5s', 'crash at 6s']);
  const without = withToggled(TEXT, 1);
  expect(without).toContain('  # - at: 6s\n  #   # of three\n  #   crash:\n  #     - n2\n');
  expect(faultsOf(without)).toEqual(['crash at 5s']);
  expect(withToggled(without, 1)).toBe(TEXT);
  expect(faultsOf(withToggled(TEXT, 2))).toHaveLength(3);
  expect(faultsOf(withToggled(without, 0))).toEqual([]);
});

test('a fault list on a single line is toggled as a whole', () => {
  const list = 'faults: [{ at: 5s, crash: n1 }, { at: 6s, crash: n2 }]';
  const text = `duration: 20s\ncluster: { nodes: 3 }\n${list}\nexpect:\n  - viewsAgree\n`;
  expect(faultsOf(text)).toHaveLength(2);
  const without = withToggled(text, 0);
  expect(faultsOf(without)).toEqual([]);
  expect(withToggled(without, 0)).toBe(text);
});

test('lists other than faults get no checkboxes', () => {
  expect(
    findFaultLines(['expect: [viewsAgree]', 'workload:', '  operations:', '    - { at: 5s }']),
  ).toEqual([]);
});
