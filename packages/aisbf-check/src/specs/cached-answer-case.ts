import type { Spec } from '../model/spec.js';
import type { TestCase } from '../model/test-case.js';

export const CACHE_CHECK = 'shared-cache';
const PART_PREFIX = 'spec ';

/** Returns the test case that looks in Redis for an old answer to a spec's text. */
export const cachedAnswerCaseOf = (specName: string) => ({ check: CACHE_CHECK, part: PART_PREFIX + specName });

export const specNameOfCachedAnswer = ({ check, part }: TestCase): string | undefined =>
  check === CACHE_CHECK && part?.startsWith(PART_PREFIX) ? part.slice(PART_PREFIX.length) : undefined;

/** True if the spec repeats a request of an application, and its marker takes it past the answer that the cache holds for that request. */
export const isLoggedChat = ({ steps }: Spec): boolean =>
  steps.some(({ action }) => action.kind === 'chat' && action.isModelLogged && !action.allowsCache && action.fields['stream'] !== true);
