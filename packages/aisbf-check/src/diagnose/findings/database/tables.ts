import { failedWith, hasCode, hasDataField, isNodesOwnError, isUser, probedNodesOf } from '../../../judge/result-queries.js';
import { shellQuote } from '../../../model/shell-quote.js';
import { hasNode } from '../../facts/case-kinds.js';
import { exchangesWith } from '../../facts/exchanges.js';
import { isOnOtherDatabase } from '../../facts/node-of-case.js';
import { isEffectOfOtherDatabase, isUserTokenUnknown } from '../../facts/other-database.js';
import { isErrorOfEveryNode, userCasesIfNonePassed } from '../../facts/store-effects.js';
import { isFailedStatement, isMissingInSchema, isMysqlIntermittent } from '../../facts/store-errors.js';
import { nodesAccountSuspect } from '../../facts/suspects.js';
import { countText, distinctValues, factIfDefined, joinDistinct, listFromFailures, nodeNames } from '../../phrases/fact-text.js';
import { repeatRequestCommand } from '../../phrases/safe-commands.js';
import type { FindingDefinition, Match } from '../definition.js';
import { blockedCases } from '../effects.js';
import { faultyNode } from '../match-queries.js';
import { suggestSql } from '../next-commands.js';

/** Returns a shell command that prints the newest usage row, sends a chat, and prints the newest row again. */
function watchUsageRows({ view, failures }: Match): string | undefined {
  const blamedNode = joinDistinct(failures, 'faultyNode');
  const node = blamedNode ?? probedNodesOf(view)[0] ?? '';
  // The command repeats a user's chat that succeeded in this run.
  const chat = exchangesWith(view, node).find(({ request, http }) => {
    const isCompletedChat = request.chat !== undefined && http.status === 200;
    return isCompletedChat && request.bearer.kind === 'identity' && isUser(view, request.bearer.id);
  });
  const [table] = distinctValues(failures, 'tables');
  if (chat === undefined || table === undefined) return undefined;
  const newestRow = `mysql -e ${shellQuote(`SELECT * FROM ${table} ORDER BY id DESC LIMIT 1`)}`;
  const sendChat = repeatRequestCommand(view, chat.request);
  if (sendChat === undefined) return undefined;
  return `${newestRow}; ${sendChat}; echo; sleep 2; ${newestRow}; # with the options of mysql.url; a healthy node adds a row`;
}

export const databaseTableUnusable = {
  id: 'database-table-unusable',
  title: 'MySQL cannot read the table {tables}',
  severity: 'error',
  layer: 'database',
  symptom: null,
  fix: 'infrastructure',
  adviceFits: ['damaged-table'],
  firstCheck: 'Run `CHECK TABLE {tables}`, and look for the quoted error in the log of MySQL.',
  detect: {
    component: 'mysql',
    codes: ['table-unreadable'],
    when: ({ view }) => !isMysqlIntermittent(view),
    explains: (match) => [
      ...match.cases.filter((judged) => isNodesOwnError(judged) || failedWith(judged, 'query-failed')),
      ...blockedCases(match),
    ],
  },
  values: { tables: listFromFailures('tables') },
  variants: {
    'malformed-row': {
      title: 'A row of {tables} holds malformed JSON',
      firstCheck: 'Run `SELECT id, user_id FROM {tables} WHERE NOT JSON_VALID(config)`.',
      detect: {
        component: 'mysql',
        codes: ['row-malformed'],
        explains: (match) => [...match.cases.filter(isNodesOwnError), ...blockedCases(match)],
      },
    },
    'no-usage': {
      title: 'Completed chats leave no usage rows in MySQL',
      firstCheck:
        "Search a node's log for failed inserts into {tables}. Then run `SHOW TABLE STATUS`: is the table full, or its AUTO_INCREMENT at the limit?",
      detect: {
        component: 'mysql',
        codes: ['usage-lost'],
        // If the result blames one node, the next finding applies instead.
        where: (judged) => !hasDataField(judged, 'faultyNode'),
        next: watchUsageRows,
      },
    },
  },
} as const satisfies FindingDefinition;

