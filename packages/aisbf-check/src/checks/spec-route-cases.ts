import type { ModelRef } from '../contracts/contract.js';
import type { CheckContext } from '../engine/check.js';
import { routesOf, specRouteTo } from '../engine/declared-routes.js';
import { commandSpecOf } from '../model/command-probe.js';
import type { TestCase } from '../model/test-case.js';
import { concurrentClients } from './audit/isolation/clients.js';
import { cacheWritingChats } from './verify/shared-cache/cache-writing-chats.js';
import { mayInsertCanary } from './verify/shared-database/canary-row.js';
import { chatThatWritesUsage } from './verify/shared-database/usage-rows.js';

/** True if a built-in test case can run only because a spec declares a route. */
export function needsSpecRoute(ctx: CheckContext, { check, node, route }: TestCase): boolean {
  const isOfSpec = (chat: { readonly model: ModelRef } | undefined): boolean =>
    chat !== undefined && specRouteTo(ctx, chat.model) !== undefined;
  if (route !== undefined) return routesOf(ctx).some(({ id, isFromSpecs }) => isFromSpecs && id === route);
  if (check === 'shared-cache') return isOfSpec(cacheWritingChats(ctx)[0]);
  if (check === 'isolation') return concurrentClients(ctx).some(isOfSpec);
  return check === 'shared-database' && node !== undefined && !mayInsertCanary(ctx) && isOfSpec(chatThatWritesUsage(ctx));
}

/** True if a built-in test case may have its route from the command after `--`, so that it does not run again without that command. */
export const needsCommand = (ctx: CheckContext, test: TestCase): boolean =>
  commandSpecOf(ctx.cluster) !== undefined && needsSpecRoute(ctx, test);
