// swim calls its native add-ons only for the msgpack codec and for checksum(). The adapter uses neither.
module.exports = {};
