import { streamingSpecs, testsSpecStreams } from '../../../engine/streaming-specs.js';
import { dataString, failsWith, isPassedCase } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { plural } from '../../../model/plural.js';
import { isThroughBalancer } from '../../facts/case-kinds.js';
import { isCutStream } from '../../facts/cut-stream.js';
import { decisiveExchange } from '../../facts/exchanges.js';
import { failsDirectlyToo, passesOnSomeNode, sameCaseOnEachNode } from '../../facts/node-comparisons.js';
import { withSetting } from '../../phrases/balancer-settings.js';
import { factIfDefined, firstDistinctLines, joinDistinct } from '../../phrases/fact-text.js';
import { EDGE_BEFORE_BALANCER, PROXY_BEHIND_BALANCER } from '../balancer/likely-causes.js';
import type { FindingDefinition, Match } from '../definition.js';
import { suggestResendingChat } from '../next-commands.js';

const MAX_BALANCER_EXAMPLES = 1;
const MAX_NODE_EXAMPLES = 3;

const isCausedByBalancer = (judged: JudgedCase, view: RunView): boolean =>
  passesOnSomeNode(view, judged) && !failsDirectlyToo(view, judged);

function relayedByBalancer(view: RunView, hasSameFailure: (judged: JudgedCase) => boolean): readonly JudgedCase[] {
  return view.cases.filter((judged) => isThroughBalancer(judged) && hasSameFailure(judged) && failsDirectlyToo(view, judged));
}

/** `spreadMs` is the time over which the chunks of the stream arrived. `elsewhereMs`, used below, is that time on the nodes that serve as reference. */
const describeBufferedStream = (judged: JudgedCase): string | undefined =>
  factIfDefined`a complete stream arrived within ${joinDistinct(judged, 'spreadMs')} ms in each of ${joinDistinct(judged, 'tries')} tries`;

function describeTruncatedStream(view: RunView, judged: JudgedCase): string {
  const arrivalsMs = decisiveExchange(view, judged)?.http.arrivalsMs ?? [];
  return `a stream ended after ${plural(arrivalsMs.length, 'chunk')} and ${Math.round(arrivalsMs.at(-1) ?? 0)} ms, before it was complete`;
}

function describeCompleteStream({ view, failures }: Match): readonly string[] {
  const passingCases = failures.flatMap((judged) => sameCaseOnEachNode(view, judged).find(isPassedCase) ?? []);
  const descriptions = passingCases.map(
    (judged) => factIfDefined`${judged.test.node} sent a complete stream of ${joinDistinct(judged, 'pieces')} chunks`,
  );
  return firstDistinctLines(1, descriptions);
}

const isCompressed = (judged: JudgedCase): boolean => dataString(judged, 'encoding') !== undefined;

/** The cluster file says that applications stream. */
const needsStreams = ({ view: { ctx }, failures }: Match): boolean =>
  ctx.cluster.routes.some(({ expect }) => expect.streaming === true) ||
  (failures.some(({ test }) => testsSpecStreams(test)) && streamingSpecs(ctx.cluster).some(({ severity }) => severity !== 'warning'));

const BY_COMPRESSION = {
  when: ({ failures }: Match) => failures.some(isCompressed),
  facts: ({ failures }: Match) => [
    ...firstDistinctLines(
      1,
      failures
        .filter(isCompressed)
        .map(
          (judged) =>
            factIfDefined`with ${joinDistinct(judged, 'encoding')} ${describeBufferedStream(judged)}; uncompressed, it arrived over ${joinDistinct(judged, 'elsewhereMs')} ms`,
        ),
    ),
    'browsers and the openai packages accept compression; curl does so only with --compressed',
  ],
} as const;

