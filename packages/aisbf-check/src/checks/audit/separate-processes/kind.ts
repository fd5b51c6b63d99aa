import type { ProbeResult } from '../../../model/test-result.js';

export interface SeparateProcessesKind {
  readonly code: 'one-process' | 'several-processes' | 'not-declared';
  readonly data: {
    /** The nodes that are one process. */
    readonly nodes: readonly string[];
    /** The addresses that the node reports for itself. There are several if several processes share one address. */
    readonly origins: readonly string[];
    /** True if failed logins proved that the nodes are one process. Otherwise they only look alike. */
    readonly proven: boolean;
    /** How many processes responded at the node's address, and how many the cluster file declares. */
    readonly processes: number;
    readonly workers: number;
    /** Other nodes whose processes seem to respond at this address too. */
    readonly leadsTo: readonly string[];
  };
}

export type Separation =
  /** The node did not respond as AISBF does, so nothing is known. */
  | { readonly kind: 'unseen' }
  /** Only failed logins could decide, and they would delete a user. */
  | { readonly kind: 'no-login'; readonly result: ProbeResult }
  /** The node never locked the login name: it does not count failed logins, or several processes share the address. */
  | { readonly kind: 'uncounted' }
  /** Several processes respond at the address. */
  | { readonly kind: 'several'; readonly processes: number; readonly origins: readonly string[]; readonly leadsTo: readonly string[] }
  /** The node has a unique mark, or it counts only the failed logins that were sent to it. */
  | { readonly kind: 'separate'; readonly by: 'mark' | 'logins' }
  /** These nodes have the same mark. Only failed logins could show whether they are one process. */
  | { readonly kind: 'alike'; readonly nodes: readonly string[] }
  /** These nodes are one process: `proven` by failed logins, or inferred because they have the same mark and report the same address. */
  | { readonly kind: 'one-process'; readonly nodes: readonly string[]; readonly origins: readonly string[]; readonly proven: boolean }
  /** The node locked the shared login name too early, but no other node was shown to share its count. */
  | { readonly kind: 'uncertain' };
