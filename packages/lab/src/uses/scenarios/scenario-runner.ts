import { type RunChecksOptions, type RunChecksResult, runChecks } from 'aisbf-check/runs';
import { labSpecForOptions, startLab } from '../../api/start-lab.js';
import { warnOfRouteRules } from '../../components/providers/route-rules.js';
import { assertFaultSupportsEngine, assertFaultSupportsNodeKind, findFault } from '../../faults/find-fault.js';
import { clearResponseCaches } from '../../faults/helpers/delete-redis-keys.js';
import { withFaults } from '../../faults/with-faults.js';
import type { Lab } from '../../model/lab.js';
import type { LabOptions } from '../../model/lab-options.js';
import { logInTests } from '../../support/log-in-tests.js';
import { failureDifferences, findingDifferences, healthyDifferences, specResultsOf } from './differences.js';
import { readScenario, type Scenario } from './scenario-file.js';
import { planScenarioLab, prepareRun, type ScenarioLab } from './scenario-lab.js';

export interface ScenarioOptions extends Pick<LabOptions, 'engine' | 'containers' | 'nodeKind' | 'repair' | 'log'> {
  /** The function that performs each run. The default is `runChecks` of aisbf-check. */
  readonly runChecks?: (options: RunChecksOptions) => Promise<RunChecksResult>;
}

/** Extra assertions of the caller. They run once in the healthy lab and once with each fault, before the checks. */
export type LabAssertions = (lab: Lab, fault: string | undefined) => Promise<void>;

function assertNoDifferences({ path }: Scenario, state: string, differences: readonly string[]): void {
  if (differences.length === 0) return;
  const lines = differences.map((difference) => `\n  ${difference}`).join('');
  throw new Error(`Failed to confirm the scenario ${path} ${state}:${lines}\nPlease correct the scenario or its specs.`);
}

/** Runs the checks against the lab. Without an argument, every check runs. With a selection, only the selected specs run. */
type RunChecksOnLab = (specSelection?: Pick<RunChecksOptions, 'specs'>) => Promise<RunChecksResult>;

/** A selection that names no spec selects all specs. */
const ALL_SPECS = {};

const specResultsOfRun = ({ view }: RunChecksResult) => specResultsOf(view.cases);

async function differencesWithFault(scenario: Scenario, runChecksOnLab: RunChecksOnLab): Promise<readonly string[]> {
  const run = await runChecksOnLab();
  const { document } = run;
  return [
    ...failureDifferences(scenario, specResultsOfRun(run)),
    ...findingDifferences(scenario.finding, document.findings),
    ...(document.exitCode === scenario.exitCode ? [] : [`expected the exit code ${scenario.exitCode}, but got ${document.exitCode}`]),
  ];
}

/** Runs scenarios in sequence. Consecutive scenarios with the same cluster share a lab. */
export class ScenarioRunner implements AsyncDisposable {
  readonly #options: ScenarioOptions;
  #current: { readonly key: string; readonly lab: Lab } | undefined;

  constructor(options: ScenarioOptions = {}) {
    this.#options = options;
  }

  /**
   * Verifies that the scenario's specs pass in a healthy lab, and that each fault causes the expected failures and findings.
   * @param source a scenario, or the path of its file
   * @throws with every difference from what the scenario expects
   */
  async run(source: Scenario | string, assertions?: LabAssertions): Promise<void> {
    const scenario = typeof source === 'string' ? await readScenario(source) : source;
    const plan = await planScenarioLab(scenario);
    // `findFault` throws for a misspelt fault. Calling it here reports the mistake before a lab starts.
    for (const name of scenario.fault) findFault(name, labSpecForOptions(plan.options));
    const lab = await this.#labFor(plan.options);
    try {
      await this.#runIn(lab, scenario, plan, assertions);
    } catch (error) {
      // The lab may be left broken, which must not fail the next scenario too.
      await this.stop();
      throw error;
    }
  }

  async stop(): Promise<void> {
    const lab = this.#current?.lab;
    this.#current = undefined;
    await lab?.stop();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** Reuses the current lab if it has the same cluster. The providers' responses (`script`) may differ, because each scenario sets them. */
  async #labFor({ script: _script, ...cluster }: LabOptions): Promise<Lab> {
    const key = JSON.stringify(cluster);
    if (this.#current?.key !== key) {
      await this.stop();
      const { runChecks: _runChecks, ...options } = this.#options;
      this.#current = { key, lab: await startLab({ log: logInTests, ...cluster, ...options }) };
    }
    return this.#current.lab;
  }

  async #runIn(lab: Lab, scenario: Scenario, plan: ScenarioLab, assertions: LabAssertions | undefined): Promise<void> {
    const runChecksOnLab: RunChecksOnLab = async (specSelection) => {
      const { cluster, checks } = await prepareRun(lab, scenario, plan.userFile);
      const selection = specSelection === undefined ? { checks } : { checks: checks.filter(({ id }) => id === 'specs'), ...specSelection };
      return (this.#options.runChecks ?? runChecks)({ cluster, env: lab.env, ...selection });
    };
    const runAssertions = async (fault: string | undefined): Promise<void> => {
      await clearResponseCaches(lab);
      await assertions?.(lab, fault);
    };

    warnOfRouteRules(scenario.script, lab.spec, logInTests);
    await lab.internals.loadScript([...scenario.script, ...(plan.options.script ?? [])]);
    await runAssertions(undefined);
    const healthyResults = specResultsOfRun(await runChecksOnLab(ALL_SPECS));
    assertNoDifferences(scenario, 'in a healthy lab', healthyDifferences(healthyResults));

    for (const name of scenario.fault) {
      const { fault, target } = findFault(name, lab.spec);
      assertFaultSupportsNodeKind(fault, lab.nodeKind);
      assertFaultSupportsEngine(fault, lab.engine);
      const compare = () => runAssertions(name).then(() => differencesWithFault(scenario, runChecksOnLab));
      const differences = await withFaults([fault.on(lab, target)], compare, { provesAbsence: false });
      assertNoDifferences(scenario, `with ${name}`, differences);
    }
  }
}

/**
 * Runs one scenario file in a lab of its own.
 * @throws with every difference from what the scenario expects
 */
export async function runScenario(path: string, options?: ScenarioOptions): Promise<void> {
  await using runner = new ScenarioRunner(options);
  await runner.run(path);
}
