/** Maps the finding ids from before 0.1.0 to the current ones, for waivers and records that still use them. A former id is never reused. */
const FORMER_IDS: Readonly<Record<string, string>> = {
  'nobody-needs-a-token': 'authentication-disabled',
  'node-lets-anybody-in': 'node-authentication-disabled',
  'node-lets-others-in': 'node-accepts-forbidden-callers',
  'node-waits': 'node-requests-hang',
  'node-errors': 'node-completions-fail',
  'node-flaps': 'node-drops-connections',
  'every-node-flaps': 'every-node-drops-connections',
  'every-node-limits': 'every-node-rate-limits',
  'node-mixes-answers': 'node-misdelivers-responses',
  'tenants-share-answers': 'tenants-share-responses',
  'provider-garbles': 'provider-malformed-responses',
  'limit-counted-otherwise': 'rate-limit-counted-differently',
  'limit-not-as-declared': 'rate-limit-not-as-declared',
  'nothing-answers': 'nothing-responds',
  'balancer-sends-elsewhere': 'balancer-uses-unknown-upstream',
  'failures-follow-node': 'failures-correlate-with-node',
  'failures-follow-identity': 'failures-correlate-with-identity',
  'failures-follow-route': 'failures-correlate-with-route',
  'failures-follow-provider': 'failures-correlate-with-provider',
  'failures-follow-entry': 'failures-correlate-with-entry',
  'failures-follow-pair': 'failures-correlate-with-pair',
};

export const currentFindingId = (id: string): string => FORMER_IDS[id] ?? id;
