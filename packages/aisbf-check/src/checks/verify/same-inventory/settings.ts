import { mapKeys, mapValues, uniq } from 'es-toolkit';
import { acceptLine } from '../../../cluster-file/acceptances.js';
import { PROVIDER_SETTINGS_CALL, type ProviderSettings, type Settings } from '../../../contracts/provider-settings.js';
import type { CheckContext } from '../../../engine/check.js';
import { attempt, type Judging, together } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { notCompared, type Providers, readSettings, SETTINGS } from '../../../engine/provider-settings.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import type { TestResult } from '../../../model/test-result.js';
import { comparisonOf, judgeAgainstMajority, type NodeValue } from '../agreement/compare.js';
import { entriesToAccept } from '../agreement/intended-differences.js';
import type { AgreementItem } from '../agreement/items.js';
import type { AgreementKind } from '../agreement/kind.js';

/** `acceptedDifferences` names a setting as a field of a provider. */
const ITEM: AgreementItem = {
  item: { id: SETTINGS, path: PROVIDER_SETTINGS_CALL.path, project: '@', expect: 'agree' },
  reader: { kind: 'global' },
  endpoint: 'providers',
};

/** Maps each provider that all nodes have to the models that all of them have. Other test cases report what a node lacks. */
function commonModels(all: readonly Providers[]): ReadonlyMap<string, readonly string[]> {
  const common = [...(all[0] ?? [])].filter(([id]) => all.every((providers) => providers.has(id)));
  return new Map(
    common.map(([id, { models }]) => [id, [...models.keys()].filter((name) => all.every((one) => one.get(id)?.models.has(name)))]),
  );
}

const flatten = (provider: ProviderSettings | undefined, models: readonly string[]): Settings =>
  Object.fromEntries([
    ...Object.entries(provider?.own ?? {}),
    ...models.flatMap((name) => Object.entries(mapKeys(provider?.models.get(name) ?? {}, (_, key) => `${key} of ${name}`))),
  ]);

/** A setting that only other nodes have becomes null, so that a difference shows both values. */
function comparableAmong(all: readonly Providers[]) {
  const layout = Object.fromEntries(
    [...commonModels(all)].map(([id, models]) => [
      id,
      { models, keys: uniq(all.flatMap((one) => Object.keys(flatten(one.get(id), models)))) },
    ]),
  );
  return (providers: Providers) =>
    mapValues(layout, ({ models, keys }, id) => {
      const settings = flatten(providers.get(String(id)), models);
      return Object.fromEntries(keys.map((key) => [key, settings[key] ?? null]));
    });
}

const compareSettings = sharedAcrossCases(
  () => '',
  function* (ctx, _: undefined) {
    const reads = yield* together(
      probedNodes(ctx.cluster).map(function* ({ id: node }) {
        return { node, read: yield* attempt(readSettings(ctx, node)) };
      }),
    );
    const comparable = comparableAmong(reads.flatMap(({ read }) => (read.kind === 'value' ? [read.value.value] : [])));
    const values = reads.map(
      ({ node, read }): NodeValue => ({
        node,
        read: read.kind === 'ended' ? read : { ...read, value: { ...read.value, value: comparable(read.value.value) } },
      }),
    );
    return { readOf: new Map(values.map(({ node, read }) => [node, read])), comparison: yield* comparisonOf(ctx, ITEM, values) };
  },
);

/** Other test cases report a node that fails to respond, so only a difference fails this one. */
export function* judgeSettings(ctx: CheckContext, node: string): Judging<TestResult<AgreementKind>> {
  const { readOf, comparison } = yield* compareSettings(ctx, undefined);
  const read = readOf.get(node);
  if (read === undefined) return notCompared(`${node} is not probed`, []);
  if (read.kind === 'ended') {
    const { verdict: unread } = read;
    return unread.status === 'not-evaluated' ? unread : notCompared(unread.reason, unread.evidence);
  }
  const own = { item: SETTINGS, node, ...read.value };
  const result = judgeAgainstMajority(own, comparison);
  if (result.status === 'unknown' && result.data.because !== 'one-process') return notCompared(result.reason, result.evidence);
  if (result.status !== 'fail') return result;
  const acceptLines = entriesToAccept(ctx.cluster, ITEM, own, comparison.groups[0]?.value ?? null).map(acceptLine);
  return { ...result, data: { ...result.data, acceptLines, isWarning: true } };
}
