import type { CheckContext } from '../../../engine/check.js';
import { declaresSeveralWorkers } from '../../../engine/choices.js';
import type { Judging, Responses } from '../../../engine/judging.js';
import { isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { LOGIN_SAFETY_READS, whyNotLogIn } from '../../../engine/safe-login.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import type { Separation } from './kind.js';
import { loginEvidence, maxLoginsPerNode, proveByLogins } from './logins.js';
import { markRequests, type ProcessMark, readMarks } from './marks.js';

// Two addresses of the cluster file may lead to one process. A `Separation` says what the run knows about that for one node. It has two proofs:
// - The "mark" of a process is the random order in which it lists HTTP methods. Nodes with different marks are different processes.
// - Each process counts failed logins by itself, so nodes that share that count are one process.

function separationFromMark(mark: ProcessMark | undefined): Separation {
  if (mark === undefined || mark.kind === 'unseen') return { kind: 'unseen' };
  if (mark.kind === 'alone') return { kind: 'separate', by: 'mark' };
  if (mark.kind === 'several') return { ...mark, origins: [] };
  const { nodes, address } = mark;
  return address === undefined ? { kind: 'alike', nodes } : { kind: 'one-process', nodes, origins: [address], proven: false };
}

/** Each worker counts failed logins separately, so the count proves nothing at an address with several workers. */
function canCountLogins(ctx: CheckContext, node: string, mark: ProcessMark | undefined): boolean {
  if (declaresSeveralWorkers(ctx.cluster, node)) return false;
  const showsSeveralWorkers = mark !== undefined && 'processes' in mark && mark.processes > 1;
  return !showsSeveralWorkers;
}

const isUndecided = ({ kind }: Separation): boolean => kind === 'alike' || kind === 'unseen';

/** Determines which nodes are one process: first from their marks, then from failed logins if the marks are ambiguous and writes are allowed. */
export const identifyNodeProcesses = sharedAcrossCases(
  () => '',
  function* (ctx, _: undefined): Judging<ReadonlyMap<string, Separation>> {
    const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
    const marks = yield* readMarks(ctx, nodes);
    const fromMarks = new Map(nodes.map((node) => [node, separationFromMark(marks.get(node))]));
    // A node that responds but hides its mark may be the same process as any other node.
    const isAnyMarkHidden = [...marks.values()].some((mark) => mark.kind === 'unseen' && mark.hidden);
    const ambiguous = nodes.filter((node) => isAnyMarkHidden || marks.get(node)?.kind === 'alike');
    const suspects = ambiguous.filter((node) => canCountLogins(ctx, node, marks.get(node)));
    if (suspects.length === 0 || !isEffectAllowed(ctx, 'mutates')) return fromMarks;
    const unsafe = yield* whyNotLogIn(ctx);
    if (unsafe !== undefined)
      return new Map([...fromMarks].map(([node, mark]) => [node, isUndecided(mark) ? { kind: 'no-login', result: unsafe } : mark]));
    const fromLogins = yield* proveByLogins(ctx, suspects);
    return new Map(
      [...fromMarks].map(([node, fromMark]) => {
        const proof = fromLogins.get(node) ?? fromMark;
        // A unique mark stands, unless the logins prove that the node shares a process.
        return [node, fromMark.kind === 'separate' && proof.kind !== 'one-process' ? fromMark : proof];
      }),
    );
  },
);

/** Every request with an outcome counts as evidence, except an optional one that was never sent (`withheld`). */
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

/** The number of requests is the same for every node, so any id will do to count them. */
const ANY_NODE = '';

export const maxRequestsPerNode = (ctx: CheckContext): number =>
  markRequests(ctx, ANY_NODE).length + (isEffectAllowed(ctx, 'mutates') ? LOGIN_SAFETY_READS + maxLoginsPerNode(ctx) : 0);
