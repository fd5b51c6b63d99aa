import { casesOfCheck, dataFieldIs, dataString, failsWith, hasCode } from '../../../judge/result-queries.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import { hasNode, isDirect } from '../../facts/case-kinds.js';
import { withSetting } from '../../phrases/balancer-settings.js';
import {
  factIfDefined,
  firstDistinctLines,
  firstValue,
  highestWithUnit,
  joinDistinct,
  listFromFailures,
  lowestValue,
} from '../../phrases/fact-text.js';
import { longResponseCommand, responseLengthCommand } from '../../phrases/follow-up.js';
import { EDGE_BEFORE_BALANCER, PROXY_BEHIND_BALANCER } from '../balancer/likely-causes.js';
import type { Explanation, FindingDefinition, Match } from '../definition.js';
import { affectedBalancerChats, affectedBalancerReads, blockedCases, casesServedByNodes, effectsOfLostRequests } from '../effects.js';

const NODE_LIMIT_ADVICE =
  'Look for a limit on request bodies in front of the nodes, or lower entry.maxBodyBytes: {declared} bytes are declared.';

function sizeFacts({ failures }: Match): readonly (string | undefined)[] {
  const refusedBytes = firstValue(failures, 'refused');
  const acceptedBytes = firstValue(failures, 'accepted');
  const declaredBytes = joinDistinct(failures, 'declared');
  return [
    factIfDefined`a request of ${refusedBytes} bytes gets ${firstValue(failures, 'response')}`,
    factIfDefined`a request of ${acceptedBytes} bytes is accepted; the declared limit is ${declaredBytes} bytes (entry.maxBodyBytes)`,
  ];
}

const isRefusedWith =
  (status: number) =>
  ({ failures: [firstFailure] }: Match): boolean =>
    firstFailure?.basis?.status === status;

const allSizeCases = ({ view }: Match): readonly JudgedCase[] => casesOfCheck(view, 'request-size');

const endlessResponses = ({ view: { cases } }: Match): readonly JudgedCase[] => cases.filter(failsWith('too-long'));

const MAX_QUOTED_MESSAGES = 3;

const endlessEvidence: Explanation = {
  facts({ failures }) {
    const messages = failures.map((judged) => dataString(judged, 'message'));
    return firstDistinctLines(MAX_QUOTED_MESSAGES, messages);
  },
  next({ view, failures }) {
    const requests = failures.flatMap(({ result }) => {
      const [firstRequestKey = ''] = result.evidence;
      const { question } = view.responses.get(firstRequestKey) ?? {};
      return question ?? [];
    });
    // Only a GET request is suggested, because a chat costs money.
    const getRequest = requests.find((request) => request.kind === 'http' && request.method === 'GET');
    return getRequest?.kind === 'http' ? responseLengthCommand(view, getRequest) : undefined;
  },
  comparedWith: 'same-checks',
};

export const requestSizeLimited = {
  id: 'request-size-limited',
  title: 'Large requests are refused through the balancer but not by the nodes',
  likely: [
    {
      cause: 'the balancer limits request bodies, or cannot buffer them',
      check: 'check whether its error log has a line for the refused request',
    },
    EDGE_BEFORE_BALANCER,
    PROXY_BEHIND_BALANCER,
  ],
  severity: 'error',
  layer: 'balancer',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: withSetting(
    'Body size',
    "Check the balancer's request body limit (such as `client_max_body_size` in nginx, 1 MB by default). It must be at least {declared} bytes.",
  ),
  detect: {
    component: 'balancer',
    codes: ['size-refused'],
    facts: sizeFacts,
  },
  values: { declared: listFromFailures('declared') },
  variants: {
    node: {
      title: {
        one: '{suspect} refuses large requests that the other nodes accept',
        several: '{suspects} refuse large requests that the other nodes accept',
      },
      layer: 'node',
      firstCheck: withSetting(
        'Body size',
        "Compare the request body limit in front of {suspects} with the other nodes' (such as `client_max_body_size` in nginx, 1 MB by default). It must be at least {declared} bytes.",
      ),
      detect: {
        component: 'node',
        codes: ['size-refused'],
        onNodes: 'some',
        // The balancer sends only some requests to such a node, so its size tests may be inconclusive.
        explains: (match) => allSizeCases(match).filter((judged) => !hasNode(judged) && !hasCode(judged, 'size-refused')),
        facts: sizeFacts,
        comparedWith: 'same-checks',
      },
    },
    'every-node': {
      title: 'Every node refuses requests below the declared size',
      layer: 'node',
      firstCheck: NODE_LIMIT_ADVICE,
      detect: { component: 'node', codes: ['size-refused'], onNodes: 'all', explains: allSizeCases, facts: sizeFacts },
    },
    'no-buffer': {
      refinesWhen: isRefusedWith(500),
      firstCheck: withSetting(
        'Temporary files',
        'Read the error log of the proxy: can it write to its temporary folder for request bodies (such as `client_body_temp_path` in nginx)? A configured limit would return 413.',
      ),
    },
    firewall: {
      refinesWhen: isRefusedWith(403),
      firstCheck: 'Look at the size rule of the web application firewall. It must accept bodies of {declared} bytes.',
    },
    'behind-balancer': {
      title: 'Every node refuses requests below the declared size',
      layer: 'node',
      firstCheck: NODE_LIMIT_ADVICE,
      detect: { component: 'cluster', codes: ['size-refused-by-nodes'], explains: allSizeCases, facts: sizeFacts },
    },
  },
} as const satisfies FindingDefinition;

