// The package has no types of its own.
declare module 'proper-lockfile' {
  export interface LockOptions {
    readonly realpath?: boolean;
    /** A lock that has not been refreshed for this many milliseconds is taken over. */
    readonly stale?: number;
    readonly retries?: { readonly retries?: number; readonly forever?: boolean; readonly minTimeout: number; readonly maxTimeout: number };
  }

  export function lock(file: string, options?: LockOptions): Promise<() => Promise<void>>;
}
