package akkord.protocol.schema;

/** Which versions or subjects a list contains, by whether they are soft-deleted. */
public enum Deleted {
    EXCLUDE,
    INCLUDE,
    ONLY;

    public boolean admits(boolean isDeleted) {
        return this == INCLUDE || isDeleted == (this == ONLY);
    }
}
