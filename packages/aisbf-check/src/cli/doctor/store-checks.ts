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

const GRANTS: SqlRequest = {
  kind: 'sql',
  key: 'doctor/mysql/grants',
  effect: 'read',
  factors: {},
  account: 'read',
  sql: 'SHOW GRANTS FOR CURRENT_USER()',
  params: [],
};

/** What `doctor` says of an account. */
export interface DoctorKind {
  readonly code: never;
  readonly data: { /** Lines that add what is missing. */ readonly copy: readonly string[] };
}

/** The lines that a result of one of these checks offers to copy. */
export const linesToCopy = ({ data: { copy } }: TestResult): readonly string[] =>
  Array.isArray(copy) ? copy.filter((line) => typeof line === 'string') : [];

const WRITING = /\b(ALL PRIVILEGES|INSERT|UPDATE|DELETE|DROP|ALTER|CREATE|TRUNCATE|SUPER|FILE|GRANT OPTION)\b/i;

const shared = { severity: 'error', version: 1, needs: () => [[]] } as const;

/** Distinct results, the first of each reason. */
const distinct = (results: readonly ProbeResult[]): readonly ProbeResult[] =>
  results.filter((one, at) => results.findIndex(({ reason }) => reason === one.reason) === at);

const isDenied = ({ data }: ProbeResult): boolean => data.class === 'store-denied';

interface Rights {
  readonly questions: readonly ProbeRequest[];
  /** What to say where all succeeded. */
  readonly passed: string;
  /** What else is wrong that the statements themselves do not show. */
  readonly besides?: readonly ProbeResult[];
  /** Lines to copy where a right is missing. */
  readonly copy: () => readonly string[];
}

/** Passes where every request was answered. */
function* judgeRights({ questions: requests, passed, besides = [], copy }: Rights): Judging<TestResult<DoctorKind>> {
  const observations = yield* observeAll(requests);
  const evidence = requests.map(({ key }) => key);
  const failed = distinct([
    ...observations.flatMap(({ question: request, outcome }) => withoutResponse(request, outcome) ?? []),
    ...besides,
  ]);
  const [first] = failed;
  if (first === undefined) return pass(passed, evidence);
  // One store that is gone says it once, whatever was asked.
  const rest = failed.filter((one) => isDenied(one) || one.code === 'query-failed');
  const told = isDenied(first) || first.code === 'query-failed' ? rest : [first];
  const lines = failed.some(isDenied) ? { copy: copy() } : {};
  return fail(first.code, told.map(({ reason }) => reason).join('; '), evidence, { ...first.data, ...lines });
}

const readLines = (ctx: CheckContext): readonly string[] => {
  const { database, user } = accountOf(ctx.cluster.mysql?.url);
  return readGrants(ctx.contract, database, user);
};
const writeLines = ({ cluster: { mysql } }: CheckContext): readonly string[] => {
  const { database, user } = accountOf(mysql?.writeUrl);
  return writeGrants(database, user);
};
const aclLines = ({ cluster: { redis } }: CheckContext): readonly string[] => [redisAcl(accountOf(redis?.url).user || 'default')];

/** Without MySQL none of its accounts is missed. */
const mysqlLacks =
  (account: 'url' | 'writeUrl' | 'nodesAccount') =>
  ({ cluster: { mysql } }: CheckContext): string | undefined => {
    if (mysql === undefined) return noneDeclared('mysql');
    if (mysql[account] !== undefined) return undefined;
    return account === 'writeUrl' ? noneDeclared('writeUrl') : `mysql.${account} is not declared`;
  };

