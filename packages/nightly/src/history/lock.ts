import { existsSync, mkdirSync, rmdirSync, statSync, utimesSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { clamp } from 'es-toolkit';
import { journalOf, rollBack } from './journal.js';

export interface LockTimes {
  /** A lock expires after this time without a renewal. Its owner may be on another machine, so a process id would prove nothing. */
  readonly expiryMs: number;
  /** Even an old lock is watched for this long, because the clock of a file server may be behind. */
  readonly minWatchMs: number;
  readonly maxWaitMs: number;
}

const LOCK_TIMES: LockTimes = { expiryMs: 20_000, minWatchMs: 1_000, maxWaitMs: 30_000 };
const POLL_MS = 50;

/** The SQLite driver creates this folder for each statement or transaction. */
const lockOf = (file: string): string => `${file}.lock`;

const renewalTimeOf = (file: string): number | undefined => statSync(lockOf(file), { throwIfNoEntry: false })?.mtimeMs;

/** Shows that the owner is alive. Call it during a long transaction. */
export function renewLock(file: string): void {
  const now = new Date();
  if (existsSync(lockOf(file))) utimesSync(lockOf(file), now, now);
}

/** Returns false if the folder exists. Of several processes, only one gets true. */
function claim(folder: string): boolean {
  try {
    mkdirSync(folder);
    return true;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EEXIST') return false;
    throw error;
  }
}

/** Several commands may find the same expired lock. A second folder, named after that lock, decides which one gets it. */
function takeOver(file: string, renewedMs: number): boolean {
  const marker = `${lockOf(file)}-${renewedMs}`;
  const hasMarker = claim(marker);
  const isUnchanged = renewalTimeOf(file) === renewedMs;
  // The loser renews the lock too, so that the marker of a killed winner blocks nobody.
  if (isUnchanged) renewLock(file);
  if (hasMarker) rmdirSync(marker);
  return hasMarker && isUnchanged;
}

async function rollBackAndUnlock(file: string): Promise<void> {
  try {
    await rollBack(file);
  } finally {
    rmdirSync(lockOf(file));
  }
}

/** Waits until no other command writes the database, and repairs what a killed one left. */
export async function waitUntilFree(file: string, { expiryMs, minWatchMs, maxWaitMs } = LOCK_TIMES): Promise<void> {
  const deadline = performance.now() + maxWaitMs;
  let watched: { readonly renewedMs: number; readonly expiresAt: number } | undefined;
  for (; ; await sleep(POLL_MS)) {
    const renewedMs = renewalTimeOf(file);
    const now = performance.now();
    if (renewedMs === undefined) {
      if (!existsSync(journalOf(file))) return;
      if (claim(lockOf(file))) return rollBackAndUnlock(file);
    } else if (renewedMs !== watched?.renewedMs) {
      watched = { renewedMs, expiresAt: now + clamp(renewedMs + expiryMs - Date.now(), minWatchMs, expiryMs) };
    } else if (now >= watched.expiresAt && takeOver(file, renewedMs)) return rollBackAndUnlock(file);
    if (now >= deadline) throw new Error(`another command has kept it locked for ${maxWaitMs / 1000} s`);
  }
}