export const balancerBuffersStreams = {
  id: 'balancer-buffers-streams',
  title: 'Streams through the balancer arrive all at once (buffered)',
  likely: [
    { cause: 'the balancer buffers or compresses responses', check: 'search its configuration for buffering and compression' },
    PROXY_BEHIND_BALANCER,
    EDGE_BEFORE_BALANCER,
  ],
  severity: 'warning',
  layer: 'balancer',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: withSetting(
    'Buffering',
    'Find the proxy on this path that buffers responses, starting with the balancer (such as `proxy_buffering` in nginx).',
  ),
  detect: {
    component: 'balancer',
    codes: ['buffered'],
    where: (judged, view) => (isCompressed(judged) || passesOnSomeNode(view, judged)) && !failsDirectlyToo(view, judged),
    facts: ({ failures }) =>
      firstDistinctLines(
        MAX_BALANCER_EXAMPLES,
        failures.map(
          (judged) =>
            factIfDefined`through the balancer, ${describeBufferedStream(judged)}; sent directly, it was spread over ${joinDistinct(judged, 'elsewhereMs')} ms`,
        ),
      ),
    next: suggestResendingChat,
  },
  variants: {
    declared: { when: needsStreams, severity: 'error' },
    compressed: {
      ...BY_COMPRESSION,
      title: 'Compression holds back streams through the balancer',
      firstCheck: withSetting('Compression', 'Exclude text/event-stream from compression in the balancer, or in the edge in front of it.'),
    },
  },
} as const satisfies FindingDefinition;

export const nodeBuffersStreams = {
  id: 'node-buffers-streams',
  title: {
    one: 'Streamed responses from {suspect} arrive all at once (buffered)',
    several: 'Streamed responses from {suspects} arrive all at once',
  },
  severity: 'error',
  layer: 'node',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: withSetting(
    'Buffering',
    'Look for a proxy in front of {suspect} (a sidecar, or a web server on its machine) and turn its response buffering off.',
  ),
  detect: {
    component: 'node',
    codes: ['buffered'],
    where: (judged, view) => isCompressed(judged) || passesOnSomeNode(view, judged),
    explains: ({ view }) => relayedByBalancer(view, failsWith('buffered')),
    facts: ({ failures }) =>
      firstDistinctLines(
        MAX_NODE_EXAMPLES,
        failures.map(
          (judged) =>
            factIfDefined`on ${judged.test.node}, ${describeBufferedStream(judged)}; on other nodes, it was spread over ${joinDistinct(judged, 'elsewhereMs')} ms`,
        ),
      ),
    next: suggestResendingChat,
  },
  variants: {
    compressed: {
      ...BY_COMPRESSION,
      title: { one: 'Compression holds back streams from {suspect}', several: 'Compression holds back streams from {suspects}' },
      firstCheck: withSetting('Compression', 'Exclude text/event-stream from compression in the proxy in front of {suspects}.'),
    },
  },
} as const satisfies FindingDefinition;

export const balancerCutsStreams = {
  id: 'balancer-cuts-streams',
  title: 'Streams through the balancer end too early',
  likely: [
    { cause: 'a time or size limit of the balancer ends them', check: 'read in its log which side closed the connection' },
    EDGE_BEFORE_BALANCER,
    PROXY_BEHIND_BALANCER,
  ],
  severity: 'error',
  layer: 'balancer',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: withSetting(
    'Timeouts',
    "Check that the balancer's idle timeout, response timeout and response size limit allow a long stream.",
  ),
  detect: {
    component: 'balancer',
    where: (judged, view) => isCutStream(view, judged) && isCausedByBalancer(judged, view),
    facts: (match) => [
      ...firstDistinctLines(
        MAX_BALANCER_EXAMPLES,
        match.failures.map((judged) => `through the balancer, ${describeTruncatedStream(match.view, judged)}`),
      ),
      ...describeCompleteStream(match),
    ],
    next: suggestResendingChat,
  },
} as const satisfies FindingDefinition;

export const nodeCutsStreams = {
  id: 'node-cuts-streams',
  title: {
    one: 'Streams from {suspect} end too early, unlike those from other nodes',
    several: 'Streams from {suspects} end too early',
  },
  severity: 'error',
  layer: 'node',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: withSetting(
    'Timeouts',
    "Look for a proxy in front of {suspect} (a sidecar, or a web server on its machine) and compare its time and size limits with another node's.",
  ),
  detect: {
    component: 'node',
    // If the stream is cut on every node, the provider is the cause.
    where: (judged, view) => isCutStream(view, judged) && passesOnSomeNode(view, judged),
    explains: ({ view }) => relayedByBalancer(view, (judged) => isCutStream(view, judged)),
    facts: (match) => [
      ...firstDistinctLines(
        MAX_NODE_EXAMPLES,
        match.failures.map((judged) => `on ${judged.test.node}, ${describeTruncatedStream(match.view, judged)}`),
      ),
      ...describeCompleteStream(match),
    ],
    next: suggestResendingChat,
  },
} as const satisfies FindingDefinition;
