import type { CaseId, Suspect } from 'aisbf-check/runs';
import { mapTexts } from 'aisbf-check/runs';
import { escapeRegExp, mapValues } from 'es-toolkit';
import { scriptSchema } from 'fake-aisbf/upstreams';
import { z } from 'zod';
import { replaySchema } from '../../components/replay/replay.js';
import { labSpecSchema } from '../../topology/lab-spec-schema.js';
import type { LabSpec } from '../../topology/spec.js';
import type { ApplicationRequest } from './application/application-requests.js';
import type { ReproductionPlan } from './plan-reproduction.js';

/** The keys whose values are never renamed, because they are enum values or come from the lab itself. */
const UNCHANGED_KEYS = new Set([
  'kind',
  'type',
  'role',
  'scope',
  'contract',
  'release',
  'environment',
  'schema',
  'account',
  'content-type',
]);
const RESPONSE_KEYS = new Set(['body', 'text', 'location', 'server', 'www-authenticate']);

const numbered = (word: string, names: readonly string[]): readonly (readonly [string, string])[] =>
  names.map((name, index) => [name, `${word}-${index + 1}`] as const);

/** The parts of a Redis key prefix that every AISBF cluster has. */
const COMMON_PREFIX_PARTS = ['aisbf', 'response', 'cache'];

const idsOf = (items: readonly { readonly id: string }[]): readonly string[] => items.map(({ id }) => id);

function pseudonymsOf(spec: LabSpec): ReadonlyMap<string, string> {
  const { production, staging } = spec.environments;
  const prefixParts = [production, staging].flatMap(({ cachePrefix, responsePrefix }) =>
    `${cachePrefix}:${responsePrefix}`.split(/[^\w-]+/),
  );
  const customPrefixParts = [...new Set(prefixParts)].filter((part) => part !== '' && !COMMON_PREFIX_PARTS.includes(part));
  const userNames = [...spec.identities, ...(spec.dashboards ?? [])].flatMap(({ id, username }) => [id, username ?? id]);
  const privateProviders = spec.identities.flatMap(({ own }) => own ?? []);
  return new Map([
    ...numbered('prefix', customPrefixParts),
    ...numbered('user', [...new Set(userNames)]),
    ...numbered('own-provider', [...new Set(idsOf(privateProviders))]),
    ...numbered('provider', idsOf(spec.providers)),
    ...numbered('rotation', idsOf(spec.rotations)),
    ...numbered('autoselect', idsOf(spec.autoselects)),
    ...numbered('route', idsOf(spec.routes)),
    ...numbered('node', idsOf(spec.nodes)),
    [spec.cluster, 'cluster'],
    [production.name, 'production'],
    [staging.name, 'staging'],
  ]);
}

type Rename = (text: string) => string;

/** A route may be called `chat` and an identity `user`, but these words of the protocol must stay. */
const PROTOCOL_WORDS = String.raw`chat[./]completion|^/api/(?:v1|u)\b|"(?:model|content|role|name|message|index|error)"(?=:)|"assistant"`;

/** @param joiner matches a character that makes a name part of a longer one */
function createRenamer(pseudonyms: ReadonlyMap<string, string>, joiner: string): Rename {
  const longestFirst = [...pseudonyms.keys()].toSorted((a, b) => b.length - a.length);
  const names = longestFirst.map(escapeRegExp).join('|');
  // In a JSON body, the letter of an escaped line break may precede a name.
  const pattern = new RegExp(String.raw`${PROTOCOL_WORDS}|(?:(?<!${joiner}|\\)|(?<=\\[nrt]))(?:${names})(?!${joiner})`, 'g');
  return (text) => text.replace(pattern, (found) => pseudonyms.get(found) ?? found);
}

/** The first field of a test case's id is its check, and the fifth is its entry. */
const renameCase = (id: CaseId, rename: Rename): CaseId =>
  id
    .split('/')
    .map((field, index) => (index === 0 || index === 4 ? field : encodeURIComponent(rename(decodeURIComponent(field)))))
    .join('/');

