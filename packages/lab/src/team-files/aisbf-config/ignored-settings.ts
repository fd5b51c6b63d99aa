import { uniq } from 'es-toolkit';
import { installed, whyNotInstallable } from '../../components/nodes/released/places.js';
import type { NodeKindName } from '../../model/lab-options.js';
import type { LabSpec } from '../../topology/spec.js';

/** With these settings, a released node changes, splits, delays or blocks a chat. A fake node passes it on as it is. */
const IGNORED_BY_FAKE_NODES =
  /^(default_)?(max_tokens|max_request_tokens|condense_context|rate_limit)$|^(enable_native_caching|block_high_risk_prompts|classify_\w+)$/;

function isSwitchedOn(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return 'mode' in value && value.mode === 'enabled';
  return Boolean(value) && !/^(0|false|no|off)$/i.test(String(value));
}

function ignoredIn(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, item]) => (IGNORED_BY_FAKE_NODES.test(key) && isSwitchedOn(item) ? key : ignoredIn(item)));
}

export const settingsThatFakesIgnore = ({ config }: LabSpec): readonly string[] => uniq(ignoredIn(config));

/** @param action how the user gets released nodes */
export function ignoredSettingLines(spec: LabSpec, nodeKind: NodeKindName, action = 'reproduce with --node-kind real'): readonly string[] {
  const settings = settingsThatFakesIgnore(spec);
  const classifiers = settings.filter((setting) => setting.startsWith('classify_'));
  const ofClassifiers =
    classifiers.length === 0
      ? []
      : [`the lab has no local model for ${classifiers.join(', ')}, so your nodes may route this chat differently. Please read their log`];
  if (nodeKind === 'real' || settings.length === 0) return ofClassifiers;
  const install = installed(spec.release) === true ? '' : 'run `aisbf-check lab --install`, and then ';
  const advice = whyNotInstallable(spec.release) ?? `Please ${install}${action}`;
  return [`fake nodes do not apply ${settings.join(', ')} as AISBF does. ${advice}`, ...ofClassifiers];
}
