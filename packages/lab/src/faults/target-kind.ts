/** The kind of component that a fault is injected into. */
export type TargetKind = 'node' | 'identity' | 'user' | 'route' | 'provider' | 'environment' | 'node/provider' | 'table' | 'none';
