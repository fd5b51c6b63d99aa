import type { Docker } from './connect.js';

const LAST_LINES = 20;

/** Reads the exit reason and last log lines of a container that failed before its log was followed. Returns undefined if it is gone. */
export async function readExitInfo(docker: Docker, id: string): Promise<{ readonly ended?: string; readonly lines: string } | undefined> {
  try {
    const container = docker.getContainer(id);
    const [{ State }, log] = await Promise.all([container.inspect(), container.logs({ stdout: true, stderr: true, tail: LAST_LINES })]);
    return { ...(State.Status === 'exited' ? { ended: `it ended with code ${State.ExitCode}` } : {}), lines: withoutFrames(log) };
  } catch {
    return undefined;
  }
}

/** Docker prefixes each piece of a log with an 8-byte header, which holds the stream type and the length. */
function withoutFrames(log: Buffer): string {
  const pieces: string[] = [];
  for (let offset = 0; offset + 8 <= log.length; offset += 8 + log.readUInt32BE(offset + 4)) {
    pieces.push(log.toString('utf8', offset + 8, offset + 8 + log.readUInt32BE(offset + 4)));
  }
  return pieces.join('').trimEnd();
}
