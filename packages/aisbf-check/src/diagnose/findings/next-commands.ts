import { probedNodesOf } from '../../judge/result-queries.js';
import { decisiveExchange } from '../facts/exchanges.js';
import { healthCommand, redisCli, rerunDoctorCommand } from '../phrases/follow-up.js';
import { uncachedChatCommand } from '../phrases/safe-commands.js';
import type { Match } from './definition.js';

export const suggestDoctor = ({ view }: Match): string => rerunDoctorCommand(view);

export function suggestHealthRequest({ view, nodes }: Match): string {
  const node = nodes[0] ?? probedNodesOf(view)[0] ?? '';
  return healthCommand(view, node);
}

export const suggestRedisCli =
  (command: string) =>
  ({ view }: Match): string =>
    redisCli(view, command);

/** The statement must be free of characters that a shell expands in double quotes. */
export const suggestSql =
  (statement: string, account = 'an administrator') =>
  (): string =>
    `mysql -e "${statement}"; # with the options of ${account}`;

export function suggestResendingChat({ view, failures: [firstFailure] }: Match): string | undefined {
  const exchange = firstFailure && decisiveExchange(view, firstFailure);
  return exchange && uncachedChatCommand(view, exchange.request);
}
