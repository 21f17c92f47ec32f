import { protocol } from 'ringsim';

export default protocol({
  name: 'clicker',
  events: { clicked: {} },
  create: (host) => ({ host, inspect: () => ({}) }),
  actions: {
    click({ host }) {
      host.record({ kind: 'clicked' });
    },
  },
});
