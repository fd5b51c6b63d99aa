import { type Io, messageOf } from 'aisbf-check/commands';

/** Runs optional work, such as notifying or uploading. A failure is logged and does not change the exit code. */
export async function bestEffort<T>(io: Io, work: () => Promise<T>, fallback: T): Promise<T> {
  try {
    return await work();
  } catch (error) {
    io.stderr.write(`${messageOf(error)}\n`);
    return fallback;
  }
}
