import { describeAlternatives } from '../diagnose/phrases/alternatives-text.js';
import { countsSentence, leadsWithCounts } from '../diagnose/phrases/counts-sentence.js';
import type { Finding, Fix, Symptom } from '../model/finding.js';
import type { ResultStatus } from '../model/test-result.js';

/** The text that reports show for each symptom. It is quoted from AISBF's troubleshooting playbook. */
export const SYMPTOM_WORDS: Readonly<Record<Symptom, string>> = {
  'every-other-request-fails': 'every other request fails',
  'change-not-visible': 'dashboard change not visible to API',
  'stale-or-cross-environment-cache': 'cache hits return stale or cross-environment data',
  'token-works-here-not-there': 'token works on one endpoint but not another',
};

const FIX_WORDS: Readonly<Record<Fix, string>> = {
  infrastructure: 'infrastructure',
  'route-policy': 'route policy',
  credentials: 'credentials',
  harness: 'the cluster file or this machine',
};

/** Says where the fault is and what to change, such as `provider (fix: route policy)`. It is empty if neither is known. */
export function layerText({ layer, fix }: Pick<Finding, 'layer' | 'fix'>): string {
  return fix === null ? (layer ?? '') : `${layer ?? 'unknown'} (fix: ${FIX_WORDS[fix]})`;
}

export const MARKS: Readonly<Record<ResultStatus, string>> = {
  pass: '✓',
  fail: '✗',
  unknown: '?',
  'not-evaluated': '–',
  'not-applicable': ' ',
};

export const LEGEND = `${MARKS.pass} passed, ${MARKS.fail} failed, ${MARKS.unknown} inconclusive`;

export function suspectWords(suspects: Finding['culprits']): string {
  const words = suspects.map(({ factor, level }) => (factor === 'everything' ? 'everything' : `${factor} ${level}`));
  return words.length === 0 ? 'none' : words.join(' and ');
}

/** The whole cluster is omitted, because it could explain any failure. */
export function formatOtherSuspects({ rivals }: Finding): string {
  const specific = rivals.filter((suspects) => suspects.some(({ factor }) => factor !== 'everything'));
  return describeAlternatives(specific, suspectWords);
}

export function formatFailureCounts({ culprits, evidence }: Finding): string {
  const [firstFact] = evidence.facts;
  // The diagnosis may already have written this sentence as the first fact.
  if (firstFact !== undefined && leadsWithCounts(evidence, culprits)) return firstFact;
  return countsSentence(evidence, culprits);
}
