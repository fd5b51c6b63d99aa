import type { Allowance } from 'aisbf-check';
import type { TestDataEvent } from 'aisbf-check/commands';
import type { ClusterRun } from './cluster-outcome.js';

/** The message that makes a child process run the checks of one cluster of a fleet. */
export interface ClusterJob {
  readonly file: string;
  readonly name: string;
  /** Replaces the permissions of the cluster file. */
  readonly only?: readonly Allowance[] | undefined;
  /** Adds to the permissions of the cluster file. */
  readonly allow?: readonly Allowance[];
  readonly check?: readonly string[];
  readonly skip?: readonly string[];
  /** The value of `--proxy`. */
  readonly proxy?: string;
  readonly record?: string | undefined;
  readonly failOn: 'error' | 'warning';
  readonly timeoutMs?: number | undefined;
  /** ISO 8601. */
  readonly now: string;
}

/** The child process's final message. */
export type ClusterJobResult = { readonly run: ClusterRun } | { readonly failure: string };

/** The process also reports its test data as it goes, so that the main process can print what stays behind. */
export type ClusterMessage = ClusterJobResult | { readonly testData: TestDataEvent };

/** This message ends a run early. The child process cleans up its test data and evaluates the results so far. */
export const END_MESSAGE = 'end';
