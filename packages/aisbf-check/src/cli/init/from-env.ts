import { omitUndefined } from '../../model/omit-undefined.js';
import { UsageError } from '../../run/exit-codes.js';
import { type InitAnswers, splitCommaList } from './answers.js';
import { parseNodesWithIds } from './node-list.js';

/** The variables that `init --from-env` reads, as `[name, description, isSecret]`. For a secret, only the name is written to the file. */
export const INIT_VARIABLES = [
  ['AISBF_CHECK_NODES', 'addresses of the nodes, separated by commas, each with an optional name: north=http://10.0.0.1:17765', false],
  ['AISBF_CHECK_NAME', 'what the cluster is called; default aisbf', false],
  ['AISBF_CHECK_ENTRY', 'address of the balancer', false],
  ['AISBF_CHECK_UPSTREAM_HEADER', "the balancer's response header that names the node", false],
  ['AISBF_CHECK_TOKEN', "a token that the nodes' configuration lists", true],
  ['AISBF_CHECK_USER', 'name of a user, as in the database', false],
  ['AISBF_CHECK_USER_TOKEN', 'a token of that user', true],
  ['AISBF_CHECK_MYSQL_URL', 'address of the database, with a read-only account', true],
  ['AISBF_CHECK_REDIS_URL', 'address of Redis', true],
  ['AISBF_CHECK_CACHE_PREFIX', 'prefix that the nodes should use, as aisbf:prod:', false],
  ['AISBF_CHECK_RESPONSE_PREFIX', 'the same for the response cache, as aisbf:prod:response:', false],
  ['AISBF_CHECK_ROUTES', 'models that the apps call, separated by commas: autoselect/chat-default', false],
] as const satisfies readonly (readonly [string, string, boolean])[];

type Name = (typeof INIT_VARIABLES)[number][0];

/** @throws {UsageError} if a required variable is missing */
export function answersFromEnv(env: Readonly<Record<string, string | undefined>>): InitAnswers {
  const readVariable = (name: Name): string | undefined => env[name]?.trim() || undefined;
  const nameIfSet = (name: Name): string | undefined => (readVariable(name) === undefined ? undefined : name);
  const nodes = parseNodesWithIds(readVariable('AISBF_CHECK_NODES') ?? '');
  if (nodes.length === 0) {
    const lines = INIT_VARIABLES.map(([name, description]) => `  ${name.padEnd(28)} ${description}`).join('\n');
    throw new UsageError(
      `Failed to write a cluster file: AISBF_CHECK_NODES names no node. Please set it. These variables are supported:\n${lines}`,
    );
  }
  const username = readVariable('AISBF_CHECK_USER');
  const token = nameIfSet('AISBF_CHECK_USER_TOKEN');
  if ((username === undefined) !== (token === undefined)) {
    throw new UsageError(
      'Failed to write a cluster file: only one of AISBF_CHECK_USER and AISBF_CHECK_USER_TOKEN is set. Please set both, or none.',
    );
  }
  const balancerUrl = readVariable('AISBF_CHECK_ENTRY');
  const upstreamHeader = readVariable('AISBF_CHECK_UPSTREAM_HEADER');
  const globalToken = nameIfSet('AISBF_CHECK_TOKEN');
  const mysql = nameIfSet('AISBF_CHECK_MYSQL_URL');
  const redis = nameIfSet('AISBF_CHECK_REDIS_URL');
  const cachePrefix = readVariable('AISBF_CHECK_CACHE_PREFIX');
  const responsePrefix = readVariable('AISBF_CHECK_RESPONSE_PREFIX');
  return {
    name: readVariable('AISBF_CHECK_NAME') ?? 'aisbf',
    nodes,
    ...omitUndefined({
      entry: balancerUrl === undefined ? undefined : { url: balancerUrl, ...omitUndefined({ upstreamHeader }) },
      globalToken,
      user: username === undefined || token === undefined ? undefined : { username, token },
      mysql,
      redis: redis === undefined ? undefined : { url: redis, ...omitUndefined({ cachePrefix, responsePrefix }) },
    }),
    routes: splitCommaList(readVariable('AISBF_CHECK_ROUTES') ?? ''),
  };
}
