import { isEqual, omit } from 'es-toolkit';
import { dataNumber, dataString, dataStrings, groupedBy, isPassedCase, providersOf, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isJsonObject } from '../../model/json-value.js';
import { memoizePerObject } from '../../model/once.js';
import type { Action, Assertion, Spec } from '../../model/spec.js';
import { ROUTE_EXPECTATIONS } from '../../specs/run-on-members.js';
import { decisiveChat } from '../facts/chats.js';
import { possibleRespondersOf } from '../facts/responding-providers.js';
import { specCases, specOfCase } from '../facts/spec-cases.js';
import { attemptsOf } from './repeat-counts.js';

// Tests that send the same request to different routes are each other's controls.

export function withoutRoute(action: Action): unknown {
  if (action.kind === 'chat')
    return [action.path, action.headers, Object.entries(action.fields).toSorted(([a], [b]) => a.localeCompare(b))];
  if (action.kind !== 'request' || action.body?.kind !== 'json' || !isJsonObject(action.body.value)) return action;
  return { ...action, body: omit(action.body.value, ['model']) };
}

const requestsOf = memoizePerObject(({ steps }: Spec) => JSON.stringify(steps.map(({ action }) => withoutRoute(action))));

const testsByRequests = memoizePerObject((view: RunView) =>
  groupedBy(specCases(view), (test) => {
    const spec = specOfCase(view, test);
    return spec && requestsOf(spec);
  }),
);

export const areOfOneEach = (a: Spec, b: Spec): boolean => a.file === b.file && a.at.line === b.at.line && a.at.column === b.at.column;

const assertionsOf = ({ steps }: Spec): readonly Assertion[] => steps.flatMap(({ expect }) => expect);

export function failedAssertionOf(view: RunView, test: JudgedCase): Assertion | undefined {
  const spec = specOfCase(view, test);
  return spec && assertionsOf(spec).find(({ at }) => at.line === dataNumber(test, 'line') && at.column === dataNumber(test, 'column'));
}

/** True if a provider answered, and that answer is what failed the test. */
export function hasWrongReply(view: RunView, test: JudgedCase): boolean {
  const { status, code } = test.verdict;
  if (status !== 'fail' || (code !== 'unmet-expectation' && code !== 'too-slow') || dataNumber(test, 'status') >= 300) return false;
  const kind = failedAssertionOf(view, test)?.kind;
  const isAboutRoute = kind !== undefined && (ROUTE_EXPECTATIONS.includes(kind) || kind === 'status' || kind === 'refused');
  return !isAboutRoute && possibleServingProviders(view, test).length > 0;
}

/** Returns the provider that answered, or all that may have if nothing tells. */
export function possibleServingProviders(view: RunView, test: JudgedCase): readonly string[] {
  const provider = dataString(test, 'servedProvider') ?? test.factors.provider;
  if (provider !== undefined) return [provider];
  const chat = decisiveChat(view, test);
  const responders = dataStrings(test, 'responders');
  const candidates = responders.length > 0 ? responders : providersOf(test);
  return chat === undefined ? candidates : possibleRespondersOf(view, chat, candidates);
}

/** Returns the tests that send the same requests as a failed test, and have the expectation that it missed. */
function equalTests(view: RunView, failure: JudgedCase): readonly JudgedCase[] {
  const spec = specOfCase(view, failure);
  if (spec === undefined) return [];
  const failed = failedAssertionOf(view, failure);
  const isComparable = memoizePerObject(
    (other: Spec): boolean =>
      areOfOneEach(spec, other) ||
      (failed === undefined ? assertionsOf(spec) : [failed]).every((missed) =>
        assertionsOf(other).some((assertion) => isEqual(omit(assertion, ['at']), omit(missed, ['at']))),
      ),
  );
  return (testsByRequests(view).get(requestsOf(spec)) ?? []).filter((test) => isComparable(specOfCase(view, test) ?? spec));
}

/** What became of one request with each provider. An item of `passes` lists the providers of which one gave a right answer. */
interface Answers {
  readonly passes: readonly (readonly string[])[];
  readonly wrongFrom: readonly string[];
}

const answersCache = memoizePerObject((_: RunView) => new Map<string, Answers>());

function collectAnswers(view: RunView, failure: JudgedCase): Answers {
  const tests = attemptsOf(equalTests(view, failure));
  const wrongAnswerers = tests.filter((test) => hasWrongReply(view, test)).map((test) => possibleServingProviders(view, test));
  const passingMembers = tests.flatMap((test) => dataStrings(test, 'passingMembers')).map((member) => [member]);
  return {
    passes: [...tests.filter(isPassedCase).map((test) => possibleServingProviders(view, test)), ...passingMembers].filter(
      ({ length }) => length > 0,
    ),
    wrongFrom: unique([
      ...wrongAnswerers.filter(({ length }) => length === 1).flat(),
      ...tests.flatMap((test) => dataStrings(test, 'failingMembers')),
    ]),
  };
}

export function answersTo(view: RunView, failure: JudgedCase): Answers {
  const key = `${dataNumber(failure, 'line')}:${dataNumber(failure, 'column')} ${failure.cell.part}`;
  const answers = answersCache(view).get(key) ?? collectAnswers(view, failure);
  answersCache(view).set(key, answers);
  return answers;
}

/** Returns the providers that may have given this wrong answer and never gave a right one, if another provider did. */
export function providersAtFault(view: RunView, failure: JudgedCase): readonly string[] {
  if (!hasWrongReply(view, failure)) return [];
  const { passes, wrongFrom } = answersTo(view, failure);
  const isCleared = (provider: string): boolean => passes.some((providers) => isEqual(providers, [provider]));
  const suspects = possibleServingProviders(view, failure).filter((provider) => wrongFrom.includes(provider) && !isCleared(provider));
  return passes.some((providers) => !providers.some((provider) => suspects.includes(provider))) ? suspects : [];
}
