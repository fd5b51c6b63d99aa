/**
 * A base value with a list of named edits. Each fault adds an edit under its own key, and removes the edit when the fault is reverted.
 * Edits can be removed in any order.
 */
export interface EditableValue<T> {
  /** Adds or replaces an edit. The edit receives the result of the earlier edits. */
  put(key: string, edit: (value: T) => T): void;
  drop(key: string): void;
  current(): T;
}

export function createEditableValue<T>(base: T, onChange: (value: T) => void = () => undefined): EditableValue<T> {
  const edits = new Map<string, (value: T) => T>();
  const current = (): T => [...edits.values()].reduce((value, edit) => edit(value), base);
  return {
    put(key, edit) {
      edits.set(key, edit);
      onChange(current());
    },
    drop(key) {
      if (edits.delete(key)) onChange(current());
    },
    current,
  };
}
