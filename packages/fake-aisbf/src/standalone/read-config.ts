import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { type NodeConfig, readNodeFiles, toNodeConfig } from '../node/config.js';
import { defaultFiles } from './default-files.js';
import { findTeamFolder, readTeamFiles, withFakeProviders } from './team-files.js';

export interface ConfigChoice {
  readonly config?: string | undefined;
  readonly home?: string | undefined;
  readonly models?: readonly string[] | undefined;
}

const describeError = (error: unknown): string => {
  if (error instanceof z.ZodError) return z.prettifyError(error);
  return error instanceof Error ? error.message : String(error);
};

function readFrom(folder: string, read: () => NodeConfig): NodeConfig {
  try {
    return read();
  } catch (cause) {
    throw new Error(`Failed to read the configuration in ${folder}: ${describeError(cause)}. Please repair it.`, { cause });
  }
}

function readTeamConfig(given: string, sessionSecret: string): NodeConfig {
  if (typeof given !== 'string')
    throw new Error(
      'Failed to read the configuration: the option config is not a path. Please name one folder, because there is one node.',
    );
  const folder = findTeamFolder(given);
  if (folder === undefined)
    throw new Error(
      `Failed to read the configuration in ${given}: there is no providers.json. Please name the folder that holds AISBF's files.`,
    );
  return readFrom(given, () => withFakeProviders(toNodeConfig(readTeamFiles(folder), { home: homedir(), sessionSecret })));
}

function readHomeConfig(home: string, sessionSecret: string): NodeConfig {
  if (!existsSync(join(home, '.aisbf')))
    throw new Error(`Failed to read the configuration in ${home}: it has no folder .aisbf. Please name the folder above it.`);
  return readFrom(home, () => toNodeConfig(readNodeFiles(home), { home, sessionSecret }));
}

export function readConfig({ config, home, models = [] }: ConfigChoice): NodeConfig {
  const sessionSecret = randomBytes(32).toString('hex');
  const folder = config ?? home;
  if (folder === undefined) return toNodeConfig(defaultFiles(models), { home: homedir(), sessionSecret });
  if (config !== undefined && home !== undefined)
    throw new Error('Failed to read the configuration: config and home both name one. Please set only one of them.');
  if (models.length > 0) {
    const option = config === undefined ? 'home' : 'config';
    throw new Error(
      `Failed to add models to the configuration in ${folder}: it defines its own models. Please set either ${option} or models.`,
    );
  }
  return config === undefined ? readHomeConfig(folder, sessionSecret) : readTeamConfig(folder, sessionSecret);
}
