// Returns the server and the client of the release with the bug, or of the one that fixed it.
module.exports = (fixed) =>
  fixed
    ? [require('sharedb-1.0.0'), require('sharedb-1.0.0/lib/client')]
    : [require('sharedb-1.0.0-beta.27'), require('sharedb-1.0.0-beta.27/lib/client')];
