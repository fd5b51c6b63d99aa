import { LabNotStarted } from './errors.js';

export const WINDOWS_REASON = 'it does not run on Windows. Please use WSL';

/** Call it before anything is read, installed or looked for, because any other advice would lead a user of Windows nowhere. */
export function refuseWindows(platform: NodeJS.Platform = process.platform): void {
  if (platform === 'win32') throw new LabNotStarted(`Failed to start the lab: ${WINDOWS_REASON}.`);
}
