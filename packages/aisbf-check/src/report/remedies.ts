import type { Check, CheckContext } from '../engine/check.js';
import { DECLARATIONS, type DeclarationName, isDeclarationName } from '../engine/declare.js';
import type { JudgedCase } from '../judge/run-view.js';
import type { PermissionSets } from '../model/permission-sets.js';
import type { InapplicableCheck } from '../record/events.js';
import { readLegacyReason } from '../record/legacy-reasons.js';
import type { NotCovered } from './coverage-summary.js';

/** Reports name a setting by its key in the cluster file. These settings are described instead, because no single key declares them. */
const DESCRIPTIONS: Readonly<Partial<Record<DeclarationName, string>>> = {
  global: 'a global token',
  user: 'a user token',
  testUser: 'a test user',
  dashboard: 'a dashboard login',
  directRoute: "a user's own route",
  company: 'two direct routes',
};

/** A label shows only the end of these long keys. */
const SHORT_KEYS: Readonly<Partial<Record<DeclarationName, string>>> = {
  latency: 'maxLatencyMs',
  tokens: 'maxTokens',
  streaming: 'streaming',
  prompt: 'prompt',
};

export const declarationLabel = (name: DeclarationName): string => DESCRIPTIONS[name] ?? `${SHORT_KEYS[name] ?? DECLARATIONS[name].key}:`;

export const isNamedByKey = (name: DeclarationName): boolean => DESCRIPTIONS[name] === undefined;

/** Names a setting inside a sentence: `"mysql.writeUrl"` or `a test user`. */
export const settingText = (name: DeclarationName): string => DESCRIPTIONS[name] ?? `"${DECLARATIONS[name].key}"`;

export const needsSetting = (area: string, name: DeclarationName): NotCovered => ({
  area,
  declare: DECLARATIONS[name].key,
  example: DECLARATIONS[name].example,
  remedy: declarationLabel(name),
  setting: name,
});

export const allowOptions = (sets: PermissionSets): string => sets.map((set) => `--allow ${set.join(',')}`).join(' or ');

export const permissionSetsOf = (check: Check, ctx: CheckContext): PermissionSets =>
  check.needs(ctx).map((effects) => effects.filter((effect) => effect !== 'read'));

/** True if the check says in data which setting it lacks, as each built-in one does. A user's check may say so only in its reasons. */
export const reportsMissingSetting = (id: string, checks: readonly Check[] = []): boolean =>
  checks.some((check) => check.id === id && check.missingSetting !== undefined);

export function settingMissingForCheck({ missingSetting, why }: InapplicableCheck): DeclarationName | undefined {
  if (missingSetting === undefined) return readLegacyReason(why).setting;
  return isDeclarationName(missingSetting) ? missingSetting : undefined;
}

export function settingMissingForCase({ test, result }: JudgedCase, checks: readonly Check[] | undefined): DeclarationName | undefined {
  const { missingSetting } = result.data;
  if (isDeclarationName(missingSetting)) return missingSetting;
  return reportsMissingSetting(test.check, checks) ? undefined : readLegacyReason(result.reason).setting;
}

/** True if the reason of a skipped test says which setting or option to add. */
export function hasRemedy({ test, result: { data, reason } }: JudgedCase, checks: readonly Check[] | undefined): boolean {
  if (data.missingSetting !== undefined) return true;
  if (!reportsMissingSetting(test.check, checks)) return readLegacyReason(reason).hasRemedy;
  if (data.because !== 'effect-not-allowed') return false;
  // A check that skips a test itself sets `allow`. Of those checks, only `specs` names the option in its reason.
  const wasWithheldByRunner = data.allow === undefined;
  return wasWithheldByRunner || test.check === 'specs';
}
