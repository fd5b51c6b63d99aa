import { partition } from 'es-toolkit';
import { dataFlag, dataObject, failsWith, hasRefusal, isFailedCase, isOfCheck, numberAtKey } from '../../../judge/result-queries.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import { isTokenProbe, isUnknownToken, isUserCase } from '../../facts/case-kinds.js';
import { passesOnSomeNode } from '../../facts/node-comparisons.js';
import { withSetting } from '../../phrases/balancer-settings.js';
import { factIf, factIfDefined, joinDistinct, listFromFailures } from '../../phrases/fact-text.js';
import type { FindingDefinition, Match } from '../definition.js';
import { affectedBalancerChats, affectedBalancerReads, affectedCacheReads, failuresOfNodes } from '../effects.js';
import { areAllAmongFailures } from '../match-queries.js';
import { suggestHealthRequest } from '../next-commands.js';

const NO_MAJORITY_ADVICE =
  'Compare the configuration files of these nodes, or declare the right value (`consistency:` with `expect: equal`).';

const COPY_CONFIGURATION_ADVICE =
  'The dashboard saves global providers, rotations and autoselects only on the node that serves it. Compare providers.json, rotations.json and autoselect.json of {suspects} with those of {owners}, add what is missing, and restart.';

/** Describes a clock skew, such as `5 s behind`. The check measures a lower and an upper bound, and this uses their midpoint. */
function describeSkew(judged: JudgedCase): string {
  const skewMs = dataObject(judged, 'skewMs');
  const midpointMs = (numberAtKey(skewMs, 'low') + numberAtKey(skewMs, 'high')) / 2;
  const seconds = Math.round(midpointMs / 1000);
  return `${Math.abs(seconds)} s ${seconds < 0 ? 'behind' : 'ahead of'}`;
}

const skewFacts = ({ failures }: Match) =>
  failures.map((judged) => {
    // The clock belongs to a node or to a store. For a store, `part` is `mysql` or `redis`.
    const { node, part } = judged.test;
    const referenceClocks = joinDistinct(judged, 'against');
    return factIfDefined`according to the time it reports, ${node ?? part} is ${describeSkew(judged)} ${referenceClocks}`;
  });

const effectsOfForeignNode = (match: Match): readonly JudgedCase[] => [
  ...failuresOfNodes(match),
  ...affectedBalancerChats(match, isFailedCase),
  ...affectedBalancerReads(match),
  ...affectedCacheReads(match),
];

function unprobedNeighboursFact({ view }: Match): string | undefined {
  const names = view.ctx.cluster.neighbours.filter(({ probe }) => probe === undefined).map(({ name }) => name);
  return factIf(names.length > 0, `${names.join(', ')} could not be compared: add neighbours[].probe`);
}

/** True if the node got a token in a request that was sent without one. AISBF has different errors for a missing and an unknown token. */
const getsTokenFromProxy = ({ view, cases }: Match): boolean =>
  cases
    .filter((judged) => isOfCheck(judged, 'identities') && judged.test.part === 'no-token')
    .some((judged) => hasRefusal(judged, 'unknown-token') && passesOnSomeNode(view, judged));

