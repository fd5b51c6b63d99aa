// The lab is built after aisbf-check, whose compat/lab.ts names its types. `npm run check` checks that file against the lab's sources.
declare module 'aisbf-check-lab' {
  export function defineFault<S>(record: { targets?: unknown; state?: S }): { targets: unknown; defaultTarget: unknown };
  export function startLab(options?: object): Promise<{ internals: { expected: unknown[]; startFaults: { prove(): unknown }[] } }>;
}
