import type { LabNetwork } from './networks.js';
import type { ReadyCheck } from './ready-when.js';

export interface ContainerPlan {
  /** The component's name, which is unique in its lab: for example `mysql` or a node's id. */
  readonly part: string;
  readonly image: string;
  /** At least 1 network. Ports are published through the first. */
  readonly networks: readonly LabNetwork[];
  /** The host name, which other containers can resolve too. The default is `part`. */
  readonly hostname?: string;
  readonly command: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Host paths to mount. `at` is the path in the container, by default the same as on the host. Mounts are read-only by default. */
  readonly binds?: readonly { readonly path: string; readonly at?: string; readonly writable?: boolean }[];
  /** Files or folders to copy into the container before it starts. `at` is as for `binds`. */
  readonly copies?: readonly { readonly path: string; readonly at?: string }[];
  readonly sysctls?: Readonly<Record<string, string>>;
  readonly user?: string;
  /** The default comes from the image. */
  readonly workingDir?: string;
  readonly tmpfs?: Readonly<Record<string, string>>;
  /** The memory limit in megabytes. */
  readonly memory?: number;
  /** The ports to publish, each on a loopback port that Docker chooses. */
  readonly ports: readonly number[];
  readonly ready: ReadyCheck;
  /** Whether the container is expected to exit at once. It then publishes no port, and counts as ready when it has exited. */
  readonly ends?: boolean;
  readonly readyTimeoutMs: number;
}
