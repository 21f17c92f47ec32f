// What both versions of the ABD register share.
const { counter, optional, struct, text } = require('ringsim').fields;

const entry = struct({ seq: counter, writer: counter, value: optional(text(100)) });

module.exports = {
  entry,
  newer: (a, b) => ((b.seq - a.seq || b.writer - a.writer) > 0 ? b : a),
  common: {
    name: 'abd',
    ownsNode: true,
    operations: ['read', 'put'],
    records: { kept: { fields: { entry } } },
    tolerates: ['loss', 'delay', 'duplicate', 'partition', 'pause', 'restart', 'power-failure'],
  },
};
