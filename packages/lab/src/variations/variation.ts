import type { Ranges } from '../faults/ranges.js';
import type { Lab, Proof } from '../lab.js';
import type { LabOptions } from '../lab-options.js';
import type { ProgramName } from './programs.js';

/** The context that a variation's hooks receive. */
export interface Site {
  readonly lab: Lab;
  /** Returns the whole number that was chosen from one of the variation's `ranges`. */
  drawn(name: string): number;
  /** Registers a function to run when the variation is reverted. They run in reverse order. */
  onRevert(undo: () => unknown): void;
  /** Registers a function to run after the proof, e.g. to reset a rate limit or a ban that the proof triggered. */
  afterProof(reset: () => unknown): void;
}

/** A check from outside that a variation is active. */
export interface VariationProof {
  /** Describes the proof in docs/variations.md. */
  readonly text: string;
  run(site: Site): Promise<Proof>;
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
 * A legitimate difference of a healthy cluster, the counterpart of a fault. The lab applies it to test that the diagnosis raises no false
 * alarm.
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
  /** True if the result depends on timing or chance. CI gates do not sample such variations. */
  readonly unsteady?: true;
  readonly ranges?: Ranges;
  /** The id of the one warning that the diagnosis must give. By default it must report nothing. */
  readonly says?: string;
  /** The id of a warning that the diagnosis may give. It replaces `says` if chance or the chosen values decide. */
  readonly maySay?: string;
  /** Faults that look the same from outside. */
  readonly sameAs?: readonly string[];
  /** Faults that are harmless or invisible in such a cluster. */
  readonly masks?: readonly string[];
  /** Faults that the lab cannot inject or prove here, because the variation replaces the component that they use. */
  readonly excludes?: readonly string[];
  /** Set if the variation needs a newly started lab. Otherwise it is applied to a running lab and reverted there. */
  readonly ownLab?: OwnLab;
  apply?(site: Site): Promise<void> | void;
  readonly proof: VariationProof;
}

/** Variations that challenge the same assumption about a cluster. */
export interface VariationGroup {
  readonly title: string;
  readonly variations: readonly Variation[];
}
