package akkord.protocol.security;

/** The operations that an ACL allows or denies, with Kafka's names and codes. */
public enum Operation {
    /** In ACLs only. */
    ALL(2),
    READ(3),
    WRITE(4),
    CREATE(5),
    DELETE(6),
    ALTER(7),
    DESCRIBE(8),
    CLUSTER_ACTION(9),
    DESCRIBE_CONFIGS(10),
    ALTER_CONFIGS(11),
    IDEMPOTENT_WRITE(12),
    CREATE_TOKENS(13),
    DESCRIBE_TOKENS(14),
    TWO_PHASE_COMMIT(15);

    private final byte code;

    Operation(int code) {
        this.code = (byte) code;
    }

    public byte code() {
        return code;
    }

    /** Whether allowing this allows {@code other}, too. Denying implies nothing. */
    boolean implies(Operation other) {
        return switch (this) {
            case READ, WRITE, DELETE, ALTER -> other == DESCRIBE;
            case ALTER_CONFIGS -> other == DESCRIBE_CONFIGS;
            default -> false;
        };
    }
}
