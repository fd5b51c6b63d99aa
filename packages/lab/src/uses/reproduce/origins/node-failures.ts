import { groupBy } from 'es-toolkit';
import type { RequestKind } from '../../../components/replay/replay.js';
import { isInScope } from '../../../components/replay/request-kind.js';
import type { FailedScope } from './failed-scopes.js';
import { type Outage, outageFailing } from './provider-outages.js';
import { hasFailed, type SentRequest } from './sent-request.js';

/** Describes how a node of the lab will fail a request. */
export interface NodeFailure {
  readonly node: string;
  /** The share of such requests that fail, above 0 and at most 1. */
  readonly rate: number;
  /** A recorded request that failed in this way. */
  readonly example: SentRequest;
}

export const keyOfKind = ({ node, ...rest }: RequestKind, at = node): string => JSON.stringify([at, rest]);

/** Returns a function that lists the nodes on which a request would fail, by the same order of rules as the lab's. */
export function createFailureFinder(
  nodes: readonly string[],
  direct: readonly SentRequest[],
  scopes: readonly FailedScope[],
  outages: readonly Outage[],
): (request: SentRequest) => readonly NodeFailure[] {
  const byKind = groupBy(direct, ({ kind }) => keyOfKind(kind));
  return (request) =>
    nodes.flatMap((node) => {
      const alike = byKind[keyOfKind(request.kind, node)] ?? [];
      const failed = alike.filter(hasFailed);
      if (failed[0] !== undefined) return { node, rate: failed[0].random?.rate ?? failed.length / alike.length, example: failed[0] };
      const wider = scopes.find(({ scope }) => isInScope({ ...request.kind, node }, scope)) ?? outageFailing(outages, request, node);
      return wider === undefined ? [] : { node, rate: 1, example: wider.control };
    });
}
