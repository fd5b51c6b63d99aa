import { noop } from 'es-toolkit';
import { ClusterFileError } from '../cluster-file/problem.js';

const ADVICE = [
  'To load a .env file, add this line to your Vitest configuration: process.loadEnvFile();',
  'The option test.env works too. The plugin does not see variables that setupFiles set.',
];

/** Adds how to load `.env` to the error of a cluster file that lacks a variable. Other errors stay as they are. */
export async function throwWithEnvAdvice(error: unknown, env: NodeJS.ProcessEnv = process.env): Promise<never> {
  if (!(error instanceof ClusterFileError)) throw error;
  const { variablesNamedIn } = await import('../cluster-file/without-secrets.js');
  const variables = (await variablesNamedIn(error.file).catch(noop)) ?? [];
  if (variables.every((name) => env[name])) throw error;
  throw new ClusterFileError(error.file, error.problems, { summary: [error.message, ...ADVICE].join('\n') });
}
