import { type Check, type CheckContext, defineCheck } from '../../checks/core/check.js';
import { noneDeclared } from '../../checks/core/declare.js';
import { type Judging, observe, observeAll } from '../../checks/core/judging.js';
import { fail, pass } from '../../checks/core/results.js';
import { withoutResponse } from '../../checks/core/without-response.js';
import { missingColumns } from '../../checks/scenarios/columns.js';
import type { ProbeRequest, SqlRequest } from '../../model/probe-request.js';
import type { ProbeResult, TestResult } from '../../model/test-result.js';
import { accountOf, readGrants, redisAcl, writeGrants } from './grants.js';
import { canaryStatements, mysqlReads, nodesAccountReads, redisCommands } from './statements.js';

const SHOW_GRANTS: SqlRequest = {
  kind: 'sql',
  key: 'doctor/mysql/grants',
  effect: 'read',
  factors: {},
  account: 'read',
  sql: 'SHOW GRANTS FOR CURRENT_USER()',
  params: [],
};

/** The result type of the checks in this file, with which `doctor` tests the permissions of the MySQL and Redis accounts. */
export interface DoctorKind {
  readonly code: never;
  readonly data: {
    /** Commands that grant the missing permissions. */
    readonly copy: readonly string[];
  };
}

/** Returns the commands that a result suggests to the user. */
export const linesToCopy = ({ data: { copy } }: TestResult): readonly string[] =>
  Array.isArray(copy) ? copy.filter((line) => typeof line === 'string') : [];

const WRITE_PRIVILEGES = /\b(ALL PRIVILEGES|INSERT|UPDATE|DELETE|DROP|ALTER|CREATE|TRUNCATE|SUPER|FILE|GRANT OPTION)\b/i;

const CHECK_DEFAULTS = { severity: 'error', version: 1, needs: () => [[]] } as const;

/** Keeps the first result for each reason. */
const distinct = (results: readonly ProbeResult[]): readonly ProbeResult[] =>
  results.filter((result, index) => results.findIndex(({ reason }) => reason === result.reason) === index);

const isDenied = ({ data }: ProbeResult): boolean => data.class === 'store-denied';

interface PermissionTest {
  readonly requests: readonly ProbeRequest[];
  /** The reason to report if all requests succeed. */
  readonly passed: string;
  /** Failures that were found without these requests. */
  readonly otherFailures?: readonly ProbeResult[];
  /** Returns the commands that grant the permissions. It is called only if one is missing. */
  readonly copy: () => readonly string[];
}