export const nodeLosesUsageRows = {
  id: 'node-loses-usage-rows',
  title: 'Completed chats through {suspect} leave no usage rows in MySQL',
  severity: 'error',
  layer: 'database',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: "Search the log of {suspect} for failed inserts into {tables}, and compare its MySQL host and account with another node's.",
  detect: {
    component: 'mysql',
    codes: ['usage-lost'],
    where: (judged) => hasDataField(judged, 'faultyNode'),
    suspects: faultyNode,
    next: watchUsageRows,
  },
  values: { tables: listFromFailures('tables') },
} as const satisfies FindingDefinition;

export const databaseLosesRows = {
  id: 'database-loses-rows',
  title: 'New token rows vanish from the shared database',
  severity: 'warning',
  layer: 'database',
  symptom: 'change-not-visible',
  fix: 'infrastructure',
  firstCheck:
    'Find out what deletes from user_api_tokens: a job that manages tokens as code, an event (`SHOW EVENTS`), a second primary behind the same address.',
  detect: { component: 'mysql', codes: ['row-vanished'], next: suggestSql('SHOW EVENTS; SHOW FULL PROCESSLIST') },
} as const satisfies FindingDefinition;

export const schemaBehind = {
  id: 'schema-behind',
  title: 'The shared database lacks columns that this release needs',
  severity: 'error',
  layer: 'database',
  symptom: 'change-not-visible',
  fix: 'infrastructure',
  firstCheck: 'Look for migration errors in the startup logs of {nodes}.',
  detect: {
    component: 'mysql',
    codes: ['schema-incomplete', 'query-failed'],
    where(judged) {
      const isFoundInDatabase = failedWith(judged, 'schema-incomplete') && !hasNode(judged);
      return isFoundInDatabase || (isFailedStatement(judged) && isMissingInSchema(judged));
    },
    explains: ({ view, cases }) => [
      ...cases.filter((judged) => hasCode(judged, 'query-failed') || isErrorOfEveryNode(view, judged)),
      ...userCasesIfNonePassed(view),
    ],
    facts: ({ failures }) => [
      factIfDefined`missing: ${joinDistinct(failures, 'missing', '; ')}` ?? 'a query of the expected tables failed',
    ],
  },
  values: { nodes: ({ view }) => probedNodesOf(view).join(', ') },
} as const satisfies FindingDefinition;

export const schemaVisibleTwice = {
  id: 'schema-visible-twice',
  title: "The nodes' MySQL account sees {count} AISBF schemas; a restart loses MySQL",
  severity: 'critical',
  layer: 'database',
  symptom: 'change-not-visible',
  fix: 'infrastructure',
  firstCheck: 'Revoke every grant of database.mysql_user except the one on its own schema, then restart the nodes.',
  detect: {
    component: 'mysql',
    codes: ['schema-visible-twice'],
    suspects: () => [nodesAccountSuspect],
    // A node loses MySQL if it starts while its account sees several schemas. The failures of such a node are side effects.
    explains({ view, cases }) {
      const onOtherDatabase = cases.filter((judged) => isOnOtherDatabase(view, judged));
      if (onOtherDatabase.length === 0) return [];
      const rejectsUsers = onOtherDatabase.some((judged) => isUserTokenUnknown(view, judged));
      return cases.filter((judged) => isEffectOfOtherDatabase(view, judged) || (rejectsUsers && failedWith(judged, 'balancer-failed')));
    },
    facts: ({ view, failures, cases }) => [
      factIfDefined`it sees ${joinDistinct(failures, 'schemas')}; at startup a node looks for its tables in all of them, and then stops using MySQL`,
      factIfDefined`already disconnected from the shared database: ${nodeNames(cases.filter((judged) => isOnOtherDatabase(view, judged)))}` ??
        'the running nodes still use the database because they started earlier',
    ],
  },
  values: { count: ({ failures }) => countText(distinctValues(failures, 'schemas')) },
} as const satisfies FindingDefinition;
