export const shellQuote = (value: string): string => `'${value.replaceAll("'", `'\\''`)}'`;
