// TypeScript uses a module name with a wildcard only if the import cannot be resolved. So these types apply only where aisbf-check is not installed.
declare module '*aisbf-check/runs' {
  export type Document = object;
  export type Finding = object;
  export type Suspect = { readonly factor: string };
}