/** The name of a spec may quote its prompt, for example with `each`. The last field of a test case's id is that name. */
function withoutNamesOfPassedSpecs(plan: ReproductionPlan): ReproductionPlan {
  const { shape, recorded, failedSpecs } = plan;
  if (shape.spec.specs === undefined) return plan;
  const names = shape.spec.specs.map(({ name }) => String(name)).filter((name) => !failedSpecs.some((spec) => spec.name === name));
  const pseudonyms = new Map(numbered('passed-spec', names));
  const specs = shape.spec.specs.map(({ name, ...spec }) => ({ name: pseudonyms.get(String(name)) ?? name, ...spec }));
  const passed = [...recorded.passed].map((id) => id.replace(/[^/]+$/, (name) => pseudonyms.get(decodeURIComponent(name)) ?? name));
  return { ...plan, shape: { ...shape, spec: { ...shape.spec, specs } }, recorded: { ...recorded, passed: new Set(passed) } };
}

/** `mapTexts` changes only strings, so an expectation keeps its type. */
const expectationsSchema = z.array(z.custom<ApplicationRequest['expected']['expect'][number]>());

function renameRequest(
  request: ApplicationRequest,
  rename: Rename,
  renameValue: (text: string, key: string) => string,
): ApplicationRequest {
  const { spec, identity, path, headers, json, text, expected } = request;
  return {
    ...request,
    spec: rename(spec),
    identity: identity && rename(identity),
    path: rename(path),
    headers: mapValues(headers, renameValue),
    json: mapTexts(json, renameValue),
    text: text && rename(text),
    expected: { ...expected, expect: expectationsSchema.parse(mapTexts(expected.expect, renameValue)) },
  };
}

export function anonymise(named: ReproductionPlan): ReproductionPlan {
  const plan = withoutNamesOfPassedSpecs(named);
  const { recorded, shape, leftOut } = plan;
  const pseudonyms = pseudonymsOf(shape.spec);
  // `ops` does not match inside the name `ops-2`, but a response may have it inside an id such as `chatcmpl-ops-2`.
  const rename = createRenamer(pseudonyms, String.raw`[\w-]`);
  const renameInResponse = createRenamer(pseudonyms, '[A-Za-z0-9]');
  const renameValue = (text: string, key: string): string => (UNCHANGED_KEYS.has(key) ? text : rename(text));
  const renameSuspect = ({ factor, level }: Suspect): Suspect => ({ factor, level: rename(level) });
  return {
    ...plan,
    shape: {
      ...shape,
      spec: labSpecSchema.parse(mapTexts(shape.spec, renameValue)),
      madeUp: shape.madeUp.map(rename),
      script: scriptSchema.parse(mapTexts(shape.script ?? [], rename)),
    },
    requests: plan.requests.map((request) => renameRequest(request, rename, renameValue)),
    leftOut: leftOut.map(rename),
    hiddenNodes: plan.hiddenNodes.map(rename),
    servingNodes: plan.servingNodes.map(rename),
    replayOf: (findings, depth) =>
      replaySchema.parse(
        mapTexts(plan.replayOf(findings, depth), (text, key) => (RESPONSE_KEYS.has(key) ? renameInResponse(text) : renameValue(text, key))),
      ),
    recorded: {
      ...recorded,
      passed: new Set([...recorded.passed].map((id) => renameCase(id, rename))),
      findings: recorded.findings.map(({ finding, failures, ...rest }) => ({
        ...rest,
        failures: failures.map((failure) => ({ ...failure, id: renameCase(failure.id, rename) })),
        finding: {
          ...finding,
          title: rename(finding.title),
          firstCheck: rename(finding.firstCheck),
          culprits: finding.culprits.map(renameSuspect),
          rivals: finding.rivals.map((group) => group.map(renameSuspect)),
        },
      })),
    },
  };
}
