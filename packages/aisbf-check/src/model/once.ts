/** Memoises a function of one immutable object. A cached result is freed together with its object. */
export function memoizePerObject<O extends object, T>(compute: (object: O) => T): (object: O) => T {
  const cache = new WeakMap<O, { readonly value: T }>();
  return (object) => {
    const cached = cache.get(object);
    if (cached !== undefined) return cached.value;
    const value = compute(object);
    cache.set(object, { value });
    return value;
  };
}
