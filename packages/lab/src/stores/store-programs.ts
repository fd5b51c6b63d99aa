import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { cacheFolder } from '../real/cache-folder.js';
import { findBinary } from './find-binary.js';

/** The programs that a lab of local processes needs. */
const STORE_PROGRAMS = ['mariadbd', 'mariadb-install-db', 'redis-server'] as const;
export type StoreProgram = (typeof STORE_PROGRAMS)[number];

/** Returns the folder into which `lab --install` unpacks MariaDB and Redis. */
export const unpackedStoresFolder = (): string => join(cacheFolder(), 'programs', 'stores');

/** An installed program comes before an unpacked one. */
export const findStoreProgram = (name: StoreProgram): string | undefined =>
  findBinary(name) ?? [join(unpackedStoresFolder(), name)].find(existsSync);

export const missingStorePrograms = (): readonly StoreProgram[] => STORE_PROGRAMS.filter((name) => findStoreProgram(name) === undefined);
