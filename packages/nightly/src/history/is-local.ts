const isLoopback = (address: string): boolean => /^(localhost|127\.[\d.]+|\[::1\]):/.test(address);

export const areAllAddressesLocal = (addresses: readonly string[]): boolean => addresses.length > 0 && addresses.every(isLoopback);
