import { always, exclusively, increasing, sometimes } from '../../../src/api/check';

test('outside a simulation, a false assertion does not throw', () => {
  expect(() => {
    always(false, 'a');
    sometimes(false, 'b');
    increasing('c', 2);
    increasing('c', 1);
  }).not.toThrow();
});

test('outside a simulation, exclusively settles as its work does', async () => {
  const failure = new Error('failed');
  await expect(exclusively('a', () => 7)).resolves.toBe(7);
  await expect(
    exclusively('a', () => {
      throw failure;
    }),
  ).rejects.toBe(failure);
});
