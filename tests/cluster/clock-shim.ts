/** A Node.js flag that lets the parent process shift a node's wall clock by sending `{ clockOffsetMs }`. */

const SHIM = `
  const realNow = Date.now;
  let offset = 0;
  Date.now = () => realNow() + offset;
  process.on('message', ({ clockOffsetMs }) => { offset = clockOffsetMs; });
  // The listener must not keep a stopped node alive.
  process.channel?.unref();
`;

export const CLOCK_SHIM_FLAG = `--import=data:text/javascript,${encodeURIComponent(SHIM)}`;
