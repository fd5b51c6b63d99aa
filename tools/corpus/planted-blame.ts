import type { RunView } from 'aisbf-check';
import { suspectsOf } from '../../packages/aisbf-check/src/diagnose/resolve/laws/law.js';
import { isRefuted } from '../../packages/aisbf-check/src/diagnose/resolve/verify.js';
import type { Claim } from '../../packages/aisbf-check/src/diagnose/rule.js';
import { dataString, probedNodesOf } from '../../packages/aisbf-check/src/judge/result-queries.js';

/** Moves the blame of each claim against nodes to a node that no claim and no check suspects. */
function plantBlame(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const suspects = [
    ...claims.flatMap((claim) => suspectsOf(claim, 'node')),
    ...view.cells.map((testCase) => dataString(testCase, 'faultyNode')),
  ];
  const level = probedNodesOf(view).find((node) => !suspects.includes(node));
  if (level === undefined) return [];
  return claims
    .filter((claim) => suspectsOf(claim, 'node').length > 0)
    .map(({ finding, ...claim }) => ({
      ...claim,
      finding: { ...finding, culprits: [{ factor: 'node', level }, ...finding.culprits.filter(({ factor }) => factor !== 'node')] },
    }));
}

/** Returns a line for each planted claim that the verifier lets pass. */
export const upheldPlantedBlame = (view: RunView, claims: readonly Claim[]): readonly string[] =>
  plantBlame(view, claims)
    .filter((claim) => !isRefuted(view, claim))
    .map(({ finding }) => `${finding.id} passes the verifier with a healthy node as its suspect`);
