import { failedWith, failsWith, isChat, isOfCheck, isPassedCase } from '../../../judge/result-queries.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import { userTokenProbes } from '../../facts/case-kinds.js';
import { passesOnSomeNode, spanSeveralProviders } from '../../facts/node-comparisons.js';
import { hasOneNode, nodePatternOf } from '../../facts/node-of-case.js';
import { acceptsConnections, timedOut } from '../../facts/node-states.js';
import { countText, factIf, factIfDefined } from '../../phrases/fact-text.js';
import type { FindingDefinition } from '../definition.js';
import { affectedBalancerChats, affectedBalancerReads, affectedCacheReads, blockedCases } from '../effects.js';

const listingsHang = (failures: readonly JudgedCase[]): boolean => failures.some((judged) => isOfCheck(judged, 'node-models'));

export const nodeRequestsHang = {
  id: 'node-requests-hang',
  title: '{suspect}: chats and model listings hang',
  likely: [
    { cause: '{suspect} cannot reach Redis', check: 'check whether `redis-cli PING` from its machine hangs' },
    {
      cause: '{suspect} cannot reach any provider (DNS, outbound proxy, firewall)',
      check: "check whether a request from its machine to a provider's endpoint hangs",
    },
  ],
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck:
    "From {suspect}'s machine, open a connection to the Redis server in its aisbf.json (name, port, firewall), then to a provider's endpoint.",
  outranks: ['node-drops-connections'],
  detect: {
    component: 'node',
    where: (judged, view) => timedOut(judged) && !hasOneNode(view),
    when({ view, failures, cases }) {
      if (!acceptsConnections(cases)) return false;
      const chatsThatPassElsewhere = failures.filter((judged) => isChat(judged) && passesOnSomeNode(view, judged));
      const hasOnlyTimeouts = cases.filter(failsWith('no-answer')).every(timedOut);
      const completesSomeChat = cases.some((judged) => isOfCheck(judged, 'route-matrix') && isPassedCase(judged));
      return spanSeveralProviders(chatsThatPassElsewhere) && hasOnlyTimeouts && !completesSomeChat;
    },
    explains: (match) => [
      ...blockedCases(match),
      ...affectedBalancerChats(match, (chat) => timedOut(chat) || failedWith(chat, 'gateway-error')),
      ...affectedBalancerReads(match),
      ...affectedCacheReads(match),
    ],
    facts: ({ view, cases }) => [
      factIf(userTokenProbes(view, cases).some(isPassedCase), 'the node could still look up a user token in the database'),
    ],
  },
  variants: {
    'chats-only': { when: ({ failures }) => !listingsHang(failures), title: '{suspect}: chats hang with every provider' },
    stopped: {
      // The node responded at first and then never again. Even the checks of tokens time out, although they call no provider.
      when: ({ view, failures }) =>
        failures.some((judged) => nodePatternOf(view, judged) === 'stopped') &&
        failures.some((judged) => isOfCheck(judged, 'auth-matrix', 'identities')),
      facts: ({ failures }) => [
        factIfDefined`${countText(failures, 'test')} timed out, with and without a provider; the node responded at first, then stopped`,
      ],
      title: '{suspect} stopped responding during the run',
      firstCheck: 'Read the last lines of the log of {suspect}: a node stops responding while it waits for MySQL or Redis.',
    },
  },
} as const satisfies FindingDefinition;
