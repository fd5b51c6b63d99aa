import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { declaresSeveralWorkers } from '../core/choices.js';
import type { Judging, Responses } from '../core/judging.js';
import { allowed, probedNodes } from '../core/nodes.js';
import { shared } from '../core/shared.js';
import type { Separation } from './kind.js';
import { loginEvidence, maxLoginsPerNode, proveByLogins } from './logins.js';
import { markRequests, type ProcessMark, readMarks } from './marks.js';

/** Returns what a node's mark shows by itself. The mark is the random order in which a process lists HTTP methods. */
function separationFromMark(mark: ProcessMark | undefined): Separation {
  if (mark === undefined || mark.kind === 'unseen') return { kind: 'unseen' };
  if (mark.kind === 'alone') return { kind: 'separate', by: 'mark' };
  if (mark.kind === 'several') return { ...mark, origins: [] };
  const { nodes, address } = mark;
  return address === undefined ? { kind: 'alike', nodes } : { kind: 'one-process', nodes, origins: [address], proven: false };
}

/** Each worker counts failed logins separately, so the count proves nothing at an address with several workers. */
const canCountLogins = (ctx: CheckContext, node: string, mark: ProcessMark | undefined): boolean =>
  !declaresSeveralWorkers(ctx.cluster, node) && !(mark !== undefined && 'processes' in mark && mark.processes > 1);

/** Determines which nodes are one process: first from their marks, then from failed logins if the marks are ambiguous and writes are allowed. */
export const separations = shared(
  () => '',
  function* (ctx, _: undefined): Judging<ReadonlyMap<string, Separation>> {
    const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
    const marks = yield* readMarks(ctx, nodes);
    const fromMarks = new Map(nodes.map((node) => [node, separationFromMark(marks.get(node))]));
    // A node whose mark is hidden may be the same process as any other node.
    const isHidden = [...marks.values()].some((mark) => mark.kind === 'unseen' && mark.hidden);
    const suspects = nodes.filter((node) => (isHidden || marks.get(node)?.kind === 'alike') && canCountLogins(ctx, node, marks.get(node)));
    if (suspects.length === 0 || !allowed(ctx, 'mutates')) return fromMarks;
    const fromLogins = yield* proveByLogins(ctx, suspects);
    return new Map(
      [...fromMarks].map(([node, fromMark]) => {
        const proof = fromLogins.get(node) ?? fromMark;
        return [node, fromMark.kind === 'separate' && proof.kind !== 'one-process' ? fromMark : proof];
      }),
    );
  },
);

/** A result does not need the optional requests, so one that was not sent is no evidence. */
function isEvidence({ key, isOptional }: HttpRequest, responses: Responses): boolean {
  const outcome = responses.get(key)?.outcome;
  return outcome !== undefined && !(isOptional && outcome.kind === 'withheld');
}

/** Returns the keys of the requests that were sent to a node, the decisive ones first. */
export const evidenceOf = (ctx: CheckContext, responses: Responses, node: string, group: readonly string[]): readonly string[] => [
  ...loginEvidence(ctx, responses, node, group),
  ...markRequests(ctx, node)
    .filter((request) => isEvidence(request, responses))
    .map(({ key }) => key),
];

/** Returns the maximum number of requests to one node. */
export const maxRequestsPerNode = (ctx: CheckContext): number =>
  markRequests(ctx, '').length + (allowed(ctx, 'mutates') ? maxLoginsPerNode(ctx) : 0);
