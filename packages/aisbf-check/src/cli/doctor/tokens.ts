import type { JudgedCase } from '../../judge/run-view.js';
import type { Complaint } from './complaint.js';

const nodesOf = (cases: readonly JudgedCase[]): string => [...new Set(cases.map(({ cell }) => cell.node ?? ''))].join(', ');

function describeReasons(cases: readonly JudgedCase[]): string {
  const distinctReasons = [...new Set(cases.map(({ verdict }) => verdict.reason))];
  const casesWith = (reason: string) => cases.filter(({ verdict }) => verdict.reason === reason);
  return distinctReasons.map((reason) => `${nodesOf(casesWith(reason))}: ${reason}`).join('; ');
}

/** Every tested node must accept the token, or requests through the balancer fail intermittently. */
export function tokenComplaint(identity: string, cases: readonly JudgedCase[]): Complaint {
  const identityCases = cases.filter(({ cell }) => cell.check === 'identities' && cell.identity === identity);
  const tokenCases = identityCases.filter(({ cell }) => cell.node !== undefined);
  const title = `token of ${identity}`;
  const evaluated = tokenCases.filter(({ verdict }) => verdict.status !== 'not-evaluated');
  if (evaluated.length === 0) return { title, state: 'note', detail: tokenCases[0]?.verdict.reason ?? 'not tested: every node is drained' };
  const notAccepted = evaluated.filter(({ verdict }) => verdict.status !== 'pass');
  const acceptedCount = evaluated.length - notAccepted.length;
  const noun = tokenCases.length === 1 ? 'node' : 'nodes';
  const acceptanceText = `accepted by ${acceptedCount} of ${tokenCases.length} ${noun}`;
  if (notAccepted.length > 0) return { title, state: 'problem', detail: `${acceptanceText}; ${describeReasons(notAccepted)}` };
  return { title, state: evaluated.length < tokenCases.length ? 'note' : 'ok', detail: acceptanceText };
}

/** Unreachable nodes are reported elsewhere. */
export function authenticationComplaints(cases: readonly JudgedCase[]): readonly Complaint[] {
  const invalidTokenCases = cases.filter(({ cell }) => cell.check === 'identities' && cell.identity === undefined);
  const wronglyAccepted = invalidTokenCases.filter(({ verdict }) => verdict.status === 'fail' && verdict.code === 'let-in');
  const title = 'authentication';
  if (wronglyAccepted.length > 0) return [{ title, state: 'problem', detail: `no valid token is needed on ${nodesOf(wronglyAccepted)}` }];
  const allRejected = invalidTokenCases.length > 0 && invalidTokenCases.every(({ verdict }) => verdict.status === 'pass');
  if (!allRejected) return [];
  return [{ title, state: 'ok', detail: 'every node rejects requests without a token and with an unknown token' }];
}
