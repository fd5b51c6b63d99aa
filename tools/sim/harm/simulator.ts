import { fork } from 'node:child_process';
import { once } from 'node:events';
import { bundleSimulator, NODE_OPTIONS } from '../bundle.js';
import type { Outcome } from './outcome.js';
import type { Scenario } from './scenario.js';

export interface Simulator {
  /** Runs a gate in a scenario. Calls wait for each other. */
  run(scenario: Scenario): Promise<Outcome>;
  stop(): Promise<void>;
}

/** The simulator replaces the clock of its process, so it gets a process of its own. The runner comes from the sources of `checkout`. */
export async function startSimulator(root = process.cwd(), checkout = root): Promise<Simulator> {
  const bundle = await bundleSimulator(root, 'harm/serve.ts', checkout);
  const child = fork(bundle.file, { execArgv: NODE_OPTIONS });
  const exited = once(child, 'exit');
  const simulate = (scenario: Scenario): Promise<Outcome> =>
    new Promise((resolve, reject) => {
      const fail = (cause: unknown): void => reject(new Error('Failed to simulate the gate. Please see the cause.', { cause }));
      child.once('exit', fail);
      child.once('message', (reply: Outcome | string) => {
        child.off('exit', fail);
        if (typeof reply === 'string') fail(reply);
        else resolve(reply);
      });
      child.send(scenario, (error) => error && fail(error));
    });
  let queue: Promise<unknown> = Promise.resolve();
  return {
    run(scenario) {
      const outcome = queue.then(() => simulate(scenario));
      queue = Promise.allSettled([outcome]);
      return outcome;
    },
    async stop() {
      child.kill();
      await exited;
      bundle[Symbol.dispose]();
    },
  };
}
