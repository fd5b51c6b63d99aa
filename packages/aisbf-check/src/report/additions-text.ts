import { rerunDiagnoseCommand, rerunGateCommand } from '../diagnose/describe/follow-up.js';
import type { RunView } from '../judge/run-view.js';
import { isFilteredOrShard } from '../record/gaps.js';
import type { Addition } from './additions.js';
import { plural } from './words.js';

function joinToFit(names: readonly string[], maxLength: number): string {
  for (let shownCount = names.length; shownCount > 0; shownCount--) {
    const shownNames = names.slice(0, shownCount).join(', ');
    const list = shownCount === names.length ? shownNames : `${shownNames}, …`;
    if (list.length <= maxLength) return list;
  }
  return '…';
}

/**
 * Renders one line for each addition, such as `redis:  adds 2 checks: shared-cache, isolation`. If there are more than `maxLines`, the
 * last line sums up those that do not fit.
 */
export function additionLines(additions: readonly Addition[], maxLines: number, width: number): readonly string[] {
  const shown = additions.length <= maxLines ? additions : additions.slice(0, maxLines - 1);
  const hidden = additions.slice(shown.length);
  const hiddenCheckCount = new Set(hidden.flatMap(({ checks }) => checks)).size;
  const hiddenNoun = shown.length === 0 ? 'settings' : 'more';
  const summaryRow = {
    label: `${hidden.length} ${hiddenNoun} (--all)`,
    adds: `add ${plural(hiddenCheckCount, 'check')}, with`,
    names: hidden.map(({ label }) => label.replace(/:$/, '')),
  };
  const rows = [
    ...shown.map(({ label, checks }) => ({ label, adds: `adds ${plural(checks.length, 'check')}:`, names: checks })),
    ...(hidden.length === 0 ? [] : [summaryRow]),
  ];
  const labelWidth = Math.max(0, ...rows.map(({ label }) => label.length));
  return rows.map(({ label, adds, names }) => {
    const start = `  ${label.padEnd(labelWidth)}  ${adds} `;
    return `${start}${joinToFit(names, width - start.length)}`;
  });
}

const PERMISSIONS = [
  { effect: 'spends', description: 'sends short completions' },
  { effect: 'mutates', description: 'writes test rows and removes them' },
] as const;

export function stepAfterPass(view: RunView, additions: readonly Addition[]): string {
  const { ctx, record } = view;
  const permission = PERMISSIONS.find(({ effect }) => additions.some((addition) => addition.permission === effect));
  const noFilters = {};
  if (permission !== undefined) {
    const cluster = { ...ctx.cluster, allow: [...ctx.cluster.allow, permission.effect] };
    const viewWithPermission = { ...view, ctx: { ...ctx, cluster } };
    return `test more (${permission.description}): ${rerunDiagnoseCommand(viewWithPermission, noFilters)}`;
  }
  if (isFilteredOrShard(record.started) || record.planned?.leftOut !== undefined)
    return `test everything: ${rerunDiagnoseCommand(view, noFilters)}`;
  // A setting that enables only one check is not suggested. Such a setting is usually rare, like a rate limit.
  const example = additions.find(({ checks }) => checks.length > 1)?.example;
  return example === undefined ? `run it before each deployment: ${rerunGateCommand(view)}` : `add to the cluster file: ${example}`;
}
