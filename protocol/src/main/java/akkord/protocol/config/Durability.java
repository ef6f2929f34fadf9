package akkord.protocol.config;

/** When a replica counts a record as written: {@code akkord.durability} of a topic or a node. */
public enum Durability {
    /** When the operating system has it. It survives the death of the process. */
    PAGE_CACHE,
    /** When it is flushed. It also survives a power failure. */
    DISK;

    public static final String KEY = "akkord.durability";

    /** @param text a valid value of the setting */
    public static Durability of(String text) {
        return text.equals("page-cache") ? PAGE_CACHE : DISK;
    }
}
