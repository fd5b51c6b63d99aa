/**
 * Starts a small lab and prints its folder. With the argument `stay` it then runs until it is killed; with `leave` it exits.
 */
import { createJiti } from 'jiti';

const then = process.argv[2];
const lab = createJiti(new URL('../../../../packages/lab/src/', import.meta.url).href);
const { startLabWatchdog } = await lab.import('./processes/watchdog.js');
const { startMariadb } = await lab.import('./components/stores/mariadb.js');
const { startRedis } = await lab.import('./components/stores/redis.js');

const watchdog = await startLabWatchdog();
if (then === 'stay') {
  await startMariadb(watchdog, { name: 'mysql' });
  await startRedis(watchdog, { name: 'redis' });
  // Whatever they do, they are this process's children; it never ends by itself.
  setInterval(() => undefined, 3_600_000);
}
process.stdout.write(`${watchdog.dir}\n`);
