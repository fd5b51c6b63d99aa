import { sumBy } from 'es-toolkit';
import {
  balancerReachCases,
  dataFieldIs,
  dataNumber,
  dataStrings,
  failedWith,
  failsWith,
  hasDataField,
  isFailedCase,
  isOfCheck,
} from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import type { PatternName } from '../../../model/pattern-name.js';
import { failureOriginsIn } from '../../../patterns/failure-origins.js';
import { isUnknownToken } from '../../facts/case-kinds.js';
import { requestSeriesOfRun } from '../../facts/failure-patterns.js';
import { nodePatternOf } from '../../facts/node-of-case.js';
import { isEffectOfOtherDatabase } from '../../facts/other-database.js';
import { rejectsUsersByPath } from '../../facts/rejected-paths.js';
import { isServerError } from '../../facts/store-effects.js';
import { wholeClusterSuspect } from '../../facts/suspects.js';
import { countText, distinctValues, factIfDefined, firstDistinctLines, joinDistinct, reasonsOf } from '../../phrases/fact-text.js';
import { tokenLoopCommand } from '../../phrases/follow-up.js';
import type { FindingDefinition, Match } from '../definition.js';
import { affectedBalancerChats, casesServedByNodes, effectsOfLostRequests } from '../effects.js';
import { someFailureHasData } from '../match-queries.js';
import { suggestDoctor } from '../next-commands.js';

const MAX_PROCESS_FACTS = 5;

const processFacts = ({ failures }: Match): readonly string[] => firstDistinctLines(MAX_PROCESS_FACTS, reasonsOf(failures));

const differsInErrors = (judged: JudgedCase): boolean => dataFieldIs(judged, 'differsIn', 'errors');

const TIME_AND_LOAD_PATTERNS: readonly (PatternName | undefined)[] = ['outages', 'stopped', 'by-load', 'by-rate'];

/** True if the errors depend on the time, the load or a store, and so not on which worker takes the request. */
function hasOtherCause(view: RunView, judged: JudgedCase): boolean {
  if (TIME_AND_LOAD_PATTERNS.includes(nodePatternOf(view, judged))) return true;
  const failureOrigins = failureOriginsIn(requestSeriesOfRun(view));
  return failureOrigins.some(({ site: [from, to] }) => from.id === judged.test.node && to?.kind === 'store');
}

const serverErrorsOf = (match: Match): readonly JudgedCase[] => [
  ...match.cases.filter(
    (judged) => (isFailedCase(judged) && dataNumber(judged, 'status') >= 500) || failedWith(judged, 'internal-error', 'gateway-error'),
  ),
  ...casesServedByNodes(match).filter(isServerError),
  ...affectedBalancerChats(match, isServerError),
];

const unknownTokensOf = (match: Match): readonly JudgedCase[] => [
  ...[...match.cases, ...casesServedByNodes(match)].filter(isUnknownToken),
  ...affectedBalancerChats(match, isUnknownToken),
  ...match.cases.filter((judged) => isEffectOfOtherDatabase(match.view, judged)),
];

function effectsOfDifferentWorkers(match: Match): readonly JudgedCase[] {
  const { cases } = match;
  const comparisons = cases.filter((judged) => isOfCheck(judged, 'same-inventory', 'same-version', 'consistency', 'node-models'));
  return [
    ...effectsOfLostRequests(match),
    ...cases.filter(failsWith('several-processes')),
    ...(cases.some(differsInErrors) ? serverErrorsOf(match) : unknownTokensOf(match)),
    ...(cases.some((judged) => dataFieldIs(judged, 'differsIn', 'configuration')) ? comparisons.filter(isFailedCase) : []),
  ];
}

const shareOfResponses =
  (description: string) =>
  ({ failures }: Match) => {
    const total = (field: 'lost' | 'of'): number => sumBy(failures, (judged) => dataNumber(judged, field));
    return total('of') === 0 ? [] : [`${total('lost')} of ${total('of')} responses ${description}`];
  };

/** True if the nodes only look like one process, and no test has shown that they share state. */
const isUnproven = (failures: readonly JudgedCase[]): boolean => failures.some((judged) => dataFieldIs(judged, 'proven', false));

