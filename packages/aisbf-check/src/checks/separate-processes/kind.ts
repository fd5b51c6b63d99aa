/** What `separate-processes` says of a node. */
export interface SeparateProcessesKind {
  readonly code: 'one-process' | 'several-processes' | 'not-declared';
  readonly data: {
    /** The nodes that are one process. */
    readonly nodes: readonly string[];
    /** Addresses that the node gave as its own: several, where several processes are behind one address. */
    readonly origins: readonly string[];
    /** By failed logins; else the nodes only look alike. */
    readonly proven: boolean;
    /** How many processes responded at the node's address, and how many the cluster file declares. */
    readonly processes: number;
    readonly workers: number;
    /** Other nodes whose processes seem to respond at this address too. */
    readonly leadsTo: readonly string[];
  };
}

/** What is known of the process behind a node's address. */
export type Separation =
  /** The node did not respond in its own words, so nothing shows. */
  | { readonly kind: 'unseen' }
  /** The node never locked the name: it does not count, or several processes share the address. */
  | { readonly kind: 'uncounted' }
  | { readonly kind: 'several'; readonly processes: number; readonly origins: readonly string[]; readonly leadsTo: readonly string[] }
  /** It shows a mark that no other node has, or locks a name of its own and counts nothing of what others were sent. */
  | { readonly kind: 'separate'; readonly by: 'mark' | 'logins' }
  /** Alike in what is read; only failed logins would tell. */
  | { readonly kind: 'alike'; readonly nodes: readonly string[] }
  /** `proven`: by failed logins; else all of them give the same mark and the same address as their own. */
  | { readonly kind: 'one-process'; readonly nodes: readonly string[]; readonly origins: readonly string[]; readonly proven: boolean }
  /** It locked the shared name too early, and no other node was shown to share its count. */
  | { readonly kind: 'uncertain' };
