import { type Assessment, caseId, type TestCase } from 'aisbf-check';
import { mapTexts } from 'aisbf-check/runs';
import { scriptSchema } from 'fake-aisbf/upstreams';
import { labSpecSchema } from '../spec/lab-spec-schema.js';
import type { LabSpec } from '../spec/spec.js';
import type { ReproductionPlan } from './plan-reproduction.js';
import type { RecordedShape } from './recorded-shape.js';

/** The keys of a lab spec whose values are never renamed, because they are enum values or come from the lab itself. */
const UNCHANGED_KEYS = new Set(['kind', 'type', 'role', 'scope', 'contract', 'release', 'environment', 'schema', 'account']);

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

/** Only whole names are replaced: `ops` does not match inside `ops-2`. */
function createRenamer(pseudonyms: ReadonlyMap<string, string>): (text: string) => string {
  const longestFirst = [...pseudonyms.keys()].toSorted((a, b) => b.length - a.length);
  const escapedNames = longestFirst.map((name) => name.replace(/[^\w]/g, '\\$&'));
  const namePattern = new RegExp(`(?<![\\w-])(?:${escapedNames.join('|')})(?![\\w-])`, 'g');
  return (text) => text.replace(namePattern, (found) => pseudonyms.get(found) ?? found);
}

function renameCase(testCase: TestCase, rename: (text: string) => string): TestCase {
  const renamed = { ...testCase };
  for (const field of ['node', 'identity', 'route', 'part'] as const) {
    const name = testCase[field];
    if (name !== undefined) Object.assign(renamed, { [field]: rename(name) });
  }
  return renamed;
}

export function anonymise(recorded: Assessment, shape: RecordedShape, leftOut: readonly string[] = []): ReproductionPlan {
  const rename = createRenamer(pseudonymsOf(shape.spec));
  const spec = mapTexts(shape.spec, (text, key) => (UNCHANGED_KEYS.has(key) ? text : rename(text)));
  const { view, document } = recorded;
  const testResults = view.cells.map((result) => ({
    ...result,
    id: caseId(renameCase(result.cell, rename)),
  }));
  return {
    shape: {
      ...shape,
      spec: labSpecSchema.parse(spec),
      madeUp: shape.madeUp.map(rename),
      script: scriptSchema.parse(mapTexts(shape.script ?? [], rename)),
    },
    leftOut: leftOut.map(rename),
    recorded: {
      ...recorded,
      view: { ...view, cells: testResults },
      document: {
        ...document,
        findings: document.findings.map((finding) => ({
          ...finding,
          title: rename(finding.title),
          firstCheck: rename(finding.firstCheck),
          culprits: finding.culprits.map(({ factor, level }) => ({ factor, level: rename(level) })),
        })),
      },
    },
  };
}