export const nodeHasSeveralProcesses = {
  id: 'node-has-several-processes',
  title: {
    one: 'Several processes respond at the address of {suspect}',
    several: 'Several processes respond at the addresses of {suspects}',
    all: 'Several processes respond at the address of every node',
  },
  severity: 'warning',
  layer: 'node',
  symptom: null,
  fix: 'harness',
  firstCheck:
    "Are they workers? Then declare their number for each such node in the cluster file, as in workers: 2. Otherwise, the node's url leads to a balancer or to a stray process.",
  detect: {
    component: 'node',
    codes: ['several-processes'],
    // The variants handle 2 other cases: the cluster file declares a number of `workers`, or the address `leadsTo` other nodes.
    where: (judged) => !hasDataField(judged, 'workers') && !hasDataField(judged, 'leadsTo'),
    facts: (match) => [
      ...processFacts(match),
      // Each process lists HTTP methods in its own random order, so the order identifies the process.
      'new connections list the allowed HTTP methods in different orders; each process picks a random order at startup',
    ],
  },
  variants: {
    'more-than-declared': {
      title: {
        one: '{suspect} has more processes than declared',
        several: '{suspects} have more processes than declared',
        all: 'Every node has more processes than declared',
      },
      severity: 'error',
      fix: 'infrastructure',
      firstCheck: "List the processes that serve the node's address, and compare their number with workers: in the cluster file.",
      detect: {
        component: 'node',
        codes: ['several-processes'],
        where: (judged) => hasDataField(judged, 'workers') && !hasDataField(judged, 'leadsTo'),
        facts: processFacts,
      },
    },
    'other-nodes': {
      title: {
        one: 'The address of {suspect} seems to lead to other nodes',
        several: 'The addresses of {suspects} seem to lead to other nodes',
        all: 'The address of every node seems to lead to other nodes',
      },
      firstCheck: "Check the node's url in the cluster file: it must lead to that node alone, not to a balancer.",
      detect: {
        component: 'node',
        codes: ['several-processes'],
        where: (judged) => hasDataField(judged, 'leadsTo'),
        facts: processFacts,
      },
    },
  },
} as const satisfies FindingDefinition;

