import { dataFieldIs, dataString, failedWith, hasErrorClass, isNodesOwnError } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import type { ErrorClass } from '../../../model/observation.js';
import { effectsOfFailedDbLookups, failedDatabaseLookups, isErrorOfEveryNode, userCasesIfNonePassed } from '../../facts/store-effects.js';
import {
  isAccessError,
  isAccountLocked,
  isMysqlServing,
  isRedisClusterError,
  storeErrorMatches,
  storeNameOf,
} from '../../facts/store-errors.js';
import { mysqlSuspect, nodesAccountSuspect, settingSuspect, wholeClusterSuspect } from '../../facts/suspects.js';
import { countText, factIfDefined, joinDistinct, joinDistinctWithAnd, listFromFailures, nodeNames } from '../../phrases/fact-text.js';
import { failedLookUpsFact, storeMessages } from '../../phrases/store-text.js';
import type { Detection, Explanation, FindingDefinition, Match } from '../definition.js';
import { blockedCases } from '../effects.js';
import { suggestDoctor } from '../next-commands.js';
import { isNodesAccountRejected, nodesAccountProbes, unusedDatabaseDetection } from './unused-database.js';

const EVERY_ACCOUNT_ADVICE =
  'On the MySQL server, check what changed for all accounts: does it require TLS now (`require_secure_transport`), or have the allowed client hosts changed?';

const usesNodesAccount = (judged: JudgedCase): boolean => dataFieldIs(judged, 'setting', 'mysql.nodesAccount');

const isMysqlAccessError = (judged: JudgedCase): boolean =>
  isAccessError(judged) && dataString(judged, 'setting')?.startsWith('mysql.') === true;

const isLoginRejected = (judged: JudgedCase): boolean => hasErrorClass(judged, 'store-rejected', 'store-tls');

/** True if MySQL rejects this tool's login too, and ran no statement. Two accounts rarely break at once, so the server has changed. */
function rejectsEveryAccount(view: RunView): boolean {
  const isOwnLoginRejected = view.cases.some((judged) => isLoginRejected(judged) && dataFieldIs(judged, 'setting', 'mysql.url'));
  return isOwnLoginRejected && !isMysqlServing(view);
}

const failedWrites = ({ view, cases }: Match): readonly JudgedCase[] =>
  cases.filter((judged) => isErrorOfEveryNode(view, judged) || failedWith(judged, 'usage-not-written'));

function quotedRejections({ view, failures, suspects }: Match): readonly JudgedCase[] {
  // Only the variant `since-restart` can match the whole cluster. Its failures are missing rows, and not rejected logins.
  if (suspects.includes(wholeClusterSuspect)) return nodesAccountProbes(view);
  return rejectsEveryAccount(view) ? view.cases.filter(isMysqlAccessError) : failures;
}

/** True if MySQL says that it requires TLS, or if it accepted the account only when this run retried with TLS. */
function demandsTls(view: RunView, judged: JudgedCase): boolean {
  // For a MySQL error, `basis.status` holds the server's error number.
  const hasErrorNumber = judged.basis?.status !== undefined;
  const isTlsErrorWithoutNumber = hasErrorClass(judged, 'store-tls') && !hasErrorNumber;
  // If the cluster file declares no TLS, such an error means that the retry with TLS succeeded.
  const isAcceptedOverTls = isTlsErrorWithoutNumber && view.ctx.cluster.mysql?.tls === undefined;
  return isAcceptedOverTls || storeErrorMatches(judged, /insecure transport/);
}

const nodesAccountExplanation: Explanation = {
  suspects: () => [nodesAccountSuspect],
  explains: ({ view }) => effectsOfFailedDbLookups(view),
  facts: ({ view, failures }) => [factIfDefined`MySQL said: ${storeMessages(failures)}`, failedLookUpsFact(view)],
  next: suggestDoctor,
  comparedWith: 'same-checks',
};

const accessDenied = (errorClass: ErrorClass): Detection => ({
  component: 'setting',
  where: (judged) => isAccessError(judged, errorClass),
  splitBy: storeNameOf,
  facts: ({ failures }) => [
    factIfDefined`${joinDistinct(failures, storeNameOf)} said: ${storeMessages(failures)}`,
    factIfDefined`${countText(failures, 'test')} with ${joinDistinctWithAnd(failures, 'setting')} could not be evaluated; this says nothing about the cluster`,
  ],
  next: suggestDoctor,
});

