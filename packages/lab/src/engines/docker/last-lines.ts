import type { Docker } from './connect.js';

const LAST_LINES = 20;
const FRAME_HEADER_BYTES = 8;
const FRAME_LENGTH_OFFSET = 4;

/** Reads the last log lines of a container that failed before its log was followed. Returns none if it is gone. */
export const readLastLines = (docker: Docker, id: string): Promise<string> =>
  docker
    .getContainer(id)
    .logs({ stdout: true, stderr: true, tail: LAST_LINES })
    .then(decodeLog, () => '');

/** Docker sends a log in frames, each with a header that holds the stream type and the payload's length. */
function decodeLog(log: Buffer): string {
  const pieces: string[] = [];
  let frameStart = 0;
  while (frameStart + FRAME_HEADER_BYTES <= log.length) {
    const payloadStart = frameStart + FRAME_HEADER_BYTES;
    const payloadEnd = payloadStart + log.readUInt32BE(frameStart + FRAME_LENGTH_OFFSET);
    pieces.push(log.toString('utf8', payloadStart, payloadEnd));
    frameStart = payloadEnd;
  }
  return pieces.join('').trimEnd();
}