export const nodeConfigDiffers = {
  id: 'node-config-differs',
  title: {
    one: '{suspect} reports a different configuration than the other nodes',
    several: '{suspects} report a different configuration than the rest',
  },
  likely: [
    { cause: 'a change was saved or deployed on some nodes only', check: 'compare the checksums of the files' },
    {
      cause: 'the files are identical, but some nodes have not been restarted since they changed',
      check: "compare each process's start time with the files' dates",
    },
    { cause: 'a cache in front of {suspect} serves old responses', check: 'look for the headers Age and X-Cache' },
  ],
  severity: 'error',
  layer: 'node',
  symptom: 'change-not-visible',
  fix: 'infrastructure',
  firstCheck: "Compare providers.json, rotations.json and autoselect.json of {suspect} with another node's, and restart after the change.",
  variants: {
    'no-majority': { title: '{suspects} report different configurations (no majority)', firstCheck: NO_MAJORITY_ADVICE },
    'fails-there': {
      title: {
        one: '{suspect} fails, and its settings differ from those of {working}',
        several: '{suspects} fail and have different settings',
      },
      firstCheck: {
        one: 'Copy the differing values in {setting} from {working} to {suspects}, and restart it. Leave {working} unchanged.',
        several: 'Copy the differing values in {setting} from {working} to {suspects}, and restart them. Leave {working} unchanged.',
      },
    },
    'model-list': {
      firstCheck:
        'A node keeps the list of models that it fetched from a provider for a day, so restart the nodes whose list is outdated. If the lists still differ, compare the models and keys in providers.json.',
    },
    'outdated-models': {
      title: {
        one: '{suspect} fails and lists other models than {working}',
        several: '{suspects} fail and list other models than {working}',
      },
      firstCheck:
        'A node keeps the list of models that it fetched from a provider for a day, so restart {suspects}. If the lists still differ, compare providers.json with that of {working}.',
    },
    // An {item} is a provider, rotation or autoselect. The {owners} are the nodes that have the item.
    'lacks-item': {
      title: { one: '{suspect} lacks {item}, which a route needs', several: '{suspects} lack {item}, which a route needs' },
      firstCheck: COPY_CONFIGURATION_ADVICE,
    },
    // Here {item} is only the kind, such as `rotation`.
    'has-none': {
      title: { one: '{suspect} has no {item}s at all', several: '{suspects} have no {item}s at all' },
      firstCheck: 'Read {file} and the startup log of {suspects}. {causes}',
    },
    'one-has-item': { title: 'Only {owners} has {item}, which a declared route needs', firstCheck: COPY_CONFIGURATION_ADVICE },
    'few-have-item': { title: 'Only {owners} have {item}, which a declared route needs', firstCheck: COPY_CONFIGURATION_ADVICE },
  },
} as const satisfies FindingDefinition;

export const nodeOtherVersion = {
  id: 'node-other-version',
  title: {
    one: '{suspect} runs a different version than the other nodes',
    several: '{suspects} run a different version than the other nodes',
  },
  severity: 'error',
  layer: 'node',
  symptom: 'change-not-visible',
  fix: 'infrastructure',
  firstCheck: 'Switch {suspect} to the version that the other nodes run, then restart.',
  variants: {
    'no-majority': { title: '{suspects} run different versions, without a majority', firstCheck: NO_MAJORITY_ADVICE },
    'fails-there': {
      title: {
        one: '{suspect} fails and runs a different version than {working}',
        several: '{suspects} fail and run a different version than {working}',
      },
      firstCheck: {
        one: 'Switch {suspects} to the same version as {working}, and restart it. Leave {working} unchanged.',
        several: 'Switch {suspects} to the same version as {working}, and restart them. Leave {working} unchanged.',
      },
    },
  },
} as const satisfies FindingDefinition;

export const notAsDeclared = {
  id: 'not-as-declared',
  title: 'No node returns the declared {item}',
  severity: 'error',
  layer: 'node',
  symptom: 'change-not-visible',
  fix: 'infrastructure',
  firstCheck: 'Compare the declared value or query of {item} with the response of one node.',
  variants: {
    'no-value': { title: 'No node returns a value for {item}' },
    // These variants are for the specs under `consistency` in the cluster file. The item may be wrong, so they name no kind of fix.
    'spec-value': { title: 'Spec "{item}": no node returns the declared value', fix: null },
    'spec-rows': { title: 'Spec "{item}": every node differs from the rows in MySQL', fix: null },
    'spec-no-match': {
      title: 'Spec "{item}": {projection} matches nothing in the response',
      fix: null,
      firstCheck: 'Compare `project` of the spec "{item}" with the response of one node. Change the spec only if that response is right.',
    },
  },
} as const satisfies FindingDefinition;

