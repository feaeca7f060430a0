/** The text that a page can show in place of the headline's description of the cluster. */

export interface HeadlineMessage {
  /** The first sentence, in bold. */
  readonly title: string;
  readonly detail?: string | undefined;
  /** `danger` is only for a fault or a loss. */
  readonly tone?: 'danger' | undefined;
}
