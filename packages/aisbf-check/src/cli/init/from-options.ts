import { omitUndefined } from '../../model/omit-undefined.js';
import { UsageError } from '../../run/exit-codes.js';
import type { Io } from '../process/io.js';
import { splitCommaList, type UserAnswer } from './answers.js';
import type { DiscoveryInput } from './from-discovery.js';
import { modelsProblem, nodesProblem, urlProblem, variableProblem } from './validators.js';

export interface FromOptions {
  readonly from?: readonly string[];
  readonly name?: string;
  readonly entry?: string;
  readonly tokenEnv?: string;
  readonly user?: string;
  readonly userTokenEnv?: string;
  readonly dedicatedUser?: true;
  readonly listUserRoutes?: true;
  readonly mysqlUrlEnv?: string;
  readonly redisUrlEnv?: string;
  readonly cachePrefix?: string;
  readonly responsePrefix?: string;
  readonly routes?: string;
}

function assertValid(option: string, problem: string | undefined): void {
  if (problem !== undefined) throw new UsageError(`Failed to read ${option}: ${problem} Please correct it.`);
}

/** @throws {UsageError} if the option names a variable that is not set */
function resolveVariable(option: string, optionValue: string | undefined, defaultName: string, env: Io['env']): string | undefined {
  const isSet = (name: string): boolean => Boolean(env[name]);
  if (optionValue === undefined) return isSet(defaultName) ? defaultName : undefined;
  assertValid(option, variableProblem(optionValue));
  if (!isSet(optionValue))
    throw new UsageError(`Failed to read ${option}: $${optionValue} is not set. Please set it, as it is used to probe the cluster.`);
  return optionValue;
}

export const globalTokenVariable = ({ tokenEnv }: FromOptions, env: Io['env']): string | undefined =>
  resolveVariable('--token-env', tokenEnv, 'AISBF_CHECK_TOKEN', env);

function userOf(options: FromOptions, env: Io['env']): UserAnswer | undefined {
  const { user } = options;
  if (user === undefined) {
    if (options.userTokenEnv !== undefined)
      throw new UsageError('Failed to read --user-token-env: it needs the name of the user. Please add --user NAME.');
    return undefined;
  }
  const token = resolveVariable('--user-token-env', options.userTokenEnv, 'AISBF_CHECK_USER_TOKEN', env);
  if (token === undefined)
    throw new UsageError(
      `Failed to read --user ${user}: there is no token. Please add --user-token-env NAME, a variable with a token of ${user}.`,
    );
  return { username: user, token, ...(options.dedicatedUser ? { dedicated: true } : {}) };
}

export function assertNoFromOptions(options: FromOptions): void {
  const fromOnlyValues = {
    '--name': options.name,
    '--entry': options.entry,
    '--token-env': options.tokenEnv,
    '--user': options.user,
    '--user-token-env': options.userTokenEnv,
    '--dedicated-user': options.dedicatedUser,
    '--list-user-routes': options.listUserRoutes,
    '--mysql-url-env': options.mysqlUrlEnv,
    '--redis-url-env': options.redisUrlEnv,
    '--cache-prefix': options.cachePrefix,
    '--response-prefix': options.responsePrefix,
    '--routes': options.routes,
  };
  const [option] = Object.entries(fromOnlyValues).find(([, value]) => value !== undefined) ?? [];
  if (option !== undefined)
    throw new UsageError(
      `Failed to read the options: ${option} needs --from. Please name the nodes with --from URL..., or omit ${option}.`,
    );
}

/** @throws {UsageError} if an option is invalid */
export function parseFromOptions(options: FromOptions, from: readonly string[], env: Io['env']): DiscoveryInput {
  // `--from` takes several values, so it swallows a file name that follows it.
  const file = from.find((word) => /\.ya?ml$/.test(word) && !word.includes('://'));
  if (file !== undefined)
    throw new UsageError(
      `Failed to read --from: ${file} is not a valid address. Please name the file first, as in aisbf-check init ${file} --from URL...`,
    );
  assertValid('--from', nodesProblem(from.join(' ')));
  if (options.entry !== undefined) assertValid('--entry', urlProblem(options.entry));
  if (options.routes !== undefined) assertValid('--routes', modelsProblem(options.routes));
  const globalToken = globalTokenVariable(options, env);
  const user = userOf(options, env);
  const mysql = resolveVariable('--mysql-url-env', options.mysqlUrlEnv, 'AISBF_CHECK_MYSQL_URL', env);
  const redis = resolveVariable('--redis-url-env', options.redisUrlEnv, 'AISBF_CHECK_REDIS_URL', env);
  const { name, entry, cachePrefix, responsePrefix } = options;
  return {
    from,
    mayList: options.listUserRoutes === true,
    ...omitUndefined({
      name,
      entry: entry?.replace(/\/+$/, ''),
      globalToken,
      user,
      mysql,
      redis,
      cachePrefix,
      responsePrefix,
      routes: options.routes === undefined ? undefined : splitCommaList(options.routes),
    }),
  };
}