export const responsesCorrupted = {
  id: 'responses-corrupted',
  title: {
    one: '{suspect} sends compressed responses that clients cannot read',
    several: '{suspects} send unreadable compressed responses',
  },
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck:
    'Compare `curl -i --compressed` with plain `curl -i` on {suspects}: a proxy may unpack the body and keep `Content-Encoding`, or compress twice.',
  detect: { component: 'node', codes: ['wrong-encoding'] },
  variants: {
    truncated: {
      title: { one: '{suspect} truncates long responses', several: '{suspects} truncate long responses' },
      firstCheck: 'Read the error log of the proxy in front of {suspects}: can it write its temporary files?',
      detect: {
        component: 'node',
        codes: ['truncated'],
        explains: (match) => [...match.cases.filter(failsWith('garbage')), ...affectedBalancerChats(match, failsWith('garbage'))],
      },
    },
    'balancer-encoding': {
      title: 'Compressed responses through the balancer are unreadable',
      likely: [
        {
          cause: 'the balancer unpacks responses, or compresses them twice',
          check: 'search its configuration for compression and body filters',
        },
        EDGE_BEFORE_BALANCER,
        PROXY_BEHIND_BALANCER,
      ],
      layer: 'balancer',
      symptom: null,
      firstCheck:
        'Compare `curl -i --compressed` with plain `curl -i` through the balancer: it may unpack the body and keep `Content-Encoding`, or compress twice.',
      detect: { component: 'balancer', codes: ['wrong-encoding'] },
    },
    'balancer-truncated': {
      title: 'Long responses through the balancer arrive truncated',
      likely: [
        {
          cause: 'the balancer cannot buffer long responses',
          check: 'check whether its error log reports a failed write to a temporary file',
        },
        EDGE_BEFORE_BALANCER,
        PROXY_BEHIND_BALANCER,
      ],
      layer: 'balancer',
      symptom: null,
      firstCheck: withSetting(
        'Temporary files',
        "Read the balancer's error log: can it write to its temporary folder (such as `proxy_temp_path` in nginx), and is that disk full?",
      ),
      detect: {
        component: 'balancer',
        codes: ['truncated'],
        explains: (match) => [...match.cases.filter(failsWith('garbage')), ...blockedCases(match)],
      },
    },
  },
} as const satisfies FindingDefinition;

export const responsesWithoutEnd = {
  id: 'responses-without-end',
  title: {
    one: '{suspect} sends responses that are too long or never end',
    several: '{suspects} send responses that are too long or never end',
    all: 'Every node sends responses that are too long or never end',
  },
  severity: 'error',
  layer: 'node',
  symptom: null,
  fix: 'infrastructure',
  firstCheck:
    'Look for what repeats in the response to the request below: an unclosed stream, a proxy that resends data, or a growing listing.',
  detect: {
    component: 'node',
    codes: ['too-long'],
    attribution: 'attributed',
    explains: (match) => [...endlessResponses(match), ...blockedCases(match), ...affectedBalancerReads(match)],
    ...endlessEvidence,
  },
  variants: {
    balancer: {
      title: 'Responses through the balancer are too long or never end',
      layer: 'balancer',
      detect: {
        component: 'balancer',
        codes: ['too-long'],
        when: (match) => !endlessResponses(match).some(isDirect),
        explains: endlessResponses,
        ...endlessEvidence,
      },
    },
  },
} as const satisfies FindingDefinition;

export const nodeLongResponsesStall = {
  id: 'node-long-responses-stall',
  title: {
    one: '{suspect}: responses above {bytes} bytes are truncated or lost',
    several: '{suspects}: responses above {bytes} bytes are truncated or lost',
  },
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck:
    "From here, ping {suspects} with full-size, unfragmented packets (`ping -M do -s 1472 HOST`), then compare the MTU of every hop: VPN, overlay network, tunnel. If responses are truncated rather than lost, look for a full disk or buffer on the node's proxy.",
  outranks: ['node-drops-connections'],
  detect: {
    component: 'node',
    codes: ['no-answer'],
    // Whether a response is lost depends on its size.
    where: (judged) => dataFieldIs(judged, 'pattern', 'size'),
    explains: (match) => [
      ...[...match.cases, ...casesServedByNodes(match)].filter(failsWith('no-answer')),
      ...effectsOfLostRequests(match),
    ],
    facts: ({ failures }) =>
      failures.map((judged) => {
        const lostResponses = highestWithUnit(judged, 'lost', 'response');
        const stalledBytes = joinDistinct(judged, 'stalledBytes');
        const arrivedBytes = joinDistinct(judged, 'arrivedBytes');
        return factIfDefined`${lostResponses} from ${judged.test.node} with ${stalledBytes} bytes or more were truncated or lost; all others arrived, the longest with ${arrivedBytes} bytes`;
      }),
    next: ({ view, nodes: [node = ''] }) => longResponseCommand(view, node),
    comparedWith: 'same-checks',
  },
  values: { bytes: ({ failures }) => lowestValue(failures, 'arrivedBytes') },
} as const satisfies FindingDefinition;
