const MAX_FAILURES = 10;
const WINDOW_MS = 300_000;

/** Counts failed dashboard logins by client address and username. The counts are local to this process. */
export class LoginFailures {
  private readonly failureTimes = new Map<string, readonly number[]>();

  isLocked(address: string, name: string, now: number = Date.now()): boolean {
    return this.recent(address, name, now).length >= MAX_FAILURES;
  }

  note(address: string, name: string, now: number = Date.now()): void {
    this.failureTimes.set(keyOf(address, name), [...this.recent(address, name, now), now]);
  }

  forget(address: string, name: string): void {
    this.failureTimes.delete(keyOf(address, name));
  }

  private recent(address: string, name: string, now: number): readonly number[] {
    return (this.failureTimes.get(keyOf(address, name)) ?? []).filter((time) => now - time < WINDOW_MS);
  }
}

const keyOf = (address: string, name: string): string => `${address}:${name.toLowerCase()}`;
