import { beforeAll, describe, test } from 'vitest';
import { stubNote } from '../components/providers/provider-types.js';
import { logInTests } from '../support/log-in-tests.js';
import type { DrillOptions } from '../uses/drill/plan.js';
import { type DrillReport, failureText, NO_OUTAGE, testsOf } from '../uses/drill/report.js';
import { assertCurrentVitest } from './vitest-version.js';

const DRILL_TIMEOUT_MS = 3_600_000;

/**
 * Defines one test for each cell of a drill. A failed cell that `survives` does not require is skipped, with its cause.
 *
 * ```ts
 * await drillTests({ config: 'aisbf', cluster: 'aisbf-check.yaml' });
 * ```
 */
export async function drillTests(options: DrillOptions): Promise<void> {
  assertCurrentVitest();
  // A drill needs the checker, which `testWithLab` does without.
  const [{ planDrill }, { runDrill }] = await Promise.all([import('../uses/drill/plan.js'), import('../uses/drill/run-drill.js')]);
  const plan = await planDrill(options);
  const accepted = plan.stubs.filter(({ isAccepted }) => isAccepted).map(({ provider }) => provider);
  const assuming = accepted.length === 0 ? '' : `, with stubs for ${accepted.join(', ')}`;
  describe(`drill on ${plan.options.nodeKind === 'real' ? 'released' : 'fake'} nodes${assuming}`, () => {
    let report: DrillReport;
    beforeAll(async () => {
      report = await runDrill({ ...plan, labOptions: { log: logInTests, ...plan.labOptions } });
    }, DRILL_TIMEOUT_MS);

    for (const { spec, label, isDrilled } of plan.rows) {
      describe(label, () => {
        test.for([NO_OUTAGE, ...(isDrilled ? plan.outages.map(({ name }) => name) : [])])('%s', (outage, { skip, expect }) => {
          const tests = report.rows.filter(({ name }) => name === spec.name).flatMap(testsOf);
          const cell = tests.find((candidate) => candidate.outage === outage) ?? skip('it does not pass without an outage');
          skip(cell.measuredWith !== undefined, cell.reason);
          // With Vitest's option `expect.requireAssertions`, a test fails unless it has called `expect`.
          if (cell.status === 'pass') return expect(cell.status).toBe('pass');
          const assumptions = report.standIns.filter(({ provider }) => cell.standIns?.includes(provider));
          const hint = assumptions.map((stub) => `${stubNote(stub)} To accept that, add it to the option assume.`);
          if (cell.required) throw new Error([failureText(cell), ...hint].join('\n'));
          skip(`${cell.status === 'fail' ? 'fails' : 'has no result'}, but is not required: ${cell.advice ?? cell.reason}`);
        });
      });
    }

    if (!plan.hasSymptoms) return;
    test("the specs notice the playbook's failures", ({ skip, expect }) => {
      const missed = report.symptoms.filter(({ noticedBy }) => noticedBy.length === 0).map(({ symptom }) => symptom);
      skip(report.symptoms.length === 0, 'no spec passes without a fault');
      skip(missed.length > 0, `none fails when ${missed.join(', or when ')}`);
      expect(missed).toEqual([]);
    });
  });
}
