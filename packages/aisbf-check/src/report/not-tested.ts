import { DECLARATIONS, isDeclarationName } from '../engine/declare.js';
import { readLegacyReason } from '../record/legacy-reasons.js';
import type { NotCovered } from './coverage-summary.js';
import type { Document } from './document.js';
import { declarationLabel, isNamedByKey } from './remedies.js';

function remedyOf({ remedy, declare, example }: NotCovered): string | null {
  if (remedy !== undefined) return remedy;
  // The document was written by an older version.
  if (readLegacyReason(declare).isOption) return declare;
  const { setting } = readLegacyReason(example);
  return setting === undefined ? null : declarationLabel(setting);
}

function missingKeyOf({ setting, remedy, example }: NotCovered): string | undefined {
  const name = setting ?? (remedy === null ? undefined : readLegacyReason(example).setting);
  return isDeclarationName(name) && isNamedByKey(name) ? DECLARATIONS[name].key : undefined;
}

/** Only the first missing key says where it belongs: `database (add "mysql" to the cluster file), cache (add "redis")`. */
function areaText(gap: NotCovered, brief: boolean, isFirstKey: boolean): string {
  const remedy = remedyOf(gap);
  if (remedy === null) return `${gap.area} (${gap.declare})`;
  if (brief) return gap.area;
  const key = missingKeyOf(gap);
  if (key === undefined) return `${gap.area} (add ${remedy})`;
  return `${gap.area} (add "${key}"${isFirstKey ? ' to the cluster file' : ''})`;
}

/** @param brief omits what to add for each area, for a report that lists it further down */
export function notTestedSentences({ coverage: { notCovered } }: Document, brief = false): readonly string[] {
  const gaps = notCovered.filter(({ sentence }) => sentence === undefined);
  const firstWithKey = gaps.find((gap) => missingKeyOf(gap) !== undefined);
  const areas = gaps.map((gap) => areaText(gap, brief, gap === firstWithKey));
  return [...(areas.length === 0 ? [] : [`Not tested: ${areas.join(', ')}.`]), ...notCovered.flatMap(({ sentence }) => sentence ?? [])];
}
