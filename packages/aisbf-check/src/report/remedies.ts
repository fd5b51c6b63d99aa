import { readLegacyReason } from '../compat/legacy-reasons.js';
import type { Check, CheckContext } from '../engine/check.js';
import { DECLARATIONS, type DeclarationName, isDeclarationName } from '../engine/declare.js';
import type { JudgedCase } from '../judge/run-view.js';
import type { PermissionSets } from '../model/permission-sets.js';
import type { InapplicableCheck } from '../record/events.js';
import type { NotCovered } from './coverage-summary.js';

/** Reports name a setting by its key in the cluster file. These settings get a label instead, because their key is long or not unique. */
const LABELS: Readonly<Partial<Record<DeclarationName, string>>> = {
  global: 'a global token',
  user: 'a user token',
  testUser: 'a test user',
  dashboard: 'a dashboard login',
  directRoute: "a user's own route",
  company: 'two direct routes',
  latency: 'maxLatencyMs:',
  tokens: 'maxTokens:',
  streaming: 'streaming:',
  prompt: 'prompt:',
};

export const declarationLabel = (name: DeclarationName): string => LABELS[name] ?? `${DECLARATIONS[name].key}:`;

/** Returns the whole key for a label that is a key: `routes[].expect.prompt` for `prompt:`. A label such as `a test user` has none. */
export function keyOfLabel(label: string): string | undefined {
  if (!label.endsWith(':')) return undefined;
  const names = Object.keys(DECLARATIONS).filter(isDeclarationName);
  const name = names.find((candidate) => declarationLabel(candidate) === label);
  return name && DECLARATIONS[name].key;
}

/** Names a setting inside a sentence: `"mysql.writeUrl"` or `a test user`. */
export function settingText(name: DeclarationName): string {
  const label = declarationLabel(name);
  const key = keyOfLabel(label);
  return key === undefined ? label : `"${key}"`;
}

export const needsSetting = (area: string, name: DeclarationName): NotCovered => ({
  area,
  declare: DECLARATIONS[name].key,
  example: DECLARATIONS[name].example,
  remedy: declarationLabel(name),
});

export const allowOptions = (sets: PermissionSets): string => sets.map((set) => `--allow ${set.join(',')}`).join(' or ');

export const permissionSetsOf = (check: Check, ctx: CheckContext): PermissionSets =>
  check.needs(ctx).map((effects) => effects.filter((effect) => effect !== 'read'));

/** The results of a user's custom check may name their remedy only in the reason. */
export const isBuiltIn = (id: string, checks: readonly Check[] = []): boolean =>
  checks.some((check) => check.id === id && check.missingSetting !== undefined);

export function settingMissingForCheck({ missingSetting, why }: InapplicableCheck): DeclarationName | undefined {
  if (missingSetting === undefined) return readLegacyReason(why).setting;
  return isDeclarationName(missingSetting) ? missingSetting : undefined;
}

export function settingMissingForCase({ cell, verdict }: JudgedCase, checks: readonly Check[] | undefined): DeclarationName | undefined {
  const { missingSetting } = verdict.data;
  if (isDeclarationName(missingSetting)) return missingSetting;
  return isBuiltIn(cell.check, checks) ? undefined : readLegacyReason(verdict.reason).setting;
}

export function hasRemedy({ cell, verdict: { data, reason } }: JudgedCase, checks: readonly Check[] | undefined): boolean {
  if (data.missingSetting !== undefined) return true;
  if (!isBuiltIn(cell.check, checks)) return readLegacyReason(reason).hasRemedy;
  // The option is named for a skipped spec, and for a probe that was withheld. Other checks that skip a test case themselves set `allow`.
  return data.because === 'effect-not-allowed' && (cell.check === 'specs' || data.allow === undefined);
}
