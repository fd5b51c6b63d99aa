import { readLegacyReason } from '../compat/legacy-reasons.js';
import type { NotCovered } from './coverage-summary.js';
import type { Document } from './document.js';
import { declarationLabel } from './remedies.js';

function remedyOf({ remedy, declare, example }: NotCovered): string | null {
  if (remedy !== undefined) return remedy;
  // The document was written by an older version.
  if (readLegacyReason(declare).isOption) return declare;
  const { setting } = readLegacyReason(example);
  return setting === undefined ? null : declarationLabel(setting);
}

function areaText(gap: NotCovered, brief: boolean): string {
  const remedy = remedyOf(gap);
  if (remedy === null) return `${gap.area} (${gap.declare})`;
  return brief ? gap.area : `${gap.area} (add ${remedy})`;
}

/** @param brief omits what to add for each area, for a report that lists it further down */
export function notTestedSentences({ coverage: { notCovered } }: Document, brief = false): readonly string[] {
  const areas = notCovered.filter(({ sentence }) => sentence === undefined).map((gap) => areaText(gap, brief));
  return [...(areas.length === 0 ? [] : [`Not tested: ${areas.join(', ')}.`]), ...notCovered.flatMap(({ sentence }) => sentence ?? [])];
}
