import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isPlainObject } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { Spec } from '../../model/spec.js';
import { secretsOf } from '../../runner/transports/tokens.js';
import type { CaseOutcomes } from '../case-outcomes.js';
import type { FindingTest } from '../test-outcome.js';
import type { PassedTests, RunJob } from './protocol.js';
import type { ListedSpec } from './selected-tests.js';

/** A spec that has only moved in its file is the same spec. */
const withoutPositions = (key: string, value: unknown): unknown =>
  key === 'at' && isPlainObject(value) && 'line' in value && 'column' in value && 'text' in value ? undefined : value;

/** Tells which specs watch mode need not send again. A loaded spec holds its defaults and the files that it names. */
export class UnchangedSpecs {
  readonly #clusterDigest: string;

  constructor(
    cluster: Cluster,
    clusterFile: string,
    readonly job: RunJob,
  ) {
    const secrets = secretsOf(cluster).map((secret) => secret.reveal());
    this.#clusterDigest = job.isWatching ? hash('sha256', JSON.stringify([readFileSync(clusterFile, 'utf8'), cluster.nodes, secrets])) : '';
  }

  among(selected: readonly ListedSpec[]): readonly ListedSpec[] {
    const { files, passed } = this.job;
    const saved = selected.filter((listed) => files.some(({ file, isSaved }) => isSaved && file === listed.file));
    const unchanged = saved.filter(({ spec, tests }) => {
      const digest = spec && this.#digestOf(spec);
      return digest !== undefined && tests.every(({ id }) => passed?.get(id) === digest);
    });
    // A run of only skipped specs would lack a required result.
    return unchanged.length === 0 ? [] : [...unchanged, ...saved.filter(({ spec }) => spec?.skip !== undefined)];
  }

  /** @param outcomes is absent after a cancellation, when the specs that were sent may have failed unseen */
  passedAfter(sent: readonly ListedSpec[], outcomes?: CaseOutcomes, findings: readonly FindingTest[] = []): PassedTests | undefined {
    if (!this.job.isWatching) return undefined;
    const passed = new Map(this.job.passed);
    const failing = findings.filter(({ outcome }) => outcome.state === 'failed');
    for (const { spec, tests } of sent) {
      // A finding may fail a spec whose tests all pass, and must not vanish with the next save.
      const isNamed = failing.some(({ specs, cases }) => specs?.includes(spec?.name ?? '') ?? cases.length === 0);
      const digest = spec === undefined || isNamed ? undefined : this.#digestOf(spec);
      for (const { id } of tests) {
        if (digest !== undefined && outcomes?.resultOf(id)?.status === 'pass') passed.set(id, digest);
        else passed.delete(id);
      }
    }
    return passed;
  }

  #digestOf(spec: Spec): string {
    return hash('sha256', JSON.stringify([this.#clusterDigest, { ...spec, warnings: spec.warnings?.length }], withoutPositions));
  }
}
