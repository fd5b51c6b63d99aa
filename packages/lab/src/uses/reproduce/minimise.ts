import { allChecks, type Finding, fingerprintOf } from 'aisbf-check/runs';
import { pick } from 'es-toolkit';
import { runChecksOnLab } from '../../api/diagnose/diagnose-lab.js';
import { startLab } from '../../api/start-lab.js';
import type { Lab } from '../../model/lab.js';
import type { LabOptions } from '../../model/lab-options.js';
import { LabNotStarted, LabUsageError } from '../../support/errors.js';
import type { RecordedShape } from '../../team-files/run-record/recorded-shape.js';
import { narrowLabSpec } from '../../topology/narrow.js';
import type { LabSpec } from '../../topology/spec.js';
import { minimalSubset } from './minimal-subset.js';
import type { SearchOptions } from './search.js';

export interface Minimised {
  readonly spec: LabSpec;
  readonly checks: readonly string[];
}

const idsOf = (items: readonly { readonly id: string }[]): readonly string[] => items.map(({ id }) => id);

const filterByIds = <T extends { readonly id: string }>(items: readonly T[], ids: readonly string[]): readonly T[] =>
  items.filter(({ id }) => ids.includes(id));

/**
 * Returns undefined if a fault does not take effect in so small a cluster.
 * @throws LabUsageError if the cluster lacks the target of a fault
 * @throws if the lab does not start without the faults either
 */
async function startIfLargeEnough(options: LabOptions): Promise<Lab | undefined> {
  try {
    return await startLab(options);
  } catch (error) {
    if (!(error instanceof LabNotStarted)) throw error;
    // The same lab without faults is the control.
    const { faults: _faults, replay: _replay, ...healthy } = options;
    await (await startLab(healthy)).stop();
    return undefined;
  }
}

/** Each attempt starts a new lab. At the time limit, or if a lab fails, the smallest result so far is returned. */
export async function minimiseReproduction(
  { spec, undeclared, upstreamHeader, script = [] }: RecordedShape,
  injected: Pick<LabOptions, 'faults' | 'replay'>,
  wanted: readonly Finding[],
  sufficientChecks: readonly string[],
  options: SearchOptions,
  log: (line: string) => void,
): Promise<Minimised> {
  const endsAt = performance.now() + options.withinMs;
  const labOptions = { ...pick(options, ['engine', 'nodeKind', 'python']), upstreamHeader, script, ...injected };
  let hasFailed = false;
  // `buildSpec` is a function because it throws for a cluster that is too small.
  const reproduces = async (buildSpec: () => LabSpec, checks: readonly string[]): Promise<boolean> => {
    if (hasFailed || performance.now() > endsAt || checks.length === 0) return false;
    try {
      const shape = { spec: buildSpec(), undeclared };
      await using lab = await startIfLargeEnough({ shape, ...labOptions });
      if (lab === undefined) return false;
      const { findings } = (await runChecksOnLab(lab, { checks: allChecks.filter(({ id }) => checks.includes(id)) })).document;
      return wanted.every((finding) => findings.map(fingerprintOf).includes(fingerprintOf(finding)));
    } catch (error) {
      if (error instanceof LabUsageError) return false;
      hasFailed = true;
      log(`stopped minimising, so the test may be larger than it needs to be. ${error instanceof Error ? error.message : String(error)}`);
      return false;
    }
  };
  const reduce = async (label: string, ids: readonly string[], isEnough: (subset: readonly string[]) => Promise<boolean>) => {
    const needed = await minimalSubset(ids, isEnough);
    if (needed.length < ids.length) log(`still fails with ${needed.length} of ${ids.length} ${label}`);
    return needed;
  };

  const checks = await reduce('checks', sufficientChecks, (subset) => reproduces(() => spec, subset));
  const routes = await reduce('routes', idsOf(spec.routes), (subset) => reproduces(() => narrowLabSpec(spec, { routes: subset }), checks));
  const withRoutes = narrowLabSpec(spec, { routes });
  const identities = await reduce('identities', idsOf(spec.identities), (subset) =>
    reproduces(() => narrowLabSpec(withRoutes, { identities: subset }), checks),
  );
  const withIdentities = narrowLabSpec(withRoutes, { identities });
  const nodes = await reduce('nodes', idsOf(spec.nodes), (subset) =>
    reproduces(() => ({ ...withIdentities, nodes: filterByIds(spec.nodes, subset) }), checks),
  );
  return { spec: { ...withIdentities, nodes: filterByIds(spec.nodes, nodes) }, checks };
}
