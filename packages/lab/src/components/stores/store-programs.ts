import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { cacheFolder } from '../nodes/released/cache-folder.js';
import { findBinary } from './find-binary.js';

/** The programs that a lab of local processes needs. */
const STORE_PROGRAMS = ['mariadbd', 'mariadb-install-db', 'redis-server'] as const;
export type StoreProgram = (typeof STORE_PROGRAMS)[number];

/** Returns the folder into which `lab --install` unpacks MariaDB and Redis. */
export const unpackedStoresFolder = (): string => join(cacheFolder(), 'programs', 'stores');

/** An installed program comes before an unpacked one. */
export const findStoreProgram = (name: string): string | undefined =>
  findBinary(name) ?? [join(unpackedStoresFolder(), name)].find(existsSync);

/** MySQL can take the place of MariaDB. Homebrew refuses to install one beside the other. */
export const findDatabaseServer = (find = findStoreProgram): string | undefined => find('mariadbd') ?? find('mysqld');

/** Valkey can take the place of Redis, with which it conflicts in Homebrew too. */
export const findRedisServer = (find = findStoreProgram): string | undefined => find('redis-server') ?? find('valkey-server');

export function missingStorePrograms(find = findStoreProgram): readonly StoreProgram[] {
  const server = findDatabaseServer(find);
  const found: Readonly<Record<StoreProgram, string | undefined>> = {
    mariadbd: server,
    // MySQL's server initialises its data folder itself.
    'mariadb-install-db': find('mariadbd') === undefined ? server : find('mariadb-install-db'),
    'redis-server': findRedisServer(find),
  };
  return STORE_PROGRAMS.filter((name) => found[name] === undefined);
}