export const nodeWorkersDiffer = {
  id: 'node-workers-differ',
  title: { one: '{suspect} accepts a user token only intermittently', several: '{suspects} accept a user token only intermittently' },
  likely: [
    {
      cause: 'one worker fell back to SQLite, or uses another database',
      check: 'compare the databases in the startup logs of the processes',
    },
    {
      cause: 'a proxy spreads reads over a database and its lagging replica',
      check: 'repeat `SELECT @@hostname` on new connections to the database host of aisbf.json',
    },
  ],
  severity: 'error',
  layer: 'database',
  symptom: 'change-not-visible',
  fix: 'infrastructure',
  firstCheck: 'List the processes that serve the address of {suspects}, and compare their start times and startup logs.',
  outranks: ['node-has-several-processes'],
  detect: {
    component: 'node',
    where: (judged) => isFailedCase(judged) && dataFieldIs(judged, 'pattern', 'workers'),
    when: ({ view, cases }) => !cases.some((judged) => differsInErrors(judged) && hasOtherCause(view, judged)),
    explains: effectsOfDifferentWorkers,
    facts: shareOfResponses("that depend on a user's token reject it as unknown; the same token is accepted in the others"),
    next: ({ view, nodes: [node = ''] }) => tokenLoopCommand(view, node),
    comparedWith: 'same-checks',
  },
  variants: {
    'every-node': {
      when: ({ failures, isOnEveryNode }) => isOnEveryNode && failures.every((judged) => dataFieldIs(judged, 'differsIn', 'database')),
      suspects: () => [wholeClusterSuspect],
      title: 'Every node accepts a user token only intermittently',
      firstCheck:
        "Find out where the database address in the nodes' aisbf.json leads: from a node's machine, repeat `SELECT @@hostname, @@port` on new connections.",
      likely: [
        { cause: 'that address leads to several servers, or to a lagging replica', check: 'check whether the results differ' },
        { cause: 'another client keeps changing the tokens', check: 'check whether the rows of user_api_tokens change between two reads' },
        { cause: 'a worker of each node fell back to SQLite', check: 'compare the databases in the startup logs of the processes' },
      ],
    },
    'by-path': {
      when: ({ view, failures, nodes }) =>
        failures.every((judged) => dataFieldIs(judged, 'differsIn', 'database')) && nodes.every((node) => rejectsUsersByPath(view, node)),
      suspects: ({ suspects, isOnEveryNode }) => (isOnEveryNode ? [wholeClusterSuspect] : suspects),
      // Without a command here, the report suggests the failed request instead of the loop above.
      next: () => undefined,
      title: {
        one: '{suspect} rejects user tokens on some paths only',
        several: '{suspects} reject user tokens on some paths only',
        all: 'Every node rejects user tokens on some paths only',
      },
      layer: 'auth',
      symptom: 'token-works-here-not-there',
      firstCheck: "Send a rejected request to a node's own port, on its machine.",
      likely: [
        {
          cause: 'a proxy or sidecar replaces the Authorization header on these paths',
          check: "check whether the request succeeds on the node's own port",
        },
        {
          cause: 'a proxy sends these paths to another service or environment',
          check: "check whether the request is missing from the node's access log",
        },
      ],
    },
    configuration: {
      when: someFailureHasData('differsIn', 'configuration'),
      facts: shareOfResponses('show different global tokens, providers or rotations from the rest'),
      title: {
        one: 'The configuration of {suspect} varies between requests',
        several: 'The configurations of {suspects} vary between requests',
      },
      layer: 'node',
    },
    errors: {
      when: someFailureHasData('differsIn', 'errors'),
      facts: shareOfResponses('to identical requests are server errors; no other node has any'),
      firstCheck: 'Read the log of {suspects} for one of these errors.',
      likely: [
        {
          cause: 'the node runs short of file descriptors, memory or database connections',
          check: 'check whether its log has the same exception for each error',
        },
        { cause: 'one of several workers is broken', check: 'check whether all errors in the log come from one process id' },
        {
          cause: 'a proxy in front generates the errors',
          check: "check whether the failed requests are missing from the node's access log",
        },
      ],
      title: {
        one: '{suspect} returns errors for some identical requests',
        several: '{suspects} return errors for some identical requests',
      },
      layer: 'node',
      symptom: 'every-other-request-fails',
    },
  },
} as const satisfies FindingDefinition;

export const nodesAreOneProcess = {
  id: 'nodes-are-one-process',
  title: '{suspects} are one process, declared as {count} nodes',
  severity: 'error',
  layer: 'node',
  symptom: null,
  fix: 'harness',
  firstCheck: 'Compare the addresses of {suspects} in the cluster file: a name, a proxy or a balancer leads to the same node twice.',
  detect: {
    component: 'node',
    codes: ['one-process'],
    splitBy: (judged) => dataStrings(judged, 'nodes'),
    combine: true,
    // There are 2 side effects: comparisons have no other node left, and the balancer seems never to reach some of these nodes.
    explains: ({ view, nodes }) => [
      ...view.cases.filter((judged) => dataFieldIs(judged, 'because', 'one-process')),
      ...balancerReachCases(view).filter((judged) => failedWith(judged, 'node-not-reached') && nodes.includes(judged.test.node ?? '')),
    ],
    facts: ({ failures }) => [
      isUnproven(failures)
        ? factIfDefined`${joinDistinct(failures, 'nodes')} list the allowed HTTP methods in the same order, which each process picks at random on startup`
        : factIfDefined`failed logins with a made-up username on one of ${joinDistinct(failures, 'nodes')} locked that name on the others, although each process keeps its own count`,
      factIfDefined`they give ${joinDistinct(failures, 'origins')} as their own address`,
      'comparisons count them as one node',
    ],
    next: (match) => (isUnproven(match.failures) ? undefined : suggestDoctor(match)),
  },
  values: { count: ({ failures }) => countText(distinctValues(failures, 'nodes')) },
  variants: {
    'looks-alike': {
      when: ({ failures }) => isUnproven(failures),
      title: '{suspects} look like one process, declared as {count} nodes',
      severity: 'warning',
    },
  },
} as const satisfies FindingDefinition;
