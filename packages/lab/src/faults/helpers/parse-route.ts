export interface ParsedRoute {
  readonly kind: 'rotation' | 'autoselect' | 'user-provider' | 'provider';
  readonly id: string;
}

const PREFIXES = [
  [/^rotations?[:/]/, 'rotation'],
  [/^autoselect(ions)?[:/]/, 'autoselect'],
  [/^user-provider[:/]/, 'user-provider'],
] as const;

/** Returns what the model of a route names, such as the rotation `support` for `rotation/support`, or the provider `a` for `a/b:7b`. */
export function parseRoute(model: string): ParsedRoute {
  for (const [prefix, kind] of PREFIXES) if (prefix.test(model)) return { kind, id: model.replace(prefix, '') };
  return { kind: 'provider', id: model.replace(/\/.*/s, '') };
}
