export function useHostsFile(file: string): () => void;
