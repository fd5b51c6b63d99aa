import type { Command, InvalidArgumentError, Option } from 'commander';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { Complaint } from '../doctor/complaint.js';
import type { Io } from '../process/io.js';

/**
 * The tools that an optional package needs to build its commands. The package must use these classes and must not import `commander`
 * itself. An import could load another copy of that library than the copy that parses the arguments.
 */
export interface CommandKit {
  readonly Command: typeof Command;
  readonly Option: typeof Option;
  readonly InvalidArgumentError: typeof InvalidArgumentError;
  readonly io: Io;
}

/** The interface of a package that adds commands to `aisbf-check`. */
export interface CommandPackage {
  commands(kit: CommandKit): readonly Command[];
  /** Checks the prerequisites of these commands on this machine or in the cluster file, for `aisbf-check doctor`. */
  examine(cluster?: Cluster): Promise<readonly Complaint[]>;
}