const isAboutRedis = ({ failures }: Match): boolean => failures.some((judged) => storeNameOf(judged) === 'Redis');

export const nodesAccountRejected = {
  id: 'nodes-account-rejected',
  title: 'Nodes cannot use MySQL, and their account cannot log in from here',
  likely: [
    { cause: "the account's password or grants have changed", check: "check whether a login from a node's machine gets Access denied too" },
    {
      cause: 'the account is valid for the addresses of the nodes only, and they cannot reach MySQL',
      check: "check whether a login from a node's machine gets no connection",
    },
  ],
  severity: 'critical',
  layer: 'database',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: "From a node's machine, log in to MySQL with `database.mysql_user` and `mysql_password` from its aisbf.json.",
  outranks: ['no-node-reaches-database'],
  detect: {
    component: 'mysql',
    where: (judged) => isAccessError(judged) && usesNodesAccount(judged),
    when: ({ view }) => failedDatabaseLookups(view).length > 0,
    ...nodesAccountExplanation,
  },
  values: { tables: listFromFailures('tables') },
  variants: {
    'cannot-write': {
      title: 'MySQL denies writes to the account that the nodes use',
      firstCheck:
        'On the MySQL server, compare the grants of `database.mysql_user` (`SHOW GRANTS`) with those that AISBF needs: SELECT, INSERT, UPDATE, DELETE on its schema.',
      detect: {
        component: 'mysql',
        codes: ['nodes-cannot-write'],
        when: (match) => failedWrites(match).length > 0,
        ...nodesAccountExplanation,
        explains: (match) => [...failedWrites(match), ...effectsOfFailedDbLookups(match.view)],
      },
    },
    'every-account': {
      when: ({ view }) => rejectsEveryAccount(view),
      suspects: () => [mysqlSuspect],
      explains: ({ view, cases }) => [...cases.filter(isMysqlAccessError), ...effectsOfFailedDbLookups(view)],
      facts({ view, cases }) {
        const rejections = cases.filter(isMysqlAccessError);
        return [
          factIfDefined`MySQL said: ${storeMessages(rejections)}`,
          factIfDefined`it rejects the accounts in ${joinDistinct(rejections, 'setting')}, which suggests that it now requires TLS`,
          failedLookUpsFact(view),
        ];
      },
      title: 'MySQL rejects every account',
      firstCheck: EVERY_ACCOUNT_ADVICE,
    },
    'every-declared-account': {
      title: 'MySQL rejects every declared account, and the nodes fail too',
      firstCheck: EVERY_ACCOUNT_ADVICE,
      // This is the fault of `every-account`, for a cluster file that does not declare the nodes' account.
      detect: {
        component: 'mysql',
        where: (judged, view) => isMysqlAccessError(judged) && isLoginRejected(judged) && !isMysqlServing(view),
        when: ({ view, cases }) =>
          userCasesIfNonePassed(view).length > 0 &&
          cases.some((judged) => isErrorOfEveryNode(view, judged)) &&
          !cases.some(usesNodesAccount),
        ...nodesAccountExplanation,
        suspects: () => [mysqlSuspect],
      },
    },
    'cannot-read': {
      title: "The nodes' MySQL account cannot read {tables}",
      severity: 'error',
      firstCheck: 'On the MySQL server, run `SHOW GRANTS` for `database.mysql_user`: it needs SELECT on {tables}.',
      detect: {
        component: 'mysql',
        codes: ['nodes-cannot-read'],
        explains: (match) => [...match.cases.filter(isNodesOwnError), ...blockedCases(match)],
      },
    },
    'tls-only': {
      refinesWhen: (match) => quotedRejections(match).some((judged) => demandsTls(match.view, judged)),
      title: 'MySQL requires TLS, and the nodes connect without it',
      firstCheck: 'On the MySQL server, run `SELECT @@require_secure_transport` and look for `REQUIRE SSL` in `SHOW CREATE USER`.',
    },
    'locked-or-expired': {
      refinesWhen: (match) => quotedRejections(match).some((judged) => usesNodesAccount(judged) && isAccountLocked(judged)),
      title: "The nodes' MySQL account is locked or has expired",
      firstCheck: 'On the MySQL server, run `SHOW CREATE USER` for `database.mysql_user`, then unlock the account or renew its password.',
    },
    'since-restart': {
      // Nodes that cannot log in when they start fall back to files of their own.
      detect: {
        ...unusedDatabaseDetection,
        when: ({ view }) => isNodesAccountRejected(view),
        suspects: () => [nodesAccountSuspect],
        facts: ({ view, failures }) => [
          factIfDefined`MySQL returned this to the nodes' account: ${joinDistinct(nodesAccountProbes(view), 'message')}`,
          factIfDefined`not using the shared database: ${nodeNames(failures)}`,
        ],
      },
    },
  },
} as const satisfies FindingDefinition;

