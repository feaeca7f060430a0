/** A Markdown file as `scripts/vite/manual.ts` renders it. */
export interface ManualPage {
  readonly html: string;
  /** The second-level headings. */
  readonly headings: readonly { readonly id: string; readonly text: string }[];
}
