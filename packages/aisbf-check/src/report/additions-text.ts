import { diagnoseAgain, gateAgain } from '../diagnose/describe/follow-up.js';
import type { RunView } from '../judge/run-view.js';
import { isNarrowed } from '../record/gaps.js';
import type { Addition } from './additions.js';
import { plural } from './words.js';

/** As many names as fit in one line. */
function listWithin(names: readonly string[], room: number): string {
  const lists = names.map((_, hidden) => [...names.slice(0, names.length - hidden), ...(hidden === 0 ? [] : ['…'])].join(', '));
  return lists.find((list) => list.length <= room) ?? '…';
}

/** One line for each addition; those beyond `maxLines` share the last one. */
export function additionLines(additions: readonly Addition[], maxLines: number, width: number): readonly string[] {
  const shown = additions.length <= maxLines ? additions : additions.slice(0, maxLines - 1);
  const rest = additions.slice(shown.length);
  const checks = new Set(rest.flatMap((one) => one.checks)).size;
  const others = {
    label: `${rest.length} ${shown.length === 0 ? 'settings' : 'more'} (--all)`,
    adds: `add ${plural(checks, 'check')}, with`,
    names: rest.map(({ label }) => label.replace(/:$/, '')),
  };
  const rows = [
    ...shown.map(({ label, checks: names }) => ({ label, adds: `adds ${plural(names.length, 'check')}:`, names })),
    ...(rest.length === 0 ? [] : [others]),
  ];
  const labelWidth = Math.max(0, ...rows.map(({ label }) => label.length));
  return rows.map(({ label, adds, names }) => {
    const start = `  ${label.padEnd(labelWidth)}  ${adds} `;
    return `${start}${listWithin(names, width - start.length)}`;
  });
}

const PERMISSIONS = [
  ['spends', 'sends short completions'],
  ['mutates', 'writes test rows and removes them'],
] as const;

/** The most useful step after a run that passed, in one line. */
export function stepAfterPass(view: RunView, additions: readonly Addition[]): string {
  const { ctx, record } = view;
  const permission = PERMISSIONS.find(([effect]) => additions.some(({ label }) => label === `--allow ${effect}`));
  if (permission !== undefined) {
    const cluster = { ...ctx.cluster, allow: [...ctx.cluster.allow, permission[0]] };
    return `test more (${permission[1]}): ${diagnoseAgain({ ...view, ctx: { ...ctx, cluster } }, {})}`;
  }
  if (isNarrowed(record.started)) return `test everything: ${diagnoseAgain(view, {})}`;
  // What adds one check only is optional, such as a rate limit that few clusters have.
  const example = additions.find(({ checks }) => checks.length > 1)?.example;
  return example === undefined ? `run it before each deployment: ${gateAgain(view)}` : `add to the cluster file: ${example}`;
}
