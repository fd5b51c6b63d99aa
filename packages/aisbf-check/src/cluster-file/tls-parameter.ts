const NAMES_TLS = /ssl|tls|^secure(connection)?$|^require_secure_transport$/i;
/** With these names, a true value makes TLS optional or turns it off. */
const NEGATIVE_NAME = /^(ssl[-_]?disabled|(skip|ignore|opportunistic|no)[-_]?(ssl|tls))$/i;
const OPTIONAL_OR_OFF = /^(|false|0|off|no|none|disabled?|allow|prefer(red)?)$/i;

/**
 * Returns the name of a parameter by which an address asks for TLS, such as `sslmode` in `?sslmode=require`. Each client has its own
 * spelling, so any parameter about TLS counts, unless it permits a connection without TLS.
 */
export function tlsParameterOf({ searchParams }: Pick<URL, 'searchParams'>): string | undefined {
  return [...searchParams].find(([name, value]) => NAMES_TLS.test(name) && !NEGATIVE_NAME.test(name) && !OPTIONAL_OR_OFF.test(value))?.[0];
}
