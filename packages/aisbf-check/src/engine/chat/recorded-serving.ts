import type { Member } from '../../contracts/contract.js';
import { httpResponseOf, responseView } from '../../contracts/http-response.js';
import { locksInHealth, providerHealth } from '../../contracts/provider-health.js';
import { membersBefore } from '../../contracts/route.js';
import { memberName } from '../../model/member-result.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { predatesRevision } from '../../record/probe-revision.js';
import type { CheckContext } from '../check.js';
import { acceptedGlobal, nodeEndpoint } from '../endpoint.js';
import { attempt, type Judging, observe, observeAll, type Responses, together } from '../judging.js';
import { globalIdentities, identityOf, probedNodes } from '../nodes.js';
import { chatRequest, modelName } from '../probes/chat.js';
import { asIdentity, getRequest, toNode } from '../probes/http.js';
import { readSwitches } from '../rotation-switches.js';
import type { RouteOnNode } from './controlled-route.js';
import { serviceIn } from './service.js';
import type { Turns } from './turns.js';

// If a run of probe revision 13 could not read a node's switches, it sent built-in chats to see who serves a route.
// This file reads those chats from a record, so that its tests keep their results. No run on a cluster gets here.

type Route = Pick<RouteOnNode, 'node' | 'model'>;
type RouteOnNodes = Pick<RouteOnNode, 'model'> & { readonly nodes: readonly string[] };

const healthPagesAfter = (ctx: CheckContext, { node, model }: Route): readonly HttpRequest[] =>
  globalIdentities(ctx.cluster).map(({ id }) => {
    const page = { to: toNode(node), bearer: asIdentity(id), path: providerHealth.path, nth: `after ${modelName(model)}` };
    return { ...getRequest(ctx, page), isOptional: true };
  });

/** Returns the providers that the node would still call after those chats. */
export const availableAfter = (ctx: CheckContext, responses: Pick<Responses, 'get'>, route: Route): readonly string[] =>
  healthPagesAfter(ctx, route).flatMap(({ key }) => {
    const response = httpResponseOf(responses.get(key));
    return (response && providerHealth.read(responseView(response))?.available) ?? [];
  });

function* isUnread(ctx: CheckContext, node: string): Judging<boolean> {
  return predatesRevision(ctx, 14) && (yield* readSwitches(ctx, node)).kind === 'unread';
}

/** True if no chat has shown that this member serves the route. */
export function* mayBeDisabled(ctx: CheckContext, { node, model }: Route, member: Member): Judging<boolean> {
  if (!(yield* isUnread(ctx, node))) return false;
  const identity = identityOf(ctx.cluster, (yield* acceptedGlobal(ctx, node)).value);
  for (let nth = 1; ; nth++) {
    const chat = identity && chatRequest(ctx, { to: toNode(node), identity, model, providers: [], nth: `${nth} to see who serves` });
    const recorded = chat && (yield* observe({ ...chat, isOptional: true })).question;
    const [responder, other] = (recorded?.kind === 'http' && serviceIn(ctx, yield [recorded], recorded)?.responders) || [];
    if (responder === undefined || other !== undefined) return true;
    if (memberName(responder) === memberName(member)) return false;
  }
}

/** Beside a denied member, only a node with the lock showed who serves. So it stood for the others, even if the run did not test it. */
export function* mayBeDisabledOnAll(ctx: CheckContext, { nodes, model }: RouteOnNodes, turns: Turns, member: Member): Judging<boolean> {
  if (turns.ranked.every(({ denial }) => denial === undefined)) return yield* mayBeDisabled(ctx, { node: turns.node, model }, member);
  if ((yield* together(nodes.map((node) => mayBeDisabled(ctx, { node, model }, member)))).includes(false)) return false;
  for (const { id: node } of probedNodes(ctx.cluster).filter(({ id }) => !nodes.includes(id))) {
    const health = yield* attempt(nodeEndpoint(ctx, node, 'health'));
    const locks = health.kind === 'value' ? locksInHealth({ json: health.value.value }) : [];
    const hasLock = turns.ranked.some(({ provider, denial }) => denial !== undefined && locks.some((lock) => lock.provider === provider));
    if (hasLock && !(yield* mayBeDisabled(ctx, { node, model }, member))) return false;
  }
  return true;
}

/** Leaves out a working member if the route has given a chat to one behind it, and a denying member that the route has not locked. */
export function* enabledMembers(ctx: CheckContext, test: RouteOnNodes, turns: Turns): Judging<Turns['ranked']> {
  const { node, ranked } = turns;
  if (!(yield* isUnread(ctx, node))) return ranked;
  const working = ranked.filter(({ hasFailed, denial }) => !hasFailed && denial === undefined);
  const areInDoubt = yield* together(working.map((one) => mayBeDisabledOnAll(ctx, test, turns, one)));
  const passedOver = working.flatMap((one, index) => (areInDoubt[index] ? [] : membersBefore([ranked], [one])));
  const route = { node, model: test.model };
  const pages = yield* observeAll(healthPagesAfter(ctx, route));
  const unlocked = availableAfter(ctx, new Map(pages.map((page) => [page.question.key, page])), route);
  return ranked.filter((one) =>
    one.denial === undefined ? !(areInDoubt[working.indexOf(one)] && passedOver.includes(one)) : !unlocked.includes(one.provider),
  );
}