/** Sends the requests, and passes if all of them succeed. */
function* testPermissions({ requests, passed, otherFailures = [], copy }: PermissionTest): Judging<TestResult<DoctorKind>> {
  const observations = yield* observeAll(requests);
  const evidence = requests.map(({ key }) => key);
  const failed = distinct([
    ...observations.flatMap(({ question: request, outcome }) => withoutResponse(request, outcome) ?? []),
    ...otherFailures,
  ]);
  const [first] = failed;
  if (first === undefined) return pass(passed, evidence);
  // Every rejected statement is reported, but an unreachable server is reported only once.
  const isRejected = (result: ProbeResult): boolean => isDenied(result) || result.code === 'query-failed';
  const reported = isRejected(first) ? failed.filter(isRejected) : [first];
  const lines = failed.some(isDenied) ? { copy: copy() } : {};
  return fail(first.code, reported.map(({ reason }) => reason).join('; '), evidence, { ...first.data, ...lines });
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

/** Builds a `notApplicable` function that skips a check if MySQL, or this account of it, is not declared. */
const unlessDeclared =
  (account: 'url' | 'writeUrl' | 'nodesAccount') =>
  ({ cluster: { mysql } }: CheckContext): string | undefined => {
    if (mysql === undefined) return noneDeclared('mysql');
    if (mysql[account] !== undefined) return undefined;
    return account === 'writeUrl' ? noneDeclared('writeUrl') : `mysql.${account} is not declared`;
  };

/** The account in `mysql.url` reaches the database and may only read. */
export const mysqlAccount: Check<DoctorKind> = defineCheck<DoctorKind>({
  ...CHECK_DEFAULTS,
  id: 'mysql-account',
  title: 'MySQL is reachable by an account that may only read',
  layer: 'database',
  notApplicable: unlessDeclared('url'),
  cells: () => [{ check: 'mysql-account' }],
  worstCase: () => ({ requests: 1, completions: 0 }),
  *judge() {
    const { outcome } = yield* observe(SHOW_GRANTS);
    const failure = withoutResponse(SHOW_GRANTS, outcome);
    if (failure !== undefined) return failure;
    const response = outcome.kind === 'answered' ? outcome.answer : undefined;
    const grants = response?.kind === 'sql' ? response.rows.flatMap((row) => Object.values(row).map(String)) : [];
    const writePrivileges = [...new Set(grants.flatMap((grant) => grant.match(WRITE_PRIVILEGES)?.[0] ?? []))];
    if (writePrivileges.length === 0) return pass('it may only read', [SHOW_GRANTS.key]);
    const reason = `the account may do more than read (${writePrivileges.join(', ')}); give mysql.url an account of its own (aisbf-check explain grants)`;
    return fail('unexpected-content', reason, [SHOW_GRANTS.key]);
  },
});

/** The account in `mysql.url` may read what the checks of this cluster read. */
export const mysqlRights: Check<DoctorKind> = defineCheck<DoctorKind>({
  ...CHECK_DEFAULTS,
  id: 'mysql-reads',
  title: 'mysql.url may read every table and column that checks read',
  layer: 'database',
  notApplicable: unlessDeclared('url'),
  cells: () => [{ check: 'mysql-reads' }],
  worstCase: (_testCase, ctx) => ({ requests: 30 + ctx.cluster.identities.length + 2 * ctx.cluster.routes.length, completions: 0 }),
  *judge(_testCase, ctx) {
    const requests = mysqlReads(ctx);
    const otherFailures = ((yield* missingColumns(ctx, undefined))?.hidden ?? []).map(({ verdict }) => verdict);
    return yield* testPermissions({
      requests,
      passed: `${requests.length} statements succeeded`,
      otherFailures,
      copy: () => readGrantLines(ctx),
    });
  },
});

/** The account in `mysql.writeUrl` may write and delete a canary row. Its statements are tried for a user that does not exist. */
export const mysqlCanary: Check<DoctorKind> = defineCheck<DoctorKind>({
  ...CHECK_DEFAULTS,
  id: 'mysql-canary',
  title: 'mysql.writeUrl may write and delete a canary row',
  layer: 'database',
  notApplicable: unlessDeclared('writeUrl'),
  cells: () => [{ check: 'mysql-canary' }],
  worstCase: () => ({ requests: 5, completions: 0 }),
  judge(_testCase, ctx) {
    const requests = canaryStatements(ctx);
    return testPermissions({
      requests,
      passed: `${requests.length} statements succeeded; no row was written`,
      copy: () => writeGrantLines(ctx),
    });
  },
});

/** The account in `mysql.nodesAccount` reaches the database. */
export const mysqlNodesAccount: Check<DoctorKind> = defineCheck<DoctorKind>({
  ...CHECK_DEFAULTS,
  id: 'mysql-nodes-account',
  title: 'mysql.nodesAccount can connect and list its schemas',
  layer: 'database',
  notApplicable: unlessDeclared('nodesAccount'),
  cells: () => [{ check: 'mysql-nodes-account' }],
  worstCase: () => ({ requests: 1, completions: 0 }),
  judge: (_testCase, ctx) => testPermissions({ requests: nodesAccountReads(ctx), passed: 'it can', copy: () => [] }),
});

/** Every command that checks send to Redis succeeds. */
export const redisRights: Check<DoctorKind> = defineCheck<DoctorKind>({
  ...CHECK_DEFAULTS,
  id: 'redis-commands',
  title: 'redis.url may run SELECT, TTL, TIME and SCAN',
  layer: 'cache',
  notApplicable: ({ cluster: { redis } }) => (redis === undefined ? noneDeclared('redis') : undefined),
  cells: () => [{ check: 'redis-commands' }],
  worstCase: () => ({ requests: redisCommands.length, completions: 0 }),
  judge: (_testCase, ctx) => testPermissions({ requests: redisCommands, passed: 'all succeeded', copy: () => aclLines(ctx) }),
});

/** The MySQL and Redis checks of `doctor`, in the order of its output. */
export const storeChecks: readonly Check<DoctorKind>[] = [mysqlAccount, mysqlRights, mysqlCanary, mysqlNodesAccount, redisRights];
