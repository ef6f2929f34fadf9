package akkord.actors.gather;

/** Timer messages that an actor sends to itself. */
public enum Reminder {
    /** A deadline may have passed. */
    DEADLINE,
    /** Time to check whether the actor is idle and can passivate. */
    IDLE_CHECK
}
