import type { SqlValue } from '../../../packages/fake-aisbf/src/node/database.js';
import { now, until } from '../clock.js';
import { query } from '../world/stores.js';
import { currentWorld } from '../world/world.js';

const roundTrip = (): Promise<void> => until(now() + currentWorld().storeDelayMs('mysql'));

/** The part of mysql2 that the runner uses. */
export async function createConnection() {
  await roundTrip();
  return {
    async query(statement: string | { readonly sql: string; readonly values: readonly SqlValue[] }, values: readonly SqlValue[] = []) {
      await roundTrip();
      return [typeof statement === 'string' ? query(statement, values) : query(statement.sql, statement.values), []];
    },
    ping: roundTrip,
    on: (): void => undefined,
    destroy: (): void => undefined,
  };
}
