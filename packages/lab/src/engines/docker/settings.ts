import { readFileSync } from 'node:fs';
import { pathInDockerFolder } from '../../processes/package-files.js';
import type { ImageRole } from './images.js';

export function readDockerFolderFile(name: string): string {
  return readFileSync(pathInDockerFolder(name), 'utf8');
}

const SERVERS: Partial<Record<ImageRole, { readonly program: string; readonly argsFile: string }>> = {
  mysql: { program: 'mysqld', argsFile: 'mysql.args' },
  mariadb: { program: 'mariadbd', argsFile: 'mysql.args' },
  redis: { program: 'redis-server', argsFile: 'redis.args' },
  valkey: { program: 'valkey-server', argsFile: 'redis.args' },
};

/** Returns the command line of a database or cache container. The arguments come from a file with one setting per line and `#` comments. */
export function storeCommandLine(role: ImageRole): readonly string[] {
  const server = SERVERS[role];
  if (server === undefined) throw new Error(`Failed to find the settings of ${role}: it is not a database or cache. Please report this.`);
  const lines = readDockerFolderFile(server.argsFile)
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));
  const words = lines.flatMap((line) => line.split(' '));
  // As in a shell, '' stands for an empty argument.
  return [server.program, ...words.map((word) => (word === "''" ? '' : word))];
}
