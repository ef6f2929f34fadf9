package akkord.actors.gather;

/** What an actor tells itself. */
public enum Reminder {
    /** Something has taken too long. */
    DEADLINE,
    /** Has anybody asked? */
    IDLE_CHECK
}
