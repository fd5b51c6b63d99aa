import { inThisProcess } from '../cli/command-line.js';

/** Calls `reproduce` and other commands in this process. `reproduce` reads the process's working directory and sets its exit code. */
export const inWorkspace: typeof inThisProcess = async (words, cwd, env) => {
  const folder = process.cwd();
  const { exitCode } = process;
  process.chdir(cwd);
  try {
    return await inThisProcess(words, cwd, env);
  } finally {
    process.chdir(folder);
    process.exitCode = exitCode;
  }
};
