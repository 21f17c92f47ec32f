// Runs both sides in one real process, so that its CPU time covers what the simulation's does.
const { client, server } = require('./exchange');

const listener = server().listen(0, '127.0.0.1', async () => {
  await client(`http://127.0.0.1:${listener.address().port}`, Number(process.argv[2]));
  process.exit();
});
