import type { FindingDefinition } from './definition.js';

/** The wording for 2 components of which either may be the cause. The user repeats the request with one {kept} and the other {changed}. */
const TIED_PAIR = {
  title: 'Requests fail {pair}',
  firstCheck: 'Send the same request with {kept} and another {factor}: if it works, {changed} is the problem; if not, {kept} is.',
} as const;

const correlatesWith = <const Singular extends string, const Plural extends string>(singular: Singular, plural: Plural) =>
  ({ one: `Failures correlate with ${singular} {suspect}`, several: `Failures correlate with ${plural} {suspect}` }) as const;

const compareWithAnother = <const Factor extends string>(factor: Factor) =>
  `Repeat one failed request by hand with ${factor} {suspect}, then with another ${factor}, and compare the responses.` as const;

const tiedWithRival = <const Singular extends string, const Plural extends string>(singular: Singular, plural: Plural) =>
  ({
    title: {
      one: `Failures correlate with ${singular} {suspect} (or {rivals})`,
      several: `Failures correlate with ${plural} {suspect} (or {rivals})`,
    },
    firstCheck: `Send a request with ${singular} {suspect} that does not involve {rival}: if it fails, the problem is {suspect}; if it works, it is {rival}.`,
  }) as const;

/** The wording for an unhandled exception in the nodes. The suspect is not the cause. It only shows which requests hit the exception. */
const SERVER_ERROR = {
  layer: 'node',
  symptom: null,
  likely: [
    {
      cause: "The last deployment broke the nodes' code or a library",
      check: 'check whether the traceback names a package; compare the image with the one before',
    },
    {
      cause: 'These requests hit a setting or row that the code cannot use',
      check: 'check whether the traceback names a key, a file or a table',
    },
  ],
  firstCheck: "Read the traceback of one such request in a node's log. Then look at what was last deployed, migrated or configured.",
} as const;

export const failuresCorrelateWithEntry = {
  id: 'failures-correlate-with-entry',
  title: 'Failures correlate with {suspect}',
  severity: 'error',
  layer: 'balancer',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  isStockAdvice: true,
  firstCheck: 'Send one failed request through the balancer, then to a node, and compare the responses.',
  variants: {
    tied: {
      title: 'Failures correlate with {suspect} (or {rivals})',
      firstCheck:
        'Send a request with {suspect} that does not involve {rival}: if it fails, the problem is {suspect}; if it works, it is {rival}.',
    },
  },
  adviceFits: ['server-error'],
} as const satisfies FindingDefinition;

export const failuresCorrelateWithIdentity = {
  id: 'failures-correlate-with-identity',
  title: correlatesWith('identity', 'identities'),
  severity: 'error',
  layer: 'auth',
  symptom: 'token-works-here-not-there',
  fix: null,
  firstCheck: compareWithAnother('identity'),
  variants: {
    'server-error': { ...SERVER_ERROR, title: 'Nodes fail with an internal error on requests from {quotedSuspects}' },
    tied: tiedWithRival('identity', 'identities'),
  },
  adviceFits: ['server-error'],
} as const satisfies FindingDefinition;

export const failuresCorrelateWithNode = {
  id: 'failures-correlate-with-node',
  title: correlatesWith('node', 'nodes'),
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck: compareWithAnother('node'),
  variants: {
    'server-error': {
      likely: SERVER_ERROR.likely,
      firstCheck: 'Read the traceback of one such request in the log of {suspect}. Then look at what was last changed there.',
    },
    tied: tiedWithRival('node', 'nodes'),
  },
  adviceFits: ['server-error'],
} as const satisfies FindingDefinition;

/** Requests fail only for a combination of 2 components, such as one identity on one node. */
export const failuresCorrelateWithPair = {
  id: 'failures-correlate-with-pair',
  title: 'Requests fail {pair}',
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck: 'Send one failed request {pair} by hand. Then change one of the two, and compare the responses.',
  variants: {
    'server-error': SERVER_ERROR,
    tied: TIED_PAIR,
    // These variants file the finding under the layer of one of the 2 components.
    identity: { layer: 'auth', symptom: 'token-works-here-not-there', fix: null },
    'identity-tied': { ...TIED_PAIR, layer: 'auth', symptom: 'token-works-here-not-there', fix: null },
    route: { layer: 'route', symptom: null, fix: null },
    'route-tied': { ...TIED_PAIR, layer: 'route', symptom: null, fix: null },
    provider: { layer: 'provider', symptom: null, fix: null },
    'provider-tied': { ...TIED_PAIR, layer: 'provider', symptom: null, fix: null },
    vantage: { layer: 'network', symptom: null },
    'vantage-tied': { ...TIED_PAIR, layer: 'network', symptom: null },
  },
  adviceFits: ['server-error'],
} as const satisfies FindingDefinition;

export const failuresCorrelateWithProvider = {
  id: 'failures-correlate-with-provider',
  title: correlatesWith('provider', 'providers'),
  severity: 'error',
  layer: 'provider',
  symptom: null,
  fix: null,
  firstCheck: compareWithAnother('provider'),
  variants: {
    'server-error': { ...SERVER_ERROR, title: 'Nodes fail with an internal error on chats with {suspect}' },
    tied: tiedWithRival('provider', 'providers'),
  },
  adviceFits: ['server-error'],
} as const satisfies FindingDefinition;

