package akkord.protocol.config;

/** Whether a record's timestamp comes from the producer or the broker. */
public enum TimestampType {
    CREATE_TIME("CreateTime"),
    LOG_APPEND_TIME("LogAppendTime");

    private final String configName;

    TimestampType(String configName) {
        this.configName = configName;
    }

    static TimestampType of(String configName) {
        return configName.equals(LOG_APPEND_TIME.configName) ? LOG_APPEND_TIME : CREATE_TIME;
    }
}
