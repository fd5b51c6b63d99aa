import type { Lab, Proof } from '../../packages/lab/src/model/lab.js';
import type { Injector } from './injector.js';

/** A fault that shows the symptoms of a finding, and has another cause than the finding names. */
export interface Lookalike {
  /** The name of its record, and its key in `fixtures/corpus/lookalikes.wanted.yaml`. */
  readonly name: string;
  /** The id of the finding whose symptoms it shows. */
  readonly resembles: string;
  /** What is really wrong. */
  readonly cause: string;
  /** How long the diagnosis observes the nodes. Only a fault that comes and goes needs more than the default. */
  readonly observeMs?: number;
  inject(injector: Injector, lab: Lab): Promise<void> | void;
  /** Shows without aisbf-check that the fault is in force. `env` holds the variables of the cluster file, as the fault left them. */
  prove(lab: Lab, env: Lab['env']): Promise<Proof>;
}

/** The node that faults of a single node affect. */
export const FAULTY_NODE = 'aisbf-3';
export const HEALTHY_NODE = 'aisbf-1';
