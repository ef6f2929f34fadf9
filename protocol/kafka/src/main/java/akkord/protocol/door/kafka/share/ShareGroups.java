package akkord.protocol.door.kafka.share;

/** The share group settings that the fetch path needs. */
interface ShareGroups {

    /** The group's current settings, or the defaults if it has none. */
    Settings settings(String group);

    /**
     * @param reset where the group begins
     * @param isolation 1: only below the last stable offset
     * @param lockMillis how long a member has to acknowledge what it was given
     */
    record Settings(OffsetReset reset, byte isolation, int lockMillis) {}
}
