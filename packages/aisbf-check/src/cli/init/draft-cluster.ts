import type { Cluster } from '../../cluster-file/cluster.js';
import { parseCluster } from '../../cluster-file/load.js';
import { ClusterFileError } from '../../cluster-file/problem.js';
import { PROXY_VARIABLES } from '../../cluster-file/proxy-setting.js';
import { readTokenText } from '../../cluster-file/read-text.js';
import type { Io } from '../process/io.js';
import type { InitAnswers } from './answers.js';
import { clusterText } from './cluster-text.js';

/** What stands for a variable that is not set yet, so that the rest of the file can be checked. */
function withStandIns(env: Io['env'], { mysql, redis }: InitAnswers): Io['env'] {
  const addresses: [string | undefined, string][] = [
    [mysql, 'mysql://reader:x@db.invalid/aisbf'],
    [redis?.url, 'redis://cache.invalid/0'],
  ];
  const standIns = Object.fromEntries(addresses.flatMap(([name, value]) => (name === undefined ? [] : [[name, value]])));
  const lookUp = (real: Io['env'], name: string): string | undefined =>
    // Where there is a proxy is for the environment to say; that none is set says something as well.
    PROXY_VARIABLES.includes(name) ? real[name] : real[name] || (standIns[name] ?? 'stand-in');
  return new Proxy(env, { get: (real, name) => (typeof name === 'string' ? lookUp(real, name) : undefined) });
}

/**
 * The cluster that a text declares, whatever variables are set.
 * @throws {ClusterFileError} what any command would say of it
 */
export const clusterOf = (text: string, answers: InitAnswers, env: Io['env'], file: string): Cluster =>
  parseCluster(text, { file, env: withStandIns(env, answers), readFile: readTokenText });

/**
 * A cluster of these answers, to send requests to.
 * @param file the cluster file that will be written: errors name it, and relative paths start from its folder
 * @throws {ClusterFileError}
 */
export const draftCluster = (answers: Partial<InitAnswers> & Pick<InitAnswers, 'nodes'>, env: Io['env'], file: string): Cluster => {
  const whole: InitAnswers = { name: 'init', routes: [], ...answers };
  return clusterOf(clusterText(whole, ''), whole, env, file);
};

/** The first thing that any command would say of a file with these answers; undefined: nothing. */
export function problemOf(answers: InitAnswers, env: Io['env'], file: string): string | undefined {
  try {
    clusterOf(clusterText(answers, ''), answers, env, file);
    return undefined;
  } catch (error) {
    if (error instanceof ClusterFileError) return error.problems[0]?.message ?? error.message;
    throw error;
  }
}
