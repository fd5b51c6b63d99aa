import { missingColumns } from '../../checks/verify/migration-level/columns.js';
import { type Check, type CheckContext, defineCheck } from '../../engine/check.js';
import { missingSettingReason, type SkipReason } from '../../engine/declare.js';
import { routesOf } from '../../engine/declared-routes.js';
import { type Judging, observe, observeAll } from '../../engine/judging.js';
import { fail, pass } from '../../engine/results.js';
import { withoutResponse } from '../../engine/without-response.js';
import type { ProbeRequest, SqlRequest } from '../../model/probe-request.js';
import type { ProbeResult, TestResult } from '../../model/test-result.js';
import { accountOf, readGrants, redisAcl, writeGrants } from './grants.js';
import { canaryStatements, mysqlReads, nodesAccountReads, redisCommands } from './statements.js';

const SHOW_GRANTS: SqlRequest = {
  kind: 'sql',
  key: 'doctor/mysql/grants',
  effect: 'read',
  factors: {}, // The query concerns no particular node or route.
  account: 'read',
  sql: 'SHOW GRANTS FOR CURRENT_USER()',
  params: [],
};

export interface DoctorKind {
  readonly code: never;
  readonly data: {
    readonly copy: readonly string[];
  };
}

export const linesToCopy = ({ data: { copy } }: TestResult): readonly string[] =>
  Array.isArray(copy) ? copy.filter((line) => typeof line === 'string') : [];

const WRITE_PRIVILEGES = /\b(ALL PRIVILEGES|INSERT|UPDATE|DELETE|DROP|ALTER|CREATE|TRUNCATE|SUPER|FILE|GRANT OPTION)\b/i;

const CHECK_DEFAULTS = { severity: 'error', version: 1, needs: () => [[]] } as const;

const distinctByReason = (results: readonly ProbeResult[]): readonly ProbeResult[] =>
  results.filter((result, index) => results.findIndex(({ reason }) => reason === result.reason) === index);

const isDenied = ({ data }: ProbeResult): boolean => data.class === 'store-denied';

interface PermissionTest {
  readonly requests: readonly ProbeRequest[];
  readonly passReason: string;
  readonly otherFailures?: readonly ProbeResult[];
  /** It is called only if a permission is missing. */
  readonly grantCommands: () => readonly string[];
}

function* testPermissions({ requests, passReason, otherFailures = [], grantCommands }: PermissionTest): Judging<TestResult<DoctorKind>> {
  const observations = yield* observeAll(requests);
  const evidence = requests.map(({ key }) => key);
  const requestFailures = observations
    .map(({ question, outcome }) => withoutResponse(question, outcome))
    .filter((failure) => failure !== undefined);
  const failed = distinctByReason([...requestFailures, ...otherFailures]);
  const [first] = failed;
  if (first === undefined) return pass(passReason, evidence);
  // Every rejected statement is reported, but an unreachable server is reported only once.
  const isRejected = (result: ProbeResult): boolean => isDenied(result) || result.code === 'query-failed';
  const reported = isRejected(first) ? failed.filter(isRejected) : [first];
  const suggestion = failed.some(isDenied) ? { copy: grantCommands() } : {};
  return fail(first.code, reported.map(({ reason }) => reason).join('; '), evidence, { ...first.data, ...suggestion });
}

const readGrantLines = (ctx: CheckContext): readonly string[] => {
  const { database, user } = accountOf(ctx.cluster.mysql?.url);
  return readGrants(ctx.contract, database, user);
};
const writeGrantLines = ({ cluster: { mysql } }: CheckContext): readonly string[] => {
  const { database, user } = accountOf(mysql?.writeUrl);
  return writeGrants(database, user);
};
const aclLines = ({ cluster: { redis } }: CheckContext): readonly string[] => [redisAcl(accountOf(redis?.url).user || 'default')];

const skipUnlessDeclared =
  (account: 'url' | 'writeUrl' | 'nodesAccount') =>
  ({ cluster: { mysql } }: CheckContext): SkipReason | string | undefined => {
    if (mysql === undefined) return missingSettingReason('mysql');
    if (mysql[account] !== undefined) return undefined;
    return account === 'writeUrl' ? missingSettingReason('writeUrl') : `mysql.${account} is not declared`;
  };

