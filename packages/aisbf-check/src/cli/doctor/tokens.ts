import type { JudgedCase } from '../../judge/run-view.js';
import type { Complaint } from './complaint.js';

const nodesOf = (cases: readonly JudgedCase[]): string => [...new Set(cases.map(({ test }) => test.node ?? ''))].join(', ');

function describeReasons(cases: readonly JudgedCase[]): string {
  const distinctReasons = [...new Set(cases.map(({ result }) => result.reason))];
  const casesWith = (reason: string) => cases.filter(({ result }) => result.reason === reason);
  return distinctReasons.map((reason) => `${nodesOf(casesWith(reason))}: ${reason}`).join('; ');
}

/** Every tested node must accept the token, or requests through the balancer fail intermittently. */
export function tokenComplaint(identity: string, cases: readonly JudgedCase[]): Complaint {
  const identityCases = cases.filter(({ test }) => test.check === 'identities' && test.identity === identity);
  const tokenCases = identityCases.filter(({ test }) => test.node !== undefined);
  const title = `token of ${identity}`;
  const evaluated = tokenCases.filter(({ result }) => result.status !== 'not-evaluated');
  if (evaluated.length === 0) return { title, state: 'note', detail: tokenCases[0]?.result.reason ?? 'not tested: every node is drained' };
  const notAccepted = evaluated.filter(({ result }) => result.status !== 'pass');
  const acceptedCount = evaluated.length - notAccepted.length;
  const noun = tokenCases.length === 1 ? 'node' : 'nodes';
  const acceptanceText = `accepted by ${acceptedCount} of ${tokenCases.length} ${noun}`;
  if (notAccepted.length > 0) return { title, state: 'problem', detail: `${acceptanceText}; ${describeReasons(notAccepted)}` };
  return { title, state: evaluated.length < tokenCases.length ? 'note' : 'ok', detail: acceptanceText };
}

/** Unreachable nodes are reported elsewhere. */
export function authenticationComplaints(cases: readonly JudgedCase[]): readonly Complaint[] {
  const invalidTokenCases = cases.filter(({ test }) => test.check === 'identities' && test.identity === undefined);
  const wronglyAccepted = invalidTokenCases.filter(({ result }) => result.status === 'fail' && result.code === 'let-in');
  const title = 'authentication';
  if (wronglyAccepted.length > 0) return [{ title, state: 'problem', detail: `no valid token is needed on ${nodesOf(wronglyAccepted)}` }];
  const allRejected = invalidTokenCases.length > 0 && invalidTokenCases.every(({ result }) => result.status === 'pass');
  if (!allRejected) return [];
  return [{ title, state: 'ok', detail: 'every node rejects requests without a token and with an unknown token' }];
}
