import { type Denial, denialOf } from '../../contracts/denials.js';
import { responseView } from '../../contracts/http-response.js';
import { unknownMarketReferenceIn } from '../../contracts/market-reference.js';
import { isUnservedPath } from '../../contracts/unserved-path.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveExchange } from './exchanges.js';
import { misspeltModelOf } from './logged-model.js';
import { hasScopeInMysql, isAdminInMysql } from './stored-permissions.js';

/**
 * Returns why a node denied the request that decided a test case. Returns undefined if the response is no known denial, or came from
 * a gateway (the balancer or a proxy).
 *
 * @example
 * `402 "Subscription expired"` from a node gives `subscription-expired`. A 403 page of the balancer gives undefined.
 */
export function denialOfCase(view: RunView, judged: JudgedCase): Denial | undefined {
  const exchange = decisiveExchange(view, judged);
  if (exchange === undefined || exchange.reading.isFromGateway || isUnservedPath(exchange)) return undefined;
  // A node rejects a misspelt model with the same message as a user who lacks the admin role, so that message is no denial in this case.
  if (misspeltModelOf(view, judged) !== undefined) return undefined;
  return denialOf(responseView(exchange.http));
}

const DENIALS_OF_KNOWN_TOKEN: readonly (Denial | undefined)[] = [
  'scope-lacks-api',
  'scope-lacks-mcp',
  'unknown-mcp-token',
  'user-token-on-global-path',
  'global-token-on-user-path',
  'another-users-path',
  'role-lacks-admin',
];

/** True if the node knows the token, and denies it this endpoint. */
export const isOutsideTokenScope = (view: RunView, judged: JudgedCase): boolean =>
  DENIALS_OF_KNOWN_TOKEN.includes(denialOfCase(view, judged));

/** Returns the permission for whose lack a node denied the request, if the run has read from MySQL that the caller has it. */
export function wronglyDeniedPermission(view: RunView, judged: JudgedCase): 'role admin' | 'scope api' | 'scope mcp' | undefined {
  const { identity } = judged.test;
  switch (denialOfCase(view, judged)) {
    case 'role-lacks-admin':
      return isAdminInMysql(view, identity) ? 'role admin' : undefined;
    case 'scope-lacks-api':
      return hasScopeInMysql(view, identity, 'api') ? 'scope api' : undefined;
    case 'scope-lacks-mcp':
      return hasScopeInMysql(view, identity, 'mcp') ? 'scope mcp' : undefined;
    default:
      return undefined;
  }
}

export const isRefusedAdmin = (view: RunView, judged: JudgedCase): boolean => wronglyDeniedPermission(view, judged) === 'role admin';

/** Returns the model of the test case's chat, if a node took it for a market reference and found none. */
export function marketReferenceOf(view: RunView, judged: JudgedCase): string | undefined {
  const exchange = decisiveExchange(view, judged);
  return exchange && unknownMarketReferenceIn(exchange);
}
