import { rerunDiagnoseCommand, rerunGateCommand } from '../diagnose/phrases/follow-up.js';
import type { RunView } from '../judge/run-view.js';
import { plural } from '../model/plural.js';
import { isFilteredOrShard } from '../record/gaps.js';
import type { Addition } from './additions.js';

function joinToFit(names: readonly string[], maxLength: number): string {
  for (let shownCount = names.length; shownCount > 0; shownCount--) {
    const shownNames = names.slice(0, shownCount).join(', ');
    const list = shownCount === names.length ? shownNames : `${shownNames}, …`;
    if (list.length <= maxLength) return list;
  }
  return '…';
}

/** Renders one line for each addition, such as `redis:  adds 2 checks: shared-cache, isolation`. */
export function additionLines(additions: readonly Addition[], width: number): readonly string[] {
  const labelWidth = Math.max(0, ...additions.map(({ label }) => label.length));
  return additions.map(({ label, checks }) => {
    const start = `  ${label.padEnd(labelWidth)}  adds ${plural(checks.length, 'check')}: `;
    return `${start}${joinToFit(checks, width - start.length)}`;
  });
}

const PERMISSIONS = [
  { effect: 'spends', description: 'sends chats, which providers bill' },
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
