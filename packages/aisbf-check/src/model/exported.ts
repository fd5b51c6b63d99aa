/** True for the cluster of an exported record. `aisbf-check export` gives every node a host name that ends in `.invalid`. */
export const isExported = ({ nodes = [] }: { readonly nodes?: readonly { readonly url: string }[] }): boolean =>
  nodes.length > 0 && nodes.every(({ url }) => /^[a-z]+:\/\/[^/]*\.invalid(?:[:/]|$)/.test(url));
