import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { cacheFolder } from '../components/nodes/released/cache-folder.js';
import { findBinary } from '../components/stores/find-binary.js';
import { LabNotStarted } from '../support/errors.js';

interface Program {
  /** The path at which `scripts/setup-variations.mjs` unpacks it, relative to `programs` in the cache folder. */
  readonly unpacked?: string;
  /** Finds a copy that is installed on this machine. Omitted if the binary's name is ambiguous: MariaDB has a `mysqld` too. */
  installed?(): string | undefined;
  /** The package that provides it, for error messages. */
  readonly source: string;
}

export const GALERA_LIBRARY = '/usr/lib/galera/libgalera_smm.so';

const debianProgram = (folder: string, binary: string, packageName = binary): Program => ({
  unpacked: `debian/usr/${folder}/${binary}`,
  installed: () => findBinary(binary),
  source: `Debian's ${packageName}`,
});
const condaForgeProgram = (packageName: string, binary = packageName): Program => ({
  unpacked: `${packageName}/bin/${binary}`,
  source: `conda-forge's ${packageName}`,
});

const PROGRAMS = {
  nginx: debianProgram('sbin', 'nginx'),
  haproxy: debianProgram('sbin', 'haproxy'),
  apache: debianProgram('sbin', 'apache2', 'apache2-bin'),
  caddy: debianProgram('bin', 'caddy'),
  varnish: debianProgram('sbin', 'varnishd', 'varnish'),
  galera: { installed: () => [GALERA_LIBRARY].find(existsSync), source: "Debian's galera-4" },
  traefik: { ...condaForgeProgram('traefik'), installed: () => findBinary('traefik') },
  valkey: { ...condaForgeProgram('valkey-server'), installed: () => findBinary('valkey-server') },
  'redis-8': condaForgeProgram('redis-server'),
  mysql: condaForgeProgram('mysql-server', 'mysqld'),
} as const satisfies Record<string, Program>;

export type ProgramName = keyof typeof PROGRAMS;

export function findProgram(name: ProgramName): string | undefined {
  const { unpacked, installed }: Program = PROGRAMS[name];
  const cached = unpacked === undefined ? [] : [join(cacheFolder(), 'programs', unpacked)];
  return cached.find(existsSync) ?? installed?.();
}

export function programPath(name: ProgramName): string {
  const path = findProgram(name);
  if (path !== undefined) return path;
  throw new LabNotStarted(
    `Failed to find ${name}: ${PROGRAMS[name].source} is not installed. Please run npm run setup -- --variations in a clone of aisbf-check.`,
  );
}
