import type { Command, InvalidArgumentError, Option } from 'commander';
import type { Complaint } from '../doctor/complaint.js';
import type { Io } from '../process/io.js';

/** What a package that adds commands makes them of: the classes of the one commander that reads the command line, and the world. */
export interface CommandKit {
  readonly Command: typeof Command;
  readonly Option: typeof Option;
  readonly InvalidArgumentError: typeof InvalidArgumentError;
  readonly io: Io;
}

/** The interface of a package that adds commands to `aisbf-check`. */
export interface CommandPackage {
  commands(kit: CommandKit): readonly Command[];
  /** Lines for `doctor`: what this machine lacks for those commands. */
  examine(): Promise<readonly Complaint[]>;
}
