import { uniqBy } from 'es-toolkit';
import { reportedUsage } from '../../contracts/completion-details.js';
import type { Member, ModelRef } from '../../contracts/contract.js';
import { type ExchangeWithResponse, exchangeOf, hasResponse } from '../../contracts/exchange.js';
import { repeatControlChats } from '../../engine/chat/controls.js';
import { fetchRouteProviders, type RouteProviders } from '../../engine/chat/members.js';
import { attempt, type Judging, observe, together } from '../../engine/judging.js';
import { nodesReachedThrough } from '../../engine/nodes.js';
import { toNode } from '../../engine/probes/http.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { StepCall } from '../step-call.js';
import { callerOf } from './route-members.js';

/** This limit keeps the upper bound of `--plan` useful. */
export const MAX_RESET_MEMBERS = 2;

/** Returns the members that the node tried in vain. There are none unless the response names a spare, or a model that only spares have. */
function membersBeforeSpare({ members, spares = [] }: RouteProviders, { http, reading }: ExchangeWithResponse): readonly Member[] {
  if (spares.length === 0) return [];
  const { servedBy } = reading.meaning;
  const reportedModel = reportedUsage(http).model;
  const answerers = members.filter(({ provider, model }) =>
    servedBy === undefined ? reportedModel?.includes(model) : provider === servedBy,
  );
  if (answerers.length === 0 || !answerers.every(({ provider }) => spares.includes(provider))) return [];
  const weightOf = ({ weight = 0 }: Member): number => weight;
  const preferred = members.filter((member) => answerers.every((answerer) => weightOf(member) > weightOf(answerer)));
  return uniqBy(
    preferred.toSorted((a, b) => weightOf(b) - weightOf(a)),
    ({ provider }) => provider,
  ).slice(0, MAX_RESET_MEMBERS);
}

/**
 * A node counts a member's rejection even if a spare then answers, and the third one starts a cooldown. A completed chat resets that count,
 * so a member that rejects only the specs stays in service.
 */
export function* resetFailuresAfterFailover(call: StepCall, model: ModelRef, request: HttpRequest): Judging<void> {
  const { ctx, to } = call;
  const chat = exchangeOf(request, yield* observe(request));
  if (!hasResponse(chat) || chat.reading.meaning.code !== 'completed') return;
  const resetOn = function* (node: string): Judging<void> {
    const route = yield* fetchRouteProviders(ctx, toNode(node), model, callerOf(call));
    yield* repeatControlChats(ctx, toNode(node), membersBeforeSpare(route, chat), `after ${request.key}`);
  };
  const servingNode = chat.http.servedBy?.node;
  const nodes = nodesReachedThrough(ctx, to).filter((node) => servingNode === undefined || node === servingNode);
  yield* together(nodes.map((node) => attempt(resetOn(node))));
}
