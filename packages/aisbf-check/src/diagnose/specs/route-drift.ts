import { isPassedCase, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { nodesOfFailedStep, specOfCase } from '../facts/spec-cases.js';

/** A test through the balancer lists the members of all nodes, so it cannot show which node differs. */
const isDirect = ({ cell }: JudgedCase): boolean => cell.entry === 'direct';

const membersOf = ({ factors }: JudgedCase): string | undefined => factors.candidates?.toSorted().join() ?? factors.provider;

function callsOneRoute(view: RunView, test: JudgedCase): boolean {
  const steps = specOfCase(view, test)?.steps ?? [];
  return unique(steps.flatMap(({ action }) => (action.kind === 'chat' ? action.model : []))).length === 1;
}

/** Returns the nodes on which a spec fails, if its route has other members there than on each node where it passes. */
export function nodesWithOtherMembers(view: RunView, failures: readonly JudgedCase[], tests: readonly JudgedCase[]): readonly string[] {
  const passes = tests.filter(isDirect).filter(isPassedCase);
  const hasOtherMembers = (failure: JudgedCase): boolean => {
    const members = membersOf(failure);
    const passing = passes.filter(({ cell }) => cell.identity === failure.cell.identity).map(membersOf);
    return members !== undefined && passing.length > 0 && passing.every((other) => other !== undefined && other !== members);
  };
  const direct = failures.filter(isDirect);
  const followsMembers = direct.every((failure) => callsOneRoute(view, failure) && hasOtherMembers(failure));
  return followsMembers ? unique(direct.flatMap(nodesOfFailedStep)) : [];
}
