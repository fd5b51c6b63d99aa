import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { declaresSeveralWorkers } from '../core/choices.js';
import type { Judging, Responses } from '../core/judging.js';
import { allowed, probedNodes } from '../core/nodes.js';
import { shared } from '../core/shared.js';
import type { Separation } from './kind.js';
import { loginEvidence, mostLogins, proveByLogins } from './logins.js';
import { type Mark, markRequests, readMarks } from './marks.js';

/** What reading alone says of a node. */
function byMark(mark: Mark | undefined): Separation {
  if (mark === undefined || mark.kind === 'unseen') return { kind: 'unseen' };
  if (mark.kind === 'alone') return { kind: 'separate', by: 'mark' };
  if (mark.kind === 'several') return { ...mark, origins: [] };
  const { nodes, address } = mark;
  return address === undefined ? { kind: 'alike', nodes } : { kind: 'one-process', nodes, origins: [address], proven: false };
}

/** Each worker counts failed logins for itself, so the count proves nothing at an address with several. */
const canCountLogins = (ctx: CheckContext, node: string, mark: Mark | undefined): boolean =>
  !declaresSeveralWorkers(ctx.cluster, node) && !(mark !== undefined && 'processes' in mark && mark.processes > 1);

/**
 * Which nodes are one process: what reading shows, and for nodes that it does not tell apart what failed logins show, where writing is allowed.
 */
export const separations = shared(
  () => '',
  function* (ctx, _: undefined): Judging<ReadonlyMap<string, Separation>> {
    const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
    const marks = yield* readMarks(ctx, nodes);
    const read = new Map(nodes.map((node) => [node, byMark(marks.get(node))]));
    // One whose mark is hidden may be any of the others.
    const isHidden = [...marks.values()].some((mark) => mark.kind === 'unseen' && mark.hidden);
    const suspects = nodes.filter((node) => (isHidden || marks.get(node)?.kind === 'alike') && canCountLogins(ctx, node, marks.get(node)));
    if (suspects.length === 0 || !allowed(ctx, 'mutates')) return read;
    const proven = yield* proveByLogins(ctx, suspects);
    return new Map(
      [...read].map(([node, shown]) => {
        const proof = proven.get(node) ?? shown;
        return [node, shown.kind === 'separate' && proof.kind !== 'one-process' ? shown : proof];
      }),
    );
  },
);

/** A result does not need the optional requests, so one that was not sent is no evidence. */
function isEvidence({ key, isOptional }: HttpRequest, responses: Responses): boolean {
  const outcome = responses.get(key)?.outcome;
  return outcome !== undefined && !(isOptional && outcome.kind === 'withheld');
}

/** Keys of what one node was sent, the decisive ones first. */
export const evidenceOf = (ctx: CheckContext, responses: Responses, node: string, group: readonly string[]): readonly string[] => [
  ...loginEvidence(ctx, responses, node, group),
  ...markRequests(ctx, node)
    .filter((request) => isEvidence(request, responses))
    .map(({ key }) => key),
];

/** The most requests that one node is sent. */
export const mostRequests = (ctx: CheckContext): number => markRequests(ctx, '').length + (allowed(ctx, 'mutates') ? mostLogins(ctx) : 0);
