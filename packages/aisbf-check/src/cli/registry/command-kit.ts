import type { Command, InvalidArgumentError, Option } from 'commander';
import type { Complaint } from '../doctor/complaint.js';
import type { Io } from '../process/io.js';

/** The tools that a package builds its commands with. It must use these classes, which belong to the commander that parses the arguments. */
export interface CommandKit {
  readonly Command: typeof Command;
  readonly Option: typeof Option;
  readonly InvalidArgumentError: typeof InvalidArgumentError;
  readonly io: Io;
}

/** The interface of a package that adds commands to `aisbf-check`. */
export interface CommandPackage {
  commands(kit: CommandKit): readonly Command[];
  /** Returns the lines of `doctor` about the prerequisites of these commands on this machine. */
  examine(): Promise<readonly Complaint[]>;
}
