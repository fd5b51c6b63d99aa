import type { Command, InvalidArgumentError, Option } from 'commander';
import type { Complaint } from '../doctor/complaint.js';
import type { Io } from '../process/io.js';

/**
 * What an optional package needs to build its commands. The package must use these classes instead of importing its own copy of the
 * library `commander`, because they come from the copy that parses the arguments.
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
  /** Checks the prerequisites of these commands on this machine. Each `Complaint` is one line, good or bad, of `aisbf-check doctor`. */
  examine(): Promise<readonly Complaint[]>;
}
