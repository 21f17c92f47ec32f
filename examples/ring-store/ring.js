// A consistent-hash ring: a key belongs to the node with the first token at or after the key's hash.
const { createHash } = require('node:crypto');

const TOKENS_PER_NODE = 16;

const hash = (text) => createHash('md5').update(text).digest().readUInt32BE(0);

/** Returns a function that gives the owner of a key. */
exports.createRing = (nodes) => {
  const tokens = nodes
    .flatMap((node) =>
      Array.from({ length: TOKENS_PER_NODE }, (_, i) => ({ node, at: hash(`${node} ${i}`) })),
    )
    .sort((a, b) => a.at - b.at);
  return (key) => {
    const position = hash(key);
    return (tokens.find(({ at }) => at >= position) ?? tokens[0]).node;
  };
};
