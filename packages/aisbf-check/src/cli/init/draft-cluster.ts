import type { Cluster } from '../../cluster-file/cluster.js';
import { parseCluster } from '../../cluster-file/load.js';
import { ClusterFileError } from '../../cluster-file/problem.js';
import { PROXY_VARIABLES } from '../../cluster-file/proxy-setting.js';
import { readTokenText } from '../../cluster-file/read-text.js';
import type { Io } from '../process/io.js';
import type { InitAnswers } from './answers.js';
import { clusterText } from './cluster-text.js';

/** Returns the environment with placeholders for unset variables, so that the rest of a new cluster file can be validated. */
function withPlaceholders(env: Io['env'], { mysql, redis }: InitAnswers): Io['env'] {
  const addresses: [string | undefined, string][] = [
    [mysql, 'mysql://reader:x@db.invalid/aisbf'],
    [redis?.url, 'redis://cache.invalid/0'],
  ];
  const placeholders = Object.fromEntries(addresses.flatMap(([name, value]) => (name === undefined ? [] : [[name, value]])));
  const lookUp = (real: Io['env'], name: string): string | undefined =>
    // Proxy variables get no placeholder, because an unset one means that there is no proxy.
    PROXY_VARIABLES.includes(name) ? real[name] : real[name] || (placeholders[name] ?? 'stand-in');
  return new Proxy(env, { get: (real, name) => (typeof name === 'string' ? lookUp(real, name) : undefined) });
}

/**
 * Parses the text of a new cluster file, even if its variables are not set yet.
 * @throws {ClusterFileError} if the file is invalid
 */
export const parseDraft = (text: string, answers: InitAnswers, env: Io['env'], file: string): Cluster =>
  parseCluster(text, { file, env: withPlaceholders(env, answers), readFile: readTokenText });

/**
 * Builds a temporary cluster from the answers so far, so that `init` can send requests to it.
 * @param file the cluster file that will be written: errors name it, and relative paths start from its folder
 * @throws {ClusterFileError}
 */
export const draftCluster = (answers: Partial<InitAnswers> & Pick<InitAnswers, 'nodes'>, env: Io['env'], file: string): Cluster => {
  const withDefaults: InitAnswers = { name: 'init', routes: [], ...answers };
  return parseDraft(clusterText(withDefaults, ''), withDefaults, env, file);
};

/** Returns the first validation error of a cluster file with these answers, or undefined. */
export function draftProblem(answers: InitAnswers, env: Io['env'], file: string): string | undefined {
  try {
    parseDraft(clusterText(answers, ''), answers, env, file);
    return undefined;
  } catch (error) {
    if (error instanceof ClusterFileError) return error.problems[0]?.message ?? error.message;
    throw error;
  }
}
