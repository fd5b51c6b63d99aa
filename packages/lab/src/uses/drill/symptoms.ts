/** Mutation testing for a team's specs: injects the playbook's 4 failures, and notes which specs fail. */

import { maxBy } from 'es-toolkit';
import { LabNotStarted, LabUsageError } from '../../support/errors.js';
import type { DrillLab } from './drill-lab.js';
import type { Spec } from './drill-specs.js';
import type { SymptomResult } from './report.js';
import { isRoute } from './route-specs.js';
import { runSpecs } from './run-specs.js';

export const SYMPTOM_COUNT = 4;
const SHARED_PREFIX = 'shared-prefix';

/** Staging answers the chats that specs take from the cache, so a shared prefix hands its answers to production. */
async function fillStagingCache({ lab, cluster, plan }: DrillLab, specs: readonly Spec[]): Promise<void> {
  const staging = cluster.neighbours[0]?.probe;
  if (staging === undefined) return;
  const caller = staging.identity.id;
  const chats = specs
    .map((spec): Spec => {
      const cached = spec.steps.filter(({ action }) => action.kind === 'chat' && action.allowsCache);
      const steps = cached.map((step) => ({ ...step, as: caller, on: 'same' as const, expect: [] }));
      return { ...spec, identities: [caller], on: 'nodes', steps, cleanup: [], isUnguarded: true };
    })
    .filter(({ steps }) => steps.length > 0);
  await lab.internals.loadScript([{ when: { provider: 'staging' }, text: 'an answer of staging' }, ...(plan.labOptions.script ?? [])]);
  await runSpecs(
    { ...cluster, nodes: [{ id: lab.staging.spec.id, url: staging.url }], identities: [staging.identity] },
    chats,
    plan.options.signal,
  );
}

function symptomsFor({ lab }: DrillLab, specs: readonly Spec[]): readonly Omit<SymptomResult, 'noticedBy'>[] {
  const { nodes, identities } = lab.spec;
  const node = nodes.at(-1)?.id;
  const users = identities.filter(({ kind, scope }) => kind === 'user' && scope !== 'mcp');
  const user = maxBy(users, ({ id }) => specs.filter((spec) => spec.identities.includes(id)).length);
  const needsUser = user === undefined ? { notTried: 'the cluster file has no user token' } : {};
  const needsNodes = nodes.length < 2 ? { notTried: 'the cluster has one node' } : {};
  return [
    { symptom: 'every other request fails', fault: `node-rejects-posts:${node}`, ...needsNodes },
    { symptom: 'a dashboard change is not visible to the API', fault: `node-on-other-database:${node}`, ...needsUser },
    { symptom: 'a cache prefix is shared', fault: SHARED_PREFIX },
    {
      symptom: 'a token works on one endpoint but not another',
      fault: user === undefined ? 'token-scope-mcp' : `token-scope-mcp:${user.id}`,
      ...needsUser,
    },
  ];
}

async function tryFault(drill: DrillLab, fault: string, specs: readonly Spec[]): Promise<Pick<SymptomResult, 'noticedBy' | 'notTried'>> {
  try {
    await drill.inject(fault);
  } catch (error) {
    // The team's settings can rule a fault out, as a disabled response cache does.
    if (error instanceof LabNotStarted || error instanceof LabUsageError) return { noticedBy: [], notTried: error.message };
    throw error;
  }
  if (fault === SHARED_PREFIX) await fillStagingCache(drill, specs);
  const outcomes = await drill.runApart(specs);
  await drill.lab.revert();
  return { noticedBy: specs.map(({ name }) => name).filter((name) => outcomes.get(name)?.status === 'fail') };
}

/** @param passing the specs that pass without a fault */
export async function trySymptoms(drill: DrillLab, passing: readonly Spec[]): Promise<readonly SymptomResult[]> {
  await drill.lab.revert();
  // Each fault strikes the last node, or all nodes. So a route's single chat shows on that node whatever it can show.
  const lastNode = drill.lab.spec.nodes.slice(-1).map(({ id }) => id);
  const specs = passing.map((spec) => (isRoute(spec) ? { ...spec, on: lastNode } : spec));
  const results: SymptomResult[] = [];
  for (const symptom of symptomsFor(drill, specs)) {
    drill.progress.begin(symptom.symptom);
    results.push({ ...symptom, ...(symptom.notTried === undefined ? await tryFault(drill, symptom.fault, specs) : { noticedBy: [] }) });
  }
  return results;
}
