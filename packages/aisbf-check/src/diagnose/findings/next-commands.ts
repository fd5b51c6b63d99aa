import { nodesOf } from '../../judge/result-queries.js';
import { doctorAgain, probeChat, probeHealth, redisCli } from '../describe/follow-up.js';
import { decisiveExchange } from '../facts/gateway-responses.js';
import type { Match } from './definition.js';

/** Shell commands that several finding definitions suggest as the next step (`next`). */

export const runDoctor = ({ view }: Match): string => doctorAgain(view);

export const requestHealth = ({ view, nodes }: Match): string => probeHealth(view, nodes[0] ?? nodesOf(view)[0] ?? '');

export const runRedisCli =
  (command: string) =>
  ({ view }: Match): string =>
    redisCli(view, command);

/** The statement must be free of characters that a shell expands in double quotes. */
export const runMysql =
  (statement: string, account = 'an administrator') =>
  (): string =>
    `mysql -e "${statement}"; # with the options of ${account}`;

export function resendChat({ view, failures: [first] }: Match): string | undefined {
  const exchange = first && decisiveExchange(view, first);
  return exchange && probeChat(view, exchange.request);
}
