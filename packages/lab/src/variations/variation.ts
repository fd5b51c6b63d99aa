import type { FaultParameterRanges } from '../faults/ranges.js';
import type { Lab, Proof } from '../model/lab.js';
import type { LabOptions } from '../model/lab-options.js';
import type { ProgramName } from './programs.js';

export interface VariationContext {
  readonly lab: Lab;
  /** Returns the whole number that was chosen from one of the variation's `ranges`. */
  chosenValue(name: string): number;
  /** Registers a function to run when the variation is reverted. The functions run in reverse order. */
  onRevert(undo: () => unknown): void;
  /** Registers a function to run after the lab has verified the variation, e.g. to reset a rate limit that the verification triggered. */
  afterProof(reset: () => unknown): void;
}

/** A check from outside that a variation is active. */
export interface VariationProof {
  run(context: VariationContext): Promise<Proof>;
}

/** Selects another server program for MySQL or Redis, or adds arguments to the default one. */
export interface StoreChoice {
  readonly program?: ProgramName;
  readonly args?: readonly string[];
}

/** The options that a lab must be started with for a variation. */
export interface OwnLab extends Pick<LabOptions, 'nodes' | 'release' | 'repair'> {
  readonly mysql?: StoreChoice;
  readonly redis?: StoreChoice;
}

/**
 * A legitimate setup of a healthy cluster, such as another balancer. The lab applies it to test that the diagnosis raises no false alarm.
 */
export interface Variation {
  readonly id: string;
  /** Describes the cluster in one sentence. */
  readonly title: string;
  /** The page of the program's own documentation that its settings follow. */
  readonly source?: string;
  /** The programs that must be installed. */
  readonly needs?: readonly ProgramName[];
  /** True if it works only on fake nodes, and not on released AISBF. */
  readonly fakeOnly?: true;
  /** Ranges of numbers by name, such as `{ delayMs: [30, 150] }`. The lab chooses one value from each. */
  readonly ranges?: FaultParameterRanges;
  /** The id of the one warning that the diagnosis must give. By default it must report nothing. */
  readonly requiredWarning?: string;
  /** The id of a warning that the diagnosis may give, depending on chance or on the chosen values. */
  readonly allowedWarning?: string;
  /** The ids of faults that look like this variation from outside. */
  readonly sameAs?: readonly string[];
  /** Faults that are harmless or invisible in such a cluster. */
  readonly masks?: readonly string[];
  /** Faults that the lab cannot inject or prove here, because the variation replaces the component that they use. */
  readonly excludes?: readonly string[];
  /** Set if the variation needs a newly started lab. Otherwise it is applied to a running lab and reverted there. */
  readonly ownLab?: OwnLab;
  /** Changes the running lab. It is omitted if `ownLab` already sets the variation up. */
  apply?(context: VariationContext): Promise<void> | void;
  readonly proof: VariationProof;
}

export interface VariationGroup {
  readonly title: string;
  readonly variations: readonly Variation[];
}
