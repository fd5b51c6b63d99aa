import type { FindingDefinition } from './definition.js';

export const coverageTooSmall = {
  id: 'coverage-too-small',
  title: "No user identity is declared, so no node's database was probed",
  severity: 'warning',
  layer: null,
  symptom: null,
  fix: 'harness',
  firstCheck: 'Add a user to the cluster file, such as {example}.',
  variants: {
    login: { title: 'A dashboard login was skipped, because it could delete a user', firstCheck: '{reason}.' },
  },
} as const satisfies FindingDefinition;

export const shardFails = {
  id: 'shard-fails',
  title: '{count} tests fail in shard {shard}',
  severity: 'error',
  layer: null,
  symptom: null,
  fix: null,
  firstCheck: 'Merge the records of all shards: only the whole run shows the cause.',
  variants: {
    'one-failure': { title: '1 test fails in shard {shard}' },
  },
} as const satisfies FindingDefinition;

export const testsFlaky = {
  id: 'tests-flaky',
  title: '{count} tests of {check} passed only on the second try',
  severity: 'warning',
  layer: null,
  symptom: null,
  fix: null,
  firstCheck: 'Look at what these tests share. Applications send a request only once, so they get the first result.',
} as const satisfies FindingDefinition;

export const waiverExpired = {
  id: 'waiver-expired',
  title: 'The waiver for {finding} expired on {date}',
  severity: 'error',
  layer: null,
  symptom: null,
  fix: 'harness',
  firstCheck: 'Repair the waived fault ({reason}), or remove the waiver from the cluster file.',
  variants: {
    drain: {
      title: 'The drain of {node} expired on {date}',
      severity: 'warning',
      firstCheck: 'Remove `drain` from {node} in the cluster file. If the node is still out of service, set a later date.',
    },
  },
} as const satisfies FindingDefinition;

export const waiverUnused = {
  id: 'waiver-unused',
  title: 'The waiver for {finding} matches no finding of this run',
  severity: 'error',
  layer: null,
  symptom: null,
  fix: 'harness',
  firstCheck:
    'Remove it from the cluster file if the fault is repaired; otherwise, compare its `culprits` with the suspects of the finding.',
} as const satisfies FindingDefinition;
