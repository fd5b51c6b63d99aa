import type { Cluster } from '../../cluster-file/cluster.js';
import { parseCluster } from '../../cluster-file/load.js';
import { ClusterFileError } from '../../cluster-file/problem.js';
import { PROXY_VARIABLES } from '../../cluster-file/proxy-setting.js';
import { readTokenText } from '../../cluster-file/read-text.js';
import type { Io } from '../process/io.js';
import type { InitAnswers } from './answers.js';
import { clusterText } from './cluster-text.js';

/** No editor opens a draft, so it needs no path to the JSON schema. */
const NO_SCHEMA_PATH = '';

/** Returns the environment with placeholders for unset variables, so that the rest of a new cluster file can be validated. */
function withPlaceholders(env: Io['env'], { mysql, redis }: InitAnswers): Io['env'] {
  const urlPlaceholders = new Map<string, string>();
  if (mysql !== undefined) urlPlaceholders.set(mysql, 'mysql://reader:x@db.invalid/aisbf');
  if (redis !== undefined) urlPlaceholders.set(redis.url, 'redis://cache.invalid/0');
  const lookUp = (realEnv: Io['env'], name: string): string | undefined => {
    // HTTP_PROXY and the like get no placeholder, because an unset one means that there is no proxy.
    if (PROXY_VARIABLES.includes(name)) return realEnv[name];
    const placeholder = urlPlaceholders.get(name) ?? 'placeholder';
    return realEnv[name] || placeholder;
  };
  return new Proxy(env, { get: (real, name) => (typeof name === 'string' ? lookUp(real, name) : undefined) });
}

/** @throws {ClusterFileError} if the file is invalid */
export const parseDraft = (text: string, answers: InitAnswers, env: Io['env'], file: string): Cluster =>
  parseCluster(text, { file, env: withPlaceholders(env, answers), readFile: readTokenText });

/**
 * Builds a temporary cluster from the answers so far, so that `init` can send requests to it.
 * @param file the cluster file that will be written: errors name it, and relative paths start from its folder
 * @throws {ClusterFileError}
 */
export const draftCluster = (answers: Partial<InitAnswers> & Pick<InitAnswers, 'nodes'>, env: Io['env'], file: string): Cluster => {
  const withDefaults: InitAnswers = { name: 'init', routes: [], ...answers };
  return parseDraft(clusterText(withDefaults, NO_SCHEMA_PATH), withDefaults, env, file);
};

export function draftProblem(answers: InitAnswers, env: Io['env'], file: string): string | undefined {
  try {
    parseDraft(clusterText(answers, NO_SCHEMA_PATH), answers, env, file);
    return undefined;
  } catch (error) {
    if (error instanceof ClusterFileError) return error.problems[0]?.message ?? error.message;
    throw error;
  }
}
