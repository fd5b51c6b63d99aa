import type { ScriptRule } from 'fake-aisbf/upstreams';
import type { FaultId } from './faults/fault-list.js';
import type { LabSpec } from './spec/spec.js';

export type EngineName = 'native' | 'docker';
export type NodeKindName = 'fake' | 'real';
export type LabContract = 'aisbf-0.99' | 'playbook';

/** `--fault ID[:PLACE]`. */
export interface FaultRequest {
  readonly id: string;
  readonly place?: string;
}

/** What a lab in containers is made of. */
export interface ContainerChoices {
  /** Left out: MySQL, or MariaDB where there is no image of MySQL. */
  readonly database?: 'mysql' | 'mariadb';
  readonly cache?: 'redis' | 'valkey';
  /** Default nginx. */
  readonly balancer?: 'nginx' | 'haproxy';
  /** What nodes run from: Node.js for fake ones, Python for released ones. Default: what their kind needs. */
  readonly node?: 'node' | 'aisbf';
  /** By role; before the variables `AISBF_CHECK_IMAGE_ROLE` and the defaults. */
  readonly images?: Readonly<Partial<Record<'mysql' | 'mariadb' | 'redis' | 'valkey' | 'nginx' | 'haproxy' | 'node' | 'aisbf', string>>>;
}

/** Parts that the cluster file of a lab may lack, though the lab has them. */
export type Undeclared = 'entry' | 'mysql' | 'redis' | 'neighbours';

/** A cluster of another shape than the lab's own. */
export interface LabShape {
  readonly spec: LabSpec;
  readonly undeclared?: readonly Undeclared[];
}

export interface LabOptions {
  /** Left out: the lab's own cluster, as `docs/faults.md` describes it, of so many nodes, of that contract and release. */
  readonly shape?: LabShape;
  /** The number of nodes, named `aisbf-1` to `aisbf-N`. The default is 3. */
  readonly nodes?: number;
  /** Local processes or containers. The default, `auto`, uses containers where Docker is available. */
  readonly engine?: EngineName | 'auto';
  /** Of the docker engine only. */
  readonly containers?: ContainerChoices;
  /** `fake` (the default), or `real` for released AISBF, which `aisbf-check lab --install` installs. */
  readonly nodeKind?: NodeKindName;
  readonly contract?: LabContract;
  /** Release of AISBF that the nodes are, or behave like. Default: the one that `releases/` marks. */
  readonly release?: string;
  /** Nodes of a release that cannot open MySQL: true repairs that in memory. Default: as shipped. */
  readonly repair?: boolean;
  /** Only these identities, by canonical id; routes that none of them uses go with the others. Default: all. */
  readonly identities?: readonly string[];
  /** Only these routes, by canonical id. Default: all. */
  readonly routes?: readonly string[];
  /** Faults that are in force from the start, as `ID` or `ID:TARGET`. `lab.inject` adds faults later, and checks their ids at compile time. */
  readonly faults?: readonly (FaultRequest | FaultId | (string & {}))[];
  /** What the fake providers answer (`docs/lab.md`). `lab.upstreams.script` changes it later. */
  readonly script?: readonly ScriptRule[];
  /** A legitimate difference from the usual cluster (`docs/variations.md`). A seed draws its values; without one each is the middle of its range. */
  readonly variation?: string | { readonly id: string; readonly seed: number };
  /** False: the balancer does not name the upstream in a header. */
  readonly upstreamHeader?: boolean;
  /**
   * Renames nodes, identities, routes (canonical id -> new id) and shuffles their order by a seed, to show that nothing hangs on names.
   * Faults are then placed by canonical id.
   */
  readonly disguise?: { readonly seed: number };
  /** Receives progress messages. By default the lab is silent. */
  readonly log?: (line: string) => void;
}