export const storeCredentialsRejected = {
  id: 'store-credentials-rejected',
  title: { one: '{store} rejects the credentials in {suspect}', several: '{store} rejects the credentials of several declared accounts' },
  severity: 'error',
  layer: 'database',
  symptom: null,
  fix: 'harness',
  firstCheck:
    'Compare the username, password and client host of {suspect} with the account in {store}. MySQL gives the same error if the account requires TLS.',
  detect: accessDenied('store-rejected'),
  values: { store: listFromFailures(storeNameOf) },
  variants: {
    redis: { when: isAboutRedis, layer: 'cache', firstCheck: 'Compare the username and password of {suspect} with the account in Redis.' },
    'locked-or-expired': {
      when: ({ failures }) => failures.every(isAccountLocked),
      title: {
        one: 'The MySQL account in {suspect} is locked or has expired',
        several: 'Several declared MySQL accounts are locked or have expired',
      },
      fix: 'infrastructure',
      firstCheck: 'On the MySQL server, run `SHOW CREATE USER` for the account in {suspect}, then unlock it or renew its password.',
    },
  },
} as const satisfies FindingDefinition;

export const storeDatabaseUnknown = {
  id: 'store-database-unknown',
  title: {
    one: '{store} has no database with the name in {suspect}',
    several: '{store} lacks the database that several declared accounts name',
  },
  severity: 'error',
  layer: 'database',
  symptom: null,
  fix: 'harness',
  firstCheck: 'Compare the last part of the address in {suspect} with the databases of {store}.',
  detect: accessDenied('store-unknown-database'),
  values: { store: listFromFailures(storeNameOf) },
  variants: {
    redis: { when: isAboutRedis, layer: 'cache' },
    'redis-cluster': {
      when: ({ failures }) => failures.some(isRedisClusterError),
      title: '{suspect} names a {store} Cluster, which AISBF cannot use',
      layer: 'cache',
      firstCheck:
        'Run `redis-cli CLUSTER INFO`. AISBF needs one server that holds all keys: move the nodes and redis.url to a Redis without cluster mode.',
    },
  },
} as const satisfies FindingDefinition;

export const storePermissionDenied = {
  id: 'store-permission-denied',
  title: {
    one: '{store} denies a permission to the account in {suspect}',
    several: '{store} denies permissions to several declared accounts',
  },
  severity: 'warning',
  layer: 'database',
  symptom: null,
  fix: 'harness',
  firstCheck: 'Compare what the account in {suspect} may do with the list that `aisbf-check explain grants` prints.',
  detect: accessDenied('store-denied'),
  values: { store: listFromFailures(storeNameOf) },
  variants: {
    redis: { when: isAboutRedis, layer: 'cache' },
    'unused-account': {
      // The declared account cannot write, but the writes of the nodes arrive. So the nodes use another account.
      detect: {
        component: 'mysql',
        codes: ['nodes-cannot-write'],
        when: (match) => failedWrites(match).length === 0,
        ...nodesAccountExplanation,
        suspects: () => [settingSuspect('mysql.nodesAccount')],
        facts: ({ view, failures }) => [factIfDefined`MySQL said: ${joinDistinct(failures, 'message')}`, failedLookUpsFact(view)],
      },
    },
  },
} as const satisfies FindingDefinition;

export const storeTlsMismatch = {
  id: 'store-tls-mismatch',
  title: {
    one: 'The TLS settings of {suspect} do not match {store}',
    several: 'The TLS settings of several declared accounts do not match {store}',
  },
  severity: 'error',
  layer: 'database',
  symptom: null,
  fix: 'harness',
  firstCheck: 'Find out whether {store} requires TLS and who signed its certificate, then correct {suspect}.',
  detect: accessDenied('store-tls'),
  values: { store: listFromFailures(storeNameOf) },
  variants: {
    redis: { when: isAboutRedis, layer: 'cache' },
  },
} as const satisfies FindingDefinition;
