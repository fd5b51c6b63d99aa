const isLoopback = (address: string): boolean => /^(localhost|127\.[\d.]+|\[::1\]):/.test(address);

/** Returns whether all addresses of a cluster are on this machine, as those of a lab (a local test cluster) are. */
export const areAllAddressesLocal = (addresses: readonly string[]): boolean => addresses.length > 0 && addresses.every(isLoopback);
