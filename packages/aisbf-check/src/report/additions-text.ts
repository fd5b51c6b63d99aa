import { diagnoseAgain, gateAgain } from '../diagnose/describe/follow-up.js';
import type { RunView } from '../judge/run-view.js';
import { isNarrowed } from '../record/gaps.js';
import type { Addition } from './additions.js';
import { plural } from './words.js';

/** Joins as many names as fit in `maxLength` characters, and replaces the others with an ellipsis. */
function joinToFit(names: readonly string[], maxLength: number): string {
  const lists = names.map((_, hidden) => [...names.slice(0, names.length - hidden), ...(hidden === 0 ? [] : ['…'])].join(', '));
  return lists.find((list) => list.length <= maxLength) ?? '…';
}

/**
 * Renders one line for each addition, which is a setting or an option that would let the run test more. If there are more than `maxLines`, the last
 * line sums up those that do not fit.
 */
export function additionLines(additions: readonly Addition[], maxLines: number, width: number): readonly string[] {
  const shown = additions.length <= maxLines ? additions : additions.slice(0, maxLines - 1);
  const hidden = additions.slice(shown.length);
  const hiddenCheckCount = new Set(hidden.flatMap(({ checks }) => checks)).size;
  const summaryRow = {
    label: `${hidden.length} ${shown.length === 0 ? 'settings' : 'more'} (--all)`,
    adds: `add ${plural(hiddenCheckCount, 'check')}, with`,
    names: hidden.map(({ label }) => label.replace(/:$/, '')),
  };
  const rows = [
    ...shown.map(({ label, checks: names }) => ({ label, adds: `adds ${plural(names.length, 'check')}:`, names })),
    ...(hidden.length === 0 ? [] : [summaryRow]),
  ];
  const labelWidth = Math.max(0, ...rows.map(({ label }) => label.length));
  return rows.map(({ label, adds, names }) => {
    const start = `  ${label.padEnd(labelWidth)}  ${adds} `;
    return `${start}${joinToFit(names, width - start.length)}`;
  });
}

const PERMISSIONS = [
  ['spends', 'sends short completions'],
  ['mutates', 'writes test rows and removes them'],
] as const;

/** Suggests the most useful next step after a run that passed, in one line. */
export function stepAfterPass(view: RunView, additions: readonly Addition[]): string {
  const { ctx, record } = view;
  const permission = PERMISSIONS.find(([effect]) => additions.some(({ label }) => label === `--allow ${effect}`));
  if (permission !== undefined) {
    const [allowance, description] = permission;
    const cluster = { ...ctx.cluster, allow: [...ctx.cluster.allow, allowance] };
    return `test more (${description}): ${diagnoseAgain({ ...view, ctx: { ...ctx, cluster } }, {})}`;
  }
  if (isNarrowed(record.started)) return `test everything: ${diagnoseAgain(view, {})}`;
  // A setting that enables only one check is optional, such as a rate limit that few clusters have.
  const example = additions.find(({ checks }) => checks.length > 1)?.example;
  return example === undefined ? `run it before each deployment: ${gateAgain(view)}` : `add to the cluster file: ${example}`;
}
