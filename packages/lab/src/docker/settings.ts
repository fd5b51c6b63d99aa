import { readFileSync } from 'node:fs';
import { dockerPath } from '../process/package-files.js';
import type { Role } from './images.js';

/** Reads a file from the package's `docker` folder. */
export function dockerFile(name: string): string {
  return readFileSync(dockerPath(name), 'utf8');
}

const FILES: Partial<Record<Role, readonly [server: string, file: string]>> = {
  mysql: ['mysqld', 'mysql.args'],
  mariadb: ['mariadbd', 'mysql.args'],
  redis: ['redis-server', 'redis.args'],
  valkey: ['valkey-server', 'redis.args'],
};

/** Returns the command line of a database or cache container. The arguments come from a file with one setting per line and `#` comments. */
export function storeSettings(role: Role): readonly string[] {
  const [server, file] = FILES[role] ?? [];
  if (server === undefined || file === undefined)
    throw new Error(`Failed to find the settings of ${role}: it is no store. Please report this.`);
  const lines = dockerFile(file)
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));
  return [server, ...lines.flatMap((line) => line.split(' ').map((word) => (word === "''" ? '' : word)))];
}
