// TypeScript uses a module name with a wildcard only if the import cannot be resolved. So these types apply only where the lab is not installed.
declare module '*aisbf-check-lab' {
  export function defineFault<S>(record: { targets?: unknown; state?: S }): { targets: unknown; defaultTarget: unknown };
  export function startLab(options?: object): Promise<{ internals: { expected: unknown[]; startFaults: { prove(): unknown }[] } }>;
}
