import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { type NodeConfig, readNodeFiles, toNodeConfig } from '../node/config.js';
import { defaultFiles } from './default-files.js';

export interface ConfigChoice {
  readonly home?: string | undefined;
  readonly models?: readonly string[] | undefined;
}

const describeError = (error: unknown): string => {
  if (error instanceof z.ZodError) return z.prettifyError(error);
  return error instanceof Error ? error.message : String(error);
};

export function readConfig({ home, models = [] }: ConfigChoice): NodeConfig {
  const sessionSecret = randomBytes(32).toString('hex');
  if (home === undefined) return toNodeConfig(defaultFiles(models), { home: homedir(), sessionSecret });
  if (models.length > 0)
    throw new Error(`Failed to add models to the configuration in ${home}: it defines its own models. Please set either home or models.`);
  if (!existsSync(join(home, '.aisbf')))
    throw new Error(`Failed to read the configuration in ${home}: it has no folder .aisbf. Please name the folder above it.`);
  try {
    return toNodeConfig(readNodeFiles(home), { home, sessionSecret });
  } catch (cause) {
    throw new Error(`Failed to read the configuration in ${home}: ${describeError(cause)}. Please repair it.`, { cause });
  }
}
