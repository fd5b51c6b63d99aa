import { dataNumber, dataString } from '../../../judge/result-queries.js';
import { settingSuspect } from '../../facts/suspects.js';
import { ageText, CLEAR_RESPONSE_CACHE, responsePrefixText } from '../../phrases/cache-text.js';
import { reasonsOf } from '../../phrases/fact-text.js';
import { scanKeysCommand } from '../../phrases/follow-up.js';
import type { FindingDefinition } from '../definition.js';

const MAX_SPECS = 3;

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
    facts: ({ failures }) =>
      failures
        .slice(0, MAX_SPECS)
        .flatMap((failure) => [
          `"${dataString(failure, 'spec')}" passes when the cache is bypassed, but its unmodified prompt gets a response that is ${ageText(dataNumber(failure, 'ageMs'))} old`,
          ...reasonsOf([failure]),
        ]),
    next: ({ view }) => scanKeysCommand(view, `${view.ctx.cluster.redis?.responsePrefix ?? ''}*`),
  },
  values: { prefix: ({ view }) => responsePrefixText(view) },
  variants: {
    'of-warning-spec': {
      when: ({ view, failures }) =>
        failures.every(
          (failure) => view.ctx.cluster.specs?.find(({ name }) => name === dataString(failure, 'spec'))?.severity === 'warning',
        ),
      severity: 'warning',
    },
  },
} as const satisfies FindingDefinition;
