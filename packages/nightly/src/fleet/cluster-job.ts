import type { Allowance } from 'aisbf-check';
import type { TestDataEvent } from 'aisbf-check/commands';
import type { ClusterRun } from './cluster-outcome.js';

/** What the process of one cluster is told. */
export interface ClusterJob {
  readonly file: string;
  readonly name: string;
  /** In place of what the file allows. */
  readonly only?: readonly Allowance[];
  /** Added to what the file allows. */
  readonly allow?: readonly Allowance[];
  readonly check?: readonly string[];
  readonly skip?: readonly string[];
  /** As `--proxy` has it. */
  readonly proxy?: string;
  readonly record?: string;
  readonly failOn: 'error' | 'warning';
  readonly timeoutMs?: number;
  /** ISO 8601. */
  readonly now: string;
}

/** What it says in the end. */
export type ClusterAnswer = { readonly run: ClusterRun } | { readonly failure: string };

/** The process also reports its test data as it goes, so that the main process can print what stays behind. */
export type ClusterMessage = ClusterAnswer | { readonly testData: TestDataEvent };

/** Ends a run early: what was put in is taken out again, and what was seen is judged. */
export const END = 'end';
