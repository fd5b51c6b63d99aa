import { difference, uniq } from 'es-toolkit';
import { chatsOf, reachableProvidersOf } from '../diagnose/facts/chats.js';
import { joinAllNames } from '../diagnose/phrases/suspect-names.js';
import { isIdleSpare } from '../engine/chat/controlled-route.js';
import { nodesReachedThrough } from '../engine/nodes.js';
import type { RunView } from '../judge/run-view.js';
import type { NotCovered } from './coverage-summary.js';

/** Lists the spares that got no chat through any node, because they could have denied it. */
export function untestedSpares(view: RunView): readonly NotCovered[] {
  const { ctx, responses } = view;
  const called = uniq(
    chatsOf(view)
      .filter(({ request }) => request.chat?.kind === 'direct')
      .flatMap(reachableProvidersOf),
  );
  const idle = chatsOf(view).flatMap(({ request }) =>
    difference(request.chat?.providers ?? [], called).filter((provider) =>
      nodesReachedThrough(ctx, request.to).some((target) => isIdleSpare(ctx, responses, { provider, target }, request)),
    ),
  );
  const spares = uniq(idle).toSorted();
  if (spares.length === 0) return [];
  const area = `the ${spares.length === 1 ? 'spare' : 'spares'} ${joinAllNames(spares)}`;
  return [{ area, declare: 'a chat that no application sends could lock a spare', example: 'aisbf-check explain locks', remedy: null }];
}