/** The account in `mysql.url` reaches the database and may only read. */
export const mysqlAccount: Check<DoctorKind> = defineCheck<DoctorKind>({
  ...shared,
  id: 'mysql-account',
  title: 'MySQL is reachable by an account that may only read',
  layer: 'database',
  notApplicable: mysqlLacks('url'),
  cells: () => [{ check: 'mysql-account' }],
  worstCase: () => ({ requests: 1, completions: 0 }),
  *judge() {
    const { outcome } = yield* observe(GRANTS);
    const without = withoutResponse(GRANTS, outcome);
    if (without !== undefined) return without;
    const response = outcome.kind === 'answered' ? outcome.answer : undefined;
    const grants = response?.kind === 'sql' ? response.rows.flatMap((row) => Object.values(row).map(String)) : [];
    const rights = [...new Set(grants.flatMap((grant) => grant.match(WRITING)?.[0] ?? []))];
    if (rights.length === 0) return pass('it may only read', [GRANTS.key]);
    const reason = `the account may do more than read (${rights.join(', ')}); give mysql.url an account of its own (aisbf-check explain grants)`;
    return fail('unexpected-content', reason, [GRANTS.key]);
  },
});

/** The account in `mysql.url` may read what the checks of this cluster read. */
export const mysqlRights: Check<DoctorKind> = defineCheck<DoctorKind>({
  ...shared,
  id: 'mysql-reads',
  title: 'mysql.url may read every table and column that checks read',
  layer: 'database',
  notApplicable: mysqlLacks('url'),
  cells: () => [{ check: 'mysql-reads' }],
  worstCase: (_testCase, ctx) => ({ requests: 30 + ctx.cluster.identities.length + 2 * ctx.cluster.routes.length, completions: 0 }),
  *judge(_testCase, ctx) {
    const requests = mysqlReads(ctx);
    const besides = ((yield* missingColumns(ctx, undefined))?.hidden ?? []).map(({ verdict }) => verdict);
    return yield* judgeRights({
      questions: requests,
      passed: `${requests.length} statements succeeded`,
      besides,
      copy: () => readLines(ctx),
    });
  },
});

/** The account in `mysql.writeUrl` may write and delete a canary row. Its statements are tried for a user that does not exist. */
export const mysqlCanary: Check<DoctorKind> = defineCheck<DoctorKind>({
  ...shared,
  id: 'mysql-canary',
  title: 'mysql.writeUrl may write and delete a canary row',
  layer: 'database',
  notApplicable: mysqlLacks('writeUrl'),
  cells: () => [{ check: 'mysql-canary' }],
  worstCase: () => ({ requests: 5, completions: 0 }),
  judge(_testCase, ctx) {
    const requests = canaryStatements(ctx);
    return judgeRights({
      questions: requests,
      passed: `${requests.length} statements succeeded; no row was written`,
      copy: () => writeLines(ctx),
    });
  },
});

/** The account in `mysql.nodesAccount` reaches the database. */
export const mysqlNodesAccount: Check<DoctorKind> = defineCheck<DoctorKind>({
  ...shared,
  id: 'mysql-nodes-account',
  title: 'mysql.nodesAccount can connect and list its schemas',
  layer: 'database',
  notApplicable: mysqlLacks('nodesAccount'),
  cells: () => [{ check: 'mysql-nodes-account' }],
  worstCase: () => ({ requests: 1, completions: 0 }),
  judge: (_testCase, ctx) => judgeRights({ questions: nodesAccountReads(ctx), passed: 'it can', copy: () => [] }),
});

/** Every command that checks send to Redis succeeds. */
export const redisRights: Check<DoctorKind> = defineCheck<DoctorKind>({
  ...shared,
  id: 'redis-commands',
  title: 'redis.url may run SELECT, TTL, TIME and SCAN',
  layer: 'cache',
  notApplicable: ({ cluster: { redis } }) => (redis === undefined ? noneDeclared('redis') : undefined),
  cells: () => [{ check: 'redis-commands' }],
  worstCase: () => ({ requests: redisCommands.length, completions: 0 }),
  judge: (_testCase, ctx) => judgeRights({ questions: redisCommands, passed: 'all succeeded', copy: () => aclLines(ctx) }),
});

/** What `doctor` looks at in the stores, in the order in which it is told. */
export const storeChecks: readonly Check<DoctorKind>[] = [mysqlAccount, mysqlRights, mysqlCanary, mysqlNodesAccount, redisRights];
