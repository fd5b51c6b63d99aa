import { isFirstChoice } from '../../contracts/route.js';
import { memberName } from '../../model/member-result.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { attempt, type Judging } from '../judging.js';
import { identityOf, nodesReachedThrough } from '../nodes.js';
import { controlledRoute } from './controlled-route.js';
import { modelOfRequest } from './responders.js';

/**
 * A route tries a member twice after most errors, such as 410 or 500, so one chat starts the cooldown of all models of its provider.
 * Returns why a chat through a route would do so, if the provider has a model that works. It reads only responses that the run already has.
 */
export function* whyMemberIsBroken(ctx: CheckContext, request: HttpRequest): Judging<string | undefined> {
  const model = request.chat?.kind !== 'direct' && request.chat?.providers?.length ? modelOfRequest(ctx, request) : undefined;
  const identity = identityOf(ctx.cluster, request.factors.identity ?? '');
  if (model === undefined || identity === undefined) return undefined;
  for (const node of nodesReachedThrough(ctx, request.to)) {
    const route = yield* attempt(controlledRoute(ctx, { node, model, identity }));
    if (route.kind !== 'value') continue;
    const { choices, brokenMembers } = route.value;
    const byChoice = choices.map(({ members }) => members.find((member) => isFirstChoice(member) && brokenMembers.has(memberName(member))));
    // An autoselect may never choose the option with that member.
    const [broken] = byChoice.includes(undefined) ? [] : byChoice;
    if (broken !== undefined)
      return `${memberName(broken)} returns an error that a route retries, and a cooldown would stop the other models of ${broken.provider}`;
  }
  return undefined;
}
