/** Returns the first two segments of a path, without its query: `/api/u` for `/api/u/alice/models?page=2`. */
export function pathRoot(path: string): string {
  // The leading slash makes the first of the 3 pieces empty.
  return path.split(/[?/]/, 3).join('/');
}
