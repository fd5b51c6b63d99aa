import { dataNumber, dataString, hasDataField } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import type { Spec } from '../../../model/spec.js';
import { settingSuspect } from '../../facts/suspects.js';
import { ageText, CLEAR_RESPONSE_CACHE, responsePrefixText } from '../../phrases/cache-text.js';
import { reasonsOf } from '../../phrases/fact-text.js';
import { scanKeysCommand } from '../../phrases/follow-up.js';
import type { FindingDefinition } from '../definition.js';

const MAX_SPECS = 3;

/** Returns undefined for an entry of `routes`. */
const failedSpec = (view: RunView, failure: JudgedCase): Spec | undefined =>
  view.ctx.cluster.specs?.find(({ name }) => name === dataString(failure, 'spec'));

const allowsFailures = (spec: Spec | undefined): boolean => spec?.passes !== undefined && spec.passes.needed < spec.passes.attempts;

function factsOf(view: RunView, failure: JudgedCase): readonly string[] {
  const response = hasDataField(failure, 'ageMs') ? `a response that is ${ageText(dataNumber(failure, 'ageMs'))} old` : 'a cached response';
  return [
    `"${dataString(failure, 'spec')}" passes when the cache is bypassed, but its unmodified prompt gets ${response}`,
    ...reasonsOf([failure]),
    ...(allowsFailures(failedSpec(view, failure))
      ? ['the spec allows some failed attempts, but every request with this prompt gets that response until it expires']
      : []),
  ];
}

export const cachedResponseOutdated = {
  id: 'cached-response-outdated',
  title: 'The cache returns an old response that fails a spec',
  severity: 'error',
  layer: 'cache',
  symptom: 'stale-or-cross-environment-cache',
  fix: 'infrastructure',
  firstCheck: CLEAR_RESPONSE_CACHE,
  detect: {
    component: 'cluster',
    codes: ['outdated-answer'],
    suspects: () => [settingSuspect('response_cache')],
    facts: ({ view, failures }) => failures.slice(0, MAX_SPECS).flatMap((failure) => factsOf(view, failure)),
    next: ({ view }) => scanKeysCommand(view, `${view.ctx.cluster.redis?.responsePrefix ?? ''}*`),
  },
  values: { prefix: ({ view }) => responsePrefixText(view) },
  variants: {
    'of-warning-spec': {
      when: ({ view, failures }) =>
        failures.map((failure) => failedSpec(view, failure)).every((spec) => spec?.severity === 'warning' || allowsFailures(spec)),
      severity: 'warning',
    },
  },
} as const satisfies FindingDefinition;