export const nodeOfAnotherEnvironment = {
  id: 'node-of-another-environment',
  title: '{suspect} recognises none of the declared tokens',
  likely: [
    { cause: 'the address of {suspect} leads to a node of another environment', check: "compare the body of GET / with another node's" },
    {
      cause: "{suspect} was started with another cluster's aisbf.json",
      check: "compare its sections auth and database with another node's",
    },
    {
      cause: 'a proxy in front of {suspect} replaces the Authorization header',
      check: "send the request to the node's own port, on its machine",
    },
  ],
  severity: 'error',
  layer: 'node',
  symptom: 'token-works-here-not-there',
  fix: 'infrastructure',
  firstCheck:
    'Find out what the address of {suspect} points to now. Check the DNS record and the service endpoints, and look for a reused pod or container address.',
  detect: {
    component: 'node',
    where: (judged, view) => isUnknownToken(judged) && isTokenProbe(judged) && passesOnSomeNode(view, judged),
    when(match) {
      const probes = match.cases.filter(isTokenProbe);
      const [userProbes, globalTokenProbes] = partition(probes, (probe) => isUserCase(match.view, probe));
      const hasBothTokenKinds = userProbes.length > 0 && globalTokenProbes.length > 0;
      // A node that accepts a neighbour's token is handled by the variant `declared-neighbour`.
      const acceptsNeighbourToken = match.cases.some(failsWith('of-neighbour'));
      return hasBothTokenKinds && areAllAmongFailures(match, probes) && !acceptsNeighbourToken;
    },
    explains: effectsOfForeignNode,
    facts: (match) => [unprobedNeighboursFact(match)],
    next: suggestHealthRequest,
  },
  values: { environment: listFromFailures('environment') },
  variants: {
    'token-from-proxy': {
      when: getsTokenFromProxy,
      title: '{suspect} reports an unknown token even for requests without one',
      firstCheck: withSetting(
        'Request headers',
        'Look for a proxy in front of {suspect} that sets the Authorization header (such as `proxy_set_header` in nginx).',
      ),
    },
    'declared-neighbour': {
      title: 'The address of {suspect} points to a node in {environment}',
      detect: {
        component: 'node',
        codes: ['of-neighbour'],
        explains: effectsOfForeignNode,
        facts: (match) => [factIfDefined`it accepts the token of ${joinDistinct(match.failures, 'environment')}`],
        next: suggestHealthRequest,
      },
    },
  },
} as const satisfies FindingDefinition;

export const clockSkew = {
  id: 'clock-skew',
  title: { one: 'The clock on {suspect} is {skew} the others', several: 'The clocks of {suspects} disagree' },
  severity: 'error',
  layer: 'node',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'Check whether time synchronisation (chrony, ntpd) is running on {suspects} and on any proxy in between.',
  detect: {
    component: 'node-or-store',
    codes: ['clock-skewed'],
    // The flag `tie` is set if the clocks disagree without a majority. The variant `tie` handles that case.
    where: (judged) => !dataFlag(judged, 'tie'),
    combine: false,
    facts: skewFacts,
    next: suggestHealthRequest,
  },
  values: { skew: listFromFailures(describeSkew) },
  variants: {
    redis: { when: ({ failures }) => failures.some(({ test }) => test.part === 'redis'), layer: 'cache' },
    mysql: { when: ({ failures }) => failures.some(({ test }) => test.part === 'mysql'), layer: 'database' },
    tie: {
      detect: {
        component: 'node-or-store',
        codes: ['clock-skewed'],
        where: (judged) => dataFlag(judged, 'tie'),
        attribution: 'ambiguous',
        facts: skewFacts,
        next: suggestHealthRequest,
      },
    },
  },
} as const satisfies FindingDefinition;

export const releaseDefect = {
  id: 'release-defect',
  title: 'AISBF {release} cannot call providers of type {types}',
  severity: 'error',
  layer: 'node',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'Look for "NameError" in a node\'s log. The type kilo works with every OpenAI-compatible endpoint; set it for {suspects}.',
  variants: {
    'user-routes': {
      title: 'AISBF {release} cannot serve user rotations or autoselects',
      fix: 'route-policy',
      firstCheck: "Have the application call a global rotation, or one of the user's own providers (user-provider/ID).",
    },
    'ollama-streams': {
      title: 'AISBF {release} cannot stream from providers of type ollama',
      firstCheck: "Set the type kilo for {suspects}, with Ollama's endpoint /v1, or have the application send plain chats.",
    },
    endpoints: {
      title: 'AISBF {release} cannot serve this endpoint',
      fix: 'route-policy',
      firstCheck: 'Have the application call the provider directly for this endpoint, or run a release without the defect.',
    },
  },
} as const satisfies FindingDefinition;

export const releaseTooOld = {
  id: 'release-too-old',
  title: 'AISBF {release} is too old for aisbf-check',
  severity: 'warning',
  layer: null,
  symptom: null,
  fix: 'harness',
  firstCheck: 'Update AISBF so that all tests can run: aisbf-check supports {oldest} to {newest}.',
  outranks: ['schema-behind'],
} as const satisfies FindingDefinition;