export const mysqlAccount: Check<DoctorKind> = defineCheck<DoctorKind>({
  ...CHECK_DEFAULTS,
  id: 'mysql-account',
  title: 'MySQL is reachable with a read-only account',
  layer: 'database',
  notApplicable: skipUnlessDeclared('url'),
  cells: () => [{ check: 'mysql-account' }],
  worstCase: () => ({ requests: 1, completions: 0 }),
  *judge() {
    const { outcome } = yield* observe(SHOW_GRANTS);
    const failure = withoutResponse(SHOW_GRANTS, outcome);
    if (failure !== undefined) return failure;
    const response = outcome.kind === 'answered' ? outcome.answer : undefined;
    const grants = response?.kind === 'sql' ? response.rows.flatMap((row) => Object.values(row).map(String)) : [];
    const writePrivileges = [...new Set(grants.flatMap((grant) => grant.match(WRITE_PRIVILEGES)?.[0] ?? []))];
    if (writePrivileges.length === 0) return pass('it is read-only', [SHOW_GRANTS.key]);
    const reason = `the account may do more than read (${writePrivileges.join(', ')}); give mysql.url an account of its own (aisbf-check explain grants)`;
    return fail('unexpected-content', reason, [SHOW_GRANTS.key]);
  },
});

/** An upper bound for the statements of `mysql-reads` that do not depend on the number of identities or routes. */
const MAX_FIXED_READS = 30;

export const mysqlRights: Check<DoctorKind> = defineCheck<DoctorKind>({
  ...CHECK_DEFAULTS,
  id: 'mysql-reads',
  title: 'mysql.url may read every table and column that checks read',
  layer: 'database',
  notApplicable: skipUnlessDeclared('url'),
  cells: () => [{ check: 'mysql-reads' }],
  worstCase: (_test, { cluster }) => ({
    requests: MAX_FIXED_READS + cluster.identities.length + 2 * routesOf({ cluster }).length,
    completions: 0,
  }),
  *judge(_test, ctx) {
    const requests = mysqlReads(ctx);
    const columns = yield* missingColumns(ctx);
    const otherFailures = (columns?.hidden ?? []).map(({ result }) => result);
    return yield* testPermissions({
      requests,
      passReason: `${requests.length} statements succeeded`,
      otherFailures,
      grantCommands: () => readGrantLines(ctx),
    });
  },
});

/** The statements are tried for a user that does not exist. */
export const mysqlCanary: Check<DoctorKind> = defineCheck<DoctorKind>({
  ...CHECK_DEFAULTS,
  id: 'mysql-canary',
  title: 'mysql.writeUrl may write and delete a canary row',
  layer: 'database',
  notApplicable: skipUnlessDeclared('writeUrl'),
  cells: () => [{ check: 'mysql-canary' }],
  worstCase: () => ({ requests: 5, completions: 0 }),
  judge(_test, ctx) {
    const requests = canaryStatements(ctx);
    return testPermissions({
      requests,
      passReason: `${requests.length} statements succeeded; no row was written`,
      grantCommands: () => writeGrantLines(ctx),
    });
  },
});

export const mysqlNodesAccount: Check<DoctorKind> = defineCheck<DoctorKind>({
  ...CHECK_DEFAULTS,
  id: 'mysql-nodes-account',
  title: 'mysql.nodesAccount can connect and list its schemas',
  layer: 'database',
  notApplicable: skipUnlessDeclared('nodesAccount'),
  cells: () => [{ check: 'mysql-nodes-account' }],
  worstCase: () => ({ requests: 1, completions: 0 }),
  judge: (_test, ctx) => testPermissions({ requests: nodesAccountReads(ctx), passReason: 'it can', grantCommands: () => [] }),
});

export const redisRights: Check<DoctorKind> = defineCheck<DoctorKind>({
  ...CHECK_DEFAULTS,
  id: 'redis-commands',
  title: 'redis.url may run SELECT, TTL, TIME and SCAN',
  layer: 'cache',
  notApplicable: ({ cluster: { redis } }) => (redis === undefined ? missingSettingReason('redis') : undefined),
  cells: () => [{ check: 'redis-commands' }],
  worstCase: () => ({ requests: redisCommands.length, completions: 0 }),
  judge: (_test, ctx) => testPermissions({ requests: redisCommands, passReason: 'all succeeded', grantCommands: () => aclLines(ctx) }),
});

export const storeChecks: readonly Check<DoctorKind>[] = [mysqlAccount, mysqlRights, mysqlCanary, mysqlNodesAccount, redisRights];