export const failuresCorrelateWithRoute = {
  id: 'failures-correlate-with-route',
  title: correlatesWith('route', 'routes'),
  severity: 'error',
  layer: 'route',
  symptom: null,
  fix: null,
  firstCheck: compareWithAnother('route'),
  variants: {
    'server-error': { ...SERVER_ERROR, title: 'Nodes fail with an internal error on route {suspect}' },
    tied: tiedWithRival('route', 'routes'),
  },
  adviceFits: ['server-error'],
} as const satisfies FindingDefinition;

export const failuresCorrelateWithStore = {
  id: 'failures-correlate-with-store',
  title: 'Failures correlate with {suspect}',
  severity: 'error',
  layer: 'database',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: "Try a read and a write on {suspect} with the nodes' account, and compare its settings with those of the nodes.",
  variants: {
    tied: { title: 'Failures correlate with {suspect} (or {rivals})' },
    undeclared: {
      title: 'Nodes fail the requests that need their database',
      firstCheck: "Read the error of one such request in a node's log. With `mysql` in the cluster file, a run tests the database itself.",
    },
    redis: { layer: 'cache' },
    'redis-tied': { title: 'Failures correlate with {suspect} (or {rivals})', layer: 'cache' },
  },
  adviceFits: ['server-error'],
} as const satisfies FindingDefinition;

export const failuresCorrelateWithVantage = {
  id: 'failures-correlate-with-vantage',
  title: correlatesWith('vantage point', 'vantage points'),
  severity: 'error',
  layer: 'network',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'Repeat one failing test from {suspect} by hand, and the same from another place.',
  variants: {
    tied: {
      title: {
        one: 'Failures correlate with vantage point {suspect} (or {rivals})',
        several: 'Failures correlate with vantage points {suspect} (or {rivals})',
      },
      firstCheck:
        'Send a request from {suspect} that does not involve {rival}: if it fails, the problem is {suspect}; if it works, it is {rival}.',
    },
  },
} as const satisfies FindingDefinition;

export const everythingFails = {
  id: 'everything-fails',
  title: 'Every test of {checks} fails',
  severity: 'error',
  layer: null,
  symptom: null,
  fix: null,
  firstCheck: 'Send one of the failing probes of {checks} by hand and read the whole response.',
  variants: {
    'some-pass': { title: 'Tests of {checks} fail across the cluster' },
    'no-response': { layer: 'network', fix: 'infrastructure' },
    'server-error': SERVER_ERROR,
  },
  adviceFits: ['server-error'],
} as const satisfies FindingDefinition;

export const unattributed = {
  id: 'unattributed',
  title: '{count} failures in {checks} do not correlate with any component',
  severity: 'error',
  layer: null,
  symptom: null,
  fix: null,
  firstCheck: 'Read the failing tests of {checks} one by one. The run found nothing that they have in common.',
  variants: {
    'one-failure': { title: '1 failure in {checks} does not correlate with any component' },
  },
  adviceFits: ['server-error'],
} as const satisfies FindingDefinition;

export const requestsFail = {
  id: 'requests-fail',
  title: 'Requests to {suspect} fail',
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck: 'Look for the quoted error in the log of {suspect}, and of any proxy on the link to it.',
  variants: {
    // These variants say where the failures arise.
    balancer: { title: 'Requests fail at the balancer', layer: 'balancer' },
    'balancer-node': { title: 'Requests fail between the balancer and {suspect}', layer: 'balancer' },
    'node-mysql': { title: '{suspect}: requests that need MySQL fail' },
    mysql: { title: 'Statements to the shared MySQL fail', layer: 'database' },
    redis: { title: 'Commands to the shared Redis fail', layer: 'cache', symptom: null },
    'address-in-file': {
      title: 'An address in the cluster file has the extra path {paths}',
      layer: null,
      symptom: null,
      fix: 'harness',
      adviceFits: 'any',
      firstCheck:
        "Remove {paths} from the address of {targets} in the cluster file. A run adds AISBF's paths itself. If that path is a proxy's own prefix, the proxy must strip it.",
    },
    // These variants are named after the pattern of the failures.
    outages: { firstCheck: 'Look for restarts and failovers of {suspect}, and of any proxy on the link to it.' },
    stopped: { firstCheck: 'Read the log of {suspect} at the moment when the failures began.' },
    'every-nth': { firstCheck: 'List the backends that serve requests for {suspect}: one of them is failing.' },
    'by-worker': { firstCheck: 'List the processes that accept connections at the address of {suspect}: some of them fail.' },
    'by-kind': { firstCheck: 'Look for a rule or permission at {suspect} that matches the failing kind of request.' },
    'by-size': { firstCheck: 'Look for a size limit or a full temporary folder at {suspect}, then at the MTU of the link to it.' },
    'by-load': { firstCheck: 'Look for a limit on connections or concurrent requests at {suspect}.' },
    'by-rate': { firstCheck: 'Look for a rate limit at {suspect}, or in a firewall on the link to it.' },
    'after-idling': { firstCheck: 'Compare the idle timeouts at both ends of the link to {suspect}.' },
  },
  adviceFits: ['server-error'],
} as const satisfies FindingDefinition;
