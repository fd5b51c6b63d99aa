import { runnable } from 'aisbf-check/commands';
import { uniq } from 'es-toolkit';
import type { Spec } from './drill-specs.js';
import type { DrillPlan } from './plan.js';
import { membersOf, turnsOf } from './reach.js';
import type { Outage, Outcome } from './report.js';
import { routeName } from './route-specs.js';

const HANG_SECONDS = 30;

export const quote = (word: string): string => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`);
const option = (name: string, value: string | undefined): readonly string[] => (value === undefined ? [] : [name, value]);

/** The gate would call each provider first, and the cooldown from that would hide what the first chat gets. */
function curlOf(
  { lab, nodes }: DrillPlan,
  spec: Spec,
  { chat, failure, streamed, node }: Outcome,
  outage: Outage,
): readonly string[] | undefined {
  if (chat === undefined || failure === 'expectation') return undefined;
  // The chat is repeated until each node and each member of equal weight has had its turn.
  const turns = turnsOf(membersOf(lab, node ?? nodes[0] ?? '', spec));
  const count = turns > 1 || nodes.length > 1 ? turns * lab.nodes.length : 1;
  const limit = outage.kind === 'provider-hang' ? ` -m ${HANG_SECONDS}` : '';
  const curl = `curl -isS${limit} "$BALANCER$0" --oauth2-bearer "$${chat.tokenVariable}" -H content-type:application/json -d`;
  const bodies = Array.from({ length: count }, (_, index) =>
    JSON.stringify({ model: chat.model, ...(streamed && { stream: true }), messages: [{ role: 'user', content: `hi ${index + 1}` }] }),
  );
  return ['sh', '-c', count === 1 ? `${curl} "$1"` : `for chat; do ${curl} "$chat"; done`, chat.path, ...bodies];
}

export function showCommand(plan: DrillPlan, spec: Spec, outcome: Outcome, outage?: Outage): string {
  const { config, engine, nodeKind, release, python, repair, scriptFile } = plan.options;
  const route = plan.lab.routes.find((candidate) => routeName(candidate) === spec.name);
  const selection = route === undefined ? ['--spec', spec.name] : ['--check', 'route-matrix', '--route', route.id];
  const words = [
    ...[config].flat().flatMap((folder) => option('--config', folder)),
    ...option('--cluster', plan.userFile?.path),
    ...option('--engine', engine === 'auto' ? undefined : engine),
    ...option('--node-kind', nodeKind === 'fake' ? undefined : nodeKind),
    ...option('--script', scriptFile),
    ...option('--release', release),
    ...option('--python', python),
    ...(repair === true ? ['--repair'] : []),
    ...option('--fault', outage?.fault),
    ...uniq(outcome.unlisted?.map(({ fault }) => fault) ?? []).flatMap((fault) => option('--fault', fault)),
    '--',
    ...((outage && curlOf(plan, spec, outcome, outage)) ?? ['gate', '--allow', 'harm', ...selection]),
  ];
  return `${runnable('aisbf-check lab')} ${words.map(quote).join(' ')}`;
}
