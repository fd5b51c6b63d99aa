import { countsSentence, statesCounts } from '../diagnose/describe/counts-sentence.js';
import type { Finding, Fix, Symptom } from '../model/finding.js';
import type { ResultStatus } from '../model/test-result.js';

/** The playbook's own words for its four symptoms. */
export const SYMPTOM_WORDS: Readonly<Record<Symptom, string>> = {
  'every-other-request-fails': 'every other request fails',
  'change-not-visible': 'dashboard change not visible to API',
  'stale-or-cross-environment-cache': 'cache hits return stale or cross-environment data',
  'token-works-here-not-there': 'token works on one endpoint but not another',
};

export const FIX_WORDS: Readonly<Record<Fix, string>> = {
  infrastructure: 'fix the infrastructure, leave route policy alone',
  'route-policy': 'change route policy',
  credentials: 'fix the credentials',
  harness: 'leave the cluster alone, change the cluster file or this machine',
};

export const MARKS: Readonly<Record<ResultStatus, string>> = {
  pass: '✓',
  fail: '✗',
  unknown: '?',
  'not-evaluated': '–',
  'not-applicable': ' ',
};

export const LEGEND = `${MARKS.pass} passed, ${MARKS.fail} failed, ${MARKS.unknown} inconclusive`;

/** `1 test case`, `2 test cases`. */
export const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

/** Suspects as a person reads them: `node aisbf-3 and provider alpha`. */
export function suspectWords(suspects: Finding['culprits']): string {
  const words = suspects.map(({ factor, level }) => (factor === 'everything' ? 'everything' : `${factor} ${level}`));
  return words.length === 0 ? 'none' : words.join(' and ');
}

/** Other suspects that explain the failures as well; empty where there is none. "Everything" always would. */
export const alternativeWords = ({ rivals }: Finding): string =>
  rivals
    .filter((suspects) => suspects.some(({ factor }) => factor !== 'everything'))
    .map(suspectWords)
    .join(', or ');

/** The counts of a finding as a sentence. The diagnosis makes it the first fact where there are suspects. */
export function evidenceWords({ culprits, evidence }: Finding): string {
  const [first = ''] = evidence.facts;
  return statesCounts(first, evidence) ? first : countsSentence(evidence, culprits);
}
