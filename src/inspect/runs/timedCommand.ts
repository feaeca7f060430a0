/** A command in a run, with the point at which it executes. */

/** The `eventCount` of a command that has only a time. It executes after all events of that instant. */
export const UNRESOLVED_EVENT_COUNT = Infinity;

/** The position includes an event count because many events can share the same timestamp. */
export interface TimedCommand {
  readonly timeMs: number;
  /**
   * The number of events before the command. In a handwritten run, it is {@link UNRESOLVED_EVENT_COUNT} until the run is played.
   */
  readonly eventCount: number;
  readonly command: string;
}
