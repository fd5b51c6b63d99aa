import type { Mariadb } from '../../components/stores/mariadb.js';
import { queryAsRoot } from '../../components/stores/mysql-root.js';
import type { ContainerComponent, ContainerContext } from './container-context.js';
import { storeCommandLine } from './settings.js';
import { type StoreContainer, startStoreContainer } from './store-container.js';
import { DATABASE_PORT } from './store-ports.js';

/** The public MySQL image initialises its data folder on the first start, which is slow. */
const READY_TIMEOUT_MS = 90_000;

/** The root account accepts the password from any address in the lab. */
export async function startMysqlContainer(
  context: ContainerContext,
  component: ContainerComponent,
  password: string,
): Promise<Mariadb & StoreContainer> {
  const env = { MYSQL_ROOT_PASSWORD: password, MARIADB_ROOT_PASSWORD: password };
  const store = await startStoreContainer(context, component, {
    port: DATABASE_PORT,
    command: storeCommandLine(component.image.role),
    env,
    readyTimeoutMs: READY_TIMEOUT_MS,
    ready: (endpoint) => queryAsRoot(component.name, () => ({ ...endpoint, password })).ping(),
  });
  const { root, script } = queryAsRoot(component.name, () => ({ ...store.endpoint, password }));
  return { ...store, root, script };
}
