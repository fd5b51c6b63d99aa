import { probedNodesOf } from '../../judge/result-queries.js';
import { healthCommand, redisCli, rerunDoctorCommand, uncachedChatCommand } from '../describe/follow-up.js';
import { decisiveExchange } from '../facts/gateway-responses.js';
import type { Match } from './definition.js';

// Builds the shell commands that findings suggest to the user as the next step. A `Match` holds the failures behind one finding.

/** Suggests `aisbf-check doctor`. */
export const suggestDoctor = ({ view }: Match): string => rerunDoctorCommand(view);

/** Suggests a health request to the first failing node, or else to the first node of the run. */
export function suggestHealthRequest({ view, nodes: failingNodes }: Match): string {
  const node = failingNodes[0] ?? probedNodesOf(view)[0] ?? '';
  return healthCommand(view, node);
}

export const suggestRedisCli =
  (command: string) =>
  ({ view }: Match): string =>
    redisCli(view, command);

/**
 * Suggests an SQL statement. The statement must be free of characters that a shell expands in double quotes.
 * The command ends in a shell comment, which tells the user to log in as `account`.
 */
export const suggestSql =
  (statement: string, account = 'an administrator') =>
  (): string =>
    `mysql -e "${statement}"; # with the options of ${account}`;

/** Suggests repeating the chat request that made the first test case fail. */
export function suggestResendingChat({ view, failures: [firstFailure] }: Match): string | undefined {
  const exchange = firstFailure && decisiveExchange(view, firstFailure);
  return exchange && uncachedChatCommand(view, exchange.request);
}
