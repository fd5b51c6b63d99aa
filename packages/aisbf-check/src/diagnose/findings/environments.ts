import type { FindingDefinition } from './definition.js';

export const configurationDiffers = {
  id: 'configuration-differs',
  title: '{candidate} differs from {reference} in {settings}',
  severity: 'error',
  layer: null,
  symptom: null,
  fix: null,
  firstCheck: 'Undo each difference that is not intended, and accept the others under acceptedDifferences in the cluster file.',
} as const satisfies FindingDefinition;

export const environmentsShareStore = {
  id: 'environments-share-store',
  title: '{candidate} uses the {store} of {reference}',
  severity: 'error',
  layer: 'database',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'Give {candidate} its own database. If both clusters serve one environment, set the same environment in both cluster files.',
  variants: {
    prefixes: {
      title: 'Redis key prefixes of {candidate} overlap those of {reference}',
      layer: 'cache',
      symptom: 'stale-or-cross-environment-cache',
      firstCheck:
        'Give {candidate} its own key prefixes. If both clusters serve one environment, set the same environment in both cluster files.',
    },
  },
} as const satisfies FindingDefinition;

export const comparisonIncomplete = {
  id: 'comparison-incomplete',
  title: 'The comparison with {reference} is incomplete',
  severity: 'warning',
  layer: null,
  symptom: null,
  fix: 'harness',
  firstCheck: 'Compare the identities, mysql and redis of the two cluster files, and run aisbf-check doctor on each.',
} as const satisfies FindingDefinition;
