package akkord.protocol.config;

/** How old records are removed. If both are false, all records are kept. */
public record CleanupPolicy(boolean deletes, boolean compacts) {}
