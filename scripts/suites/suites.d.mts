export const TIERS: Readonly<Record<string, string>>;
export const SUITES: readonly {
  readonly name: string;
  readonly purpose: string;
  readonly command: readonly string[];
}[];
