export function showProgress(
  running: ReadonlyMap<string, string>,
  print?: (line: string) => void,
): () => void;
