import { compact, uniq, uniqBy } from 'es-toolkit';
import { isFailedCase, isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { Finding, Suspect } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import { memoizePerObject } from '../../model/once.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { Assessment } from '../../report/assessment.js';
import { declaredSpecNameOf } from '../../specs/short-forms.js';
import { failsRun } from '../../verdict/exit-code.js';
import { casesThatShow, isLeftOpen, testNameOf } from '../tested-again.js';
import { type Components, componentsOf } from './components.js';
import { type DisputedValue, majorityValuesOf, oddValuesOf } from './disputed-values.js';
import { failedMembersOf, type MemberInTest, unprovenMembersOf } from './member-proof.js';
import { type ProviderError, providerErrorsBehind, providerErrorsOf } from './provider-errors.js';
import { type RouteMembers, routeMembersOf } from './route-members.js';
import { soleUsersOf } from './sole-users.js';

// The history stores these facts as JSON, because it outlives the records.

interface OpenTest {
  readonly spec: string;
  /** The fingerprints of the findings that explain it. */
  readonly cause?: string | undefined;
}

/** The evidence for whether a component was removed between two runs. */
export interface RunFacts extends Components {
  readonly routes: RouteMembers;
  /** The nodes on which no test passed or failed, such as drained ones. */
  readonly untestedNodes: readonly string[];
  /** The tests that failed or lack a result on some target. A warning or a waived finding may last, so its tests are left out. */
  readonly openTests: readonly OpenTest[];
  /** This field is absent if all nodes agree. */
  readonly majorityValues?: readonly DisputedValue[];
  /** The identities that have a password instead of a token. This field is absent if there are none. */
  readonly dashboards?: readonly string[];
  /** This field is absent if each member that takes turns passed. */
  readonly unprovenMembers?: readonly MemberInTest[];
  /** This field is absent if no provider failed a chat. */
  readonly providerErrors?: readonly ProviderError[];
}

/** Where a finding showed. */
export interface FindingFacts {
  readonly suspects: readonly Suspect[];
  readonly nodes: readonly string[];
  readonly identities: readonly string[];
  /** The users whose tokens the failed requests carried. This field is absent if the finding also showed without such a token. */
  readonly soleUsers?: readonly string[];
  readonly specs: readonly string[];
  /** This field is absent if no node failed a comparison. */
  readonly oddValues?: readonly DisputedValue[];
  /** This field is absent unless a member failed a direct chat of the finding. */
  readonly failedMembers?: readonly MemberInTest[];
  /** This field is absent unless the finding suspects a provider of failed chats. */
  readonly providerErrors?: readonly ProviderError[];
}

/** A healthy cluster skips some built-in tests, but no spec. */
const isOpen = ({ test, result: { status } }: JudgedCase): boolean =>
  status === 'fail' || status === 'unknown' || (status === 'not-evaluated' && test.check === SPECS_CHECK);

export const runFactsOf = memoizePerObject((run: Assessment): RunFacts => {
  const { view, causes } = run;
  const { cluster } = view.ctx;
  const tested = new Set(view.cases.filter((one) => isPassedCase(one) || isFailedCase(one)).map(({ test }) => test.node));
  const isTolerated = ({ id }: JudgedCase): boolean => causes.get(id)?.every((cause) => !failsRun(cause)) === true;
  const open = view.cases
    .filter((one) => (isOpen(one) && !isTolerated(one)) || isLeftOpen(one, run))
    .map(({ id, test }) => ({ spec: testNameOf(view, test), cause: causes.get(id)?.map(fingerprintOf).join('\n') }));
  const majorityValues = majorityValuesOf(view);
  const dashboards = (cluster.dashboards ?? []).map(({ id }) => id);
  const providerErrors = providerErrorsOf(view);
  const unprovenMembers = unprovenMembersOf(view);
  return {
    ...componentsOf(cluster),
    routes: routeMembersOf(view),
    untestedNodes: cluster.nodes.map(({ id }) => id).filter((id) => !tested.has(id)),
    openTests: uniqBy(open, (test) => JSON.stringify(test)),
    ...(majorityValues.length > 0 && { majorityValues }),
    ...(dashboards.length > 0 && { dashboards }),
    ...(unprovenMembers.length > 0 && { unprovenMembers }),
    ...(providerErrors.length > 0 && { providerErrors }),
  };
});

export function findingFactsOf(finding: Finding, run: Assessment): FindingFacts {
  const shown = casesThatShow(finding, run);
  const cases = shown.map(({ test }) => test);
  const oddValues = oddValuesOf(finding, run.view, shown);
  const soleUsers = soleUsersOf(shown, run.view);
  const providerErrors = providerErrorsBehind(finding, run.view, shown);
  const failedMembers = failedMembersOf(finding, run.view, shown);
  return {
    suspects: finding.culprits,
    nodes: uniq(compact(cases.map(({ node }) => node))),
    identities: uniq(compact(cases.map(({ identity }) => identity))),
    ...(soleUsers.length > 0 && { soleUsers }),
    specs: uniq(compact(cases.map((test) => declaredSpecNameOf(run.view.ctx.cluster, test)))),
    ...(oddValues.length > 0 && { oddValues }),
    ...(failedMembers.length > 0 && { failedMembers }),
    ...(providerErrors.length > 0 && { providerErrors }),
  };
}
