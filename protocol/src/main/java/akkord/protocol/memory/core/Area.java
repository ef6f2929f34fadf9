package akkord.protocol.memory.core;

/** The two kinds of memory that the JVM limits separately. Each has its own capacity in the budget. */
public enum Area {
    HEAP,
    DIRECT
}
