import { dataStrings, failedWith } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { wholeClusterSuspect } from '../../facts/suspects.js';
import { factIfDefined, joinDistinct, nodeNames } from '../../phrases/fact-text.js';
import type { FindingDefinition, Match } from '../definition.js';

/** True for the sub-test that tries the sessions of other nodes on one node. Its result field `honours` lists the nodes whose sessions worked. */
const isSessionComparison = ({ test }: JudgedCase): boolean => test.part === 'honoured';

const lacksMajority = (view: RunView): boolean =>
  view.cases.some((judged) => failedWith(judged, 'differs-no-majority') && isSessionComparison(judged));

/** True if the failing node was tested with its own session. The result field `anchors` lists the nodes whose sessions it was sent. */
const wasLoggedInOn = ({ failures }: Match): boolean =>
  failures.some((judged) => dataStrings(judged, 'anchors').includes(judged.test.node ?? ''));

export const nodeOwnSessionSecret = {
  id: 'node-own-session-secret',
  title: '{suspect} signs dashboard sessions with its own secret',
  severity: 'error',
  layer: 'auth',
  symptom: 'token-works-here-not-there',
  fix: 'infrastructure',
  firstCheck:
    "Compare session_secret.key in {suspect}'s .aisbf folder with another node's (comparing checksums is enough). If the balancer keeps each session on one node, set entry.stickySessions: true.",
  detect: {
    component: 'node',
    codes: ['session-refused'],
    where: isSessionComparison,
    when: ({ view }) => !lacksMajority(view),
    facts: ({ failures }) => [
      factIfDefined`${nodeNames(failures)} accepts only sessions from ${joinDistinct(failures, 'honours')}; the others accept each other's` ??
        factIfDefined`${nodeNames(failures)} rejects sessions from other nodes; the others accept each other's`,
    ],
  },
  variants: {
    // The node's own session could not be tested, for example because the login failed there.
    'own-untested': {
      when: (match) => !wasLoggedInOn(match),
      title: '{suspect} rejects the dashboard sessions of other nodes',
      likely: [
        { cause: 'It has its own session_secret.key', check: 'check whether a session started on {suspect} itself stays valid' },
        {
          cause: 'A proxy in front of it removes the Cookie header',
          check: 'check whether a session started on {suspect} itself is lost too',
        },
      ],
    },
    'no-session': {
      when: (match) => wasLoggedInOn(match) && match.failures.every((judged) => dataStrings(judged, 'honours').length === 0),
      title: '{suspect} rejects all dashboard sessions, even its own',
      likely: [
        {
          cause: 'A proxy in front of it removes the Cookie header',
          check: "check whether a session started on the node's own port persists",
        },
        { cause: 'It cannot keep sessions', check: 'look for an error at the login in its log, then at its clock and its .aisbf folder' },
      ],
      firstCheck: "On {suspect}'s machine, log in on the node's own port, and load the dashboard with that cookie.",
    },
  },
} as const satisfies FindingDefinition;

export const sessionsNotShared = {
  id: 'sessions-not-shared',
  title: "No node accepts another's dashboard sessions",
  severity: 'error',
  layer: 'auth',
  symptom: 'token-works-here-not-there',
  fix: 'infrastructure',
  firstCheck:
    'Give all nodes one session_secret.key, because each node creates its own at its first start. If the balancer keeps each session on one node, set entry.stickySessions: true in the cluster file.',
  detect: {
    component: 'node',
    codes: ['session-refused', 'differs-no-majority'],
    where: isSessionComparison,
    when: ({ view }) => lacksMajority(view),
    combine: true,
    suspects: () => [wholeClusterSuspect],
    facts: ({ failures }) => [factIfDefined`no group of nodes that accept each other's sessions is a majority: ${nodeNames(failures)}`],
  },
  variants: {
    'two-nodes': {
      // Either of the 2 nodes may be the wrong one.
      when: ({ nodes }) => nodes.length === 2,
      suspects: ({ suspects }) => suspects,
      rivals: ({ suspects }) => suspects.map((suspect) => [suspect]),
      attribution: 'ambiguous',
      title: "{suspects} do not accept each other's dashboard sessions",
    },
  },
} as const satisfies FindingDefinition;
