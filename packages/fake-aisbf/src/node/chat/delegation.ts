import { HttpError } from '../http-error.js';
import type { ChatRequest, ChatResult } from './chat-types.js';

/** A route that is a member of a rotation: the member's `provider_id` is the kind, and the name of its model is the id. */
export interface NestedRoute {
  readonly kind: 'rotation' | 'autoselect';
  readonly id: string;
}

const MAX_DEPTH = 8;

export function nestedRouteKind(providerId: string): NestedRoute['kind'] | undefined {
  if (/^rotations?$/i.test(providerId.trim())) return 'rotation';
  return /^autoselect(ion)?s?$/i.test(providerId.trim()) ? 'autoselect' : undefined;
}

export const canEnter = ({ visitedRoutes = [] }: ChatRequest, { kind, id }: NestedRoute): boolean =>
  visitedRoutes.length < MAX_DEPTH && !visitedRoutes.includes(`${kind}:${id}`);

/** @throws HttpError 508 if routes refer to each other in a circle */
export function enterRoute(request: ChatRequest, { kind, id }: NestedRoute): ChatRequest {
  const { visitedRoutes = [] } = request;
  const route = `${kind}:${id}`;
  if (visitedRoutes.includes(route)) throw new HttpError(508, `Delegation loop detected for '${route}'`);
  return { ...request, visitedRoutes: [...visitedRoutes, route] };
}

/** With `notifyerrors`, a route that failed still has the status 200. */
export const isRouteFailure = (result: ChatResult): boolean =>
  result.kind === 'stream' ? result.error === true : result.kind === 'failed' || result.body['aisbf_error'] === true;
