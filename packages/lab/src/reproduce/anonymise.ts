import { type Assessment, caseId, type TestCase } from 'aisbf-check';
import { mapTexts } from 'aisbf-check/runs';
import { labSpecSchema } from '../spec/lab-spec-schema.js';
import type { LabSpec } from '../spec/spec.js';
import type { RecordedShape } from './recorded-shape.js';

/** The keys of a lab spec whose values are never renamed, because they are enum values or come from the lab itself. */
const UNCHANGED_KEYS = new Set(['kind', 'type', 'role', 'scope', 'contract', 'release', 'environment', 'schema', 'account']);

const numbered = (word: string, names: readonly string[]): readonly (readonly [string, string])[] =>
  names.map((name, index) => [name, `${word}-${index + 1}`] as const);

/** The parts of a Redis key prefix that every AISBF cluster has. */
const COMMON_PREFIX_PARTS = ['aisbf', 'response', 'cache'];

/** Maps every name in a cluster to a neutral one, such as `node-1`. */
function pseudonymsOf(spec: LabSpec): ReadonlyMap<string, string> {
  const { production, staging } = spec.environments;
  const prefixParts = [production, staging].flatMap(({ cachePrefix, responsePrefix }) =>
    `${cachePrefix}:${responsePrefix}`.split(/[^\w-]+/),
  );
  const userProviderIds = spec.identities.flatMap((identity) => (identity.own === undefined ? [] : [identity.own.id]));
  return new Map([
    ...numbered(
      'prefix',
      [...new Set(prefixParts)].filter((part) => part !== '' && !COMMON_PREFIX_PARTS.includes(part)),
    ),
    ...numbered('user', [...new Set(spec.identities.flatMap(({ id, username }) => [id, username ?? id]))]),
    ...numbered('own-provider', [...new Set(userProviderIds)]),
    ...numbered(
      'provider',
      spec.providers.map(({ id }) => id),
    ),
    ...numbered(
      'rotation',
      spec.rotations.map(({ id }) => id),
    ),
    ...numbered(
      'autoselect',
      spec.autoselects.map(({ id }) => id),
    ),
    ...numbered(
      'route',
      spec.routes.map(({ id }) => id),
    ),
    ...numbered(
      'node',
      spec.nodes.map(({ id }) => id),
    ),
    [spec.cluster, 'cluster'],
    [production.name, 'production'],
    [staging.name, 'staging'],
  ]);
}

/** Creates a function that replaces whole names in a text. `ops` does not match inside `ops-2`. */
function createRenamer(pseudonyms: ReadonlyMap<string, string>): (text: string) => string {
  const longestFirst = [...pseudonyms.keys()].toSorted((a, b) => b.length - a.length).map((name) => name.replace(/[^\w]/g, '\\$&'));
  const namePattern = new RegExp(`(?<![\\w-])(?:${longestFirst.join('|')})(?![\\w-])`, 'g');
  return (text) => text.replace(namePattern, (found) => pseudonyms.get(found) ?? found);
}

/** Renames the components of a test case. The check's id stays. */
const renameCase = ({ node, identity, route, part, ...fixed }: TestCase, rename: (text: string) => string): TestCase => ({
  ...fixed,
  ...(node === undefined ? {} : { node: rename(node) }),
  ...(identity === undefined ? {} : { identity: rename(identity) }),
  ...(route === undefined ? {} : { route: rename(route) }),
  ...(part === undefined ? {} : { part: rename(part) }),
});

/** Replaces the recorded cluster's names with pseudonyms, in both the assessed run and the lab that should reproduce it. */
export function anonymise(recorded: Assessment, shape: RecordedShape): { readonly recorded: Assessment; readonly shape: RecordedShape } {
  const rename = createRenamer(pseudonymsOf(shape.spec));
  const spec = mapTexts(shape.spec, (text, key) => (UNCHANGED_KEYS.has(key) ? text : rename(text)));
  const { view, document } = recorded;
  return {
    shape: { ...shape, spec: labSpecSchema.parse(spec), madeUp: shape.madeUp.map(rename) },
    recorded: {
      ...recorded,
      view: { ...view, cells: view.cells.map((judged) => ({ ...judged, id: caseId(renameCase(judged.cell, rename)) })) },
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
