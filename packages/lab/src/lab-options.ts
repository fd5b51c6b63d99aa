import type { ScriptRule } from 'fake-aisbf/upstreams';
import type { FaultId } from './faults/fault-list.js';
import type { LabSpec } from './spec/spec.js';

export type EngineName = 'native' | 'docker';
export type NodeKindName = 'fake' | 'real';
export type LabContract = 'aisbf-0.99' | 'playbook';

/** A fault and its target, as in `--fault ID[:TARGET]`. */
export interface FaultRequest {
  readonly id: string;
  /** The target, such as the node `aisbf-2`. */
  readonly place?: string;
}

/** The programs and images of a lab that runs in containers. */
export interface ContainerChoices {
  /** The default is MySQL, or MariaDB if only that image is present. */
  readonly database?: 'mysql' | 'mariadb';
  readonly cache?: 'redis' | 'valkey';
  /** The default is nginx. */
  readonly balancer?: 'nginx' | 'haproxy';
  /** The image of the nodes: `node` (Node.js) for fake nodes, `aisbf` (Python) for released ones. The default follows `nodeKind`. */
  readonly node?: 'node' | 'aisbf';
  /** An image for each role. It overrides the variable `AISBF_CHECK_IMAGE_<ROLE>` and the default. */
  readonly images?: Readonly<Partial<Record<'mysql' | 'mariadb' | 'redis' | 'valkey' | 'nginx' | 'haproxy' | 'node' | 'aisbf', string>>>;
}

/** A component that the lab runs but can omit from its cluster file. */
export type Undeclared = 'entry' | 'mysql' | 'redis' | 'neighbours';

/** A custom cluster to run instead of the default one. */
export interface LabShape {
  readonly spec: LabSpec;
  readonly undeclared?: readonly Undeclared[];
}

export interface LabOptions {
  /** A custom cluster. By default the lab runs the cluster of `docs/faults.md`, with the given `nodes`, `contract` and `release`. */
  readonly shape?: LabShape;
  /** The number of nodes, named `aisbf-1` to `aisbf-N`. The default is 3. */
  readonly nodes?: number;
  /** Local processes or containers. The default, `auto`, uses containers where Docker is available. */
  readonly engine?: EngineName | 'auto';
  /** The programs and images to use. It needs the docker engine. */
  readonly containers?: ContainerChoices;
  /** `fake` (the default), or `real` for released AISBF, which `aisbf-check lab --install` installs. */
  readonly nodeKind?: NodeKindName;
  /** Whether the nodes behave as released (`aisbf-0.99`, the default) or as documented (`playbook`). */
  readonly contract?: LabContract;
  /** The AISBF release that the nodes run or imitate. The default is the one marked in `releases/`. */
  readonly release?: string;
  /** Patches, in memory, a release that cannot connect to MySQL. By default the release runs as shipped. */
  readonly repair?: boolean;
  /** Keeps only the identities with these ids, and drops the routes that none of them uses. By default all are kept. */
  readonly identities?: readonly string[];
  /** Keeps only the routes with these ids. By default all are kept. */
  readonly routes?: readonly string[];
  /** Faults that are in force from the start, as `ID` or `ID:TARGET`. `lab.inject` adds faults later, and checks their ids at compile time. */
  readonly faults?: readonly (FaultRequest | FaultId | (string & {}))[];
  /** Rules for what the fake providers return (`docs/lab.md`). `lab.upstreams.script` changes them later. */
  readonly script?: readonly ScriptRule[];
  /**
   * A healthy deviation from the default cluster (`docs/variations.md`). A seed picks its values at random. Without a seed, each value
   * is the middle of its range.
   */
  readonly variation?: string | { readonly id: string; readonly seed: number };
  /** Set it to false for a balancer that does not name the upstream in a response header. */
  readonly upstreamHeader?: boolean;
  /**
   * Gives nodes, identities and routes random names and a random order, to show that no result depends on them.
   * Fault targets still use the original ids.
   */
  readonly disguise?: { readonly seed: number };
  /** Receives progress messages. By default the lab is silent. */
  readonly log?: (line: string) => void;
}
