import type { Interrupt, TestDataEvent } from 'aisbf-check/commands';
import type { Allowance } from 'aisbf-check/runs';
import type { ClusterRun } from './cluster-outcome.js';

export interface ClusterJob {
  readonly file: string;
  readonly name: string;
  /** The side effects that checks may have, such as spending money. If set, this list replaces `allow` and the cluster file's list. */
  readonly only?: readonly Allowance[] | undefined;
  /** The side effects that checks may have in addition to those that the cluster file allows. */
  readonly allow?: readonly Allowance[];
  readonly check?: readonly string[];
  readonly skip?: readonly string[];
  readonly proxy?: string;
  readonly record?: string | undefined;
  readonly failOn: 'error' | 'warning';
  readonly timeoutMs?: number | undefined;
  /** The current time, in ISO 8601. */
  readonly now: string;
}

export type ClusterJobResult = { readonly run: ClusterRun } | { readonly failure: string };

/** Any message of the child process. It reports the test data that it creates, so that the main process can list leftovers in the cluster. */
export type ClusterMessage =
  ClusterJobResult | { readonly testData: TestDataEvent } | { readonly recordLost: string } | { readonly warning: string };

export interface ClusterListeners extends Pick<Interrupt, 'signal' | 'onTestData'> {
  readonly onRecordLost: (message: string) => void;
}

/** This message ends a run early. The child process cleans up its test data and evaluates the results so far. */
export const END_MESSAGE = 'end';
