import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { packageInfo } from '../../model/package-info.js';
import type { CommandPackage } from './command-kit.js';
import { NotInstalled, resolveFrom } from './not-installed.js';

/**
 * The optional packages that add commands: package name, then command name, then the command's description.
 * The descriptions are copied from the packages, so that `--help` does not have to load them.
 */
const PACKAGES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'aisbf-check-lab': {
    lab: 'start a cluster on this machine, with faults; run a command in it',
    drill: 'rehearse outages in a lab of your AISBF files: which routes survive',
    reproduce: 'rebuild a recorded failure on this machine and write a test; with --config, one that runs on your own AISBF files',
  },
  'aisbf-check-nightly': {
    fleet: 'diagnose many clusters: one table, with clusters grouped by cause',
    history: 'findings over many runs: new, ongoing, reopened, resolved; and flaky tests',
    nightly: 'diagnose, write an HTML report, add the run to the history, send alerts on changes',
    watch: 'probe repeatedly during an incident, and show what changes',
  },
};

const commandsFileOf = (name: string, cwd: string): string | undefined =>
  resolveFrom(`${name}/commands`, [import.meta.url, pathToFileURL(join(cwd, 'package.json')).href]);

export const addedCommands = (cwd: string): readonly (readonly [name: string, description: string])[] =>
  Object.entries(PACKAGES).flatMap(([name, commands]) => {
    const needs = commandsFileOf(name, cwd) === undefined ? ` (needs ${name})` : '';
    return Object.entries(commands).map(([command, description]) => [command, `${description}${needs}`] as const);
  });

const isCommandPackage = (module: unknown): module is CommandPackage =>
  typeof module === 'object' && module !== null && 'commands' in module && 'examine' in module;

/**
 * Loads the package that provides a command. It is resolved from this package first, then from the project in `cwd`.
 * @param commandInError the command to name in the error message if the package is missing
 * @returns undefined if no optional package provides the command
 * @throws {NotInstalled} if the package is missing
 */
export async function loadCommandPackage(command: string, cwd: string, commandInError = command): Promise<CommandPackage | undefined> {
  const [name] = Object.entries(PACKAGES).find(([, commands]) => Object.hasOwn(commands, command)) ?? [];
  if (name === undefined) return undefined;
  const file = commandsFileOf(name, cwd);
  if (file === undefined) throw new NotInstalled(commandInError, { [name]: packageInfo().version });
  const module: unknown = await import(pathToFileURL(file).href);
  if (isCommandPackage(module)) return module;
  throw new Error(`Failed to load ${name}: ${file} has other exports. Please install it in the version of aisbf-check.`);
}
