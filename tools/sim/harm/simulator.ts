import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { range } from 'es-toolkit';
import { bundleSimulator, NODE_OPTIONS } from '../bundle.js';
import type { Outcome } from './outcome.js';
import type { GateKeys, Scenario } from './scenario.js';

export interface Job {
  readonly scenario: Scenario;
  readonly gates: readonly GateKeys[];
}

export interface Simulator {
  /** Runs a gate in a scenario. Calls wait for each other. */
  run(scenario: Scenario): Promise<Outcome>;
  /** Runs gates in a row on one cluster: so many equal ones, or one for each entry. */
  runGates(scenario: Scenario, gates: number | readonly GateKeys[]): Promise<readonly Outcome[]>;
  stop(): Promise<void>;
}

/** The simulator replaces the clock of its process, so it gets a process of its own. The runner comes from the sources of `checkout`. */
export async function startSimulator(root = process.cwd(), checkout = root): Promise<Simulator> {
  const bundle = await bundleSimulator(root, 'harm/serve.ts', checkout);
  const child = fork(bundle.file, { execArgv: NODE_OPTIONS });
  const exited = once(child, 'exit');
  const simulate = (job: Job): Promise<readonly Outcome[]> =>
    new Promise((resolve, reject) => {
      const fail = (cause: unknown): void => reject(new Error('Failed to simulate the gate. Please see the cause.', { cause }));
      child.once('exit', fail);
      child.once('message', (reply: readonly Outcome[] | string) => {
        child.off('exit', fail);
        if (typeof reply === 'string') fail(reply);
        else resolve(reply);
      });
      child.send(job, (error) => error && fail(error));
    });
  let queue: Promise<unknown> = Promise.resolve();
  const runGates: Simulator['runGates'] = (scenario, gates) => {
    const outcomes = queue.then(() => simulate({ scenario, gates: typeof gates === 'number' ? range(gates).map(() => ({})) : gates }));
    queue = Promise.allSettled([outcomes]);
    return outcomes;
  };
  return {
    runGates,
    async run(scenario) {
      const [outcome] = await runGates(scenario, 1);
      assert(outcome);
      return outcome;
    },
    async stop() {
      child.kill();
      await exited;
      bundle[Symbol.dispose]();
    },
  };
}
