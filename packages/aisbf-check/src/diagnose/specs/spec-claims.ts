import { uniqBy } from 'es-toolkit';
import { count, failed, groupedBy, text, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import { suspectsName } from '../../model/fingerprint.js';
import { repeatChat } from '../describe/failed-request.js';
import { diagnoseAgain } from '../describe/follow-up.js';
import { makeClaim } from '../make-claim.js';
import type { Claim } from '../rule.js';
import { type FailureScope, type ScopedFailures, scopesOf } from './failure-scope.js';
import { casesBySpec, specOfCase } from './spec-cases.js';

const RULE = 'specs';
const MAX_FACTS = 4;
/** These lengths keep a title within 70 characters. */
const MAX_NAME = { alone: 57, withComponent: 26 } as const;

function shortened(name: string, max: number): string {
  const characters = [...name];
  return characters.length <= max ? name : `${characters.slice(0, max - 1).join('')}…`;
}

/** Whether a claim is about specs that no built-in rule explains. */
export const isSpecClaim = ({ rule }: Claim): boolean => rule === RULE;

const namesOf = (failures: readonly JudgedCase[]): readonly string[] => unique(failures.flatMap(({ cell }) => cell.part ?? []));

/** Each failed line of a spec file gets one fact, with the first response as its example. */
function factsOf(failures: readonly JudgedCase[]): readonly string[] {
  const locationOf = (testCase: JudgedCase): string => `${text(testCase, 'file')}:${count(testCase, 'line')}`;
  const examples = uniqBy(failures, (testCase) => `${testCase.cell.part} ${locationOf(testCase)} ${testCase.verdict.code}`);
  const facts = unique(examples.map((testCase) => `${locationOf(testCase)}: ${testCase.verdict.reason}`));
  return facts.length <= MAX_FACTS ? facts : [...facts.slice(0, MAX_FACTS), `and ${facts.length - MAX_FACTS} more`];
}

/** A request can be repeated by itself unless it needs a session, an earlier step or a cleanup. */
function nextCommand(view: RunView, failures: readonly JudgedCase[]): string {
  const testCase = failures.find(({ cell }) => cell.entry === 'direct') ?? failures[0];
  const request = view.seen.get(testCase?.verdict.evidence[0] ?? '')?.question;
  const steps = testCase === undefined ? [] : (specOfCase(view, testCase)?.steps ?? []);
  const standsAlone = request?.kind === 'http' && steps.length === 1 && request.effect !== 'mutates' && request.jar === undefined;
  const command = standsAlone && view.vantages === undefined ? repeatChat(view, request) : undefined;
  return command ?? diagnoseAgain(view, { spec: testCase?.cell.part ?? '' });
}

function claimFor(view: RunView, failures: readonly JudgedCase[], scope: FailureScope | undefined): Claim {
  const [name = '', ...otherNames] = namesOf(failures);
  const parts = {
    facts: factsOf(failures),
    next: nextCommand(view, failures),
    explains: failures,
    isHarmless: failures.every((testCase) => specOfCase(view, testCase)?.severity === 'warning'),
  };
  if (scope === undefined) {
    const finding = { id: 'spec-fails', values: { name: shortened(name, MAX_NAME.alone) } } as const;
    return makeClaim(RULE, { ...parts, finding, suspects: [{ factor: 'spec', level: name }] });
  }
  const specsFail =
    otherNames.length === 0 ? `Spec "${shortened(name, MAX_NAME.withComponent)}" fails` : `${otherNames.length + 1} specs fail`;
  const { kind, suspects, rivals = [] } = scope;
  const finding = { id: 'spec-fails-on-component', variant: kind === 'node' ? undefined : kind, values: { specsFail } } as const;
  return makeClaim(RULE, { ...parts, finding, suspects, rivals, attribution: rivals.length > 0 ? 'aliased' : 'attributed' });
}

const groupOf = ({ failures, scope }: ScopedFailures): string =>
  scope === undefined ? `spec ${failures[0]?.cell.part}` : suspectsName(scope.suspects);

/**
 * Returns claims (proposed findings) for the failures of the user's specs that no built-in rule explains. There is one claim for each
 * component with which failures correlate, and one for each spec whose failures correlate with none.
 */
export function claimsForSpecs(view: RunView, explained: ReadonlySet<CaseId>): readonly Claim[] {
  const scoped = [...casesBySpec(view).values()].flatMap((tests) => {
    const failures = tests.filter((testCase) => failed(testCase) && !explained.has(testCase.id));
    return failures.length === 0 ? [] : scopesOf(failures, tests);
  });
  return [...groupedBy(scoped, groupOf).values()].map((group) => {
    const scopes = group.flatMap(({ scope }) => scope ?? []);
    // A wrong response says more about a node than a model's output, which may vary.
    const scope = scopes.find(({ kind }) => kind !== 'may-vary') ?? scopes[0];
    return claimFor(
      view,
      group.flatMap(({ failures }) => failures),
      scope,
    );
  });
}
